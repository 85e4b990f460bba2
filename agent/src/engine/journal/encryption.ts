// Encrypts data from hosts and vaults, so that a copied journal reveals nothing. It uses
// AES-256-GCM, with a key stored beside the journals.
import { createCipheriv, createDecipheriv, createSecretKey, type KeyObject } from 'node:crypto'
import { join } from 'node:path'
import { ClusterError } from '../../shared/errors.ts'
import { makeFolders, readTextIfThere, writeOnce } from '../../shared/sys/files.ts'
import { randomBuffer } from '../../shared/sys/random.ts'

const KEY_BYTES = 32
/** Of a GCM nonce; chosen at random, as a key seals far fewer than 2^32 entries. */
const NONCE_BYTES = 12
const TAG_BYTES = 16
/** Asking for randomness costs more than sealing does, whatever is asked for. */
const NONCES_AT_ONCE = 256

export class Seal {
  /** A cipher is made of it ten times as fast as of bytes, and each task of each host needs one. */
  readonly #key: KeyObject
  #unused: Buffer = Buffer.alloc(0)

  constructor(key: Buffer) {
    this.#key = createSecretKey(key)
  }

  /** `about` is not sealed, but what comes out is of no use with another. */
  close(text: string, about: string): string {
    const nonce = this.#nonce()
    const cipher = createCipheriv('aes-256-gcm', this.#key, nonce)
    cipher.setAAD(Buffer.from(about))
    const body = Buffer.concat([cipher.update(text, 'utf8'), cipher.final()])
    return Buffer.concat([nonce, cipher.getAuthTag(), body]).toString('base64')
  }

  #nonce(): Buffer {
    const all = this.#unused.length > 0 ? this.#unused : randomBuffer(NONCES_AT_ONCE * NONCE_BYTES)
    this.#unused = all.subarray(NONCE_BYTES)
    return all.subarray(0, NONCE_BYTES)
  }

  /** Throws JOURNAL when the text was not sealed by this key and about the same. */
  open(sealed: string, about: string): string {
    const bytes = Buffer.from(sealed, 'base64')
    try {
      const cipher = createDecipheriv('aes-256-gcm', this.#key, bytes.subarray(0, NONCE_BYTES))
      cipher.setAAD(Buffer.from(about))
      cipher.setAuthTag(bytes.subarray(NONCE_BYTES, NONCE_BYTES + TAG_BYTES))
      const body = bytes.subarray(NONCE_BYTES + TAG_BYTES)
      return Buffer.concat([cipher.update(body), cipher.final()]).toString('utf8')
    } catch (cause) {
      throw new ClusterError('JOURNAL', 'an entry of the journal cannot be opened', {
        hint: 'journal.key was replaced, or the journal was changed: start a new run',
        cause,
      })
    }
  }
}

/** The key of a state folder, made when there is none: two runs that begin at once share one. */
export function sealOf(folder: string): Seal {
  const path = join(folder, 'journal.key')
  const text = readTextIfThere(path) ?? newKey(folder, path)
  return new Seal(Buffer.from(text.trim(), 'base64'))
}

function newKey(folder: string, path: string): string {
  const key = randomBuffer(KEY_BYTES)
  makeFolders(folder)
  return writeOnce(path, Buffer.from(`${key.toString('base64')}\n`)).toString('utf8')
}
