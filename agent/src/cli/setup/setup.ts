// cluster-os setup: asks a few questions, checks the answers, and runs the commands that take a
// new user to a written stick or to a first job. Run again, it continues.
import { dirname } from 'node:path'
import { providerOf } from '../../cluster/services/providers.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { withPrivateFolder } from '../../shared/sys/files.ts'
import { NodePackages } from '../operate/node-package.ts'
import { parseLogin } from '../remote/logins.ts'
import { passwordsOf } from '../remote/ssh-contact.ts'
import { Dialog, flagOf, oneOf, refuse } from './dialog.ts'
import { askFirstUse, firstUseSteps } from './first-use.ts'
import { setupHere } from './here.ts'
import { checkHosts, hostsIn } from './hosts.ts'
import { askTarget, KEYS_CREATED, keySteps, type Target } from './keys.ts'
import { byLiveStick, checkMethod, finishLive } from './live.ts'
import type { SetupFlags } from './options.ts'
import { SetupState } from './state.ts'
import { type RunCli, runReported, type Step } from './steps.ts'
import { askStick, STICK_WRITTEN, stickSteps } from './stick.ts'
import { checkSpace } from './workstation.ts'

const STICK_FLAGS = ['image', 'out', 'network', 'wifiSsid', 'wifiPasswordFile', 'node'] as const
/** Node's runtime, unpacked and packed, with room to spare. */
const PACKAGE_BYTES = 2 ** 29

interface Plan {
  readonly steps: readonly Step[]
  /** A member afterwards. Undefined if the machines still have to be installed. */
  readonly host?: string
}

/** Returns the exit code of the command that failed, or 0. */
export async function setupCommand(
  flags: SetupFlags,
  context: CommandContext,
  runCli: RunCli,
): Promise<number> {
  if (flags.here === true) return setupHere(flags, context, runCli)
  const saved = new SetupState(flags, context).answers.method
  const dialog = new Dialog(withImplied(flags, saved), context)
  dialog.say(
    dialog.state.answers.name === undefined
      ? 'Enter accepts a [proposal]. Ctrl-C stops, and the next cluster-os setup continues.'
      : 'Continuing the last setup. A flag changes an answer, and --restart forgets them all.',
  )
  const target = await askTarget(dialog)
  const method = await dialog.answer('method', {
    text: 'Join Debian machines by SSH, install from a USB stick, or run from it (ssh, stick or live)',
    check: (answer) => checkMethod(oneOf('ssh', 'stick', 'live')(answer), target),
  })
  const planOf = { ssh: bySsh, live: byLiveStick }[method] ?? byStick
  return withPrivateFolder(async (folder) => {
    const plan = await planOf(target, folder, dialog)
    const steps = [...(await keySteps(target, dialog)), ...plan.steps]
    const code = await runReported(steps, dialog, runCli)
    if (code !== 0) dialog.say('', 'The setup is not finished. To continue: cluster-os setup')
    else if (flags.check === true) dialog.say('', 'No step was run: this was a check.')
    else if (method === 'live') {
      // On a terminal, it goes on with the question for a running PC.
      if (!finishLive(target, plan.host, dialog) && context.ask !== undefined) {
        return setupCommand(withoutAnswers(flags), context, runCli)
      }
    } else if (plan.host === undefined) dialog.say(...AFTER_STICK)
    else finish(target, plan.host, dialog)
    return code
  })
}

const withoutAnswers = ({ verbosity, passwordFile, acceptHostKeys }: SetupFlags): SetupFlags => ({
  verbosity,
  ...(passwordFile && { passwordFile }),
  ...(acceptHostKeys && { acceptHostKeys }),
})

/** Some flags also answer an earlier question. */
function withImplied(flags: SetupFlags, saved: string | undefined): SetupFlags {
  const stickFlag = STICK_FLAGS.find((name) => flags[name] !== undefined)
  const ofStick =
    (flags.until ?? flags.keep) === undefined
      ? stickFlag && (saved === 'live' ? saved : 'stick')
      : 'live'
  const method = flags.method ?? (flags.hosts === undefined ? ofStick : 'ssh')
  const strays: Record<string, readonly (keyof SetupFlags)[]> = {
    ssh: [...STICK_FLAGS, 'until', 'keep', 'keepWith'],
    stick: ['hosts', 'until', 'keep', 'keepWith'],
    live: ['hosts', 'address'],
  }
  const stray = strays[method ?? '']?.find((name) => flags[name] !== undefined)
  if (stray)
    refuse(`${flagOf(stray)} is not for the method ${method}`, 'see: cluster-os help setup')
  const isWifi = (flags.wifiSsid ?? flags.wifiPasswordFile) !== undefined
  if (isWifi && flags.network === 'wired') {
    refuse('--network wired and a wireless network exclude each other', 'leave out one of them')
  }
  return { ...(method && { method }), ...(isWifi && { network: 'wifi' }), ...flags }
}

