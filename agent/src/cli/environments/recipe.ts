// Reads the user's environment.yml or explicit lock into a recipe, which the builder takes
// (tasks/environments/cluster_env). Mistakes are found here, before anything reaches the cluster.
import { dirname, resolve } from 'node:path'
import { ClusterError, type Position } from '../../shared/errors.ts'
import { fileKind, readText } from '../../shared/sys/files.ts'
import { nearest } from '../../shared/value/did-you-mean.ts'
import type { MappingEntry, ScalarNode, YamlNode } from '../../shared/yaml/node.ts'
import { parseYaml } from '../../shared/yaml/parse.ts'

export interface Recipe {
  readonly channels: readonly string[]
  readonly specs: readonly string[]
  /** `URL#HASH` for each package; where it has lines, nothing is solved. */
  readonly explicit: readonly string[]
  /** Lines of a requirements file. */
  readonly pip: readonly string[]
  readonly variables: Readonly<Record<string, string>>
  /** The CUDA version that the nodes' drivers have; empty for none. */
  readonly cuda: string
}

export interface RecipeOptions {
  /** Channels that begin with the first text are replaced by the second. */
  readonly replacements: readonly (readonly [string, string])[]
  readonly cuda: string
  readonly note: (line: string) => void
}

const DEFAULT_CHANNEL = 'conda-forge'
const KEYS = ['name', 'prefix', 'channels', 'dependencies', 'variables', 'platforms', 'category']
const BUILD_LIST = /^\s*(?:-\s*)?(?:imported_envs|feedstock)\s*:/m
const LOCK_LINE = /^\S+\/[^/\s]+\.(?:conda|tar\.bz2)(?:#(?:sha256:)?([0-9a-f]{32}|[0-9a-f]{64}))?$/
const PIP_OPTION =
  /^(?:-i|-f|--index-url|--extra-index-url|--find-links|--trusted-host|--only-binary|--no-binary|--prefer-binary|--no-index|--pre)(?:[ =]|$)/
const INCLUDES_MOST = 8

const bad = (where: Position, message: string, hint: string): ClusterError =>
  new ClusterError('ENVIRONMENT', message, { where, hint })

export function readRecipe(file: string, options: RecipeOptions): Recipe {
  const text = readText(file).replace(/^\uFEFF/, '')
  const listed = BUILD_LIST.exec(text)
  if (listed !== null) {
    const line = text.slice(0, listed.index + listed[0].length).split('\n').length
    throw bad(
      { file, line, column: 1 },
      'this is a list of what Open-CE builds, not an environment',
      'run "open-ce build env" on it, and add the opence-conda-env-*.yaml that it writes',
    )
  }
  const nothing = { channels: [], specs: [], explicit: [], pip: [], variables: {} }
  const read = /^@EXPLICIT\s*$/m.test(text) ? readLock : readEnvironment
  return { ...nothing, ...read(text, file, options), cuda: options.cuda }
}

function readLock(text: string, file: string, { replacements }: RecipeOptions): Partial<Recipe> {
  const explicit: string[] = []
  const pip: string[] = []
  for (const [index, raw] of text.split('\n').entries()) {
    const [line, at] = [raw.trim(), { file, line: index + 1, column: 1 }]
    // As conda-lock writes them, or `env show --lock`.
    if (line.startsWith('# pip ')) {
      pip.push(...pipLines(line.slice(6).replace(/#sha256=/, ' --hash=sha256:'), at))
    }
    if (line === '' || line.startsWith('#') || line === '@EXPLICIT') continue
    const [whole, hash] = LOCK_LINE.exec(line) ?? []
    if (whole === undefined) throw bad(at, 'this line is not a package URL', 'write URL#SHA256')
    if (hash === undefined) {
      throw bad(at, 'this package has no hash', 'export with: conda list --explicit --sha256')
    }
    const [from = '', to = ''] = replacements.find(([start]) => line.startsWith(start)) ?? []
    const tail = line.split('/').slice(-2).join('/')
    explicit.push(from === '' ? line : `${to.replace(/\/$/, '')}/${tail}`)
  }
  if (explicit.length > 0) return { explicit, pip }
  throw bad({ file, line: 1, column: 1 }, 'the lock has no packages', 'export it again')
}

function readEnvironment(text: string, file: string, options: RecipeOptions): Partial<Recipe> {
  const [root, second] = parseYaml(text, file)
  const start = { file, line: 1, column: 1 }
  if (root?.kind !== 'mapping' || second !== undefined) {
    const hint = 'give an environment.yml, an @EXPLICIT lock, or a file from cluster-os env build'
    throw bad(second?.at ?? start, 'this is not a conda environment', hint)
  }
  for (const { key } of root.entries.filter((entry) => !KEYS.includes(entry.key.text))) {
    const close = nearest(key.text, KEYS)
    if (close !== undefined)
      throw bad(key.at, `unknown key "${key.text}"`, `did you mean ${close}?`)
    options.note(`the key "${key.text}" is ignored, as conda ignores it`)
  }
  const valueOf = (name: string): YamlNode | undefined =>
    root.entries.findLast(({ key }) => key.text === name)?.value
  const { specs, pip } = readDependencies(itemsOf(valueOf('dependencies'), 'dependencies'))
  if (specs.length === 0) {
    const hint = 'list conda packages under dependencies:, such as python=3.12'
    throw bad(valueOf('dependencies')?.at ?? start, 'the environment has no conda packages', hint)
  }
  const channels = itemsOf(valueOf('channels'), 'channels')
    .map((node) => scalarOf(node, 'a channel'))
    .filter((node) => node.text !== 'nodefaults')
    .map((node) => channelOf(node, options))
  const replaced = specs.map(({ text: spec, ...node }) => {
    const [channel = '', rest] = spec.split('::')
    return rest === undefined ? spec : `${channelOf({ ...node, text: channel }, options)}::${rest}`
  })
  return {
    channels: channels.length === 0 ? [DEFAULT_CHANNEL] : [...new Set(channels)],
    specs: replaced,
    pip,
    variables: Object.fromEntries(entriesOf(valueOf('variables')).map(readVariable)),
  }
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

function scalarOf(node: YamlNode, what: string): ScalarNode {
  if (node.kind === 'scalar' && !/[\n\0]/.test(node.text.trim())) {
    return { ...node, text: node.text.trim() }
  }
  throw bad(node.at, `${what} must be one line of text`, 'quote it, if it has a colon')
}

function readVariable({ key, value }: MappingEntry): [string, string] {
  if (/^[A-Za-z_]\w*$/.test(key.text)) return [key.text, scalarOf(value, 'a variable').text]
  throw bad(
    key.at,
    `"${key.text}" is not a valid variable name`,
    'use letters, digits and underscores',
  )
}

function readDependencies(items: readonly YamlNode[]): { specs: ScalarNode[]; pip: string[] } {
  const specs: ScalarNode[] = []
  const pip: string[] = []
  for (const item of items) {
    if (item.kind !== 'mapping') specs.push(scalarOf(item, 'a dependency'))
    for (const { key, value } of item.kind === 'mapping' ? item.entries : []) {
      const [, system] = /^sel\((\w+)\)$/.exec(key.text) ?? []
      if (key.text === 'pip') {
        const lines = itemsOf(value, 'pip').map((node) => scalarOf(node, 'a pip requirement'))
        pip.push(...lines.flatMap(({ text, at }) => pipLines(text, at)))
      } else if (system === undefined) {
        throw bad(
          key.at,
          `"${key.text}:" is not a dependency`,
          'write NAME=VERSION, or a pip: list',
        )
      } else if (system === 'linux' || system === 'unix')
        specs.push(scalarOf(value, 'a dependency'))
    }
  }
  return { specs, pip }
}

/** The builder is another machine, so files that `-r` names are read here. */
function pipLines(line: string, at: Position, depth = 0): string[] {
  const [, included] = /^(?:-r\s*|--requirement[ =]\s*)(?:file:)?(\S.*)$/.exec(line) ?? []
  if (included !== undefined) {
    const file = resolve(dirname(at.file), included)
    if (fileKind(file) !== 'file')
      throw bad(at, `${included} does not exist`, 'put it beside this file')
    if (depth >= INCLUDES_MOST) throw bad(at, `${included} includes itself`, 'remove this line')
    const lines = readText(file)
      .replace(/^\uFEFF/, '')
      .replaceAll(/\\\r?\n/g, ' ')
      .split('\n')
    return lines.flatMap((raw, index) => {
      const own = raw.replace(/(?:^|\s)#.*/s, '').trim()
      return own === '' ? [] : pipLines(own, { file, line: index + 1, column: 1 }, depth + 1)
    })
  }
  if (PIP_OPTION.test(line)) return [line]
  if (/^[-./~]|(?:^|@\s*)(?:git|hg|svn|bzr)\+|(?:^|@\s*)file:/.test(line)) {
    const hint = 'name a release, or the https address of a wheel or an archive'
    throw bad(at, `pip: "${line}" cannot be locked by a hash`, hint)
  }
  return [line]
}

function channelOf({ text, at }: ScalarNode, { replacements, note }: RecipeOptions): string {
  const isPrefix = (start: string): boolean => /[:/]/.test(start) && text.startsWith(start)
  const [, replaced] = replacements.find(([start]) => start === text || isPrefix(start)) ?? []
  if (replaced !== undefined) return replaced
  if (text === 'defaults') {
    // Anaconda's channel has terms of its own, which nobody should accept unasked.
    note(`${DEFAULT_CHANNEL} is used for the channel defaults; for another: --channel defaults=URL`)
    return DEFAULT_CHANNEL
  }
  if (!/^(?:file:|[/.~])/.test(text)) return text
  const folder = resolve(dirname(at.file), text.replace(/^file:(?:\/\/)?/, ''))
  if (fileKind(folder) === 'folder') return `file://${folder.replace(/^\/+/, '/')}`
  throw bad(at, `the channel ${text} is not on this machine`, 'replace it: --channel file:=URL')
}

/** A recipe goes to every member, so it must hold no password or token. */
export function hasCredentials({ channels, specs, explicit, pip }: Recipe): boolean {
  const lines = [...channels, ...specs, ...explicit, ...pip]
  return lines.some((line) => /:\/\/[^/@\s]+@|:\/\/[^/\s]+\/t\/[^/\s]+\//.test(line))
}
