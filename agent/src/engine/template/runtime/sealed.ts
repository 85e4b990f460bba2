// Remembers which texts came from `!vault` values, for the test vault_encrypted. A string cannot
// carry a mark, so a plain text that equals a decrypted one counts as encrypted too.
import { hash } from 'node:crypto'
import type { Sealed, Value } from '../../../shared/value/value.ts'

/** Digests, so that no secret outlives its run here. */
const opened = new Set<string>()

export function openSealed(sealed: Sealed): string {
  const text = sealed.open()
  opened.add(hash('sha256', text))
  return text
}

export function wasSealed(value: Value): boolean {
  return typeof value === 'string' && opened.has(hash('sha256', value))
}
