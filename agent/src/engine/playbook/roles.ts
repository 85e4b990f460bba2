// Reads a role's folder: tasks, handlers, defaults, vars and what it depends on.
import { basename, dirname, join, resolve } from 'node:path'
import { ClusterError, type Position } from '../../shared/errors.ts'
import { fileKind, listFolder, readTextIfThere } from '../../shared/sys/files.ts'
import { nearest } from '../../shared/value/did-you-mean.ts'
import type { YamlNode } from '../../shared/yaml/node.ts'
import { toValue } from '../../shared/yaml/value.ts'
import { varsOf } from './inherit.ts'
import type {
  ArgumentSpec,
  ItemNode,
  Placed,
  Role,
  RoleNode,
  RoleSource,
  StaticLayer,
} from './model.ts'
import { parseRole } from './parse.ts'
import type { Sources } from './sources.ts'

/** Files of a role that stand in for main.yml. */
export interface RoleParts {
  readonly tasks?: string | undefined
  readonly handlers?: string | undefined
  readonly vars?: string | undefined
  readonly defaults?: string | undefined
}

const PARTS = ['tasks', 'handlers', 'defaults', 'vars', 'meta', 'templates', 'files']

interface RoleSearch {
  /** Folders of the playbook and of the role around it. */
  readonly folders: readonly string[]
  readonly parents: readonly string[]
  readonly isDependency: boolean
  readonly outer: readonly Role[]
}

export function loadRole(
  node: RoleNode,
  sources: Sources,
  search: RoleSearch,
  parts: RoleParts = {},
): RoleSource {
  const folder = findRole(node, sources, search.folders)
  const name = basename(node.role.value)
  const { at } = node.role
  const need = (part: 'tasks' | 'handlers' | 'vars' | 'defaults'): string | undefined =>
    partFile(folder, part, parts[part], name, at)
  // As it is written: ansible-core finds no specification by the name of a file, `part.yml`.
  const entryPoint = parts.tasks ?? 'main'
  return {
    at: node.at,
    role: {
      name,
      collection: collectionOf(folder),
      folder,
      parents: search.parents,
      isDependency: search.isDependency,
      outer: search.outer,
      needed: [],
      defaults: layer(sources, folder, 'defaults', need('defaults'), name),
      vars: layer(sources, folder, 'vars', need('vars'), name),
      given: varsOf(node.keywords, `vars for the role ${name}`),
      params: { name: `parameters of the role ${name}`, vars: node.params },
    },
    tasks: tasksOf(sources, need('tasks'), false),
    handlers: tasksOf(sources, need('handlers'), true),
    argumentSpec: argumentSpecOf(sources, folder, entryPoint),
    ...readMeta(sources, folder),
  }
}

function findRole(node: RoleNode, sources: Sources, around: readonly string[]): string {
  const { value: name, at } = node.role
  const [playFolder = '.', ...roleFolders] = around
  const folders = [
    join(playFolder, 'roles'),
    ...roleFolders,
    ...sources.options.rolesPath,
    playFolder,
    ...collectionFolders(name, playFolder, sources, 'roles'),
  ]
  const bare = isCollectionName(name) ? [name, name.split('.').at(-1) ?? name] : [name]
  const tried = folders.flatMap((folder) => bare.map((each) => resolve(folder, each)))
  const found = tried.find((path) => PARTS.some((part) => fileKind(join(path, part)) === 'folder'))
  if (found !== undefined) return found
  const close = nearest(name, folders.flatMap(listFolder))
  throw new ClusterError('PLAYBOOK_SHAPE', `there is no role ${name}`, {
    where: at,
    hint: close === undefined ? `looked for ${tried.join(', ')}` : `did you mean ${close}?`,
  })
}

function isCollectionName(name: string): boolean {
  return /^\w+\.\w+\.\w+$/.test(name)
}

function collectionOf(folder: string): string | null {
  const [, space, name] = /\/ansible_collections\/(\w+)\/(\w+)\/roles\/\w+$/.exec(folder) ?? []
  return space === undefined ? null : `${space}.${name}`
}

/** The folders in which a collection may keep its roles or playbooks. */
function collectionFolders(
  name: string,
  playFolder: string,
  { options }: Sources,
  part: 'roles' | 'playbooks',
): string[] {
  if (!isCollectionName(name)) return []
  const [space = '', collection = ''] = name.split('.')
  const beside = [playFolder, ...options.rolesPath.map((path) => join(path, '..'))]
  const roots = [
    ...beside.map((path) => join(path, 'collections')),
    ...(options.collectionsPath ?? []),
  ]
  const installed = roots.map((root) =>
    join(
      root.replace(/\/ansible_collections$/, ''),
      'ansible_collections',
      space,
      collection,
      part,
    ),
  )
  // A checkout of the collection itself, or its installed copy, names its own content.
  const own = [playFolder, dirname(playFolder)].filter((folder) =>
    isCollection(folder, space, collection),
  )
  return [...own.map((folder) => join(folder, part)), ...installed]
}

