// cluster-os user: adds, removes and lists the users of the configuration.
import type { ConfigView } from '../../cluster/config/active-config.ts'
import { type Desired, parseDesired, withServices } from '../../cluster/config/document.ts'
import { withoutKey, withValue } from '../../cluster/config/edit.ts'
import { sealValue } from '../../cluster/config/sealed.ts'
import { type User, uidFor } from '../../cluster/config/users.ts'
import { RELEASED } from '../../cluster/services/released.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { hashPassword } from '../../engine/template/filters/password.ts'
import { ClusterError } from '../../shared/errors.ts'
import { readText } from '../../shared/sys/files.ts'
import { randomFraction } from '../../shared/sys/random.ts'
import { textLines } from '../../shared/text/encoding.ts'
import { operatorFolder } from '../common/operator-keys.ts'
import { USER_ACTIONS } from '../common/options.ts'
import { newPasswordOf } from '../common/password-prompt.ts'
import { actionOf, refuseStray } from '../common/subcommands.ts'
import { table } from '../common/table.ts'
import { waitLimitMs } from '../node/services.ts'
import { activeConfig, applyDocument, type ConfigFlags } from './config-apply.ts'

export interface UserFlags extends ConfigFlags {
  readonly uid?: string
  readonly groups?: string
  readonly comment?: string
  readonly shell?: string
  readonly sshKey?: string
  readonly askUserPassword?: boolean
  readonly userPasswordFile?: string
}

const ADD = ['uid', 'groups', 'comment', 'shell', 'sshKey', 'askUserPassword', 'userPasswordFile']
const OWN_FLAGS = {
  ...Object.fromEntries(ADD.map((name) => [name, ['add']])),
  wait: ['add', 'remove'],
  timeout: ['add', 'remove'],
  json: ['list'],
}
const SOURCE = 'the configuration'
const HASH_ROUNDS = 100_000

export async function userCommand(
  [action, name]: readonly string[],
  flags: UserFlags,
  context: CommandContext,
): Promise<number> {
  const act = actionOf('user', action, USER_ACTIONS)
  refuseStray(`user ${act}`, OWN_FLAGS, flags)
  waitLimitMs(flags)
  const view = await activeConfig(flags, context)
  const text = view.documents.at(-1)?.text ?? ''
  const { users = [] } = parseDesired(text, SOURCE)
  if (act === 'list') return list(users, flags, context)
  if (name === undefined) {
    throw new ClusterError('USAGE', `user ${act} needs a name`, {
      hint: `cluster-os user ${act} alice`,
    })
  }
  const before = users.find((user) => user.name === name)
  if (act === 'remove' && before === undefined) {
    throw new ClusterError('USAGE', `there is no user ${name}`, {
      hint: 'see: cluster-os user list',
    })
  }
  const entry = act === 'add' ? await entryOf(name, before, users, flags, context) : undefined
  const document = withUser(entry === undefined ? text : withRole(text, view), name, entry)
  const code = await applyDocument({ document, name: `user ${name}` }, view, flags, context)
  if (act === 'add' && flags.wait === true && code === 0) {
    context.write(`the account ${name} is ready\n`)
  }
  if (act === 'remove') context.write(`the files of ${name} stay on the nodes\n`)
  return code
}

function list(users: readonly User[], { json }: UserFlags, context: CommandContext): number {
  const shown = users.map(({ password, ...user }) => ({
    ...user,
    hasPassword: password !== undefined,
  }))
  const rows = shown.map(({ name, uid, groups, keys, hasPassword, comment }) => [
    name,
    String(uid),
    groups.join(',') || '-',
    String(keys.length),
    hasPassword ? 'yes' : 'no',
    comment,
  ])
  const head = ['NAME', 'UID', 'GROUPS', 'SSH KEYS', 'PASSWORD', 'COMMENT']
  context.write(`${json === true ? JSON.stringify(shown, null, 2) : table([head, ...rows])}\n`)
  return 0
}

