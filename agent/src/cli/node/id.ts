// cluster-os id: prints this node's public keys, so that people can compare them. Also locates the
// identity folder for other commands.
import { createHash } from 'node:crypto'
import { deriveKey } from '../../cluster/identity/derive.ts'
import { Store } from '../../cluster/identity/files/node-store.ts'
import { publicKeyOf } from '../../cluster/identity/keys.ts'
import { prefixText } from '../../cluster/identity/mesh-prefix.ts'
import { readSettings } from '../../cluster/node/settings.ts'
import { nodeIdOf } from '../../cluster/protocol/encoding/node-id.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { ClusterError } from '../../shared/errors.ts'

export interface IdentityFlags {
  readonly identity?: string
  /** Of the agent whose identity it is. */
  readonly settings?: string
}

/** IDENTITY where this machine has none: it is never made here. */
export function storeHere(flags: IdentityFlags): Store {
  const store = new Store(flags.identity ?? readSettings(flags.settings).identity)
  if (store.hasIdentity()) return store
  throw new ClusterError('IDENTITY', `there is no identity in ${store.folder}`, {
    hint: 'the agent creates it from a seed at its first start; are you root?',
  })
}

export function idCommand(flags: IdentityFlags, context: CommandContext): number {
  const store = storeHere(flags)
  const seed = store.seed()
  const membership = store.membership()
  const rows: [string, string][] = [
    ['node', nodeIdOf(publicKeyOf(seed))],
    ['cluster', membership === undefined ? 'none' : nodeIdOf(membership.clusterId)],
    ...(membership === undefined
      ? []
      : [['overlay', prefixText(membership.ipv4)] satisfies [string, string]]),
    ['wireguard', Buffer.from(deriveKey(seed, 'wireguard').publicKey).toString('base64')],
    ['gossip', Buffer.from(deriveKey(seed, 'gossip').publicKey).toString('base64')],
    ['ssh-user', sshFingerprint(deriveKey(seed, 'ssh-user').publicKey)],
    ['ssh-host', sshFingerprint(deriveKey(seed, 'ssh-host').publicKey)],
  ]
  context.write(rows.map(([name, value]) => `${name.padEnd(10)}${value}\n`).join(''))
  return 0
}

/** As `ssh-keygen -l` prints it: SHA-256 of the key in the format of RFC 8709, section 4. */
export function sshFingerprint(publicKey: Uint8Array): string {
  const blob = Buffer.concat([framed(Buffer.from('ssh-ed25519')), framed(publicKey)])
  const digest = createHash('sha256').update(blob).digest('base64')
  return `SHA256:${digest.replace(/=+$/, '')}`
}

function framed(bytes: Uint8Array): Buffer {
  const length = Buffer.alloc(4)
  length.writeUInt32BE(bytes.length)
  return Buffer.concat([length, bytes])
}
