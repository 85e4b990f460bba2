// The author's files behind a run: read once, found by Ansible's search order, and scanned for the
// facts they use.

import { isAbsolute, join, relative, resolve } from 'node:path'
import { ClusterError, type Position } from '../../shared/errors.ts'
import { fileMark } from '../../shared/sys/files.ts'
import { fileChunks, LARGE_FILE_BYTES, LargeFile } from '../../shared/sys/large-files.ts'
import { decodeText, decodeWithBom } from '../../shared/text/encoding.ts'
import { Template } from '../../shared/value/value.ts'
import type { YamlNode } from '../../shared/yaml/node.ts'
import { parseYaml } from '../../shared/yaml/parse.ts'
import { toValue } from '../../shared/yaml/value.ts'
import { digestOf } from '../journal/journal.ts'
import { isVault } from '../vault/envelope.ts'
import { Keyring } from '../vault/keyring.ts'
import type { PlannedFiles } from './files/check-mode-files.ts'
import { type AuthorFiles, DISK } from './files/source-files.ts'
import { varsOf } from './inherit.ts'
import type { Inherited, ItemNode, KeywordValues, Placed, StaticLayer, Task } from './model.ts'
import { parseTasks } from './parse.ts'
import { hasTemplatedTags, renderStatic, staticLayers, withRenderedTags } from './static-vars.ts'

export interface SourceOptions {
  readonly extraVars: ReadonlyMap<string, Placed>
  /** For `ansible_inventory_sources` in what is rendered at load. */
  readonly inventorySources?: readonly string[]
  /** Folders to search for roles, after those beside the playbook. */
  readonly rolesPath: readonly string[]
  /** Whether plays gather facts that do not say so; true unless given. */
  readonly isGatheringImplicit?: boolean
  /** What Ansible accepts and this engine lacks is a warning at load, and an error when reached. */
  readonly isLenient?: boolean
  /** Called for each task that a lenient load has warned of, with the error if it is reached. */
  readonly onGap?: (task: Task, error: ClusterError) => void
  /** Not a cluster member's run: templates and file names may reach the whole controller. */
  readonly isByHand?: boolean
  /** Keywords that the settings give to every play that does not set them. */
  readonly playDefaults?: KeywordValues
  /** Folders that hold `ansible_collections`, after `collections` beside the playbook. */
  readonly collectionsPath?: readonly string[]
  /** The defaults and variables of a role are not visible to the rest of the play. */
  readonly hasPrivateRoleVars?: boolean
  /** Opens vaults; without it they are refused. */
  readonly keyring?: Keyring
  /** Reads a file's documents in place of `read`, or changes them. */
  readonly readTree?: (path: string, read: () => YamlNode[]) => YamlNode[]
  /** Called with the raw content of each file that is read. */
  readonly onRead?: (path: string, content: Buffer | LargeFile) => void
}

/** Says of a file name that a host's values went into it. */
export interface HostInfluence {
  /** How often the author's own part of it has `..`. */
  readonly authoredClimbs: number
}

