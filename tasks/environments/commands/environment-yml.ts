// Reads conda's environment.yml.
import {
  type MappingEntry,
  nearest,
  parseYaml,
  type YamlNode,
} from '../../../agent/src/cli/service-api.ts'
import { type Channels, readChannels, readSpec } from './conda-specs.ts'
import { type PipPart, readPip } from './pip-lines.ts'
import { bad, type Line, type Reading, readEach } from './reading.ts'

export interface EnvironmentYml extends Channels, PipPart {
  readonly specs: readonly string[]
  readonly variables: Readonly<Record<string, string>>
}

const USED_KEYS = ['channels', 'dependencies', 'variables']
const KEYS = [...USED_KEYS, 'name', 'prefix', 'platforms', 'category']
/** By selector: whether the nodes match it. */
const SELECTORS = new Map(Object.entries({ linux: true, unix: true, osx: false, win: false }))

export function readEnvironmentYml(text: string, file: string, reading: Reading): EnvironmentYml {
  const [root, second] = parseYaml(text, file)
  const start = { file, line: 1, column: 1 }
  if (root?.kind !== 'mapping' || second !== undefined) {
    const hint =
      'give an environment.yml, a requirements.txt, an @EXPLICIT lock, or a file from cluster-os env build'
    throw bad(second?.at ?? start, 'this is not a conda environment', hint)
  }
  readEach(root.entries, reading, ({ key }) => {
    if (KEYS.includes(key.text)) return []
    const close = nearest(key.text.toLowerCase(), USED_KEYS)
    if (close !== undefined)
      throw bad(key.at, `unknown key "${key.text}"`, `did you mean ${close}?`)
    if (key.text === 'pip') {
      reading.note('a pip list belongs under dependencies:, as "- pip:"')
    }
    reading.note(`the key "${key.text}" is ignored, as conda ignores it`)
    return []
  })
  const valueOf = (name: string): YamlNode | undefined =>
    root.entries.findLast(({ key }) => key.text === name)?.value
  const listOf = (name: string): YamlNode[] =>
    readEach([name], reading, () => itemsOf(valueOf(name), name))
  const channels = readChannels(
    readEach(listOf('channels'), reading, (node) => [entryOf(node, 'a channel')]),
    reading,
  )
  const { specs, pip } = readDependencies(listOf('dependencies'), reading)
  if (specs.length === 0 && reading.mistakes.length === 0) {
    const hint = 'list conda packages under dependencies:, such as python=3.12'
    throw bad(valueOf('dependencies')?.at ?? start, 'the environment has no conda packages', hint)
  }
  const pipPart = readPip(pip, reading)
  const variables = readEach(entriesOf(valueOf('variables')), reading, (each) => [variableOf(each)])
  return { ...channels, specs, ...pipPart, variables: Object.fromEntries(variables) }
}

/** Only the variables of an environment.yml. */
export function readVariables(
  text: string,
  file: string,
  reading: Reading,
): Record<string, string> {
  const [root] = parseYaml(text, file)
  const listed = entriesOf(entriesOf(root).find(({ key }) => key.text === 'variables')?.value)
  return Object.fromEntries(readEach(listed, reading, (each) => [variableOf(each)]))
}

const isNothing = (node: YamlNode): boolean => node.kind === 'scalar' && node.value === null

function itemsOf(node: YamlNode | undefined, what: string): readonly YamlNode[] {
  if (node === undefined || isNothing(node)) return []
  if (node.kind === 'sequence') return node.items.filter((item) => !isNothing(item))
  throw bad(node.at, `${what} must be a list`, 'begin each line with "- "')
}

function entriesOf(node: YamlNode | undefined): readonly MappingEntry[] {
  if (node === undefined || isNothing(node)) return []
  if (node.kind === 'mapping') return node.entries
  throw bad(node.at, 'variables is a mapping', 'write NAME: value')
}

function lineOf(node: YamlNode, what: string): Line {
  if (node.kind === 'scalar' && !/[\n\0]/.test(node.text.trim())) {
    return { text: node.text.trim(), at: node.at }
  }
  throw bad(node.at, `${what} must be one line of text`, 'quote it, if it has a colon')
}

/** YAML joins an entry that is indented too far to the entry above it. */
function entryOf(node: YamlNode, what: string): Line {
  const isPlain = node.kind === 'scalar' && node.style === 'plain'
  const [, above, joined] = (isPlain ? /^(.+?)\s- (\S+)/s.exec(node.text) : null) ?? []
  if (joined === undefined) return lineOf(node, what)
  const message = `"- ${joined}" is indented deeper than "- ${above}"`
  throw bad(node.at, message, 'give all entries of a list the same indentation')
}

function variableOf({ key, value }: MappingEntry): [string, string] {
  if (/^[A-Za-z_]\w*$/.test(key.text)) return [key.text, lineOf(value, 'a variable').text]
  throw bad(
    key.at,
    `"${key.text}" is not a valid variable name`,
    'use letters, digits and underscores',
  )
}

function readDependencies(
  items: readonly YamlNode[],
  reading: Reading,
): { specs: string[]; pip: Line[] } {
  const pip: Line[] = []
  const specOf = (node: YamlNode): string[] => [readSpec(entryOf(node, 'a dependency'), reading)]
  const readEntry = ({ key, value }: MappingEntry): string[] => {
    if (key.text === 'pip') {
      const nodes = itemsOf(value, 'pip')
      pip.push(...readEach(nodes, reading, (node) => [entryOf(node, 'a pip requirement')]))
      return []
    }
    const [, system] = /^sel\((.*)\)$/.exec(key.text) ?? []
    if (system === undefined) {
      throw bad(key.at, `"${key.text}:" is not a dependency`, 'write NAME=VERSION, or a pip: list')
    }
    if (SELECTORS.has(system)) return SELECTORS.get(system) === true ? specOf(value) : []
    const hint = `use one of ${[...SELECTORS.keys()].map((each) => `sel(${each})`).join(', ')}`
    throw bad(key.at, `unknown selector ${key.text}`, hint)
  }
  const specs = readEach(items, reading, (item) =>
    item.kind === 'mapping' ? readEach(item.entries, reading, readEntry) : specOf(item),
  )
  return { specs, pip }
}
