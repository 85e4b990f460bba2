// user: accounts of the host. A password is a hash, and goes to the host on standard input of
// chpasswd, never as an argument.
import * as z from 'zod'
import { Unknown } from '../../../shared/value/value.ts'
import { quoteWords } from '../../connection/quote.ts'
import type { Change } from '../../host/change.ts'
import type { Host, UserState } from '../../host/host.ts'
import { defineModule, known, type Outcome } from '../common/module.ts'
import { bool, choice, float, int, path, text, words } from '../common/params.ts'
import { type AccountPlan, createAccount, modifyAccount } from './user-account.ts'
import { MAX_EXPIRES_SECONDS, planAging } from './user-expiry.ts'
import { findGroups } from './user-groups.ts'
import { passwordWarnings } from './user-password.ts'
import { keyFields, planKey } from './user-ssh-key.ts'

const schema = z.object({
  name: text().describe('name of the account'),
  state: choice(['present', 'absent']).default('present').describe('desired state of the account'),
  uid: int().optional().describe('its number'),
  uid_min: int().optional().describe('lowest uid for a new account'),
  uid_max: int().optional().describe('highest uid for a new account'),
  group: text().optional().describe('its primary group'),
  groups: words().optional().describe('supplementary groups, by name or gid'),
  append: bool().default(false).describe('add to the existing groups instead of replacing them'),
  comment: text().optional().describe('its full name'),
  home: path().optional().describe('its home folder'),
  shell: path().optional().describe('its login shell'),
  password: text().optional().describe('hash of its password'),
  update_password: choice(['always', 'on_create'])
    .default('always')
    .describe('whether the password of an existing account is updated'),
  password_lock: bool().optional().describe('lock the password'),
  create_home: bool().default(true).describe('create the home folder if it is missing'),
  move_home: bool().default(false).describe('move the home folder when home changes'),
  skeleton: path().optional().describe('folder that a new home is copied from'),
  system: bool().default(false).describe('create a system account'),
  non_unique: bool().default(false).describe('allow a uid that is already in use'),
  remove: bool().default(false).describe('remove its home folder and mail with it'),
  force: bool()
    .default(false)
    .describe('remove it even while it is logged in; with generate_ssh_key, replace the key'),
  generate_ssh_key: bool().default(false).describe('generate an SSH key pair if there is none'),
  ssh_key_bits: int().optional().describe('length of the key in bits'),
  ssh_key_type: text().default('rsa').describe('kind of the key'),
  ssh_key_file: path().optional().describe('the key, ~/.ssh/id_TYPE when not given'),
  ssh_key_passphrase: text().optional().describe('passphrase of the key'),
  ssh_key_comment: text().optional().describe('comment of the key'),
  umask: text().optional().describe('octal mask of permissions for a new home folder'),
  expires: float().optional().describe('when the account ends, in seconds since 1970; -1 is never'),
  password_expire_max: int().optional().describe('days after which a password has to be changed'),
  password_expire_min: int().optional().describe('minimum days between password changes'),
  password_expire_warn: int().optional().describe('days of warning before the password expires'),
  password_expire_account_disable: int()
    .optional()
    .describe('days after the password expires until the account is disabled; -1 is never'),
  local: bool().default(false).describe('ignored; accounts are always local'),
})

export type Params = z.output<typeof schema>

export const user = defineModule({
  name: 'user',
  summary: 'Create, change or remove user accounts.',
  params: schema,
  aliases: { createhome: 'create_home', user: 'name' },
  effect: 'changes',
  returns: {
    name: 'the account',
    uid: 'its number',
    group: 'gid of its primary group',
    home: 'its home folder',
    shell: 'its login shell',
    comment: 'its full name',
    groups: 'its other groups, as they were given',
    state: 'present or absent',
    ssh_public_key: 'the public key, with generate_ssh_key',
    ssh_fingerprint: 'its size, fingerprint, comment and type',
    ssh_key_file: 'the private key, with generate_ssh_key',
  },
  examples: `- user:
    name: ada
    groups: [video, render]
    append: true
    shell: /bin/bash`,
  probe: async (params, { host }) => {
    if (params.state === 'absent') return remove(params, host)
    const refused = refuse(params)
    if (refused !== undefined) return { failure: refused }
    const likelyHome = params.home ?? `/home/${params.name}`
    const [found, named] = await Promise.all([
      host.user(params.name),
      findGroups(params, host),
      // Asked now and remembered, so that the usual home costs no round trip of its own.
      params.create_home ? host.stat(likelyHome, { follow: true }) : undefined,
    ])
    const state = known(found)
    if (typeof named === 'string') return { failure: `Group ${named} does not exist` }
    const account =
      state === null
        ? await createAccount(params, named, host)
        : await modifyAccount(params, state, named, host)
    if (typeof account === 'string') return { failure: account }
    return outcomeOf(params, state, account, host)
  },
})