function isCollection(folder: string, space: string, name: string): boolean {
  const text = readTextIfThere(join(folder, 'galaxy.yml')) ?? ''
  const has = (key: string, value: string): boolean =>
    new RegExp(`^${key}:\\s*["']?${value}\\b`, 'm').test(text)
  return has('namespace', space) && has('name', name)
}

/** The file of a playbook that is named `namespace.collection.name`. */
export function collectionPlaybook(
  name: string,
  folder: string,
  sources: Sources,
): string | undefined {
  return collectionFolders(name, folder, sources, 'playbooks')
    .flatMap((each) => ['yml', 'yaml'].map((end) => join(each, `${name.split('.').at(-1)}.${end}`)))
    .find((path) => fileKind(path) === 'file')
}

/** The file of a part: the one that is named, which must be there, or main. */
function partFile(
  folder: string,
  part: string,
  requested: string | undefined,
  role: string,
  at: Position,
): string | undefined {
  if (requested === undefined) return mainFile(folder, part)
  const tried = ['', '.yml', '.yaml', '.json'].map((end) =>
    join(folder, part, `${requested}${end}`),
  )
  const isVars = part === 'vars' || part === 'defaults'
  const found =
    tried.find((path) => fileKind(path) === 'file') ??
    tried.find((path) => isVars && fileKind(path) === 'folder')
  if (found !== undefined) return found
  throw new ClusterError('PLAYBOOK_SHAPE', `the role ${role} has no ${part}/${requested}`, {
    where: at,
    hint: `looked for ${tried.join(', ')}`,
  })
}

/** main.yml, main.yaml or main.json of a part of the role. */
function mainFile(folder: string, part: string): string | undefined {
  return ['main.yml', 'main.yaml', 'main.json', 'main']
    .map((name) => join(folder, part, name))
    .find((path) => fileKind(path) === 'file')
}

function tasksOf(sources: Sources, file: string | undefined, isHandler: boolean): ItemNode[] {
  return file === undefined ? [] : sources.readTasks(file, isHandler)
}

function layer(
  sources: Sources,
  folder: string,
  part: string,
  named: string | undefined,
  role: string,
): StaticLayer {
  const vars = new Map<string, Placed>()
  for (const file of varsFilesAt(named ?? join(folder, part, 'main'))) {
    for (const [key, placed] of sources.readVariables(file)) vars.set(key, placed)
  }
  return { name: `${part} of the role ${role}`, vars }
}

/** The file itself, or the files of variables below a folder. */
function varsFilesAt(path: string): string[] {
  if (fileKind(path) === 'file') return [path]
  return listFolder(path)
    .filter((name) => /^[^.]*[^.~]$|^[^.].*\.(?:ya?ml|json)$/.test(name))
    .flatMap((name) => varsFilesAt(join(path, name)))
}

/** meta/argument_specs.yml, or argument_specs of meta/main.yml. */
function argumentSpecOf(
  sources: Sources,
  folder: string,
  entryPoint: string,
): ArgumentSpec | undefined {
  const own = ['argument_specs.yml', 'argument_specs.yaml']
    .map((name) => join(folder, 'meta', name))
    .find((path) => fileKind(path) === 'file')
  const file = own ?? mainFile(folder, 'meta')
  if (file === undefined) return undefined
  const entry = entryOf(entryOf(sources.readYaml(file), 'argument_specs'), entryPoint)
  if (entry === undefined) return undefined
  const options = entryOf(entry, 'options')
  const summary = entryOf(entry, 'short_description')
  return {
    at: entry.at,
    entryPoint,
    summary: summary?.kind === 'scalar' ? summary.text : undefined,
    options: options === undefined ? new Map() : toValue(options, { templates: false }),
  }
}

function entryOf(node: YamlNode | undefined, name: string): YamlNode | undefined {
  if (node?.kind !== 'mapping') return undefined
  return node.entries.find(({ key }) => key.text === name)?.value
}

function readMeta(sources: Sources, folder: string) {
  const file = mainFile(folder, 'meta')
  const root: YamlNode | undefined = file === undefined ? undefined : sources.readYaml(file)
  const dependencies = entryOf(root, 'dependencies')
  const duplicates = entryOf(root, 'allow_duplicates')
  return {
    dependencies: dependencies?.kind === 'sequence' ? dependencies.items.map(parseRole) : [],
    allowsDuplicates: duplicates?.kind === 'scalar' && duplicates.value === true,
  }
}
