// cluster-os user: adds, invites, removes and lists the users of the configuration.
import { sealValue } from '../../cluster/config/sealed.ts'
import { hasExpired, type User } from '../../cluster/config/users.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { hashPassword } from '../../engine/template/filters/password.ts'
import { ClusterError } from '../../shared/errors.ts'
import { randomFraction } from '../../shared/sys/random.ts'
import { nowS, operatorFolder } from '../common/operator-keys.ts'
import { USER_ACTIONS } from '../common/options.ts'
import { newPasswordOf } from '../common/password-prompt.ts'
import { actionOf, refuseStray } from '../common/subcommands.ts'
import { table } from '../common/table.ts'
import { activeConfig, applyDocument, checkDocument } from '../config/config-apply.ts'
import { confirmLosses } from '../config/losses.ts'
import { retryingRaces } from '../config/races.ts'
import { Uids } from '../config/uids.ts'
import { askMembers } from '../node/members.ts'
import { waitLimitMs } from '../node/services.ts'
import {
  checkEntry,
  type Entry,
  lastDayOf,
  type UserFlags,
  usersOf,
  withoutUsers,
  withUsers,
} from './entries.ts'
import { importUsers } from './import.ts'
import { applyWithInvitations } from './invitations.ts'
import { keysIn } from './key-file.ts'
import { linkStates } from './link-states.ts'
import { resetReport } from './resets.ts'

const flagsOf = (names: string, ...actions: string[]) =>
  names.split(' ').map((name) => [name, actions] as const)
const OWN_FLAGS = Object.fromEntries([
  ...flagsOf('uid comment email shell sshKey askUserPassword userPasswordFile', 'add'),
  ...flagsOf('groups expires samePerson', 'add', 'import'),
  ...flagsOf('group prefix noInvite keepIds columns encoding', 'import'),
  ...flagsOf('link', 'add', 'invite'),
  ...flagsOf('validFor url out', 'add', 'import', 'invite'),
  ...flagsOf('force', 'add', 'import', 'invite', 'remove', 'purge'),
  ...flagsOf('archive', 'purge'),
  ...flagsOf('wait timeout check', 'add', 'import', 'invite', 'remove', 'purge'),
  ...flagsOf('json', 'list'),
])
const HASH_ROUNDS = 100_000
const PASSWORD_BY_LINK = {
  used: 'yes',
  unused: 'link unused',
  expired: 'link expired',
  unknown: 'invited',
}

export async function userCommand(
  [action, ...words]: readonly string[],
  flags: UserFlags,
  context: CommandContext,
): Promise<number> {
  const act = actionOf('user', action, USER_ACTIONS)
  refuseStray(`user ${act}`, OWN_FLAGS, { ...flags, noInvite: flags.invite === false || undefined })
  waitLimitMs(flags)
  checkLinkFlags(act, words, flags)
  if (act === 'list' || act === 'purge') {
    const view = await activeConfig(flags, context)
    if (act === 'list') return list(usersOf(view), flags, context)
    return (await import('./purge.ts')).purgeUsers(words, view, flags, context)
  }
  // A second try does not ask again.
  let password: Promise<string> | undefined
  const passwordOf = (name: string) => (password ??= sealedPassword(name, flags, context))
  return retryingRaces(context, () => changeUsers({ act, words, passwordOf }, flags, context))
}

const refuse = (message: string, hint: string) => new ClusterError('USAGE', message, { hint })

function checkLinkFlags(act: string, words: readonly string[], flags: UserFlags): void {
  if (flags.link !== true) {
    if (act !== 'add' || !(flags.out ?? flags.url ?? flags.validFor ?? flags.force)) return
    throw refuse('--out, --url, --valid-for and --force are for a link', 'add --link')
  }
  if (words.length > 1) {
    throw refuse('--link is for one user', 'without it, the links go to a file')
  }
  if (hasPassword(flags)) throw refuse('a user gets a link or a password', 'leave one of them out')
}

const hasPassword = (flags: UserFlags): boolean =>
  flags.askUserPassword === true || flags.userPasswordFile !== undefined

interface Change {
  readonly act: 'add' | 'import' | 'invite' | 'remove'
  readonly words: readonly string[]
  readonly passwordOf: (name: string) => Promise<string>
}

async function changeUsers(
  { act, words, passwordOf }: Change,
  flags: UserFlags,
  context: CommandContext,
): Promise<number> {
  const view = await activeConfig(flags, context)
  const users = usersOf(view)
  const [name] = words
  if (name === undefined || (words.length > 1 && (act === 'add' || act === 'import'))) {
    const [what, example] = act === 'import' ? ['file', 'class.csv'] : ['name', 'alice']
    throw new ClusterError('USAGE', `user ${act} ${name ? 'takes one' : 'needs a'} ${what}`, {
      hint: `cluster-os user ${act} ${example}`,
    })
  }
  if (act === 'import') return importUsers(name, view, flags, context)
  const named = users.filter((user) => words.includes(user.name))
  const unknown = words.find((word) => !named.some((user) => user.name === word))
  if (act !== 'add' && unknown !== undefined) {
    throw new ClusterError('USAGE', `there is no user ${unknown}`, {
      hint: 'see: cluster-os user list',
    })
  }
  const uids = new Uids(view, flags, context)
  if (act === 'invite') {
    refuseExpired(named)
    return applyWithInvitations({ invited: named, others: [], uids }, view, flags, context)
  }
  let entry = act === 'add' ? entryOf(name, named[0], uids, flags) : undefined
  if (entry && flags.link === true) {
    refuseExpired([entry])
    context.write(summaryOf(entry, named[0]))
    return applyWithInvitations({ invited: [entry], others: [], uids }, view, flags, context)
  }
  if (entry && hasPassword(flags)) {
    entry = { ...entry, password: await passwordOf(name), invitation: undefined }
  }
  const document = entry ? withUsers(view, [entry]) : withoutUsers(view, words)
  const change = { document: uids.recorded(document), name: `user ${name}` }
  if (flags.check === true) return checkDocument(change, view, flags, context)
  await confirmLosses({ ...change, isWhole: false }, view, flags, context)
  context.write(entry ? summaryOf(entry, named[0]) : `removing ${words.join(', ')}\n`)
  const onTaken = await resetReport(hasPassword(flags) ? [name] : [], users, flags, context)
  const code = await applyDocument(
    { ...change, hidesDifference: true, onTaken },
    view,
    flags,
    context,
  )
  if (act === 'add' && flags.wait === true && code === 0) {
    context.write(`the account ${name} is ready\n`)
  }
  if (act === 'remove') {
    context.write(
      `the files of ${words.join(', ')} stay on the nodes until: cluster-os user purge\n`,
    )
  }
  return code
}

