// Lists everything below a folder, with its state. A real host answers in one query; a check-mode
// host is traversed, so that the run's planned changes are included.
import { posix } from 'node:path'
import { ClusterError } from '../../../shared/errors.ts'
import { pathWord } from '../../connection/quote.ts'
import type { FileState, FileType, Host } from '../../host/host.ts'
import { realPath } from './file-attributes.ts'
import { known } from './module.ts'

export interface Entry {
  readonly path: string
  /** 1 for what lies in the folder itself. */
  readonly level: number
  /** Of the path itself, also for a link. */
  readonly state: FileState
  /** What a link that is followed leads to. A broken or circular link has none. */
  readonly followed?: FileState
}

export interface TreeOptions {
  /** How many levels down; all without it. */
  readonly levels: number | undefined
  /** Links to folders are gone into. */
  readonly isFollowed: boolean
  /** Called for a folder that may not be read; without it, such a folder is an error. */
  readonly onUnreadable?: (folder: string) => void
}

/** Listing a whole file system may take a while. */
export const LIST_LIMIT_MS = 600_000

/** Everything below the folder, by path. The folder itself may be a link. */
export async function entriesBelow(
  host: Host,
  root: string,
  options: TreeOptions,
): Promise<Entry[]> {
  const entries = await followed(host, root.replace(/(?<=.)\/+$/, ''), 0, [], options)
  return entries.toSorted((a, b) => (a.path < b.path ? -1 : 1))
}

export function isWithin(path: string, folder: string): boolean {
  return path === folder || path.startsWith(folder === '/' ? '/' : `${folder}/`)
}

/**
 * Whether following a link to the real folder `target` would never end. `way` has the real folders
 * of this link and of those that led to it.
 */
export function isCircular(target: string, way: readonly string[]): boolean {
  return way.some((folder) => isWithin(folder, target))
}

async function followed(
  host: Host,
  folder: string,
  level: number,
  way: readonly string[],
  options: TreeOptions,
): Promise<Entry[]> {
  if (options.levels !== undefined && level >= options.levels) return []
  const entries = await (host.isOverlay ? walk : list)(host, folder, level, options)
  if (!options.isFollowed) return entries
  const follow = async (entry: Entry): Promise<Entry[]> => {
    const { path, state } = entry
    const target = state.type === 'link' ? known(await host.stat(path, { follow: true })) : null
    if (target === null) return [entry]
    if (target.type !== 'directory') return [{ ...entry, followed: target }]
    const further = [...way, await realPath(host, posix.dirname(path))]
    if (isCircular(await realPath(host, path), further)) return [entry]
    const below = await followed(host, path, entry.level, further, options)
    return [{ ...entry, followed: target }, ...below]
  }
  return (await Promise.all(entries.map(follow))).flat()
}

async function walk(
  host: Host,
  folder: string,
  above: number,
  options: TreeOptions,
): Promise<Entry[]> {
  const level = above + 1
  const names = await host.list(folder).catch((error: unknown) => {
    if (!(error instanceof ClusterError) || error.code !== 'HOST_STATE') throw error
    unreadable(folder, options)
    return []
  })
  const below = known(names).map(async (name): Promise<Entry[]> => {
    const path = posix.join(folder, name)
    const state = known(await host.stat(path))
    if (state === null) return []
    const own = { path, level, state }
    if (state.type !== 'directory' || level === options.levels) return [own]
    return [own, ...(await walk(host, path, level, options))]
  })
  return (await Promise.all(below)).flat()
}

function unreadable(folder: string, { onUnreadable }: TreeOptions): void {
  if (onUnreadable !== undefined) return onUnreadable(folder)
  throw new ClusterError('HOST_STATE', `cannot list ${folder}: Permission denied`, {
    hint: 'check permissions, or set become: true',
  })
}

const FIELDS = '%p\\0%d\\0%y\\0%m\\0%U\\0%G\\0%u\\0%g\\0%s\\0%A@\\0%T@\\0%C@\\0%i\\0%n\\0%D\\0%l\\0'
const FIELD_COUNT = 17

const TYPES: Readonly<Record<string, FileType>> = {
  f: 'file',
  d: 'directory',
  l: 'link',
  p: 'fifo',
  s: 'socket',
  b: 'block',
  c: 'char',
}

async function list(
  host: Host,
  folder: string,
  above: number,
  options: TreeOptions,
): Promise<Entry[]> {
  const depth = options.levels === undefined ? '' : ` -maxdepth ${options.levels - above}`
  // Each record ends with whether it is a folder that cannot be listed.
  const closed = `-type d \\( ! -readable -o ! -executable \\) -printf 'closed\\0' -prune -o -printf '\\0'`
  const answer = await host.ask(
    `LC_ALL=C find -H ${pathWord(folder)}${depth} -printf '${FIELDS}' \\( ${closed} \\) 2>/dev/null`,
    LIST_LIMIT_MS,
  )
  const fields = answer.stdout.toString('utf8').split('\0')
  if (answer.rc > 1 || fields.length % FIELD_COUNT !== 1) {
    throw new ClusterError('HOST_STATE', `cannot list what is below ${folder}`, {
      hint: 'the host needs find of GNU findutils',
    })
  }
  const entries: Entry[] = []
  for (let at = 0; at + FIELD_COUNT < fields.length; at += FIELD_COUNT) {
    const entry = entryOf(fields.slice(at, at + FIELD_COUNT), above)
    const isClosed = fields[at + FIELD_COUNT - 1] === 'closed'
    if (isClosed && entry.level !== options.levels) unreadable(entry.path, options)
    if (entry.level > above) entries.push(entry)
  }
  return entries
}

function entryOf(fields: readonly string[], above: number): Entry {
  const [path = '', level, type = '', mode = '', uid, gid, owner = '', group = ''] = fields
  const [size, access, modify, change, inode, links, device, target = ''] = fields.slice(8)
  return {
    path,
    level: above + Number(level),
    state: {
      type: TYPES[type] ?? 'file',
      mode: Number.parseInt(mode, 8),
      uid: Number(uid),
      gid: Number(gid),
      owner,
      group,
      sizeBytes: Number(size),
      accessTime: Number(access),
      modifyTime: Number(modify),
      changeTime: Number(change),
      inode: Number(inode),
      links: Number(links),
      device: Number(device),
      target: target === '' ? undefined : target,
    },
  }
}
