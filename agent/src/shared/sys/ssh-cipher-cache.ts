// What the packet ciphers of ssh2 get in place of node:crypto, by the bundler (build.ts). They make
// a cipher for each packet from the bytes of one key, and Node 24 throws and catches two errors to
// learn that bytes are no key object, which costs twice what the cipher does. Not here: any
// algorithm or parameter, which pass as they are.
import * as crypto from 'node:crypto'

export { randomFillSync, timingSafeEqual } from 'node:crypto'

/** ssh2 makes new bytes for each exchange of keys, and changes none. */
const keys = new WeakMap<Buffer, crypto.KeyObject>()

function keyOf(bytes: Buffer): crypto.KeyObject {
  const key = keys.get(bytes) ?? crypto.createSecretKey(bytes)
  keys.set(bytes, key)
  return key
}

export const createCipheriv = (name: string, key: Buffer, iv: Buffer): crypto.Cipheriv =>
  crypto.createCipheriv(name, keyOf(key), iv)

export const createDecipheriv = (name: string, key: Buffer, iv: Buffer): crypto.Decipheriv =>
  crypto.createDecipheriv(name, keyOf(key), iv)

export const createHmac = (name: string, key: Buffer): ReturnType<typeof crypto.createHmac> =>
  crypto.createHmac(name, keyOf(key))
