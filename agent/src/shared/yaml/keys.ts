// The keys of a mapping: which are equal, and which entry counts.
import { Float, Timestamp, type Value } from '../value/value.ts'
import { warn } from '../warnings.ts'
import type { MappingEntry, ScalarNode } from './node.ts'
import { yamlError } from './source.ts'

/** What a key that is given twice leads to. Unless it is an error, the last value counts. */
export type DuplicateKeys = 'error' | 'warn' | 'ignore'

/** Keys that Python holds equal are one key: 1, 1.0 and true too. */
function keyIdentity(value: Value): string {
  if (typeof value === 'string') return `text ${value}`
  if (value instanceof Timestamp) return `time ${value.text}`
  if (value instanceof Float) return `number ${value.value}`
  return value === null ? 'null' : `number ${Number(value)}`
}

/** Adds the key to `seen`, and returns whether it was there already. */
export function noteKey(
  seen: Map<string, ScalarNode>,
  key: ScalarNode,
  duplicates: DuplicateKeys,
): boolean {
  const identity = keyIdentity(key.value)
  const first = seen.get(identity)
  seen.set(identity, key)
  if (first === undefined) return false
  const message = `the key "${key.text}" is given twice, in lines ${first.at.line} and ${key.at.line}`
  if (duplicates === 'error')
    throw yamlError(key.at, message, 'remove one of the two, or merge them')
  if (duplicates === 'warn') warn(`${message}; the last value is used`, key.at)
  return true
}

/** Later entries replace earlier ones of the same key, at the earlier one's place. */
export function overlay(entries: readonly MappingEntry[]): MappingEntry[] {
  const byKey = new Map<string, MappingEntry>()
  for (const entry of entries) byKey.set(keyIdentity(entry.key.value), entry)
  return [...byKey.values()]
}
