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

const flagsOf = (names: string, ...actions: string[]) =>
  names.split(' ').map((name) => [name, actions] as const)
const OWN_FLAGS = Object.fromEntries([
  ...flagsOf('uid comment email shell sshKey askUserPassword userPasswordFile', 'add'),
  ...flagsOf('groups expires samePerson', 'add', 'import'),
  ...flagsOf('group prefix noInvite keepIds', 'import'),
  ...flagsOf('validFor url out', 'import', 'invite'),
  ...flagsOf('force', 'import', 'invite', 'purge'),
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
  const view = await activeConfig(flags, context)
  const users = usersOf(view)
  if (act === 'list') return list(users, flags, context)
  if (act === 'purge') return (await import('./purge.ts')).purgeUsers(words, view, flags, context)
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
  const entry = act === 'add' ? await entryOf(name, named[0], uids, flags, context) : undefined
  const document = entry ? withUsers(view, [entry]) : withoutUsers(view, words)
  const change = { document: uids.recorded(document), name: `user ${name}` }
  if (flags.check === true) return checkDocument(change, view, flags, context)
  context.write(entry ? summaryOf(entry, named[0]) : `removing ${words.join(', ')}\n`)
  const code = await applyDocument({ ...change, hidesDifference: true }, view, flags, context)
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
  return changed.length === 0 ? '' : `changing the account ${entry.name}: ${changed.join(', ')}\n`
}

function refuseExpired(users: readonly User[]): void {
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
  const rows = shown.map(({ name, uid, groups, keys, hasPassword, link, expires, comment }) => [
    name,
    String(uid),
    groups.join(',') || '-',
    String(keys.length),
    link ? PASSWORD_BY_LINK[link] : hasPassword ? 'yes' : 'no',
    ...(hasDays ? [expires ?? '-'] : []),
    comment,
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
async function entryOf(
  name: string,
  before: User | undefined,
  uids: Uids,
  flags: UserFlags,
  context: CommandContext,
): Promise<Entry> {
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
    expires: lastDayOf(flags, before),
    shell: flags.shell ?? before?.shell,
    groups: flags.groups?.split(',').filter(Boolean) ?? before?.groups,
    keys: flags.sshKey === undefined ? before?.keys : keysIn(flags.sshKey),
    password: before?.password,
    invitation: before?.invitation,
  }
  // Mistakes are reported before a password is asked for.
  checkEntry(fields)
  if (flags.askUserPassword === true || flags.userPasswordFile !== undefined) {
    fields.password = await sealedPassword(name, flags, context)
    fields.invitation = undefined
  }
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
