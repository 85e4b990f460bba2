// Creates or changes an account, with useradd and usermod.
import { posix } from 'node:path'
import { Unknown } from '../../../shared/value/value.ts'
import { quoteWords } from '../../connection/quote.ts'
import type { Change, Effect } from '../../host/change.ts'
import type { GroupState, Host, UserState } from '../../host/host.ts'
import { known } from '../common/module.ts'
import { holderOf } from './id-holder.ts'
import type { Params } from './user.ts'
import { type NamedGroups, planGroups, primaryEffects } from './user-groups.ts'
import { makeHome, moveEffects } from './user-home.ts'
import { NO_PASSWORD, planPassword } from './user-password.ts'

export interface AccountPlan {
  readonly changes: readonly Change[]
  readonly after: UserState
  /** Where the files of the home are before the changes; undefined if there will be no home. */
  readonly homeSource: string | undefined
}

const AND = ' || exit 1\n'

const option = (flag: string, value: string | number | undefined, prefix = ''): string[] =>
  value === undefined ? [] : [flag, `${prefix}${value}`]

async function uidClash({ uid, non_unique }: Params, host: Host): Promise<string | undefined> {
  const other = non_unique ? undefined : await holderOf('user', uid, host)
  return other === undefined ? undefined : `the account ${other} has the uid ${uid} already`
}

function useraddWords(params: Params, isGroupTaken: boolean): string[] {
  return [
    'useradd',
    ...option('-u', params.uid),
    ...option('-g', params.group),
    // A group of the account's name is another one's: useradd would refuse to make it again.
    ...(params.group === undefined && isGroupTaken ? ['-N'] : []),
    ...option('-G', params.groups?.join(',') || undefined),
    ...option('-c', params.comment),
    ...option('-d', params.home),
    ...option('-s', params.shell),
    ...option('-K', params.umask, 'UMASK='),
    ...option('-K', params.uid_min, 'UID_MIN='),
    ...option('-K', params.uid_max, 'UID_MAX='),
    ...option('-k', params.create_home ? params.skeleton : undefined),
    ...(params.non_unique && params.uid !== undefined ? ['-o'] : []),
    ...(params.system ? ['-r'] : []),
    params.create_home ? '-m' : '-M',
    '--',
    params.name,
  ]
}

/** Returns a string if the account cannot be created. */
export async function createAccount(
  params: Params,
  named: NamedGroups,
  host: Host,
): Promise<AccountPlan | string> {
  const { name, home = `/home/${name}` } = params
  const [own, folder, clash] = await Promise.all([
    host.group(name).then(known),
    params.create_home || params.generate_ssh_key ? host.stat(home, { follow: true }) : null,
    uidClash(params, host),
  ])
  if (clash !== undefined) return clash
  const later = new Unknown('the host numbers new accounts', host.name)
  const password = planPassword(params, NO_PASSWORD, true)
  const after: UserState = {
    name,
    uid: params.uid ?? later,
    gid: named.primary?.gid ?? later,
    comment: params.comment ?? '',
    home,
    shell: params.shell ?? '/bin/sh',
    groups: (named.others ?? []).map((group) => group.name).toSorted(),
    password: password.field,
  }
  const effects: Effect[] = [{ kind: 'user', name, state: after }, ...primaryEffects(after, named)]
  if (params.group === undefined && own === null) {
    const state: GroupState = { name, gid: later, members: [] }
    effects.push({ kind: 'group', name, state })
  }
  // useradd leaves a home that exists as it is.
  if (params.create_home && (folder === null || folder instanceof Unknown)) {
    effects.push(...(await makeHome(params, after, named.primary?.name ?? name, host)).effects)
  }
  const script = [quoteWords(useraddWords(params, own !== null)), ...password.lines].join(AND)
  return {
    changes: [{ summary: `make the account ${name}`, script, effects }],
    after,
    homeSource: params.create_home || folder !== null ? home : undefined,
  }
}

/** Returns a string if the account cannot be changed. */
export async function modifyAccount(
  params: Params,
  state: UserState,
  named: NamedGroups,
  host: Host,
): Promise<AccountPlan | string> {
  const { name } = params
  const { primary } = named
  const isRenumbered = params.uid !== undefined && params.uid !== state.uid
  const [groups, home, clash] = await Promise.all([
    planGroups(state, named, params.append, host),
    findHome(params, state, host),
    isRenumbered ? uidClash(params, host) : undefined,
  ])
  if (typeof home === 'string') return home
  if (clash !== undefined) return clash
  const password = planPassword(params, state.password, false)
  const after: UserState = {
    ...state,
    uid: params.uid ?? state.uid,
    gid: primary?.gid ?? state.gid,
    comment: params.comment ?? state.comment,
    home: params.home ?? state.home,
    shell: params.shell ?? state.shell,
    groups: groups.groups,
    password: password.field,
  }
  const words = [
    ...(isRenumbered ? [...option('-u', params.uid), ...(params.non_unique ? ['-o'] : [])] : []),
    ...(after.gid === state.gid ? [] : option('-g', params.group)),
    ...groups.words,
    ...(after.comment === state.comment ? [] : ['-c', after.comment]),
    ...(after.shell === state.shell ? [] : ['-s', after.shell]),
    ...(after.home === state.home ? [] : ['-d', after.home]),
    ...(home.move.length === 0 ? [] : ['-m']),
  ]
  const lines = [
    ...(words.length === 0 ? [] : [quoteWords(['usermod', ...words, '--', name])]),
    ...password.lines,
  ]
  const effects: Effect[] = [
    { kind: 'user', name, state: after },
    ...home.move,
    ...primaryEffects(after, named),
  ]
  const summary = `change the account ${name}`
  const changes: Change[] =
    lines.length === 0 ? [] : [{ summary, script: lines.join(AND), effects }]
  if (home.source !== undefined || !params.create_home) {
    return { changes, after, homeSource: home.source }
  }
  const group = primary ?? (after.gid instanceof Unknown ? null : await host.group(`${after.gid}`))
  changes.push(await makeHome(params, after, known(group)?.name ?? name, host))
  return { changes, after, homeSource: after.home }
}

/** Where the home of an existing account is now, if anywhere, and the effects of moving it. */
async function findHome(params: Params, state: UserState, host: Host) {
  const home = params.home ?? state.home
  const isMoved = params.move_home && posix.resolve(home) !== posix.resolve(state.home)
  // A home may be on a mount that hangs, so it is left alone unless the task is about it.
  if (!(params.create_home || params.generate_ssh_key || isMoved) || !home.startsWith('/')) {
    return { source: home, move: [] }
  }
  const [there, old] = await Promise.all([
    host.stat(home, { follow: true }).then(known),
    isMoved ? host.stat(state.home, { follow: true }).then(known) : null,
  ])
  if (old === null) return { source: there === null ? undefined : home, move: [] }
  if (there !== null) return `cannot move ${state.home} to ${home}, which exists`
  if (known(await host.stat(posix.dirname(home), { follow: true })) === null) {
    return `cannot move ${state.home} into ${posix.dirname(home)}, which does not exist`
  }
  return { source: state.home, move: await moveEffects(state.home, old, home, host) }
}
