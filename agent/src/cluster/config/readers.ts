// Readers for the parts of the configuration. Each reports a mistake with its location.
import { ClusterError, type Position } from '../../shared/errors.ts'
import { nearest } from '../../shared/value/did-you-mean.ts'
import type { MappingEntry, YamlNode } from '../../shared/yaml/node.ts'

export type Reader<T> = (node: YamlNode, name: string) => T

/** Matches the source text: YAML would read `1.10` or 64 digits as a number, `off` as a boolean. */
export function matching(pattern: RegExp, shape: string): (node: YamlNode, name: string) => string {
  return (node, name) => {
    if (node.kind === 'scalar' && pattern.test(node.text)) return node.text
    throw bad(node.at, `${name} must be ${shape}`)
  }
}

type Readers = Readonly<Record<string, (node: YamlNode, name: string) => unknown>>
type Said<R extends Readers> = { readonly [K in keyof R]?: ReturnType<R[K]> }

export function readKeys<R extends Readers>(
  node: YamlNode | undefined,
  what: string,
  readers: R,
): Said<R> {
  const said = entriesOf(node, what).map(({ key, value }): [string, unknown] => {
    const read = Object.hasOwn(readers, key.text) ? readers[key.text] : undefined
    if (read !== undefined) return [key.text, read(value, key.text)]
    const names = Object.keys(readers)
    const close = nearest(key.text, names)
    const hint = close === undefined ? `it has ${names.join(', ')}` : `did you mean ${close}?`
    throw bad(key.at, `${what} cannot have "${key.text}"`, hint)
  })
  return Object.fromEntries(said) as Said<R>
}

/** A missing or null node counts as an empty mapping. */
export function entriesOf(node: YamlNode | undefined, what: string): readonly MappingEntry[] {
  if (node === undefined || (node.kind === 'scalar' && node.value === null)) return []
  if (node.kind === 'mapping') return node.entries
  throw bad(node.at, `${what} must be a mapping`)
}

export function bad(
  where: Position,
  message: string,
  hint = 'see docs/operate/configuration.md',
): ClusterError {
  return new ClusterError('DESIRED', message, { where, hint })
}

export function listOf<T>(item: Reader<T>): Reader<T[]> {
  return (node, name) => {
    if (node.kind === 'scalar' && node.value === null) return []
    if (node.kind === 'sequence') return node.items.map((each) => item(each, `an item of ${name}`))
    throw bad(node.at, `${name} must be a list`, 'write [a, b]')
  }
}

export function between(least: number, most: number): Reader<number> {
  return (node, name) => {
    const number = node.kind === 'scalar' && /^\d{1,10}$/.test(node.text) ? Number(node.text) : -1
    if (number >= least && number <= most) return number
    throw bad(node.at, `${name} must be a number from ${least} to ${most}`)
  }
}

/** A mapping whose keys are names of the given pattern. */
export function namesOf<T>(key: Reader<string>, item: Reader<T>): Reader<Record<string, T>> {
  return (node, name) =>
    Object.fromEntries(
      entriesOf(node, name).map((entry) => [
        key(entry.key, `a name in ${name}`),
        item(entry.value, entry.key.text),
      ]),
    )
}
