// `setup --here`: makes this machine the first node, at its own keyboard. The keys are made as on a
// workstation, in a folder that the operator then takes away.
import { askIfThere } from '../../cluster/client/control-client.ts'
import { peersHere } from '../../cluster/client/gate-client.ts'
import { ADMINS } from '../../cluster/config/stored-key.ts'
import { Store } from '../../cluster/identity/files/node-store.ts'
import { readSettings } from '../../cluster/node/settings.ts'
import { LIVE } from '../../cluster/services/first-choices.ts'
import { providerOf } from '../../cluster/services/providers.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { ClusterError } from '../../shared/errors.ts'
import { pause, systemClock } from '../../shared/sys/clock.ts'
import { ownUid } from '../../shared/sys/durable-write.ts'
import { fileKind, readText } from '../../shared/sys/files.ts'
import { machineName } from '../../shared/sys/machine.ts'
import { clusterNames, passwordFileOf } from '../common/operator-keys.ts'
import { secretLine } from '../common/password-prompt.ts'
import { Dialog, flagOf, refuse } from './dialog.ts'
import { askFirstUse, firstUseSteps } from './first-use.ts'
import { askKeep, keepStep, NOTHING } from './keep.ts'
import { askTarget, keySteps, type Target } from './keys.ts'
import { askUntil } from './live.ts'
import type { SetupFlags } from './options.ts'
import { configStep, type RunCli, runReported, type Step } from './steps.ts'
import { handOver, hasCopy, hasLogin, SETUP_HOME } from './take-away.ts'

const NOT_HERE = [
  'hosts',
  'image',
  'out',
  'network',
  'wifiSsid',
  'wifiPasswordFile',
  'node',
] as const
const AGAIN = 'cluster-os setup --here'
const POLL_MS = 1000

const hasJoined = (): boolean =>
  fileKind(readSettings().seed) !== undefined ||
  new Store(readSettings().identity).membership() !== undefined

export async function setupHere(
  flags: SetupFlags,
  outer: CommandContext,
  runCli: RunCli,
): Promise<number> {
  const { context, password } = inSetupFolder(flags, outer)
  checkMachine(flags)
  const dialog = new Dialog(flags, context)
  const { state } = dialog
  const hasKeys = hasCopy(dialog) || clusterNames(context).includes(state.answers.name ?? '')
  if (hasJoined() && !hasKeys) {
    refuse('this machine is a member of a cluster already', 'see: cluster-os status')
  }
  state.answers.method = flags.method ?? state.answers.method ?? 'stick'
  if (state.answers.method !== 'live' && (flags.until ?? flags.keep) !== undefined) {
    refuse('--until and --keep are for a live PC', 'add --method live, or leave them out')
  }
  let tested = 0
  if (!hasCopy(dialog)) {
    dialog.say('Enter accepts a [proposal]. Ctrl-C stops.')
    const target = await askTarget(dialog)
    let code = await runReported(await askSteps(target, password, dialog), dialog, runCli)
    if (code === 0 && flags.check !== true) {
      tested = await runReported(lastSteps(target, dialog), dialog, runCli)
      context.signal.throwIfAborted()
      // The operator needs the keys also if one of these fails, and a login to fetch them.
      if (!(await hasLogin(dialog))) code = tested
    }
    if (code !== 0) dialog.say('', `The setup is not finished. To continue: ${AGAIN}`)
    else if (flags.check === true) dialog.say('', 'No step was run: this was a check.')
    if (code !== 0 || flags.check === true) return code
  }
  const login = await handOver(dialog)
  await finish(login, tested, dialog, (argv) => runCli(argv, outer))
  return 0
}

function checkMachine(flags: SetupFlags): void {
  const stray = NOT_HERE.find((name) => flags[name] !== undefined)
  if (stray !== undefined) refuse(`${flagOf(stray)} is not for --here`, 'leave it out')
  if (![undefined, 'stick', 'live'].includes(flags.method)) {
    refuse(`--here has no method ${flags.method}`, 'write live for a PC that runs from memory')
  }
  if (ownUid() !== 0 || fileKind('/usr/lib/cluster-os/node') === undefined) {
    refuse('setup --here needs root on a machine with the node package', `run there: sudo ${AGAIN}`)
  }
}

