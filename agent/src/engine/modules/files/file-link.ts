// file: symbolic and hard links.
import { posix } from 'node:path'
import { LARGE_FILE_BYTES } from '../../../shared/sys/large-files.ts'
import { Unknown } from '../../../shared/value/value.ts'
import type { Change } from '../../host/change.ts'
import { makeLink, removePath, stateAfter } from '../../host/file-changes.ts'
import type { FileState, Host } from '../../host/host.ts'
import {
  attributeDiff,
  attributeFields,
  finalPath,
  newAttributes,
  targetPath,
} from '../common/file-attributes.ts'
import { known } from '../common/module.ts'
import type { FileOutcome, FileParams, Situation } from './file-args.ts'
import { planNewTimes, planSettings } from './file-touch.ts'

export async function planSymlink({ params, context, state }: Situation): Promise<FileOutcome> {
  const { host } = context
  const { path } = params
  const isThere = state?.type === 'link'
  const source = params.src ?? (isThere ? state.target : undefined)
  if (source === undefined) return { failure: 'src is required for creating new symlinks' }
  const target = await targetPath(host, path, source)
  const there = known(await host.stat(target, { follow: true }))
  if (there === null && !params.force && params.src !== undefined) {
    return { failure: `src file does not exist, and force is off: ${target}` }
  }
  const result = { dest: path, src: source }
  // With follow the attributes are those of the target, and the link is ours.
  const behind =
    params.follow && there !== null
      ? await planSettings(host, params, await finalPath(host, target), plain(there))
      : { changes: [], diffs: [] }
  if (isThere && state.target === source) {
    const plan = params.follow
      ? { ...behind, after: state }
      : await planSettings(host, params, path, state)
    const fields = attributeFields(plan.after)
    return { changes: plan.changes, diffs: plan.diffs, result: { ...result, ...fields } }
  }
  const failure = await refuseReplacement(host, params, state)
  if (failure !== undefined) return { failure }
  const parent = await parentOf(host, path)
  if (parent === undefined) return { failure: noFolder(path) }
  const attributes = await newAttributes(host, params.follow ? {} : params, parent, false)
  const link = makeLink({ ...attributes, path, target: source, isHard: false })
  return {
    changes: [
      ...(state?.type === 'directory' ? [removePath(path, true)] : []),
      link,
      ...(params.follow
        ? behind.changes
        : await planNewTimes(host, params, path, stateAfter(link))),
    ],
    result: { ...result, ...attributeFields(stateAfter(link)) },
    diffs: [replacement(path, state, 'link', source)],
  }
}

/** The state of what a link leads to, as if it had been reached without the link. */
function plain(state: FileState): FileState {
  return state.type === 'link' ? state : { ...state, target: undefined }
}

async function parentOf(host: Host, path: string): Promise<FileState | undefined> {
  const parent = known(await host.stat(posix.dirname(path), { follow: true }))
  return parent?.type === 'directory' ? parent : undefined
}

function noFolder(path: string): string {
  return `cannot link, there is no directory ${posix.dirname(path)}`
}

async function refuseReplacement(
  host: Host,
  { path, force }: FileParams,
  state: FileState | null,
): Promise<string | undefined> {
  if (state === null || state.type === 'link') return undefined
  if (!force) return `refusing to convert from ${state.type} to symlink for ${path}`
  if (state.type !== 'directory' || known(await host.list(path)).length === 0) return undefined
  return `the directory ${path} is not empty, so no link replaces it`
}

export async function planHardLink(situation: Situation): Promise<FileOutcome> {
  const { params, context } = situation
  const { host } = context
  const { src } = params
  const isInto =
    src !== undefined && known(await host.stat(params.path, { follow: true }))?.type === 'directory'
  const path = isInto ? posix.join(params.path, posix.basename(src)) : params.path
  const state = isInto ? known(await host.stat(path)) : situation.state
  const result = { dest: path, src }
  const existing = async (found: FileState): Promise<FileOutcome> => {
    const { changes, diffs, after } = await planSettings(host, params, path, found)
    return { changes, diffs, result: { ...result, ...attributeFields(after) } }
  }
  if (src === undefined) {
    const isHard = state?.type === 'file' && state.links > 1
    return isHard ? existing(state) : { failure: 'src is required for creating new hardlinks' }
  }
  const source = params.follow ? await finalPath(host, src) : src
  const there = known(await host.stat(source))
  if (there === null) return { failure: `src does not exist: ${src}`, result }
  if (there.type === 'directory') return { failure: `cannot hard-link a directory: ${src}`, result }
  if (state !== null && isSameFile(state, there)) return existing(state)
  if (state !== null && state.type !== 'link' && (!params.force || state.type === 'directory')) {
    return { failure: `cannot link, ${state.type} exists at ${path}`, result }
  }
  if ((await parentOf(host, path)) === undefined) return { failure: noFolder(path), result }
  // The attributes belong to both names, so they are set first and the link shows them.
  const { changes, after } = await planSettings(host, params, source, there)
  const link = await hardLink(host, path, source, after)
  return {
    changes: [...changes, link],
    result: { ...result, ...attributeFields(stateAfter(link)) },
    diffs: [replacement(path, state, 'hard', src)],
  }
}

/** A planned file has no inode yet; one with several names is taken for the wanted link. */
function isSameFile(state: FileState, source: FileState): boolean {
  if (state.inode === 0) return state.links > 1
  return state.inode === source.inode && state.device === source.device
}

/** The link shows the target's own state and content from then on. */
async function hardLink(host: Host, path: string, src: string, there: FileState): Promise<Change> {
  const identity = await host.identity()
  const ours = { ...identity, owner: identity.user }
  const link = makeLink({ ...ours, path, target: src, isHard: true, identity })
  const isLarge = typeof there.sizeBytes === 'number' && there.sizeBytes > LARGE_FILE_BYTES
  const unread = isLarge ? new Unknown(`${src} was not read`, host.name) : undefined
  const content = there.type === 'file' ? (unread ?? (await host.read(src))) : null
  const state = { ...there, links: there.links + 1 }
  return { ...link, effects: [{ kind: 'file', path, state, content: content ?? undefined }] }
}

function replacement(path: string, state: FileState | null, desired: string, src: string) {
  const before = { path, state: state === null ? 'absent' : state.type }
  const old = state?.type === 'link' ? { src: state.target } : {}
  return attributeDiff(path, { ...before, ...old }, { path, state: desired, src })
}
