// Changes one key in the text of a configuration, and keeps everything else, comments too. YAML has
// many spellings, so callers parse the result and check that it means what they asked for.
import type { Position } from '../../shared/errors.ts'
import type { MappingNode, ScalarNode, YamlNode } from '../../shared/yaml/node.ts'
import { parseYaml } from '../../shared/yaml/parse.ts'

function rootOf(text: string): YamlNode {
  const [root] = parseYaml(text, 'the configuration')
  if (root === undefined) throw new Error('parseYaml gives a document for any text')
  return root
}

/** Sets the key at `path` to `value`, one line of YAML. Missing parents are added. */
export function withValue(text: string, path: readonly string[], value: string): string {
  let node = rootOf(text)
  let own: ScalarNode | undefined
  for (const [depth, name] of path.entries()) {
    const entry = entryOf(node, name)
    if (entry === undefined) return putInto(text, node, own, nested(path.slice(depth), value))
    if (depth === path.length - 1) {
      const colon = offsetOf(text, entry.key.at) + lengthOf(entry.key)
      return splice(text, colon, endOf(text, node as MappingNode, entry), `: ${value}`)
    }
    own = entry.key
    node = entry.value
  }
  return text
}

/** Sets many keys of the top-level mapping `name`, each to one line of YAML, with one parse. */
export function withEntries(
  text: string,
  name: string,
  values: ReadonlyMap<string, string>,
): string {
  const root = rootOf(text)
  const { key: own, value: node } = entryOf(root, name) ?? {}
  const missing = new Map(values)
  let changed = text
  // From the end, so that earlier positions stay true.
  for (const entry of node?.kind === 'mapping' ? node.entries.toReversed() : []) {
    if (!missing.delete(entry.key.text)) continue
    const colon = offsetOf(text, entry.key.at) + lengthOf(entry.key)
    changed = splice(
      changed,
      colon,
      endOf(text, node as MappingNode, entry),
      `: ${values.get(entry.key.text)}`,
    )
  }
  const lines = [...missing].map(([key, value]) => `${key}: ${value}`)
  if (lines.length === 0) return changed
  if (node?.kind === 'mapping') {
    const indent = ' '.repeat((node.entries[0]?.key.at.column ?? 1) - 1)
    return putInto(changed, node, own, lines.join(isInBraces(text, node) ? ', ' : `\n${indent}`))
  }
  if (root.kind === 'mapping' && isInBraces(text, root))
    return withValue(text, [name], `{${lines.join(', ')}}`)
  return putInto(withoutKey(text, [name]), root, undefined, [`${name}:`, ...lines].join('\n  '))
}

/** YAML for the keys of a path that the document lacks, such as `mesh: {paused: VALUE}`. */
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
  // The value is null: either empty, or a word such as `null` or `~`.
  const colon = offsetOf(text, own.at) + lengthOf(own) + 1
  const end = lengthOf(node) === 0 ? colon : offsetOf(text, node.at) + lengthOf(node)
  return splice(text, colon, end, ` {${said}}`)
}

/** Removes the key at `path` with its value. */
export function withoutKey(text: string, path: readonly string[]): string {
  let node: YamlNode | undefined = rootOf(text)
  for (const name of path.slice(0, -1)) node = node && entryOf(node, name)?.value
  const entry = node && entryOf(node, path.at(-1) ?? '')
  if (node?.kind !== 'mapping' || entry === undefined) return text
  const before = text.slice(0, offsetOf(text, entry.key.at))
  const after = text.slice(endOf(text, node, entry))
  if (!isInBraces(text, node)) {
    // A trailing comment is preserved.
    const isAlone = /^[ \t]*(?:\r?\n|$)/.test(after)
    return isAlone ? before.replace(/ *$/, '') + after.replace(/^[ \t]*\r?\n?/, '') : before + after
  }
  const isLast = !/^\s*,/.test(after)
  return isLast ? before.replace(/\s*,\s*$/, '') + after : before + after.replace(/^\s*,\s*/, '')
}

/** The offset after the entry's value. */
function endOf(text: string, parent: MappingNode, entry: MappingNode['entries'][number]): number {
  const { key, value } = entry
  const start = offsetOf(text, key.at)
  if (value.kind === 'scalar') {
    const length = lengthOf(value)
    return length === 0 ? start + lengthOf(key) + 1 : offsetOf(text, value.at) + length
  }
  if (isInBraces(text, parent) || '{['.includes(text[offsetOf(text, value.at)] ?? ' ')) {
    return closingOf(text, offsetOf(text, value.at))
  }
  // A block: the key's line, and all lines that are indented further.
  const deeper = `(?:(?:\\n[ \\t\\r]*(?:#.*)?)*\\n {${key.at.column},}[^ \\n#][^\\n]*)*`
  return start + (new RegExp(`^[^\\n]*${deeper}`).exec(text.slice(start))?.[0].length ?? 0)
}

/** The offset after the bracket that closes the one at `start`. */
function closingOf(text: string, start: number): number {
  let depth = 0
  const tokens = /(?<=[\s,[{:])(?:"(?:[^"\\]|\\.)*"|'[^']*')|\s#.*|[[\]{}]/g
  for (const { 0: token, index } of text.slice(start).matchAll(tokens)) {
    if (token === '{' || token === '[') depth++
    else if ((token === '}' || token === ']') && --depth === 0) return start + index + 1
  }
  return text.length
}

function entryOf(node: YamlNode, name: string): MappingNode['entries'][number] | undefined {
  return node.kind === 'mapping' ? node.entries.find(({ key }) => key.text === name) : undefined
}

function isInBraces(text: string, { at }: MappingNode): boolean {
  return text[offsetOf(text, at)] === '{'
}

/** The length of a single-line scalar, including its quotes. */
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
