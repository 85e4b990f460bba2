// unarchive: what an archive of the controller or of the host holds, unpacked into a folder. The
// members are compared with what is there, so that a second run unpacks nothing.
import { posix } from 'node:path'
import * as z from 'zod'
import { Unknown } from '../../../shared/value/value.ts'
import { pathWord, quoteWord } from '../../connection/quote.ts'
import { splitWords } from '../../connection/shell-split.ts'
import type { Change, Effect } from '../../host/change.ts'
import { setAttributes } from '../../host/file-changes.ts'
import type { ExecResult } from '../../host/host.ts'
import {
  asksAttributes,
  attributeFields,
  attributeParams,
  finalPath,
  planAttributes,
  wantedOwnership,
} from '../common/file-attributes.ts'
import { defineModule, known, type ModuleContext, type Outcome } from '../common/module.ts'
import { bool, path, text, words } from '../common/params.ts'
import {
  type Archive,
  type ArchiveRequest,
  archiveOf,
  compareScript,
  listScript,
  MAGIC_BYTES,
  membersOf,
  unpackScript,
} from './unarchive-scripts.ts'

const schema = z.object({
  src: text().describe('the archive: a file of the controller, or of the host with remote_src'),
  dest: path().describe('an existing folder on the host to unpack into'),
  remote_src: bool().default(false).describe('src is on the host'),
  copy: bool().optional().describe('the opposite of remote_src, for old playbooks'),
  creates: path().optional().describe('do nothing if this path exists'),
  exclude: words().default([]).describe('members that are left out'),
  include: words().default([]).describe('the only members that are unpacked'),
  extra_opts: words().default([]).describe('further options for tar or unzip'),
  keep_newer: bool().default(false).describe('keep files that are newer than those of the archive'),
  list_files: bool().default(false).describe('return the list of members'),
  decrypt: bool().default(true).describe('ignored'),
  validate_certs: bool().default(true).describe('ignored; a URL as src is not supported'),
  io_buffer_size: text().optional().describe('ignored; the programs have their own'),
  unsafe_writes: bool().default(false).describe('ignored; tar and unzip write as they do'),
  ...attributeParams,
})

type Params = z.output<typeof schema>

/** A larger archive of the controller is not sent to be compared in check mode. */
const CHECKED_BYTES_MAX = 8 * 1024 * 1024

/** Limit on the archive members that check mode compares with the run's planned changes. */
const LOOKED_AT_MAX = 2000

export const unarchive = defineModule({
  name: 'unarchive',
  summary: 'Unpack an archive into a folder of the host.',
  params: schema,
  effect: 'changes',
  returns: {
    dest: 'the folder',
    src: 'the archive',
    handler: 'TgzArchive, TarArchive, TarBzipArchive, TarXzArchive, TarZstdArchive or ZipArchive',
    files: 'the members, with list_files',
    extract_results: 'the result of tar or unzip: cmd, rc, out, err',
    owner: 'of the folder; so are group, mode, uid, gid, size and state',
  },
  examples: `- unarchive:
    src: tool-1.2.tar.gz
    dest: /opt
    owner: root
    group: root`,
  notes: ['The host needs GNU tar, or unzip for zip files, and the program that unpacks.'],
  probe: async (params, context) => {
    const { host } = context
    if (params.include.length > 0 && params.exclude.length > 0) {
      return { failure: 'include and exclude are mutually exclusive' }
    }
    if (params.creates !== undefined && known(await host.stat(params.creates)) !== null) {
      return { skipReason: `skipped, since ${params.creates} exists` }
    }
    const isRemote = params.copy === undefined ? params.remote_src : !params.copy
    if (/^(https?|ftp):\/\//.test(params.src)) {
      return { failure: `src cannot be an address: fetch ${params.src} by get_url first` }
    }
    const dest = known(await host.stat(params.dest, { follow: true }))
    if (dest?.type !== 'directory') {
      return { failure: `dest '${params.dest}' must be an existing dir` }
    }
    const source = isRemote
      ? await remoteHead(context, params.src)
      : ownContent(context, params.src)
    if (source === undefined) return { failure: `Source '${params.src}' does not exist` }
    const archive = archiveOf(source.head)
    if (archive === undefined) {
      return { failure: `${params.src} is not a supported tar or zip archive` }
    }
    const identity = await host.identity()
    // An owner that does not exist fails the task before anything is unpacked.
    await wantedOwnership(host, params, null, identity)
    const request = requestOf(
      params,
      archive,
      source.content === undefined ? pathWord(params.src) : '',
      identity.uid,
    )
    const common = { dest: params.dest, src: params.src, handler: archive.handler }
    const situation = { params, context, request, content: source.content }
    const warnings = [
      `dest ${params.dest} is relative to the host's working folder: give an absolute path`,
    ]
    const doubts = posix.isAbsolute(params.dest) ? {} : { warnings }
    const result = { ...common, ...attributeFields(dest), ...doubts }
    if (!host.isOverlay && context.isPlanned !== true) return unpack(situation, result)
    const predicted = await predict(situation, result)
    const isUnknown = predicted.isChanged instanceof Unknown
    return isUnknown && !host.isOverlay ? unpack(situation, result) : predicted
  },
})