function summaryOf(entry: Entry, before: User | undefined): string {
  if (before === undefined) return `adding the account ${entry.name}, with uid ${entry.uid}\n`
  const keys = Object.keys(entry) as (keyof Entry)[]
  const changed = keys.filter((key) => String(entry[key]) !== String(before[key]))
  if (changed.length === 0) return ''
  const left = before.groups.filter((group) => !entry.groups?.includes(group)).join(', ')
  const ends = `${entry.name} leaves ${left}, so their notebooks and SSH logins end; running jobs go on\n`
  return `changing the account ${entry.name}: ${changed.join(', ')}\n${left ? ends : ''}`
}

function refuseExpired(users: readonly Entry[]): void {
  const expired = users.find((user) => hasExpired(user, nowS()))
  if (expired === undefined) return
  throw new ClusterError('USAGE', `the account ${expired.name} has expired`, {
    hint: `extend it first: cluster-os user add ${expired.name} --expires DAY`,
  })
}

async function list(
  users: readonly User[],
  flags: UserFlags,
  context: CommandContext,
): Promise<number> {
  const links = linkStates(users, await askMembers(flags, context), nowS())
  const shown = users.map(({ password, invitation, ...user }) => ({
    ...user,
    hasPassword: password !== undefined,
    isInvited: invitation !== undefined,
    link: links.get(user.name),
  }))
  const hasDays = users.some(({ expires }) => expires)
  const rows = shown.map(({ name, uid, groups, keys, hasPassword, link, expires, ...more }) => [
    name,
    String(uid),
    groups.join(',') || '-',
    String(keys.length),
    link ? PASSWORD_BY_LINK[link] : hasPassword ? 'yes' : 'no',
    ...(hasDays ? [expires ?? '-'] : []),
    more.comment || (more.seat ? `seat of ${more.seat}` : ''),
  ])
  const head = [
    'NAME',
    'UID',
    'GROUPS',
    'SSH KEYS',
    'PASSWORD',
    ...(hasDays ? ['EXPIRES'] : []),
    'COMMENT',
  ]
  context.write(
    `${flags.json === true ? JSON.stringify(shown, null, 2) : table([head, ...rows])}\n`,
  )
  return 0
}

/** Of an existing user only what the flags name changes. */
function entryOf(name: string, before: User | undefined, uids: Uids, flags: UserFlags): Entry {
  const formerUid = uids.returning(name)
  if (flags.samePerson === true && (flags.uid ?? formerUid ?? before) === undefined) {
    throw new ClusterError('USAGE', `there is no record of a removed user ${name}`, {
      hint: 'check the name, or add --uid with the number from: cluster-os user purge --check',
    })
  }
  const uid = flags.uid ?? formerUid ?? before?.uid ?? uids.allocate(name)
  if (before !== undefined && String(before.uid) !== String(uid)) {
    throw new ClusterError('USAGE', `${name} has the uid ${before.uid}`, {
      hint:
        formerUid === undefined
          ? 'a user keeps it'
          : `for the earlier account, remove ${name}, then add it with --same-person --uid ${formerUid}`,
    })
  }
  const fields = {
    name,
    uid: /^\d+$/.test(String(uid)) ? Number(uid) : uid,
    comment: flags.comment ?? before?.comment,
    email: flags.email?.toLowerCase() ?? before?.email,
    student_number: before?.student_number,
    seat: before?.seat,
    expires: lastDayOf(flags, before),
    shell: flags.shell ?? before?.shell,
    groups: flags.groups?.split(',').filter(Boolean) ?? before?.groups,
    keys: flags.sshKey === undefined ? before?.keys : keysIn(flags.sshKey),
    password: before?.password,
    invitation: before?.invitation,
  }
  // Mistakes are reported before a password is asked for.
  checkEntry(fields)
  return fields
}

/** Asks for the user's password, unless a file has it. */
export async function sealedPassword(
  name: string,
  flags: UserFlags,
  context: CommandContext,
): Promise<string> {
  const { discoverySecret } = operatorFolder(flags, context).cluster()
  const file = flags.userPasswordFile
  const password = await newPasswordOf(`user ${name}`, file, '--user-password-file', context)
  const hash = hashPassword(password, 'sha512', { rounds: HASH_ROUNDS }, randomFraction)
  return sealValue(hash, discoverySecret)
}
