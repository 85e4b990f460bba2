// What modules may do on the controller: find files in Ansible's search order, render templates
// with the host's variables, and evaluate conditions.

import { isAbsolute, join, relative, resolve } from 'node:path'
import { ClusterError, type Position } from '../../shared/errors.ts'
import { listFolder, streamBelow, writeBelow } from '../../shared/sys/files.ts'
import { lookAt } from '../../shared/sys/stat.ts'
import { repr } from '../../shared/value/python.ts'
import { Template, Undefined, type Unknown, type Value } from '../../shared/value/value.ts'
import { fileTypeOf } from '../host/parse.ts'
import {
  type Controller,
  type TemplateOptions,
  type TreeEntry,
  UnknownResult,
} from '../modules/common/module.ts'
import type { AuthorFiles } from '../playbook/files/source-files.ts'
import type { Task } from '../playbook/model.ts'
import type { HostInfluence, Sources } from '../playbook/sources.ts'
import { freeNames, render, renderFile } from '../template/template.ts'
import { asserted, isTrusted } from './conditions.ts'
import type { VariableScope } from './scope.ts'
import { templateNames } from './template-vars.ts'

export interface ControllerOptions {
  readonly task: Task
  readonly scope: VariableScope
  readonly sources: Sources
  /** What `ansible_managed` of the settings says. */
  readonly managed: string | undefined
  /** Whether a file name may hold a value that came from a host. */
  readonly influence: () => HostInfluence | undefined
}

export function makeController(options: ControllerOptions): Controller {
  const { task, scope, sources } = options
  const { files } = sources
  const folders = (kind: string): string[] =>
    task.searchFolders.flatMap((folder) => [join(folder, kind), folder])
  return {
    findFile: (name, kind) => {
      const found = search(name, folders(kind), task.at, sources)
      const doubt = sources.planned?.doubt(found)
      if (doubt !== undefined) throw new UnknownResult(doubt)
      const influence = options.influence()
      sources.refuseEscape(name, found, { folders: task.searchFolders, at: task.at, influence })
      return found
    },
    readFile: (path, isKeptSealed) =>
      isKeptSealed === true ? sources.readSealed(path) : sources.readBytes(path),
    readContent: (path, isKeptSealed) =>
      sources.largeFile(path) ??
      (isKeptSealed === true ? sources.readSealed(path) : sources.readBytes(path)),
    sizeOf: (path) => (files.kind(path) === 'file' ? files.size(path) : undefined),
    listTree: (path, isFollowed) => listTree(files.real(path), '', isFollowed),
    realPath: (path) => files.real(path),
    isFolder: (path) => files.kind(path) === 'folder',
    fileMode: (path) => files.mode(path) ?? 0o644,
    listFiles: (path) => listFiles(path, '', files),
    outputPath: (folder, name) => outputPath(folder, name, options),
    readIfThere: (path) =>
      sources.planned?.content(path) ??
      (files.kind(path) === 'file' ? files.read(path) : undefined),
    planFile: (path, content) => sources.planned?.plan(path, content),
    writeFile: (folder, name, content) => {
      const path = outputPath(folder, name, options)
      const root = resolve(playFolder(task), folder)
      writeBelow(root, relative(root, path), content)
    },
    streamFile: (folder, name, fill) => {
      const root = resolve(playFolder(task), folder)
      return streamBelow(root, relative(root, outputPath(folder, name, options)), fill)
    },
    renderFile: (path, templateOptions) => renderTemplateFile(path, templateOptions, options),
    truth: (condition) => asserted(condition, scope, task),
    isTrusted: (text, from) => isTrusted(text, from, scope, task),
    render: (value) => render(value, scope.context),
    variable: (name) => scope.lookup(name),
    readVariables: (path) => {
      const vars = new Map<string, Value>()
      for (const [name, { value }] of sources.readVariables(path)) vars.set(name, value)
      return vars
    },
    explain: (condition) => explain(condition, scope),
  }
}

function playFolder({ searchFolders }: Task): string {
  return searchFolders.at(-1) ?? '.'
}

function isOutside(way: string): boolean {
  return way === '' || way.startsWith('..') || isAbsolute(way)
}