/** How many `..` segments a path, or the template of one, has. */
export function climbsIn(text: string): number {
  return text.match(/(?<=^|[/'"])\.\.(?=$|[/'"])/g)?.length ?? 0
}

export class Sources {
  readonly options: SourceOptions
  /** Variables of each play that need no host, highest first. */
  readonly playLayers = new Map<number, readonly StaticLayer[]>()
  /** Of the playbook that is being read, where its roles lie. */
  playFolder = '.'
  readonly keyring: Keyring
  /** SHA-256 of every file that was read, when it was first read. */
  readonly digests = new Map<string, string>()
  onRead: ((path: string, digest: string) => void) | undefined
  /** Set in check mode. */
  planned: PlannedFiles | undefined
  readonly files: AuthorFiles
  readonly #trees = new Map<string, YamlNode[]>()
  readonly #large = new Map<string, LargeFile>()
  readonly #names = new Set<string>()

  constructor(options: SourceOptions, files = DISK) {
    this.options = options
    this.files = files
    this.keyring = options.keyring ?? new Keyring()
  }

  /** The content of an author's file, out of its vault when it is in one. */
  readBytes(path: string): Buffer {
    return this.keyring.openBytes(this.readSealed(path), { file: path, line: 1, column: 1 })
  }

  /** The content as it lies there, in its vault when it is in one. */
  readSealed(path: string): Buffer {
    const content = this.files.read(path)
    this.options.onRead?.(path, content)
    if (!this.digests.has(path)) {
      const digest = digestOf(content)
      this.digests.set(path, digest)
      this.onRead?.(path, digest)
    }
    return content
  }

  /** Undefined for a file that is small, or a vault. */
  largeFile(path: string): LargeFile | undefined {
    if (this.files.size(path) <= LARGE_FILE_BYTES) return undefined
    const key = `${path} ${fileMark(path)}`
    const known = this.#large.get(key)
    if (known !== undefined) return known
    const [start] = fileChunks(path)
    if (start !== undefined && isVault(start)) return undefined
    const file = new LargeFile(path)
    this.#large.set(key, file)
    this.options.onRead?.(path, file)
    if (!this.digests.has(path)) {
      this.digests.set(path, file.digest('sha256'))
      this.onRead?.(path, file.digest('sha256'))
    }
    return file
  }

  readText(path: string): string {
    return decodeText(this.readBytes(path), path)
  }

  /** The source of a template file; a UTF-8 BOM is part of it. */
  readTemplateText(path: string): string {
    return decodeWithBom(this.readBytes(path), path)
  }

  /** The documents of a YAML file; an empty file is a null scalar. */
  readYaml(path: string): YamlNode {
    let trees = this.#trees.get(path)
    if (trees === undefined) {
      this.noteText(this.readText(path))
      // The parser opens a vault itself, to know that all that is in it is secret.
      const duplicates = this.options.isLenient === true ? 'warn' : 'error'
      const read = (): YamlNode[] =>
        parseYaml(decodeText(this.files.read(path), path), path, this.keyring, duplicates)
      trees = this.options.readTree?.(path, read) ?? read()
      this.#trees.set(path, trees)
    }
    const [first, second] = trees
    if (first === undefined) throw new Error('parseYaml gives a document for any text')
    if (second === undefined) return first
    throw new ClusterError('YAML_SYNTAX', 'a second document begins here', {
      where: second.at,
      hint: 'a playbook file holds one document: remove the "---"',
    })
  }

  /** A file of variables: a mapping, or empty. Templates in it stay templates. */
  readVariables(path: string): Map<string, Placed> {
    return variablesOf(this.readYaml(path))
  }

  /** The first of several files of variables that is there; a host's words stay within. */
  readFirstVariables(
    names: readonly string[],
    folder: string,
    at: Position,
    influence: HostInfluence | undefined,
  ): { path: string; vars: Map<string, Placed> } {
    const candidates = names.flatMap((name) =>
      [resolve(folder, 'vars', name), resolve(folder, name)].map((path) => ({ name, path })),
    )
    const found = candidates.find(({ path }) => this.files.kind(path) === 'file')
    if (found !== undefined) {
      const { name, path } = found
      this.refuseEscape(name, path, { folders: [folder], at, influence })
      return { path, vars: this.readVariables(path) }
    }
    const tried = candidates.map(({ path }) => path)
    throw new ClusterError(
      'FILE_UNREADABLE',
      `there is no file of variables ${names.join(' or ')}`,
      {
        where: at,
        hint: `looked for ${tried.join(', ')}`,
      },
    )
  }

  /** Refuses a file whose name holds a host's value and leads where it must not. */
  refuseEscape(
    name: string,
    found: string,
    from: { folders: readonly string[]; at: Position; influence: HostInfluence | undefined },
  ): void {
    const { folders, at, influence } = from
    if (influence === undefined || this.isUnconfined(name, influence)) return
    refuseEscape(name, found, folders, at, this.files)
  }

  /** By hand, a name may lead anywhere as long as each `..` in it is the author's. */
  isUnconfined(name: string, { authoredClimbs }: HostInfluence): boolean {
    return this.options.isByHand === true && climbsIn(name) <= authoredClimbs
  }

  readTasks(path: string, isHandler: boolean): ItemNode[] {
    return parseTasks(this.readYaml(path), isHandler)
  }

  /** A template that another one includes, below the author's folders: Jinja looks nowhere else. */
  readTemplate(
    name: string,
    folders: readonly string[],
    at: Position,
  ): { text: string; file: string } {
    const file = findFirst(
      name,
      folders.flatMap((folder) => [join(folder, 'templates'), folder]),
      at,
      this.files,
    )
    refuseEscape(name, file, folders, at, this.files)
    return { text: this.readText(file), file }
  }

  /** Whether some task that has been read makes hosts or groups. */
  makesHosts = false

  /** Remembers which facts an author's text names, so that only those are gathered. */
  noteText(text: string): void {
    if (/\b(add_host|group_by|refresh_inventory)\b/.test(text)) this.makesHosts = true
    for (const [name] of text.matchAll(/\bansible_\w+/g)) this.#names.add(name)
    for (const [, name] of text.matchAll(/\bansible_facts(?:\.|\[\s*["'])(\w+)/g)) {
      this.#names.add(`ansible_${name}`)
    }
  }

  factNames(): ReadonlySet<string> {
    return this.#names
  }

  beginPlay(folder: string): void {
    this.playFolder = folder
  }

  /** The variables that a template sees at load, highest first. */
  layersAt(inherited: Inherited | undefined, own: KeywordValues): StaticLayer[] {
    const { extraVars, inventorySources = [] } = this.options
    const at = { file: 'the run', line: 1, column: 1 }
    const magic: [string, Placed] = [
      'ansible_inventory_sources',
      { value: [...inventorySources], at },
    ]
    const extra = { name: 'extra vars', vars: new Map([magic, ...extraVars]) }
    if (inherited === undefined) return [extra, varsOf(own, 'vars')]
    return [extra, ...staticLayers(inherited, own, this.playLayers.get(inherited.playIndex) ?? [])]
  }

  /** The keywords with their tags rendered. */
  withTags(keywords: KeywordValues, inherited: Inherited): KeywordValues {
    if (!hasTemplatedTags(keywords)) return keywords
    return withRenderedTags(keywords, this.layersAt(inherited, keywords))
  }

  /** The text of a value that must be known before the run. */
  staticText(placed: Placed, what: string, layers: () => readonly StaticLayer[]): string {
    const { value } = placed
    const text = value instanceof Template ? renderStatic(value, layers(), what) : value
    if (typeof text === 'string') return text
    throw new ClusterError('PLAYBOOK_SHAPE', `${what} needs the name of a file`, {
      where: placed.at,
      hint: 'write it out, or use include_tasks, which is read at run time',
    })
  }

  /** The file of tasks that a name means, seen from where it is written. */
  findTasks(
    name: string,
    from: Pick<Inherited, 'folder' | 'role' | 'searchFolders' | 'isHandler'>,
    at: Position,
  ): string {
    const parts = from.isHandler === true ? ['handlers', 'tasks', ''] : ['tasks', '']
    const role = parts.flatMap((part) => (from.role ? [join(from.role.folder, part)] : []))
    const folders = [
      from.folder,
      ...role,
      ...from.searchFolders.flatMap((f) => [f, join(f, 'tasks')]),
    ]
    return findFirst(name, folders, at, this.files)
  }
}

/** The first of the folders that has the file; PLAYBOOK_SHAPE names all that were tried. */
export function findFirst(
  name: string,
  folders: readonly string[],
  at: Position,
  files = DISK,
): string {
  const tried = isAbsolute(name)
    ? [name]
    : [...new Set(folders)].map((folder) => resolve(folder, name))
  const found = tried.find((path) => files.kind(path) === 'file')
  if (found !== undefined) return found
  throw new ClusterError('PLAYBOOK_SHAPE', `there is no file ${name}`, {
    where: at,
    hint: `looked for ${tried.join(', ')}`,
  })
}

export function variablesOf(root: YamlNode): Map<string, Placed> {
  const vars = new Map<string, Placed>()
  if (root.kind === 'scalar' && root.value === null) return vars
  if (root.kind !== 'mapping') {
    throw new ClusterError('PLAYBOOK_SHAPE', 'a file of variables is a mapping of names', {
      where: root.at,
      hint: 'write "name: value" lines',
    })
  }
  for (const { key, value } of root.entries) {
    vars.set(key.text, { value: toValue(value, { templates: true }), at: value.at })
  }
  return vars
}

/** TEMPLATE_REFUSED when a file named with a host's value lies outside the author's folders. */
function refuseEscape(
  name: string,
  found: string,
  folders: readonly string[],
  at: Position,
  files = DISK,
): void {
  const real = files.real(found)
  const isInside = folders.some((folder) => {
    if (files.kind(folder) !== 'folder') return false
    const way = relative(files.real(folder), real)
    return !way.startsWith('..') && !isAbsolute(way)
  })
  // first_found answers with whole paths, which may well lie below.
  if (isInside && !name.split('/').includes('..')) return
  throw new ClusterError('TEMPLATE_REFUSED', `${JSON.stringify(name)} leads out of the playbook`, {
    where: at,
    hint: 'a value of a host cannot add ".." to a file name; cluster roles stay within their folder',
  })
}
