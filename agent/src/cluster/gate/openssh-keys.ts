// Encodes Ed25519 keys for OpenSSH: public keys for authorized_keys and known_hosts, and private
// keys in OpenSSH's own format, the only one that all its versions read.
import type { KeyPair } from '../identity/derive.ts'

export const KEY_TYPE = 'ssh-ed25519'
const MAGIC = Buffer.from('openssh-key-v1\0')
const BLOCK_BYTES = 8

/** The base64 field that follows the key type in a line. */
export function keyBlob(publicKey: Uint8Array): string {
  return Buffer.concat([string(KEY_TYPE), string(publicKey)]).toString('base64')
}

/** PROTOCOL.key of OpenSSH, without a passphrase. */
export function privateKeyFile({ secret, publicKey }: KeyPair): Buffer {
  const blob = Buffer.concat([string(KEY_TYPE), string(publicKey)])
  // The two check integers only need to be equal. They verify a passphrase, and there is none.
  const section = [Buffer.alloc(8), blob, string(Buffer.concat([secret, publicKey])), string('')]
  const length = section.reduce((sum, part) => sum + part.length, 0)
  const padding = Buffer.from(
    Array.from({ length: (BLOCK_BYTES - (length % BLOCK_BYTES)) % BLOCK_BYTES }, (_, at) => at + 1),
  )
  const whole = Buffer.concat([
    MAGIC,
    string('none'),
    string('none'),
    string(''),
    number(1),
    string(blob),
    string(Buffer.concat([...section, padding])),
  ])
  const lines = whole.toString('base64').replaceAll(/(.{70})(?=.)/g, '$1\n')
  return Buffer.from(
    `-----BEGIN OPENSSH PRIVATE KEY-----\n${lines}\n-----END OPENSSH PRIVATE KEY-----\n`,
  )
}

function string(value: string | Uint8Array): Buffer {
  const bytes = Buffer.from(value)
  return Buffer.concat([number(bytes.length), bytes])
}

function number(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeUInt32BE(value)
  return bytes
}
