// copy: files of the controller, or of the host itself, or a content given in the task.

import { basename, dirname, join, posix } from 'node:path'
import * as z from 'zod'
import { LARGE_FILE_BYTES } from '../../../shared/sys/large-files.ts'
import { encodeText } from '../../../shared/text/encoding.ts'
import { str } from '../../../shared/value/python.ts'
import { Unknown, type Value } from '../../../shared/value/value.ts'
import { writtenText } from '../../../shared/value/written-text.ts'
import type { Change } from '../../host/change.ts'
import type { Content } from '../../host/file-changes.ts'
import type { FileState, Host } from '../../host/host.ts'
import { toJson } from '../../template/filters/json.ts'
import { attributeParams, modeText } from '../common/file-attributes.ts'
import {
  contentOutcome,
  type DesiredContent,
  digestOf,
  planContent,
  planParents,
  stage,
} from '../common/file-content.ts'
import {
  type Diff,
  defineModule,
  known,
  type ModuleContext,
  type Outcome,
} from '../common/module.ts'
import { bool, mode, path, raw, text, unsafeWrites } from '../common/params.ts'

const schema = z.object({
  dest: path().describe('the path on the host; a trailing slash means a folder'),
  src: text().optional().describe('a file or folder of the controller'),
  content: raw().optional().describe('the content itself, instead of src'),
  remote_src: bool().default(false).describe('src is on the host'),
  force: bool().default(true).describe('replace an existing file whose content differs'),
  backup: bool().default(false).describe('keep a backup of the old file'),
  validate: text().optional().describe('a command with %s that must accept the new file'),
  follow: bool().default(false).describe('write the target of a link, not the link'),
  local_follow: bool().default(true).describe('ignored; links below a source folder are followed'),
  directory_mode: mode().optional().describe('permission bits of new folders'),
  checksum: text().optional().describe('SHA-1 that src must have'),
  decrypt: bool().default(true).describe('decrypt src if it is a vault file'),
  unsafe_writes: unsafeWrites(),
  ...attributeParams,
})

type Params = z.output<typeof schema>

export const copy = defineModule({
  name: 'copy',
  summary: 'Copy files to the host, or write the given content to a file.',
  params: schema,
  aliases: { thirsty: 'force' },
  effect: 'changes',
  unknownParams: ['content'],
  returns: {
    dest: 'the path written',
    src: 'where the content came from',
    checksum: 'SHA-1 of the content',
    md5sum: 'MD5 of the content, when it was written',
    backup_file: 'name of the old file, with backup',
    mode: 'permission bits, as 0644',
    owner: 'name of its owner',
    group: 'name of its group',
    size: 'bytes',
    state: 'file',
  },
  examples: `- name: a message of the day
  copy:
    content: "welcome\\n"
    dest: /etc/motd
    mode: "0644"`,
  probe: async (params, context) => {
    if (params.content !== undefined) return planGivenContent(params, context)
    if (params.src === undefined) return { failure: 'src (or content) is required' }
    return params.remote_src
      ? planRemote(params, params.src, context)
      : planFromController(params, params.src, context)
  },
})

async function planGivenContent(params: Params, context: ModuleContext): Promise<Outcome> {
  if (params.src !== undefined) return { failure: 'src and content are mutually exclusive' }
  const content = params.content
  const data = content instanceof Unknown ? content : encodeText(contentText(content))
  if (params.dest.endsWith('/')) {
    return { failure: `content needs a file as dest, not the folder ${params.dest}` }
  }
  return planOne(params, context, params.dest, data, 'content')
}

/** A structure is written as JSON, as Ansible does. */
function contentText(content: unknown): string {
  if (content === null) return ''
  const written = writtenText(content)
  if (written !== undefined) return written
  if (typeof content === 'object') return toJson(content as Value, JSON_STYLE)
  return str(content as Value)
}

/** The defaults of Python's json.dumps. */
const JSON_STYLE = { indent: undefined, item: ', ', key: ': ', sort: false, ascii: true }

async function planRemote(params: Params, src: string, context: ModuleContext): Promise<Outcome> {
  const { host } = context
  const state = known(await host.stat(src, { follow: true }))
  if (state === null) return { failure: `Source ${src} not found` }
  if (state.type === 'directory') return planRemoteFolder(params, src, context)
  const content = await contentOnHost(host, src, state)
  const withMode = params.mode === 'preserve' ? { ...params, mode: modeText(state.mode) } : params
  const dest = await fileDestination(context, params.dest, src)
  return planOne(withMode, context, dest, content ?? Buffer.alloc(0), src)
}

/** A large file is copied on the host, and never travels. */
async function contentOnHost(host: Host, path: string, state: FileState): Promise<Content | null> {
  const { sizeBytes } = state
  if (sizeBytes instanceof Unknown || sizeBytes <= LARGE_FILE_BYTES) return host.read(path)
  const sha1 = known(await host.checksum(path, 'sha1')) ?? ''
  const md5 = known(await host.checksum(path, 'md5')) ?? ''
  return { path, sha1, md5, sizeBytes, isKept: true }
}

