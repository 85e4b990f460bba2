// What a cluster with nodes gets: its name, a time zone, a user, an environment and test jobs.
import { ADMINS } from '../../cluster/config/stored-key.ts'
import { UIDS } from '../../cluster/config/users.ts'
import { isSshKey } from '../../cluster/identity/files/seed-file.ts'
import { FIRST_ENVIRONMENT_ENTRY } from '../../cluster/services/first-choices.ts'
import { providerOf } from '../../cluster/services/providers.ts'
import { fileKind, realPath } from '../../shared/sys/files.ts'
import { timeZones } from '../../shared/sys/time-zones.ts'
import { nearest } from '../../shared/value/did-you-mean.ts'
import { newPasswordOf } from '../common/password-prompt.ts'
import { checkEntry } from '../users/entries.ts'
import { keysIn } from '../users/key-file.ts'
import { addressSteps, askAddress, showAddressSteps } from './address.ts'
import { type Dialog, refuse } from './dialog.ts'
import { KEYS_CREATED, type Target } from './keys.ts'
import { configStep, type Step } from './steps.ts'

/** `accounts`: names that the machines already use. */
export async function askFirstUse(
  target: Target,
  accounts: readonly string[],
  dialog: Dialog,
): Promise<void> {
  const isNew = target.clusterId === undefined
  const isHere = dialog.flags.here === true
  const user = await dialog.answer('user', {
    text: `Login name of the first user, ${isHere ? 'who operates the cluster' : 'or none'}`,
    proposal: isNew ? undefined : 'none',
    check: (name) => {
      checkEntry({ name, uid: UIDS.first })
      if (isHere && name === 'none') refuse('nobody could log in', 'choose a name')
      if (name !== 'root' && !accounts.includes(name)) return name
      return refuse(`a machine has a local account or group ${name}`, 'choose another name')
    },
  })
  const isForRoot = !isHere && dialog.state.answers.method !== 'ssh'
  // Nobody types a key at a PC's keyboard.
  const hasKey = isHere ? dialog.flags.sshKey !== undefined : isForRoot || user !== 'none'
  if (hasKey) await askSshKey(isForRoot, dialog)
  const { role } = providerOf('timezone')
  if (target.services.includes(role)) await askZone(isNew, dialog)
  else if ((dialog.flags.timezone ?? 'keep') !== 'keep') {
    refuse(`--timezone needs the service ${role}`, 'add it to --services, or leave the flag out')
  }
  if (dialog.state.answers.method !== 'live') await askAddress(target, dialog)
}

function askSshKey(isForRoot: boolean, dialog: Dialog): Promise<string> {
  const usual = ['ed25519', 'ecdsa', 'rsa'].map((type) => dialog.path(`~/.ssh/id_${type}.pub`))
  return dialog.answer('sshKey', {
    text: `Public SSH key of ${isForRoot ? 'root and the user' : 'the user, or none'}`,
    proposal: usual.find((file) => fileKind(file) === 'file') ?? (isForRoot ? usual[0] : 'none'),
    check: (answer) => {
      if (answer === 'none' && !isForRoot) return answer
      const file = dialog.path(answer)
      const keys = fileKind(file) === 'file' ? keysIn(file) : []
      if (keys.length > 0 && keys.every(isSshKey)) return file
      return refuse(`there is no public SSH key in ${file}`, 'create one: ssh-keygen -t ed25519')
    },
  })
}

function askZone(isNew: boolean, dialog: Dialog): Promise<string> {
  const zones = ['keep', ...timeZones()]
  const own = fileKind('/etc/localtime') && realPath('/etc/localtime').split('/zoneinfo/')[1]
  return dialog.answer('timezone', {
    text: "Time zone of the nodes, or keep to leave the machines' own",
    proposal: zones.find((zone) => isNew && zone === own) ?? 'keep',
    check: (answer) =>
      zones.find((zone) => zone.toLowerCase() === answer.toLowerCase()) ??
      refuse(
        `there is no time zone ${answer}`,
        `write it like ${nearest(answer, zones) ?? 'Europe/Berlin'}; see: timedatectl list-timezones`,
      ),
  })
}

/**
 * `host`: the member that the commands work through. On this machine, which has just started its
 * services, they only sign their changes.
 */
export function firstUseSteps(target: Target, host: string | undefined, dialog: Dialog): Step[] {
  const { user = 'none', timezone = 'keep', method } = dialog.state.answers
  const via = [...(host === undefined ? ['--no-wait'] : ['--via', host]), ...target.words]
  const set = (key: 'timezone' | 'title', value: string, title: string): Step => {
    const { role, setting } = providerOf(key)
    return configStep(`roles.${role}.vars.${setting}`, value, title, via)
  }
  const isOwn = target.clusterId === undefined || dialog.state.done.includes(KEYS_CREATED)
  const hasPages = isOwn && target.services.includes(providerOf('title').role)
  const { command, name } = providerOf('first_environment')
  // A stick has brought it.
  const lacksEnvironment =
    isOwn && method === 'ssh' && target.services.includes(FIRST_ENVIRONMENT_ENTRY)
  const environment: Step = {
    title: `add the environment ${name}, which a node downloads`,
    id: `environment ${name}`,
    argv: ['cluster-os', command, 'add', name, '--wait', ...via],
  }
  const as = user === 'none' ? [] : ['--user', user]
  const settings = [
    ...(hasPages
      ? [set('title', JSON.stringify(target.name), 'name the cluster on its web pages')]
      : []),
    ...(timezone === 'keep' ? [] : [set('timezone', timezone, 'set the time zone')]),
    ...addressSteps(target, via, dialog),
  ]
  if (host === undefined) return [...settings, userStep(user, ['--groups', ADMINS], dialog)]
  return [
    ...settings,
    ...(user === 'none' ? [] : [userStep(user, ['--wait', ...via], dialog)]),
    ...(lacksEnvironment && dialog.flags.science !== false ? [environment] : []),
    { title: 'run test jobs', argv: ['cluster-os', 'selftest', '--wait', ...as, ...via] },
    ...showAddressSteps(via, dialog),
  ]
}

function userStep(user: string, more: readonly string[], dialog: Dialog): Step {
  const { logins, prepare } = loginsOf(user, dialog)
  return {
    title: `add the user ${user}`,
    id: `user ${user} ${dialog.state.answers.sshKey ?? 'none'}`,
    argv: ['cluster-os', 'user', 'add', user, ...logins, ...more],
    prepare,
  }
}

/** The flags that let the user log in, and what answers their prompts. */
export function loginsOf(
  user: string,
  dialog: Dialog,
): { logins: string[]; prepare: NonNullable<Step['prepare']> } {
  const { flags, context, state } = dialog
  const { sshKey = 'none' } = state.answers
  const file = flags.userPasswordFile
  const hasPassword = file !== undefined || context.ask !== undefined
  const logins = [
    ...(sshKey === 'none' ? [] : ['--ssh-key', sshKey]),
    ...(hasPassword ? ['--ask-user-password'] : []),
  ]
  if (logins.length === 0) {
    refuse(`${user} could not log in`, 'give --ssh-key or --user-password-file')
  }
  return {
    logins,
    prepare: async () => {
      if (!hasPassword) return undefined
      const ask = (): Promise<string> =>
        newPasswordOf(`user ${user}`, file, '--user-password-file', context)
      const password = await dialog.retry(ask, file === undefined)
      // The connection may ask for a password too, and must not get this one.
      return async (question) =>
        /^(?:New|Confirm) password/.test(question) ? password : context.askSecret(question)
    },
  }
}
