// synchronize: makes a tree of the host equal to one of the controller, or the other way round. It
// follows rsync's rules but uses the task's own connection, so neither side needs rsync.

import { posix } from 'node:path'
import * as z from 'zod'
import { pathWord } from '../../connection/quote.ts'
import type { Change } from '../../host/change.ts'
import {
  makeFolder,
  makeLink,
  removePath,
  setAttributes,
  writeFile,
} from '../../host/file-changes.ts'
import type { FileState } from '../../host/host.ts'
import { type Download, planDownload } from '../common/download-file.ts'
import { planAttributes, wantedOwnership } from '../common/file-attributes.ts'
import { digestOf, planParents } from '../common/file-content.ts'
import {
  defineModule,
  known,
  type ModuleContext,
  type Outcome,
  type TreeEntry,
} from '../common/module.ts'
import { bool, choice, int, text, words } from '../common/params.ts'
import { type RsyncOptions, readRsyncOptions } from '../common/rsync-options.ts'
import { type Entry, entriesBelow } from '../common/walk.ts'

const UNUSED = 'ignored; the connection of the task is used'

const schema = z.object({
  src: text().describe('a file or folder; with a trailing slash, what is in the folder'),
  dest: text().describe('where it goes'),
  mode: choice(['push', 'pull']).default('push').describe('pull copies from the host'),
  archive: bool().default(true).describe('the default of the next six'),
  recursive: bool().optional().describe('go into folders'),
  links: bool().optional().describe('copy links as links'),
  perms: bool().optional().describe('keep permission bits'),
  times: bool().optional().describe('keep modification times of files'),
  owner: bool().optional().describe('keep the owner, when working as root'),
  group: bool().optional().describe('keep the group, when working as root'),
  copy_links: bool().default(false).describe('copy what links point to'),
  checksum: bool().default(false).describe('compare contents instead of size and time'),
  delete: bool().default(false).describe('remove from dest what src does not have'),
  existing_only: bool().default(false).describe('create nothing that dest does not have'),
  rsync_opts: words().default([]).describe('--exclude, --include, --chown, --delete and the like'),
  compress: bool().optional().describe(UNUSED),
  delay_updates: bool().optional().describe(UNUSED),
  partial: bool().optional().describe(UNUSED),
  private_key: text().optional().describe(UNUSED),
  dest_port: int().optional().describe(UNUSED),
  rsync_timeout: int().optional().describe(UNUSED),
  set_remote_user: bool().optional().describe(UNUSED),
  use_ssh_args: bool().optional().describe(UNUSED),
  ssh_connection_multiplexing: bool().optional().describe(UNUSED),
  verify_host: bool().optional().describe(UNUSED),
})

type Params = z.output<typeof schema>
type SyncRequest = Params & Pick<RsyncOptions, 'isExcluded' | 'user' | 'userGroup'>

export const synchronize = defineModule({
  name: 'synchronize',
  summary: 'Make a tree of the host equal to one of the controller, as rsync would.',
  params: schema,
  effect: 'changes',
  returns: { msg: 'what was changed, a line each', stdout_lines: 'the same, as a list', rc: '0' },
  examples: `- synchronize:
    src: site/
    dest: /var/www/site
    delete: true
    rsync_opts: [--exclude=.git]`,
  notes: [
    'rsync is not used: a file that differs is sent whole, and `become` works as for copy.',
    '`mode: pull` copies the contents of regular files only, and has no `delete`.',
    'It copies between the controller and the host alone: `delegate_to` and rsync:// are refused.',
  ],
  probe: async (params, context) => {
    if (context.isDelegated === true || `${params.src} ${params.dest}`.includes('rsync://')) {
      return {
        failure:
          'synchronize copies between the controller and the host only: use command with rsync',
      }
    }
    const options = readRsyncOptions(params.rsync_opts)
    if (typeof options === 'string') return { failure: `rsync_opts: ${options} is not supported` }
    const request = { ...params, ...options }
    const { home } = await context.host.identity()
    const onHost = (path: string): string => posix.resolve(home, path.replace(/^~(?=\/|$)/, '.'))
    return params.mode === 'push'
      ? push(request, onHost(params.dest), context)
      : pull(request, onHost(params.src), context)
  },
})

const isKept = (
  request: SyncRequest,
  name: 'recursive' | 'links' | 'perms' | 'times' | 'owner' | 'group',
): boolean => request[name] ?? request.archive

function outcomeOf(lines: readonly string[]): Record<string, unknown> {
  return { rc: 0, msg: lines.map((line) => `${line}\n`).join(''), stdout_lines: lines }
}

