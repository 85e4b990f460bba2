// Converts raw 32-byte keys to and from the DER encoding of RFC 8410, which OpenSSL requires.
import { createPrivateKey, createPublicKey, type KeyObject } from 'node:crypto'

export type Curve = 'ed25519' | 'x25519'

/** The DER header that precedes the 32 key bytes. */
const PREFIX: Readonly<Record<Curve, { readonly secret: Buffer; readonly public: Buffer }>> = {
  ed25519: {
    secret: Buffer.from('302e020100300506032b657004220420', 'hex'),
    public: Buffer.from('302a300506032b6570032100', 'hex'),
  },
  x25519: {
    secret: Buffer.from('302e020100300506032b656e04220420', 'hex'),
    public: Buffer.from('302a300506032b656e032100', 'hex'),
  },
}

/** Imports an Ed25519 seed or an X25519 scalar. */
export const secretKey =
  (curve: Curve) =>
  (secret: Uint8Array): KeyObject => {
    const key = Buffer.concat([PREFIX[curve].secret, secret])
    return createPrivateKey({ key, format: 'der', type: 'pkcs8' })
  }

/** Imports as PEM text: given an object, Node tests its type by throwing, which is slower. */
export const publicKey =
  (curve: Curve) =>
  (bytes: Uint8Array): KeyObject => {
    const key = Buffer.concat([PREFIX[curve].public, bytes]).toString('base64')
    return createPublicKey(`-----BEGIN PUBLIC KEY-----\n${key}\n-----END PUBLIC KEY-----\n`)
  }

/** Derives the 32-byte public key from a 32-byte secret. */
export function derivePublicKey(curve: Curve, secret: Uint8Array): Uint8Array {
  const spki = createPublicKey(secretKey(curve)(secret)).export({ format: 'der', type: 'spki' })
  return new Uint8Array(spki.subarray(spki.length - 32))
}