async function planFromController(
  params: Params,
  src: string,
  context: ModuleContext,
): Promise<Outcome> {
  const { controller } = context
  const found = controller.findFile(src, 'files')
  if (controller.isFolder(found)) return planFolder(params, src, found, context)
  const content = controller.readContent(found, !params.decrypt)
  const digest = params.checksum === undefined ? undefined : known(digestOf(content, 'sha1'))
  if (params.checksum !== digest) {
    return { failure: `the checksum of ${found} is ${digest}, not ${params.checksum}` }
  }
  const withMode =
    params.mode === 'preserve' ? { ...params, mode: modeText(controller.fileMode(found)) } : params
  const dest = await fileDestination(context, params.dest, found)
  const above = params.dest.endsWith('/')
    ? await planParents(context, dirname(dest), { mode: params.directory_mode })
    : { changes: [] }
  if (above.failure !== undefined) return { failure: above.failure }
  const staged = await stage(context, above.changes)
  const outcome = await planOne(withMode, staged, dest, content, found)
  return { ...outcome, changes: [...above.changes, ...(outcome.changes ?? [])] }
}

interface SourceFile {
  /** Relative to the folder. */
  readonly name: string
  readonly source: string
  readonly content: Content
  readonly mode: number
}

/** Every file below a folder; with a trailing slash on src its content, else the folder itself. */
async function planFolder(
  params: Params,
  src: string,
  found: string,
  context: ModuleContext,
): Promise<Outcome> {
  const { controller } = context
  const files = controller.listFiles(found).map((name): SourceFile => {
    const source = join(found, name)
    const content = controller.readContent(source, !params.decrypt)
    return { name, source, content, mode: controller.fileMode(source) }
  })
  const root = src.endsWith('/') ? params.dest : posix.join(params.dest, basename(found))
  return planFiles(params, root, files, context, found)
}

/** The same for a folder of the host; new files get the modes of their sources. */
async function planRemoteFolder(
  params: Params,
  src: string,
  context: ModuleContext,
): Promise<Outcome> {
  const root = src.endsWith('/') ? params.dest : posix.join(params.dest, basename(src))
  const files = await remoteFiles(context.host, src.replace(/\/+$/, ''), '')
  const withMode = params.mode === undefined ? { ...params, mode: 'preserve' } : params
  return planFiles(withMode, root, files, context, src)
}

async function remoteFiles(host: Host, root: string, below: string): Promise<SourceFile[]> {
  const names = known(await host.list(posix.join(root, below)))
  const found: SourceFile[] = []
  for (const entry of names) {
    const name = posix.join(below, entry)
    const source = posix.join(root, name)
    const state = known(await host.stat(source, { follow: true }))
    if (state?.type === 'directory') found.push(...(await remoteFiles(host, root, name)))
    const content = state?.type === 'file' ? known(await contentOnHost(host, source, state)) : null
    if (content !== null && state !== null) found.push({ name, source, content, mode: state.mode })
  }
  return found
}

async function planFiles(
  params: Params,
  root: string,
  files: readonly SourceFile[],
  context: ModuleContext,
  src: string,
): Promise<Outcome> {
  const changes: Change[] = []
  const diffs: Diff[] = []
  let staged = context
  const folderMode = { owner: params.owner, group: params.group, mode: params.directory_mode }
  for (const { name, source, content, mode: bits } of files) {
    const dest = posix.join(root, name)
    const above = await planParents(staged, dirname(dest), folderMode)
    if (above.failure !== undefined) return { failure: above.failure }
    staged = await stage(staged, above.changes)
    const desired = { ...params, mode: params.mode === 'preserve' ? modeText(bits) : params.mode }
    const outcome = await planOne(desired, staged, dest, content, source)
    if (outcome.failure !== undefined) return outcome
    changes.push(...above.changes, ...(outcome.changes ?? []))
    diffs.push(...(outcome.diffs ?? []))
  }
  return { changes, diffs, result: { dest: params.dest, src } }
}

/** A destination that is a folder means the file of the source's name in it. */
async function fileDestination(context: ModuleContext, dest: string, src: string): Promise<string> {
  if (dest.endsWith('/')) return posix.join(dest, basename(src))
  const state = await context.host.stat(dest, { follow: true })
  if (state instanceof Unknown || state?.type !== 'directory') return dest
  return posix.join(dest, basename(src))
}

async function planOne(
  params: Params,
  context: ModuleContext,
  dest: string,
  content: Content,
  source: string,
): Promise<Outcome> {
  const desired: DesiredContent = {
    path: dest,
    content,
    source,
    hasBackup: params.backup,
    validate: params.validate,
    isFollowed: params.follow,
    isForced: params.force,
    mode: params.mode,
    owner: params.owner,
    group: params.group,
  }
  return contentOutcome(desired, await planContent(context, desired))
}