async function push(request: SyncRequest, dest: string, context: ModuleContext): Promise<Outcome> {
  const { controller, host } = context
  const source = controller.findFile(request.src, 'files')
  const isFolder = controller.isFolder(source)
  if (isFolder && !isKept(request, 'recursive')) return { result: outcomeOf([]) }
  const isInto =
    request.dest.endsWith('/') ||
    known(await host.stat(dest, { follow: true }))?.type === 'directory'
  const isNamed = isFolder ? !request.src.endsWith('/') : isInto
  const top = isNamed ? posix.basename(source) : ''
  const root = posix.join(dest, top)
  const isWanted = (name: string, type: string): boolean =>
    !request.isExcluded(posix.join(top, name), type === 'directory')
  const entries = controller
    .listTree(source, request.copy_links)
    .filter(
      ({ name, type }) => isWanted(name, type) && (type !== 'link' || isKept(request, 'links')),
    )
  const own = known(await host.stat(root, { follow: isFolder }))
  const below =
    own?.type === 'directory'
      ? await entriesBelow(host, root, { levels: undefined, isFollowed: false })
      : []
  const there = new Map(below.map(({ path, state }) => [posix.relative(root, path), state]))
  if (own !== null) there.set('', own)
  const above =
    own === null && !request.existing_only
      ? await planParents(context, posix.dirname(root), {})
      : { changes: [] }
  if (above.failure !== undefined) return { failure: above.failure }
  const changes = [...above.changes]
  for (const entry of entries) {
    const state = there.get(entry.name) ?? null
    if (state === null && request.existing_only) continue
    const paths = { from: posix.join(source, entry.name), to: posix.join(root, entry.name) }
    changes.push(...(await planEntry(request, entry, state, paths, context)))
  }
  if (request.delete) {
    const kept = new Set(entries.map(({ name }) => name))
    const spared = [...there]
      .filter(([name, { type }]) => !isWanted(name, type))
      .map(([name]) => name)
    const extra = [...there.keys()].filter(
      (name) => !kept.has(name) && !spared.some((each) => `${each}/`.startsWith(`${name}/`)),
    )
    changes.push(
      ...extra
        .toSorted()
        .toReversed()
        .map((name) => removePath(posix.join(root, name), true)),
    )
  }
  return { changes, result: outcomeOf(changes.map(({ summary }) => summary)) }
}

async function planEntry(
  request: SyncRequest,
  entry: TreeEntry,
  found: FileState | null,
  { from, to: path }: { from: string; to: string },
  { host, controller }: ModuleContext,
): Promise<Change[]> {
  const identity = await host.identity()
  const state = found?.type === entry.type ? found : null
  // A folder that is in the way is removed only with `delete`.
  const cleared = found !== null && state === null ? [removePath(path, request.delete)] : []
  const isRoot = identity.uid === 0
  const attributes = {
    mode: isKept(request, 'perms') && entry.type !== 'link' ? entry.mode : undefined,
    owner: request.user ?? (isRoot && isKept(request, 'owner') ? String(entry.uid) : undefined),
    group:
      request.userGroup ?? (isRoot && isKept(request, 'group') ? String(entry.gid) : undefined),
  }
  const content = entry.type === 'file' ? () => controller.readContent(from, true) : undefined
  let isSame = state !== null && state.target === entry.target
  if (entry.type === 'directory') isSame = state !== null
  else if (isSame && content !== undefined) {
    isSame = state?.sizeBytes === entry.sizeBytes
    const time = typeof state?.modifyTime === 'number' ? Math.floor(state.modifyTime) : undefined
    const isQuick = !request.checksum && time === Math.floor(entry.modifyTime)
    if (isSame && !isQuick)
      isSame = known(await host.checksum(path, 'sha1')) === digestOf(content(), 'sha1')
  }
  if (isSame && state !== null) {
    const { desired: differing } = await planAttributes(host, path, state, attributes, false)
    return differing === undefined ? [] : [setAttributes(differing)]
  }
  const ownership = await wantedOwnership(host, attributes, state, identity)
  const mode = attributes.mode ?? state?.mode ?? entry.mode & 0o777 & ~identity.umask
  const common = { ...ownership, path, identity }
  if (entry.target !== undefined)
    return [...cleared, makeLink({ ...common, target: entry.target, isHard: false })]
  if (content === undefined) return [...cleared, makeFolder({ ...common, mode })]
  const write = writeFile({ ...common, mode, content: content(), before: state })
  const touch = isKept(request, 'times')
    ? `\ntouch -m -d @${Math.floor(entry.modifyTime)} -- ${pathWord(path)}`
    : ''
  return [...cleared, { ...write, script: write.script + touch }]
}

async function pull(
  request: SyncRequest,
  source: string,
  context: ModuleContext,
): Promise<Outcome> {
  const { controller, host } = context
  if (request.delete) return { failure: 'delete is not supported with mode pull' }
  const state = known(await host.stat(source, { follow: true }))
  if (state === null) return { failure: `${source} does not exist on the host` }
  const isFolder = state.type === 'directory'
  const isInto =
    isFolder ||
    request.dest.endsWith('/') ||
    controller.isFolder(
      controller.outputPath(posix.dirname(request.dest), posix.basename(request.dest)),
    )
  const folder = isInto ? request.dest : posix.dirname(request.dest)
  const top =
    isFolder && request.src.endsWith('/') ? '' : posix.basename(isInto ? source : request.dest)
  const levels = isKept(request, 'recursive') ? undefined : 0
  const entries: Omit<Entry, 'level'>[] = isFolder
    ? await entriesBelow(host, source, { levels, isFollowed: request.copy_links })
    : [{ path: source, state }]
  const downloads: Download[] = []
  for (const { path, state: own, followed } of entries) {
    const each = followed ?? own
    const name = posix.join(top, posix.relative(source, path))
    if (each.type !== 'file' || request.isExcluded(name, false)) continue
    if (
      request.existing_only &&
      controller.sizeOf(controller.outputPath(folder, name)) === undefined
    )
      continue
    const download = await planDownload(context, path, each, { folder, name })
    if (download.isChanged) downloads.push(download)
  }
  return {
    isChanged: downloads.length > 0,
    result: outcomeOf(downloads.map(({ dest }) => `write ${dest}`)),
    finish: async () => {
      for (const download of downloads) await download.run()
      return {}
    },
  }
}
