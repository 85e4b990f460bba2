// Gives a file the desired content. Shared by copy, template, lineinfile and others.

import { createHash } from 'node:crypto'
import { dirname } from 'node:path'
import { LARGE_FILE_BYTES } from '../../../shared/sys/large-files.ts'
import { Unknown } from '../../../shared/value/value.ts'
import type { Change } from '../../host/change.ts'
import { CheckModeHost } from '../../host/check-mode-host.ts'
import {
  type Content,
  makeFolder,
  setAttributes,
  stateAfter,
  writeFile,
} from '../../host/file-changes.ts'
import type { FileState, Host } from '../../host/host.ts'
import {
  type AttributeParams,
  asksAttributes,
  attributeDiff,
  attributeFields,
  finalPath,
  modeAfterChown,
  newAttributes,
  parseMode,
  planAttributes,
  wantedOwnership,
} from './file-attributes.ts'
import { type Diff, known, type ModuleContext, type Outcome } from './module.ts'

export interface DesiredContent extends AttributeParams {
  readonly path: string
  readonly content: Content
  readonly hasBackup: boolean
  readonly validate: string | undefined
  /** If the path is a link, write to its target. */
  readonly isFollowed: boolean
  /** A link that is not followed gives way to a file, even if its target has the content. */
  readonly isLinkReplaced?: boolean
  /** Takes the place of owner, group and mode if the file is written. */
  readonly written?: AttributeParams | undefined
  /** Where the content came from, for the diff. */
  readonly source: string
  /** False leaves a file that is there as it is, whatever it holds. */
  readonly isForced: boolean
}

export interface ContentPlan {
  readonly changes: readonly Change[]
  readonly after: FileState
  readonly diffs: readonly Diff[]
  readonly isContentChanged: boolean
  /** In check mode: a backup will be made, under a name that is not known yet. */
  readonly backup?: Unknown
  /** SHA-1 of the wanted content. */
  readonly checksum: string | Unknown
  /** Where the file is: the target of a link that is followed. */
  readonly path: string
  readonly failure?: string
}

/** Plans one file; the questions go out together. */
export async function planContent(
  context: ModuleContext,
  desired: DesiredContent,
): Promise<ContentPlan> {
  const { host } = context
  const [self, digest] = await Promise.all([
    host.stat(desired.path),
    host.checksum(desired.path, 'sha1'),
    host.identity(),
  ])
  const own = known(self)
  const isLink = own?.type === 'link'
  const state = isLink ? known(await host.stat(desired.path, { follow: true })) : own
  const path = isLink && desired.isFollowed ? await finalPath(host, desired.path) : desired.path
  const wanted = digestOf(desired.content, 'sha1')
  if (state !== null && state.type === 'file') {
    const isReplaced = isLink && !desired.isFollowed && desired.isLinkReplaced === true
    if (!desired.isForced || (!isReplaced && isSameContent(wanted, digest))) {
      return keepContent(context, desired, state, wanted)
    }
  }
  const refusal = refusalOf(desired, state)
  if (refusal !== undefined) return refused(desired, state, refusal)
  const before = isLink && !desired.isFollowed ? null : state
  const parent =
    before === null ? known(await host.stat(dirname(path), { follow: true })) : undefined
  if (parent === null || (parent !== undefined && parent.type !== 'directory')) {
    return refused(desired, state, `Destination directory ${dirname(path)} does not exist`)
  }
  const write = writeFile({
    ...(before === null
      ? await newAttributes(host, desired.written ?? desired, parent ?? null, false)
      : await keptAttributes(host, desired.written ?? desired, before)),
    path,
    content: desired.content,
    before: state,
    hasBackup: desired.hasBackup,
    validate: desired.validate,
    mayWriteInPlace: context.mayWriteInPlace === true && before !== null,
  })
  return {
    changes: [write],
    after: stateAfter(write),
    diffs: context.isDiff ? [await contentDiff(host, desired, state)] : [],
    isContentChanged: true,
    ...(host.isOverlay && desired.hasBackup && state !== null
      ? { backup: new Unknown('named when it is made', host.name) }
      : {}),
    checksum: wanted,
    path,
  }
}

/** Whether the digests are equal. An unknown digest makes the task's result unknown. */
function isSameContent(wanted: string | Unknown, now: string | null | Unknown): boolean {
  return known(wanted) === known(now)
}

async function keepContent(
  context: ModuleContext,
  desired: DesiredContent,
  state: FileState,
  checksum: string | Unknown,
): Promise<ContentPlan> {
  const path = await finalPath(context.host, desired.path)
  const plan = await planAttributes(context.host, path, state, desired, true)
  return {
    changes: plan.desired === undefined ? [] : [setAttributes(plan.desired)],
    after: plan.after,
    diffs:
      plan.desired === undefined ? [] : [attributeDiff(desired.path, plan.before, plan.wanted)],
    isContentChanged: false,
    checksum,
    path: desired.isFollowed ? path : desired.path,
  }
}

function refusalOf(desired: DesiredContent, state: FileState | null): string | undefined {
  if (desired.validate !== undefined && !desired.validate.includes('%s')) {
    return `validate must contain %s: ${desired.validate}`
  }
  return state?.type === 'directory' ? `${desired.path} is a directory` : undefined
}