/** The password of the keys is asked for once, and also protects the key on the nodes. */
function inSetupFolder(flags: SetupFlags, outer: CommandContext) {
  let typed = ''
  const file = passwordFileOf(flags, outer)
  const context: CommandContext = {
    ...outer,
    environment: (name) => (name === 'CLUSTER_OS_HOME' ? SETUP_HOME : outer.environment(name)),
    askSecret: async (question) => {
      const answer = await outer.askSecret(question)
      if (/password of the (?:keys of|operator key)/i.test(question)) typed = answer
      return answer
    },
  }
  return { context, password: async () => (file === undefined ? typed : secretLine(file)) }
}

const localNames = (): string[] =>
  ['/etc/passwd', '/etc/group'].flatMap((file) => readText(file).match(/^[^:\n]+/gm) ?? [])

const set = (path: string, value: string, title: string): Step =>
  configStep(`roles.${path}`, value, title, ['--no-wait'])

async function askSteps(
  target: Target,
  password: () => Promise<string>,
  dialog: Dialog,
): Promise<Step[]> {
  const { role, ssh_passwords } = providerOf('accounts')
  if (!target.services.includes(role)) {
    refuse(`--here needs the service ${role}, for the operator's login`, 'add it to --services')
  }
  await askFirstUse(target, hasJoined() ? [] : localNames(), dialog)
  const isLive = dialog.state.answers.method === 'live'
  const until = isLive ? await askUntil(dialog) : 'none'
  if (isLive) await askKeep(dialog)
  if (target.clusterId === undefined) {
    dialog.say("The keys' password signs every change to the cluster. It cannot be recovered.")
  }
  const store: Step = {
    title: 'put an operator key on the nodes',
    id: 'store',
    argv: ['cluster-os', 'operator', 'store'],
    prepare: async () => password,
  }
  return [
    ...(await keySteps(target, dialog)),
    ...joinSteps(target, dialog),
    store,
    set(`${role}.vars.${ssh_passwords}`, `[${ADMINS}]`, 'let the operator log in with a password'),
    ...firstUseSteps(target, undefined, dialog),
    ...(until === 'none' ? [] : [set(`${LIVE.role}.vars.${LIVE.setting}`, until, 'set the end')]),
  ]
}

function lastSteps(target: Target, dialog: Dialog): Step[] {
  const { user = '', keep = NOTHING } = dialog.state.answers
  const test: Step = {
    title: 'wait for the services, which takes long on an old PC, and run test jobs',
    argv: ['cluster-os', 'selftest', '--wait', '--user', user],
  }
  return [test, ...(keep === NOTHING ? [] : [keepStep(target, machineName(), [], dialog)])]
}

function joinSteps({ words }: Target, { context }: Dialog): Step[] {
  // The second node must join within this time, as it checks the first one's seed.
  const terms = ['--expires', '364d', '--most-joins', '1', '--no-wifi', ...words]
  const seed: Step = {
    title: 'make this machine the first node',
    argv: ['cluster-os', 'seed', 'create', '-o', readSettings().seed, ...terms],
    advice: /Any machine with this file[^]*/,
  }
  const start: Step = {
    title: 'start its agent',
    argv: ['systemctl', 'start', 'cluster-os'],
    after: async () => {
      while (!(await takesChanges(context).catch(() => false))) {
        await pause(systemClock, POLL_MS)
        context.signal.throwIfAborted()
      }
    },
  }
  return hasJoined() ? [start] : [seed, start]
}

/** A configuration arrives through the gate, which opens after the mesh. */
async function takesChanges(context: CommandContext): Promise<boolean> {
  if ((await askIfThere({ ask: 'status' }, {}, context)) === undefined) return false
  const { peers, self } = await peersHere({}, context)
  await peers.ask(self, { kind: 'hello' }).finally(() => peers.close())
  return true
}

async function finish(
  login: string,
  tested: number,
  dialog: Dialog,
  run: (argv: readonly string[]) => Promise<number>,
): Promise<void> {
  const { name, user } = dialog.state.answers
  const { role, command } = providerOf('address')
  const { services = [] } = new Store(readSettings().identity).membership() ?? {}
  dialog.say('')
  try {
    if (services.includes(role)) await run([command])
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error
    dialog.say(`The address is not known yet: ${error.message}`)
  }
  dialog.say(
    '',
    tested === 0
      ? `The cluster ${name} is set up, and ${user} can log in.`
      : `The cluster ${name} is set up, but a last step has failed. See: sudo cluster-os status`,
    `Operate it from your own computer: ssh ${login}, and there sudo cluster-os help`,
  )
}