interface Situation {
  readonly params: Params
  readonly context: ModuleContext
  readonly request: ArchiveRequest
  /** Of the controller; undefined for an archive of the host. */
  readonly content: Buffer | undefined
}

interface Source {
  readonly head: Buffer
  readonly content: Buffer | undefined
}

async function remoteHead({ host }: ModuleContext, src: string): Promise<Source | undefined> {
  const state = known(await host.stat(src, { follow: true }))
  if (state === null) return undefined
  if (host.isOverlay) {
    // A planned archive has no content on the machine; one that is known may be small or large.
    const size = known(state.sizeBytes)
    if (size <= CHECKED_BYTES_MAX) {
      const content = known(await host.read(src)) ?? Buffer.alloc(0)
      return { head: content, content: state.inode === 0 ? content : undefined }
    }
  }
  const answer = await host.ask(`LC_ALL=C head -c ${MAGIC_BYTES} < ${pathWord(src)}`)
  return { head: answer.stdout, content: undefined }
}

function ownContent({ controller }: ModuleContext, src: string): Source {
  const content = controller.readFile(controller.findFile(src, 'files'))
  return { head: content, content }
}

function requestOf(params: Params, archive: Archive, source: string, uid: number): ArchiveRequest {
  const ignored: ('Uid' | 'Gid' | 'Mode')[] = []
  if (uid !== 0 || params.owner !== undefined) ignored.push('Uid')
  if (uid !== 0 || params.group !== undefined) ignored.push('Gid')
  if (params.mode !== undefined) ignored.push('Mode')
  return {
    archive,
    source: source === '' ? '"$cos_upload"' : source,
    dest: params.dest,
    include: params.include,
    exclude: params.exclude,
    extraOptions: params.extra_opts,
    isNewerKept: params.keep_newer,
    ignored,
  }
}

/** Compares, unpacks when something differs, and lists, all in one go. */
function unpack(
  { params, context, request, content }: Situation,
  result: Record<string, unknown>,
  effects: readonly Effect[] = [],
): Outcome {
  const { program } = request.archive
  const script = [
    `command -v ${program} >/dev/null || { echo "the host needs ${program}: install it first" >&2; exit 1; }`,
    `export LC_ALL=C; d=$(${compareScript(request)})`,
    `if [ -z "$d" ]; then echo same; else ${unpackScript(request)} >/dev/null || exit 1; echo new; fi`,
    `${listScript(request)} || :`,
  ].join('\n')
  const cmd = splitWords(unpackScript(request))
  return {
    changes: [
      {
        summary: `unpack ${params.src} into ${params.dest}`,
        script,
        ...(content === undefined ? {} : { upload: content }),
        effects,
      },
    ],
    result,
    finish: async ([ran]) => {
      const { isNew, members } = readList(ran, request.archive)
      const done = await setMembers(params, context, members)
      return {
        isChanged: isNew || done.isChanged,
        result: {
          ...(isNew ? { extract_results: { cmd, rc: 0, out: '', err: '' } } : {}),
          ...(params.list_files ? { files: members } : {}),
          ...(await folderFields(context, params.dest)),
        },
      }
    },
  }
}