/** The attributes of a file that replaces another: the task's, else the old file's. */
async function keptAttributes(host: Host, params: AttributeParams, before: FileState) {
  const identity = await host.identity()
  const ownership = await wantedOwnership(host, params, before, identity)
  const left = modeAfterChown(before, ownership)
  return {
    ...ownership,
    mode: parseMode(params.mode ?? left, left, false, identity.umask),
    identity,
    isAclKept: true,
    // Only root may give a file away.
    fallback: identity.uid === 0 ? undefined : await wantedOwnership(host, params, null, identity),
  }
}

function refused(desired: DesiredContent, state: FileState | null, failure: string): ContentPlan {
  return {
    changes: [],
    after: state as FileState,
    diffs: [],
    isContentChanged: false,
    checksum: '',
    path: desired.path,
    failure,
  }
}

async function contentDiff(
  host: Host,
  desired: DesiredContent,
  state: FileState | null,
): Promise<Diff> {
  const size = typeof state?.sizeBytes === 'number' ? state.sizeBytes : 0
  const short = size > LARGE_FILE_BYTES ? Buffer.from(`(${size} bytes)\n`) : undefined
  const before = state === null ? '' : (short ?? (await host.read(desired.path)))
  return {
    before: before instanceof Unknown ? before : (before?.toString('utf8') ?? ''),
    after: textOf(desired),
    beforeHeader: state === null ? '/dev/null' : desired.path,
    afterHeader: desired.path,
  }
}

function textOf({ content, source }: DesiredContent): string | Unknown {
  if (content instanceof Unknown) return content
  if (!Buffer.isBuffer(content)) return `(${content.sizeBytes} bytes of ${source})\n`
  return content.toString('utf8')
}

export function digestOf(
  content: DesiredContent['content'],
  algorithm: 'md5' | 'sha1',
): string | Unknown {
  if (content instanceof Unknown) return content
  if (!Buffer.isBuffer(content)) return content[algorithm]
  return createHash(algorithm).update(content).digest('hex')
}

/**
 * Plans a file as copy and template do. Without `force` not even its attributes are changed. A link
 * is replaced, unless it is followed and leads somewhere.
 */
export async function planCopy(context: ModuleContext, given: DesiredContent): Promise<Outcome> {
  const { host } = context
  const { path, source } = given
  const isLook = given.isFollowed || !given.isForced
  const state = isLook ? known(await host.stat(path, { follow: given.isFollowed })) : null
  if (state !== null && !given.isForced) {
    const checksum = digestOf(given.content, 'sha1')
    return { result: { dest: path, path, src: source, checksum, ...attributeFields(state) } }
  }
  const desired = { ...given, isFollowed: given.isFollowed && state !== null, isLinkReplaced: true }
  return contentOutcome(desired, await planContent(context, desired))
}

/** The outcome of a module that makes one file. */
export function contentOutcome(
  desired: DesiredContent,
  plan: ContentPlan,
  extra: Record<string, unknown> = {},
): Outcome {
  if (plan.failure !== undefined) return { failure: plan.failure, result: extra }
  const common = { dest: plan.path, checksum: plan.checksum, ...attributeFields(plan.after) }
  if (!plan.isContentChanged) {
    return {
      changes: plan.changes,
      diffs: plan.diffs,
      result: { ...common, ...extra, path: desired.path },
    }
  }
  const md5 = digestOf(desired.content, 'md5')
  const kept = plan.backup === undefined ? {} : { backup_file: plan.backup }
  return {
    changes: plan.changes,
    diffs: plan.diffs,
    result: { ...common, md5sum: md5, src: desired.source, ...kept, ...extra },
    finish: (ran) => {
      const backup = ran.at(-1)?.stdout.toString('utf8') ?? ''
      return { result: desired.hasBackup && backup !== '' ? { backup_file: backup } : {} }
    },
  }
}

/** The folders above a path that are missing, outermost first, as changes. */
export async function planParents(
  context: ModuleContext,
  folder: string,
  params: AttributeParams,
): Promise<{ changes: Change[]; failure?: string }> {
  const { host } = context
  const missing: string[] = []
  let parent: FileState | null = null
  for (let at = folder; parent === null && at !== dirname(at); at = dirname(at)) {
    const own = known(await host.stat(at))
    parent = own?.type === 'link' ? known(await host.stat(at, { follow: true })) : own
    if (own === null) missing.unshift(at)
    else if (parent?.type !== 'directory') {
      return { changes: [], failure: `${at} is not a directory` }
    }
  }
  const changes: Change[] = []
  for (const path of missing) {
    const attributes = await newAttributes(host, params, parent, true)
    const make = makeFolder({ ...attributes, path, isAsMade: !asksAttributes(params) })
    changes.push(make)
    parent = stateAfter(make)
  }
  return { changes }
}

/** Plans a file and, where wanted, the folders above it that are missing. */
export async function planContentBelow(
  context: ModuleContext,
  desired: DesiredContent,
  hasParents: boolean,
): Promise<ContentPlan> {
  if (!hasParents) return planContent(context, desired)
  const above = await planParents(context, dirname(desired.path), {})
  if (above.failure !== undefined) return refused(desired, null, above.failure)
  const plan = await planContent(await stage(context, above.changes), desired)
  return { ...plan, changes: [...above.changes, ...plan.changes] }
}

/** The context in which some changes are already simulated, to plan what comes after them. */
export async function stage(
  context: ModuleContext,
  changes: readonly Change[],
): Promise<ModuleContext> {
  if (changes.length === 0) return context
  const host = new CheckModeHost(context.host)
  for (const change of changes) await host.apply(change)
  return { ...context, host }
}
