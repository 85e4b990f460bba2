// Rendered text that looks like a list or dict is read as one, because playbooks written for
// ansible-core before 2.19 rely on `"[{{ a }}]"` being a list. Such a value remembers its text, and
// whatever wants text gets exactly that.
import type { Value } from './value.ts'

const texts = new WeakMap<object, string>()

/** Records that a new list or dict was read from `text`. */
export function withWrittenText<T>(value: T, text: string): T {
  if (typeof value === 'object' && value !== null) texts.set(value, text)
  return value
}

/** The text that the value was read from; undefined for every other value. */
export function writtenText(value: unknown): string | undefined {
  return typeof value === 'object' && value !== null ? texts.get(value) : undefined
}

/** The value as ansible-core 2.19 has it: text where it was read from text. */
export function asWritten(value: Value): Value {
  return writtenText(value) ?? value
}

/** The same for the members of a list or dict. */
export function membersAsWritten(value: Value): Value {
  if (Array.isArray(value)) return value.map(asWritten)
  if (!(value instanceof Map)) return value
  return new Map([...value].map(([key, item]) => [key, asWritten(item)]))
}