function refuse(params: Params): string | undefined {
  const notLocal = (['umask', 'uid_min', 'uid_max'] as const).find(
    (name) => params[name] !== undefined,
  )
  if (params.local && notLocal !== undefined) return `'${notLocal}' can not be used with 'local'`
  // chpasswd would read the rest as another field, or as another account's line.
  if (/[:\n]/.test(params.password ?? '')) return 'password must not contain a colon or a newline'
  if (!/^[0-7]+$/.test(params.umask ?? '0')) return `umask must be octal, not ${params.umask}`
  if ((params.expires ?? 0) > MAX_EXPIRES_SECONDS) return 'expires is after the year 9999'
  return undefined
}

async function outcomeOf(
  params: Params,
  state: UserState | null,
  { after, homeSource, ...account }: AccountPlan,
  host: Host,
): Promise<Outcome> {
  const place = { home: after.home, source: homeSource }
  const key = params.generate_ssh_key ? await planKey(params, place, host) : undefined
  if (typeof key === 'string') return { failure: key }
  const changes = [...account.changes, ...planAging(params, state, after), ...(key?.changes ?? [])]
  const warnings = [...passwordWarnings(params, after.password), ...(key?.warnings ?? [])]
  if (params.append && params.groups === undefined) {
    warnings.push("'append' is set, but no 'groups' are specified. Use 'groups' to name them")
  }
  const always = {
    name: params.name,
    state: 'present',
    ...(params.password === undefined ? {} : { password: 'NOT_LOGGING_PASSWORD' }),
    ...(warnings.length === 0 ? {} : { warnings }),
  }
  const resultOf = async (now: UserState) => ({
    ...fields(params, now),
    ...(params.generate_ssh_key ? await keyFields(params, now.home, host) : {}),
  })
  if (changes.length === 0) return { result: { ...always, ...(await resultOf(after)) } }
  const made = state === null ? { create_home: params.create_home, system: params.system } : {}
  return {
    changes,
    result: { ...always, ...(state === null ? {} : fields(params, after)) },
    finish: async () => {
      const now = known(await host.user(params.name))
      return { result: { ...(now === null ? {} : await resultOf(now)), ...made } }
    },
  }
}

function fields(params: Params, state: UserState): Record<string, unknown> {
  return {
    uid: state.uid,
    group: state.gid,
    home: state.home,
    shell: state.shell,
    comment: state.comment,
    append: params.append,
    move_home: params.move_home,
    ...(params.groups === undefined ? {} : { groups: params.groups.join(',') }),
  }
}

async function remove(params: Params, host: Host): Promise<Outcome> {
  const [found, group] = await Promise.all([host.user(params.name), host.group(params.name)])
  const state = known(found)
  const result = { name: params.name, state: 'absent', force: params.force, remove: params.remove }
  if (state === null) return { result: { name: params.name, state: 'absent' } }
  const flags = [...(params.force ? ['-f'] : []), ...(params.remove ? ['-r'] : [])]
  // userdel also removes the account's own group, unless that has other members.
  const own = group instanceof Unknown || group?.gid !== state.gid ? undefined : group
  const isGroupRemoved = own?.members.every((member) => member === params.name) === true
  const effects: Change['effects'] = [
    { kind: 'user', name: params.name, state: null },
    ...(isGroupRemoved ? [{ kind: 'group', name: params.name, state: null } as const] : []),
    ...(params.remove ? [{ kind: 'absent', path: state.home } as const] : []),
  ]
  const script = quoteWords(['userdel', ...flags, '--', params.name])
  return { changes: [{ summary: `remove the account ${params.name}`, script, effects }], result }
}
