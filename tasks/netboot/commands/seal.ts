// Seals a seed to a machine's key, in a form that the installer's openssl opens:
// images/installer/network.
import { createCipheriv, createHash, createPublicKey, diffieHellman, pbkdf2Sync } from 'node:crypto'
import { randomBuffer, secretKey } from '../../../agent/src/cli/service-api.ts'

const DER = { format: 'der', type: 'spki' } as const

/** `key`: DER in base64. */
export function fingerprintOf(key: string): string {
  const digits = createHash('sha256').update(Buffer.from(key, 'base64')).digest('hex')
  return [0, 4, 8, 12].map((at) => digits.slice(at, at + 4)).join('-')
}

export function seal(seed: string, serials: readonly string[], key: string): string {
  const privateKey = secretKey('x25519')(randomBuffer(32))
  const sender = createPublicKey(privateKey)
  const publicKey = createPublicKey({ key: Buffer.from(key, 'base64'), ...DER })
  const password = diffieHellman({ privateKey, publicKey }).toString('base64')
  const salt = randomBuffer(8)
  const derived = pbkdf2Sync(password, salt, 1, 48, 'sha256')
  const cipher = createCipheriv('aes-256-cbc', derived.subarray(0, 32), derived.subarray(32))
  const text = `${serials.join('\t')}\n${seed}`
  const sealed = Buffer.concat([Buffer.from('Salted__'), salt, cipher.update(text), cipher.final()])
  const lines = [sender.export(DER), sealed].map((bytes) => bytes.toString('base64'))
  return `cluster-os sealed seed 1\n${lines.join('\n')}\n`
}
