// A document of desired state with a role paused, or paused no more. Its text is changed at that
// one place: all else that an operator has written there stays, comments too. Not here: what a
// pause means (cluster/reconciler/scheduler/rounds.ts).
import { ClusterError, type Position } from '../../shared/errors.ts'
import type { MappingNode, ScalarNode, YamlNode } from '../../shared/yaml/node.ts'
import { parseYaml } from '../../shared/yaml/parse.ts'
import { type Desired, parseDesired } from './document.ts'

const KEY = 'paused'

/** `until`: as a document has it, `2026-12-18T20:00:00Z`; undefined for no pause. */
export function withPause(text: string, role: string, until: string | undefined): string {
  const [root] = parseYaml(text, 'the desired state')
  if (root === undefined) throw new Error('parseYaml gives a document for any text')
  const changed = until === undefined ? without(text, root, role) : withKey(text, root, role, until)
  if (isSameBut(text, changed, role, until)) return changed
  const line = until === undefined ? `the line "${KEY}"` : `"${KEY}: ${until}"`
  throw new ClusterError('DESIRED', `the document has ${role} in a way that is not changed here`, {
    hint: `${until === undefined ? 'remove' : 'write'} ${line} yourself, and apply it: docs/cluster/configuration.md`,
  })
}

const told = ({ roles, vars }: Desired): string => JSON.stringify([[...roles], vars])

/** There are many ways to write YAML, and what is signed must mean what was asked for. */
function isSameBut(text: string, changed: string, role: string, until?: string): boolean {
  const before = parseDesired(text, 'the desired state')
  const pausedUntilMs = until === undefined ? undefined : Date.parse(until)
  const roles = [...before.roles].map(([name, said]) => {
    return [name, name === role ? { ...said, pausedUntilMs } : said] as const
  })
  try {
    return told({ ...before, roles: new Map(roles) }) === told(parseDesired(changed, 'it'))
  } catch {
    return false
  }
}

function withKey(text: string, root: YamlNode, role: string, until: string): string {
  const names = ['roles', role, KEY]
  let node = root
  let own: ScalarNode | undefined
  for (const [depth, name] of names.entries()) {
    const entry = entryOf(node, name)
    if (entry === undefined) return putInto(text, node, own, nested(names.slice(depth), until))
    own = entry.key
    node = entry.value
  }
  const start = offsetOf(text, node.at)
  return splice(text, start, start + lengthOf(node), until)
}

/** `mesh: {paused: ...}` for the names that are not there yet. */
function nested([name = '', ...more]: readonly string[], value: string): string {
  return `${name}: ${more.length === 0 ? value : `{${nested(more, value)}}`}`
}

/** `own`: the key that the node belongs to; undefined for the whole document. */
function putInto(text: string, node: YamlNode, own: ScalarNode | undefined, said: string): string {
  if (node.kind === 'mapping' && isInBraces(text, node)) {
    const at = offsetOf(text, node.at) + 1
    return splice(text, at, at, node.entries.length === 0 ? said : `${said}, `)
  }
  if (own === undefined) return `${text.replace(/(?<=[^\n])$/, '\n')}${said}\n`
  if (node.kind === 'mapping') {
    const at = offsetOf(text, { ...own.at, line: own.at.line + 1, column: 1 })
    return splice(text, at, at, `${' '.repeat((node.entries[0]?.key.at.column ?? 1) - 1)}${said}\n`)
  }
  // Nothing, or a word for it, behind the colon.
  const colon = offsetOf(text, own.at) + lengthOf(own) + 1
  const end = lengthOf(node) === 0 ? colon : offsetOf(text, node.at) + lengthOf(node)
  return splice(text, colon, end, ` {${said}}`)
}

function without(text: string, root: YamlNode, role: string): string {
  const roles = entryOf(root, 'roles')?.value
  const node = roles && entryOf(roles, role)?.value
  const entry = node && entryOf(node, KEY)
  if (node?.kind !== 'mapping' || entry === undefined) return text
  const start = offsetOf(text, entry.key.at)
  const end = offsetOf(text, entry.value.at) + lengthOf(entry.value)
  const [before, after] = [text.slice(0, start), text.slice(end)]
  if (!isInBraces(text, node)) {
    // A comment behind it stays in its line.
    const isAlone = /^[ \t]*(?:\n|$)/.test(after)
    return isAlone ? before.replace(/ *$/, '') + after.replace(/^[ \t]*\n?/, '') : before + after
  }
  const isLast = !/^\s*,/.test(after)
  return isLast ? before.replace(/\s*,\s*$/, '') + after : before + after.replace(/^\s*,\s*/, '')
}

function entryOf(node: YamlNode, name: string): MappingNode['entries'][number] | undefined {
  return node.kind === 'mapping' ? node.entries.find(({ key }) => key.text === name) : undefined
}

function isInBraces(text: string, { at }: MappingNode): boolean {
  return text[offsetOf(text, at)] === '{'
}

/** Of a scalar in one line. */
function lengthOf(node: YamlNode): number {
  if (node.kind !== 'scalar') return 0
  return node.text.length + (node.style === 'plain' ? 0 : 2)
}

function offsetOf(text: string, { line, column }: Position): number {
  const before = text.split('\n').slice(0, line - 1)
  return before.reduce((sum, { length }) => sum + length + 1, 0) + column - 1
}

function splice(text: string, start: number, end: number, said: string): string {
  return text.slice(0, start) + said + text.slice(end)
}
