// The playbook's files that a host's tasks will need. The controller finds them in advance and
// sends them with the play. A host never requests a file: if it lacks one, the controller runs that
// task.
import { isAbsolute, join, resolve } from 'node:path'
import { ClusterError } from '../../shared/errors.ts'
import { localZone } from '../../shared/sys/clock.ts'
import type { AuthorFiles } from '../playbook/files/source-files.ts'
import type { Item, Task } from '../playbook/model.ts'
import { tasksIn } from '../playbook/tags.ts'
import { NeedsController } from '../run/remote-runner.ts'
import { isVault } from '../vault/envelope.ts'
import type { SentFile } from './messages.ts'

/** Where modules look for what `src` names. */
const FOLDERS: Readonly<Record<string, string>> = {
  template: 'templates',
  copy: 'files',
  script: 'files',
}

/** Larger ones are sent by the controller, and only to hosts that lack them. */
const FILE_BYTES_MAX = 64 * 1024
const ALL_BYTES_MAX = 1024 * 1024

/** What names that are written out lead to, with what was not there on the way. */
export function foresee(items: readonly Item[], files: AuthorFiles): SentFile[] {
  const sent = new Map<string, SentFile>()
  let bytes = 0
  for (const task of tasksIn(items)) {
    for (const path of placesOf(task)) {
      const kind = files.kind(path)
      if (!sent.has(path)) {
        const file = describe(path, kind, files)
        bytes += file?.content?.length ?? 0
        if (file === undefined || bytes > ALL_BYTES_MAX) break
        sent.set(path, file)
      }
      if (kind !== undefined) break
    }
  }
  return [...sent.values()]
}

function placesOf({ action, args, searchFolders }: Task): string[] {
  const kind = Object.hasOwn(FOLDERS, action.value) ? FOLDERS[action.value] : undefined
  const name = (args.named.get('src') ?? (action.value === 'script' ? args.free : undefined))?.value
  if (kind === undefined || typeof name !== 'string' || args.named.has('remote_src')) return []
  if (isAbsolute(name)) return [name]
  return searchFolders
    .flatMap((folder) => [join(folder, kind), folder])
    .map((f) => resolve(f, name))
}

/** Undefined for what is not sent: a folder, a vault, a large file. */
function describe(path: string, kind: SentFile['kind'], files: AuthorFiles): SentFile | undefined {
  const nothing = { path, kind, mode: undefined, stamp: undefined, offsetMinutes: undefined }
  if (kind === undefined) return { ...nothing, content: undefined }
  const content =
    kind === 'file' && files.size(path) <= FILE_BYTES_MAX ? files.read(path) : undefined
  if (content === undefined || isVault(content)) return undefined
  const stamp = files.stamp(path)
  const offsetMinutes = stamp && localZone(stamp.modifiedMs).offsetMinutes
  return { path, kind, mode: files.mode(path), stamp, offsetMinutes, content }
}

/** Files as a host reads them. */
export function sentFiles(sent: readonly SentFile[], machine: string): AuthorFiles {
  const byPath = new Map(sent.map((file) => [file.path, file]))
  const need = (path: string): SentFile => {
    const file = byPath.get(path)
    if (file === undefined) throw new NeedsController(path)
    return file
  }
  return {
    kind: (path) => need(path).kind,
    mode: (path) => need(path).mode,
    stamp: (path) => need(path).stamp,
    size: (path) => need(path).content?.length ?? 0,
    read: (path) => {
      const { content } = need(path)
      if (content !== undefined) return content
      throw new ClusterError('FILE_UNREADABLE', `cannot read ${path}: no such file`, {
        hint: 'check the path and its permissions',
      })
    },
    list: (path) => {
      throw new NeedsController(path)
    },
    real: (path) => {
      throw new NeedsController(path)
    },
    machine: () => machine,
  }
}
