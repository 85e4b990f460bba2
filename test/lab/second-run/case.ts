// A random case, and the parts that the generators share. Everything that case 12 owns has `case12`
// in its name, so cases share a node and a playbook without touching each other.
import * as fc from 'fast-check'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'

export const CASES_FOLDER = '/srv/cases'

export interface Case {
  readonly name: string
  readonly module: string
  readonly args: Readonly<Record<string, unknown>>
  /** Shell commands that make the starting state, in the case's folder. */
  readonly start: readonly string[]
}

export interface Scope {
  readonly name: string
  readonly folder: string
  /** The first of ten ids. They are above UID_MAX, so useradd gives none of them away. */
  readonly id: number
}

export type Generator = (scope: Scope) => fc.Arbitrary<Omit<Case, 'name'>>

export const oneOf = fc.constantFrom

/** A dict with all of `always`, and each of `sometimes` in one case of `period`. */
export function argsOf(
  always: Record<string, fc.Arbitrary<unknown>>,
  sometimes: Record<string, fc.Arbitrary<unknown>>,
  period = 3,
): fc.Arbitrary<Record<string, unknown>> {
  const absent = { arbitrary: fc.constant(undefined), weight: period - 1 }
  const optional = Object.entries(sometimes).map(([name, arbitrary]) => [
    name,
    fc.oneof(absent, { arbitrary, weight: 1 }),
  ])
  return fc
    .record<Record<string, unknown>>({ ...Object.fromEntries(optional), ...always })
    .map((args) => Object.fromEntries(Object.entries(args).filter(([, arg]) => arg !== undefined)))
}

/** Arguments that are drawn apart, as one dict. */
export const merged = (...parts: fc.Arbitrary<Record<string, unknown>>[]) =>
  fc.tuple(...parts).map((all): Record<string, unknown> => Object.assign({}, ...all))

export const write = (path: string, text: string): string => `printf %s ${quoteWord(text)} >${path}`

/** Up to six of the lines. One text in four lacks its last newline. */
export function textOf(lines: fc.Arbitrary<string>): fc.Arbitrary<string> {
  return fc
    .tuple(fc.array(lines, { maxLength: 6 }), oneOf('\n', '\n', '\n', ''))
    .map(([all, end]) => (all.length === 0 ? '' : all.join('\n') + end))
}

/** The path is mostly a file with such a text, else a link to one, or missing. */
export function fileWith(path: string, texts: fc.Arbitrary<string>): fc.Arbitrary<string[]> {
  const kinds = oneOf('file', 'file', 'file', 'file', 'link', 'missing')
  return fc.tuple(kinds, texts, oneOf('644', '600')).map(([kind, text, mode]) => {
    if (kind === 'missing') return []
    const link = kind === 'link' ? [`ln -s "$PWD/real" ${path}`] : []
    return [...link, write(path, text), `chmod ${mode} ${path}`]
  })
}

export const ownership = {
  owner: oneOf<unknown[]>('root', 'daemon', '2'),
  group: oneOf<unknown[]>('root', 'daemon', '2'),
}

export const modes = oneOf('0600', '0644', '0750', '2775', '4755', 'u=rwX,g=rX,o=', 'g+w', 'a-x')
