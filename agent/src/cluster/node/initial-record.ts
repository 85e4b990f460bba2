// The fields of a node's record that are known at startup: its hostname, roles and keys.

import { machineName } from '../../shared/sys/machine.ts'
import type { LocalFields } from '../gossip/state/types.ts'
import { deriveKey } from '../identity/derive.ts'
import { isHostname } from '../protocol/encoding/text.ts'

/** `digest`: SHA-256 of the program and the built-in roles. */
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