async function bySsh(target: Target, _folder: string, dialog: Dialog): Promise<Plan> {
  // Throws where this installation cannot build the package.
  void new NodePackages([], dialog.context)
  await withPrivateFolder(
    async (folder) => checkSpace(dirname(folder), PACKAGE_BYTES, 'building the package'),
    'disk',
  )
  let accounts: readonly string[] = []
  const answer = await dialog.answer('hosts', {
    text: 'Machines, with root or an account that has sudo (USER@HOST USER@HOST ...)',
    isRetried: true,
    check: async (text) => {
      accounts = await checkHosts(hostsIn(text), target, dialog)
      return hostsIn(text).join(' ')
    },
  })
  await askFirstUse(target, accounts, dialog)
  const [host = '', ...others] = hostsIn(answer)
  const { ssh, sudo } = passwordsOf(dialog.context)
  const asks = [...(ssh === undefined ? [] : ['-k']), ...(sudo === undefined ? [] : ['-K'])]
  const join: Step = {
    title: 'join the machines, and wait for their services',
    id: `join ${answer}`,
    argv: ['cluster-os', 'join', host, ...others, ...asks, ...target.words],
    advice: /^Next: .*\n/,
    prepare: async () => async (question) =>
      ({ 'SSH password: ': ssh, 'BECOME password: ': sudo })[question] ??
      dialog.context.askSecret(question),
  }
  return { host, steps: [join, ...firstUseSteps(target, host, dialog)] }
}

async function byStick(target: Target, folder: string, dialog: Dialog): Promise<Plan> {
  const { flags, state } = dialog
  const wantsStick =
    !state.done.includes(STICK_WRITTEN) || STICK_FLAGS.some((name) => flags[name] !== undefined)
  if (wantsStick && flags.node === undefined) {
    await askStick(target, dialog)
    await askFirstUse(target, [], dialog)
    state.done.length = state.done[0] === KEYS_CREATED ? 1 : 0
    return { steps: stickSteps(target, folder, dialog) }
  }
  const host = await dialog.answer('node', {
    text: 'Address of one installed machine, as its console shows it',
    isRetried: true,
    check: async (text) => {
      const login = text.includes('@') ? text : `root@${text}`
      await checkHosts([login], { ...target, isMember: true }, dialog)
      return login
    },
  })
  await askFirstUse(target, [], dialog)
  const wait: Step = {
    title: 'wait for the services',
    argv: ['cluster-os', 'status', '--wait', '--via', host, ...target.words],
  }
  return { host, steps: [wait, ...firstUseSteps(target, host, dialog)] }
}

const AFTER_STICK = [
  '',
  'The stick is written. Next:',
  '  1. Boot each machine from it. It installs on the only blank disk, or else asks.',
  '  2. Pull the stick when the installer says so. The machine restarts and shows its address.',
  '  3. Run cluster-os setup again, for the time zone, the first user and test jobs.',
]

function finish({ name, services, words }: Target, via: string, dialog: Dialog): void {
  const { user = 'none' } = dialog.state.answers
  const { host, port } = parseLogin(via)
  const login = `ssh ${port === undefined ? '' : `-p ${port} `}${user}@${host}`
  const job = services.includes(providerOf('jobs').role) ? ', and run a job: srun hostname' : ''
  dialog.state.remove()
  dialog.say(
    '',
    `The cluster ${name} is ready. Next:`,
    ...(user === 'none' ? [] : [`  Log in with ${login}${job}`]),
    `  See the nodes, services and web addresses: ${['cluster-os status', ...words].join(' ')}`,
    '  Add users: cluster-os help user',
    '  Set up backups: cluster-os help backup',
  )
}
