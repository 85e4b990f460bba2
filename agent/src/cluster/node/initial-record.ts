// What a node tells about itself from the start: its name, its roles and its keys. Not here: what
// is measured as it runs (health.ts), and its addresses (interfaces.ts).

import { machineName } from '../../shared/sys/machine.ts'
import type { LocalFields } from '../gossip/state/types.ts'
import { deriveKey } from '../identity/derive.ts'
import { isHostname } from '../protocol/encoding/text.ts'

/** `digest`: SHA-256 of the program. */
export function localFieldsOf(
  seed: Uint8Array,
  roles: readonly string[],
  digest: Uint8Array,
): LocalFields {
  const hostname = machineName().toLowerCase()
  return {
    roles: [...roles].toSorted(),
    wireguardKey: deriveKey(seed, 'wireguard').publicKey,
    sshUserKey: deriveKey(seed, 'ssh-user').publicKey,
    sshHostKey: deriveKey(seed, 'ssh-host').publicKey,
    agentDigest: digest.slice(0, 16),
    ...(isHostname(hostname) ? { hostname } : {}),
  }
}