/** A path below a folder that is relative to the playbook's. */
function outputPath(folder: string, name: string, options: ControllerOptions): string {
  const { task } = options
  const play = playFolder(task)
  const root = resolve(play, folder)
  const path = resolve(root, name.replace(/^\/+/, ''))
  const way = relative(root, path)
  // A folder name that came from a host is also confined to the playbook's folder.
  const influence = options.influence()
  const isConfined = influence !== undefined && !options.sources.isUnconfined(folder, influence)
  const isStray = isConfined && (isAbsolute(folder) || relative(play, root).startsWith('..'))
  if (!isOutside(way) && !isStray && !path.includes('\0')) return path
  throw new ClusterError('TEMPLATE_REFUSED', `${JSON.stringify(name)} leads out of ${folder}`, {
    where: task.at,
    hint: 'a path that comes from a host must stay inside the folder that the playbook names',
  })
}

/** The first folder that has the file, or the path itself. */
function search(
  name: string,
  folders: readonly string[],
  at: Position,
  { planned, files }: Sources,
): string {
  if (name.includes('\0')) {
    throw new ClusterError('TEMPLATE_REFUSED', 'a file name contains a NUL', {
      where: at,
      hint: 'check where the name comes from',
    })
  }
  const bare = name.replace(/\/+$/, '')
  const tried = isAbsolute(bare) ? [bare] : folders.map((folder) => resolve(folder, bare))
  const found = tried.find((path) => files.kind(path) !== undefined)
  if (found !== undefined) return found
  const hope = planned?.hope(tried)
  if (hope !== undefined) throw new UnknownResult(hope)
  throw new ClusterError('FILE_UNREADABLE', `could not find ${name} on the controller`, {
    where: at,
    hint: `looked for ${tried.join(', ')}`,
  })
}

function listFiles(root: string, below: string, files: AuthorFiles): string[] {
  return files.list(join(root, below)).flatMap((name) => {
    const path = join(below, name)
    return files.kind(join(root, path)) === 'folder' ? listFiles(root, path, files) : [path]
  })
}

/** Devices, sockets and pipes are left out. */
function listTree(root: string, name: string, isFollowed: boolean): TreeEntry[] {
  const path = join(root, name)
  const look = lookAt(path, isFollowed)
  const type = look ? fileTypeOf(look.mode) : undefined
  if (!look || (type !== 'file' && type !== 'directory' && type !== 'link')) return []
  const { uid, gid, sizeBytes, modifyTime } = look
  const target = type === 'link' ? look.target : undefined
  const own = { name, type, mode: look.mode & 0o7777, uid, gid, sizeBytes, modifyTime, target }
  if (type !== 'directory') return [own]
  return [own, ...listFolder(path).flatMap((each) => listTree(root, join(name, each), isFollowed))]
}

function renderTemplateFile(
  path: string,
  templateOptions: TemplateOptions,
  { scope, sources, managed }: ControllerOptions,
): string | Unknown {
  const file = { name: templateOptions.name, path, dest: templateOptions.dest }
  const names = templateNames(file, managed, scope, sources.files)
  const rendered = renderFile(sources.readTemplateText(path), path, scope.with(names).context, {
    ...(templateOptions.trimBlocks === undefined ? {} : { trimBlocks: templateOptions.trimBlocks }),
    ...(templateOptions.lstripBlocks === undefined
      ? {}
      : { lstripBlocks: templateOptions.lstripBlocks }),
    ...templateOptions.marks,
  })
  if (typeof rendered !== 'string') return rendered
  const { newline = '\n' } = templateOptions
  return newline === '\n' ? rendered : rendered.replaceAll('\n', newline)
}

/** `port = 70000 (inventory/lab.yml:3:9)` for each variable that a condition names. */
function explain(condition: Value, scope: VariableScope): string[] {
  if (!(condition instanceof Template)) return []
  return [...freeNames(condition.source, 'expression')].flatMap((name) => {
    const found = scope.find(name)
    if (found === undefined || typeof found.value === 'function') return []
    const value = scope.lookup(name)
    const shown = value instanceof Undefined ? value.message : repr(value)
    const short = shown.length > 200 ? `${shown.slice(0, 200)}...` : shown
    return [`${name} = ${short} (${found.layer}, ${found.origin})`]
  })
}