function readList(ran: ExecResult | undefined, archive: Archive) {
  const said = ran?.stdout.toString('utf8') ?? ''
  const end = said.indexOf('\n')
  return {
    isNew: said.slice(0, Math.max(end, 0)) === 'new',
    members: membersOf(said.slice(end + 1), archive),
  }
}

async function folderFields({ host }: ModuleContext, folder: string) {
  const state = known(await host.stat(folder, { follow: true }))
  return state === null ? {} : attributeFields(state)
}

/** Changes applied in one script, as each script costs a round trip. */
const CHANGES_PER_SCRIPT = 200

/** Owner, group and mode of all members, where they are not as wanted. */
async function setMembers(
  params: Params,
  context: ModuleContext,
  members: readonly string[],
): Promise<{ isChanged: boolean }> {
  const changes = await planMembers(params, context, members)
  for (let at = 0; at < changes.length; at += CHANGES_PER_SCRIPT) {
    const some = changes.slice(at, at + CHANGES_PER_SCRIPT)
    await context.host.apply({
      summary: `set attributes below ${params.dest}`,
      script: some.map(({ script }) => script).join('\n'),
      effects: some.flatMap(({ effects }) => effects),
    })
  }
  return { isChanged: changes.length > 0 }
}

/** As in Ansible, the top folder of a member is included, even if the archive does not list it. */
async function planMembers(
  params: Params,
  { host }: ModuleContext,
  members: readonly string[],
): Promise<Change[]> {
  if (!asksAttributes(params)) return []
  const dest = await finalPath(host, params.dest)
  const names = members.flatMap((name) => [name.split('/')[0] ?? name, name])
  const changes: Change[] = []
  for (const file of new Set(names.map((name) => memberPath(dest, name)))) {
    const state = known(await host.stat(file))
    if (state === null) continue
    const { desired } = await planAttributes(host, file, state, params, false)
    if (desired !== undefined) changes.push(setAttributes(desired))
  }
  // Folders come last, as their new mode may close them.
  return changes.toReversed()
}

function memberPath(dest: string, name: string): string {
  return posix.join(dest, name).replace(/(?<=.)\/$/, '')
}

/** The same comparison as a question; the archive of the controller comes with it. */
async function predict(situation: Situation, result: Record<string, unknown>): Promise<Outcome> {
  const { params, context, request, content } = situation
  const { host } = context
  const isZip = request.archive.program === 'unzip'
  if (content !== undefined && (isZip || content.length > CHECKED_BYTES_MAX)) {
    const what = isZip ? 'a zip file' : 'a large archive'
    return { isChanged: new Unknown(`${what} is compared when it is on the host`, host.name) }
  }
  const piped = content === undefined ? request : { ...request, source: '-' }
  const prefix = content === undefined ? '' : 'printf %s "$b" | base64 -d | '
  const answer = await host.ask(
    [
      '( export LC_ALL=C',
      ...(content === undefined ? [] : [`b=${quoteWord(content.toString('base64'))}`]),
      `d=$(${compareScript(piped, prefix)})`,
      'if [ -z "$d" ]; then echo same; else echo new; fi',
      `${listScript(piped, prefix)} )`,
    ].join('\n'),
  )
  if (answer.rc !== 0) {
    const said = answer.stderr.toString('utf8').trim()
    return { isChanged: new Unknown(`the archive cannot be read now: ${said}`, host.name) }
  }
  const { isNew, members } = readList(answer, request.archive)
  const paths = members.map((name) => memberPath(params.dest, name))
  const isMissing = !isNew && (await isAnyMissing(context, paths))
  const files = params.list_files ? { files: members } : {}
  if (!isNew && !isMissing) {
    return { changes: await planMembers(params, context, members), result: { ...result, ...files } }
  }
  const reason = new Unknown(`unpacked from ${params.src}`, host.name)
  return unpack(situation, { ...result, ...files }, [{ kind: 'taint', words: paths, reason }])
}

async function isAnyMissing({ host }: ModuleContext, paths: readonly string[]): Promise<boolean> {
  const states = await Promise.all(paths.slice(0, LOOKED_AT_MAX).map((file) => host.stat(file)))
  return states.some((state) => known(state) === null)
}
