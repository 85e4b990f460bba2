// Password-protected key files, using scrypt and AES-256-GCM. The public key is stored in clear
// text, is authenticated as associated data, and must match the decrypted secret.
import { scryptSync } from 'node:crypto'
import { ClusterError } from '../../shared/errors.ts'
import { randomBuffer } from '../../shared/sys/random.ts'
import type { Value } from '../../shared/value/value.ts'
import { dumpYaml } from '../../shared/yaml/dump.ts'
import { suite } from '../protocol/crypto/suite.ts'
import { nodeIdOf } from '../protocol/encoding/node-id.ts'
import { publicKeyOf, SEED_BYTES } from './keys.ts'
import {
  base64Text,
  bytesOf,
  type FileKind,
  keyText,
  parseFields,
  plainText,
} from './strict-yaml.ts'

export type SealedKind = 'root' | 'operator'

/** RFC 7914. Each attempt costs 128 MiB and about 0.4 s, which slows down password guessing. */
const SCRYPT = { N: 2 ** 17, r: 8, p: 1, maxmem: 2 ** 28 }
const SALT_BYTES = 16
const NONCE_BYTES = 12
const TAG_BYTES = 16

const KIND: FileKind = {
  code: 'ADMISSION',
  what: 'key',
  hint: 'restore the file from a copy; without it the key is lost',
  names: ['kind', 'key', 'salt', 'nonce', 'ciphertext'],
}

/** Encrypts a 32-byte secret with the password, and returns the text of the key file. */
export function sealKey(kind: SealedKind, secret: Uint8Array, password: string): string {
  const key = publicKeyOf(secret)
  const salt = new Uint8Array(randomBuffer(SALT_BYTES))
  const nonce = new Uint8Array(randomBuffer(NONCE_BYTES))
  const sealed = suite.seal(keyOf(password, salt), nonce, associated(kind, key), secret)
  const entries: [string, Value][] = [
    ['version', 1],
    ['kind', kind],
    ['key', nodeIdOf(key)],
    ['salt', base64Text(salt)],
    ['nonce', base64Text(nonce)],
    ['ciphertext', base64Text(sealed)],
  ]
  const yaml = dumpYaml(new Map(entries), { sortKeys: false })
  return `# The ${kind} key of a cluster, sealed with a password.\n${yaml}`
}

/** Reads the public key from a key file, without the password. */
export function sealedKeyOf(text: string, file: string, kind: SealedKind): Uint8Array {
  return read(text, file, kind).key
}

/** Decrypts a key file. Throws ADMISSION if the password is wrong or the file is damaged. */
export function openKey(
  text: string,
  file: string,
  kind: SealedKind,
  password: string,
): Uint8Array {
  const { fields, key, salt, nonce, ciphertext } = read(text, file, kind)
  const secret = suite.open(keyOf(password, salt), nonce, associated(kind, key), ciphertext)
  if (secret === undefined) {
    throw new ClusterError('ADMISSION', `the password does not open ${file}`, {
      hint: 'type it again; if it is right, the file is damaged: restore it from a copy',
    })
  }
  if (Buffer.compare(publicKeyOf(secret), key) === 0) return secret
  throw fields.fail('key', 'the secret in the file belongs to another key')
}

function read(text: string, file: string, kind: SealedKind) {
  const fields = parseFields(text, file, KIND)
  const found = fields.get('kind', plainText)
  if (found !== kind) {
    throw fields.fail('kind', `${file} is the wrong kind of key: expected ${kind}, got ${found}`, {
      hint: `name the file of the ${kind} key`,
    })
  }
  return {
    fields,
    key: fields.get('key', keyText),
    salt: fields.get('salt', bytesOf(SALT_BYTES)),
    nonce: fields.get('nonce', bytesOf(NONCE_BYTES)),
    ciphertext: fields.get('ciphertext', bytesOf(SEED_BYTES + TAG_BYTES)),
  }
}

/** Normalises the password, because systems differ in how they compose accented letters. */
function keyOf(password: string, salt: Uint8Array): Uint8Array {
  return new Uint8Array(scryptSync(password.normalize('NFC'), salt, SEED_BYTES, SCRYPT))
}

/** Binds the ciphertext to the file's kind and public key, so that neither can be swapped. */
function associated(kind: SealedKind, key: Uint8Array): Uint8Array {
  return Buffer.concat([Buffer.from(`cluster-os/1 sealed ${kind} `), key])
}