/** The user's entry as one line of YAML. Of an existing user only what the flags name changes. */
async function entryOf(
  name: string,
  before: User | undefined,
  users: readonly User[],
  flags: UserFlags,
  context: CommandContext,
): Promise<string> {
  const uid =
    flags.uid ??
    before?.uid ??
    uidFor(
      name,
      users.map((user) => user.uid),
    )
  if (before !== undefined && String(before.uid) !== String(uid)) {
    throw new ClusterError('USAGE', `${name} has the uid ${before.uid}`, {
      hint: 'a user keeps it',
    })
  }
  const fields = {
    uid: /^\d+$/.test(String(uid)) ? Number(uid) : uid,
    comment: flags.comment ?? before?.comment,
    shell: flags.shell ?? before?.shell,
    groups: flags.groups?.split(',').filter(Boolean) ?? before?.groups,
    keys: flags.sshKey === undefined ? before?.keys : keysIn(flags.sshKey),
    password: before?.password,
  }
  const written = (): string => {
    const set = Object.entries(fields).filter(([, value]) => String(value ?? '') !== '')
    return `{${set.map(([key, value]) => `${key}: ${JSON.stringify(value)}`).join(', ')}}`
  }
  // Mistakes are reported before a password is asked for.
  try {
    parseDesired(`users: {${JSON.stringify(name)}: ${written()}}`, 'the command line')
  } catch (cause) {
    if (!(cause instanceof ClusterError)) throw cause
    throw new ClusterError('USAGE', cause.message, { hint: 'see: cluster-os user --help', cause })
  }
  if (flags.askUserPassword === true || flags.userPasswordFile !== undefined) {
    const { discoverySecret } = operatorFolder(flags, context).cluster()
    const password = await newPasswordOf(
      `user ${name}`,
      flags.userPasswordFile,
      '--user-password-file',
      context,
    )
    const hash = hashPassword(password, 'sha512', { rounds: HASH_ROUNDS }, randomFraction)
    fields.password = sealValue(hash, discoverySecret)
  }
  return written()
}

export function keysIn(file: string): string[] {
  const text = readText(file)
  if (text.includes('PRIVATE KEY')) {
    throw new ClusterError('USAGE', `${file} is a private key`, {
      hint: `name the public one: ${file}.pub`,
    })
  }
  return textLines(text)
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('#'))
}

/** Switches the role `users` on in a cluster that has never had it. */
function withRole(text: string, { services = [] }: ConfigView): string {
  const role = withServices(parseDesired(text, SOURCE), services).roles.get(RELEASED.accountsRole)
  if (role === undefined) return withValue(text, ['roles', RELEASED.accountsRole], '{}')
  if (!role.isOff && role.bundle === undefined) return text
  const what = role.isOff ? 'is switched off' : 'is a role of your own'
  throw new ClusterError('DESIRED', `no account would be created: the role users ${what}`, {
    hint: 'change roles.users in the configuration first',
  })
}

/** `entry`: undefined removes the user. */
function withUser(text: string, name: string, entry: string | undefined): string {
  const path = ['users', name]
  const hasUsers = /^users:/m.test(text) || parseDesired(text, SOURCE).users !== undefined
  const isBlock = !hasUsers && !/^\s*\{/m.test(text)
  const start = text.replace(/(?<=[^\n])$/, '\n')
  const added = isBlock
    ? `${start}users:\n  ${name}: ${entry}\n`
    : withValue(text, path, entry ?? '')
  const changed = entry === undefined ? withoutKey(text, path) : added
  const rest = ({ roles, users = [], ...other }: Desired): string =>
    JSON.stringify([
      [...roles],
      users.filter((user) => user.name !== name),
      other.vars,
      other.groups,
    ])
  const after = parseDesired(changed, SOURCE)
  const isThere = after.users?.some((user) => user.name === name) === true
  if (isThere === (entry !== undefined) && rest(after) === rest(parseDesired(text, SOURCE)))
    return changed
  throw new ClusterError(
    'DESIRED',
    'the configuration writes its users in a way that cannot be edited here',
    {
      hint: 'edit it by hand: cluster-os config show > cluster.yml, then cluster-os config apply cluster.yml',
    },
  )
}
