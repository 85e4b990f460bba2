// file: paths that are files, folders, links or nothing, with their attributes.
import { posix } from 'node:path'
import { removePath, stateAfter } from '../../host/file-changes.ts'
import type { FileState } from '../../host/host.ts'
import { attributeDiff, attributeFields, finalPath } from '../common/file-attributes.ts'
import { planParents } from '../common/file-content.ts'
import { defineModule, known } from '../common/module.ts'
import { type FileOutcome, type FileParams, fileSchema, type Situation } from './file-args.ts'
import { planHardLink, planSymlink } from './file-link.ts'
import { planRecursion } from './file-recurse.ts'
import { planNewTimes, planSettings, planTouch } from './file-touch.ts'

export const file = defineModule({
  name: 'file',
  summary: 'Manage files, directories, links and their attributes.',
  params: fileSchema,
  aliases: { dest: 'path', name: 'path' },
  effect: 'changes',
  returns: {
    path: 'the path (dest for links)',
    state: 'the resulting state',
    mode: 'permission bits, as 0644',
    owner: 'name of its owner',
    group: 'name of its group',
    uid: 'uid of the owner',
    gid: 'gid of the group',
    size: 'bytes',
  },
  examples: `- name: a directory for the site
  file:
    path: /srv/site
    state: directory
    owner: root
    mode: "0755"`,
  probe: async (params, context) => {
    const state = known(await context.host.stat(params.path))
    const outcome = await planState({ params, context, state })
    const { diffs = [] } = outcome
    if (!context.isDiff || diffs.length === 0) return outcome
    const side = (name: 'before' | 'after') =>
      Object.assign({ path: params.path }, ...diffs.map(({ fields }) => fields[name]))
    const diff = { before: side('before'), after: side('after') }
    return { ...outcome, result: { ...outcome.result, diff } }
  },
})

async function planState(situation: Situation): Promise<FileOutcome> {
  const { params, state } = situation
  const desired = params.state ?? implied(params, state)
  const refused = refuse(params, desired)
  if (refused !== undefined) return { failure: refused }
  switch (desired) {
    case 'absent':
      return planAbsent(situation)
    case 'directory':
      return planDirectory(situation)
    case 'touch':
      return planTouch(situation)
    case 'link':
      return planSymlink(situation)
    case 'hard':
      return planHardLink(situation)
    case 'file':
      return planFile(situation)
  }
}

function implied(params: FileParams, state: FileState | null): NonNullable<FileParams['state']> {
  if (state?.type === 'directory') return 'directory'
  if (state?.type === 'link') return 'link'
  return state === null && params.recurse ? 'directory' : 'file'
}

function refuse(params: FileParams, desired: FileParams['state']): string | undefined {
  if (params.recurse && desired !== 'directory') return 'recurse is for state directory'
  if (params.src !== undefined && desired !== 'link' && desired !== 'hard') {
    return 'src is for state link or hard'
  }
  return undefined
}

/** With a trailing slash, the programs of a host would take a link for the folder behind it. */
function withoutSlash(path: string): string {
  return path.replace(/(?<=.)\/+$/, '')
}

async function planAbsent({ params, context }: Situation): Promise<FileOutcome> {
  const result = { path: params.path, state: 'absent' }
  const path = withoutSlash(params.path)
  const state = known(await context.host.stat(path))
  if (state === null || (path !== params.path && state.type === 'file')) return { result }
  const diff = attributeDiff(path, { path: params.path, state: state.type }, result)
  return { changes: [removePath(path, state.type === 'directory')], result, diffs: [diff] }
}

async function planDirectory(situation: Situation): Promise<FileOutcome> {
  const { params, context, state } = situation
  const { host } = context
  const path = params.follow ? await finalPath(host, params.path) : params.path
  const target = params.follow ? known(await host.stat(path)) : state
  if (target === null) return planNewDirectory(situation, withoutSlash(posix.normalize(path)))
  if (target.type !== 'directory') return { failure: `${path} already exists as a ${target.type}` }
  const { changes, diffs, after } = await planSettings(host, params, path, target)
  return {
    changes: params.recurse ? await planRecursion(host, params, path) : changes,
    result: { path, ...attributeFields(after) },
    diffs,
  }
}

async function planNewDirectory(
  { params, context }: Situation,
  path: string,
): Promise<FileOutcome> {
  const { changes, failure } = await planParents(context, path, params)
  if (failure !== undefined) return { failure }
  const make = changes.at(-1)
  if (make === undefined) return { failure: `${params.path} leads through a missing folder` }
  return {
    changes: [...changes, ...(await planNewTimes(context.host, params, path, stateAfter(make)))],
    result: { path: params.path, ...attributeFields(stateAfter(make)) },
    diffs: [
      attributeDiff(
        params.path,
        { path: params.path, state: 'absent' },
        { path: params.path, state: 'directory' },
      ),
    ],
  }
}

async function planFile({ params, context, state }: Situation): Promise<FileOutcome> {
  const { host } = context
  const path = params.follow ? await finalPath(host, params.path) : params.path
  const target = params.follow ? known(await host.stat(path)) : state
  // Devices, pipes and sockets count as files.
  if (target === null || target.type === 'directory' || target.type === 'link') {
    const type = target?.type ?? 'absent'
    return { failure: `file (${path}) is ${type}, cannot continue`, result: { path, state: type } }
  }
  const isHard = params.state === undefined && target.links > 1
  const { changes, diffs, after } = await planSettings(host, params, path, target)
  // A file with several names is reported as a hard link, as Ansible does.
  const result = { ...(isHard ? { dest: path } : { path }), ...attributeFields(after) }
  return { changes, diffs, result }
}
