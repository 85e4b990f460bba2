// The rows of the commands that do a whole job in one step.
import { providerOf } from '../cluster/services/providers.ts'
import type { CommandContext } from '../engine/api/context.ts'
import type { Flags } from '../engine/api/run-flags.ts'
import { ClusterError } from '../shared/errors.ts'
import { loadBundled } from './common/bundled.ts'
import { SOCKET, WHOSE } from './common/cluster-options.ts'
import { CONNECTION, INVENTORY, type Option, VAULT } from './common/options.ts'

type Values = Record<string, unknown>
type Action = (words: readonly string[], flags: Values) => Promise<number>
type Add = (usage: string, about: string, options: readonly Option[], action: Action) => void

const CHECK: Option = ['-C, --check', 'show what would happen, and change nothing']
const TIMEOUT: Option = ['--timeout <time>', 'stop waiting after this: 90s, 15m, 2h (no limit)']
const SIGNING = [...WHOSE, SOCKET]

const JOIN: readonly Option[] = [
  ...INVENTORY,
  ['-l, --limit <pattern>', 'only these hosts of the inventory'],
  CHECK,
  ['--package <file>', 'install this .deb instead of building one; one for each architecture'],
  ['--no-wait', 'return when they are members, before their services are ready'],
  TIMEOUT,
  ...CONNECTION.filter(([flags]) => /--user|--private-key|--ssh-common|-pass$/.test(flags)),
  ['-f, --forks <count>', 'number of machines to install in parallel (20)'],
  ...VAULT,
  ['-v, --verbose', 'show the results of tasks'],
  ...SIGNING,
]

const DEPLOY: readonly Option[] = [
  CHECK,
  ['-e, --extra-vars <pair>', 'variables of the role: NAME=VALUE, JSON or @FILE; may be repeated'],
  ['--group <name>', 'run the role only on this group'],
  ['--name <name>', 'the name of the role (that of role.yml, or of the folder)'],
  ['--force', 'sign and upload a new version although the files are unchanged'],
  ['--no-wait', 'return when the cluster has accepted the role'],
  TIMEOUT,
  ...SIGNING,
]

const REMOVE: readonly Option[] = [
  CHECK,
  ['--no-drain', 'do not wait for its jobs'],
  ['--no-wait', 'do not wait for the services of the other nodes'],
  ...SIGNING,
]

const UPGRADE: readonly Option[] = [
  CHECK,
  ['--timeout <time>', 'how long each node may take (10m); with --system, how long to follow it'],
  ['--system', "install the distribution's updates instead, from its archive or one tar file"],
  ['--force', 'with --system: go on although a service stops without a node'],
  ['--cancel', 'with --system: update no more nodes'],
  ...SIGNING,
]

const REQUEUE: Option = [
  '--requeue',
  'requeue running jobs instead of waiting; end those that cannot be',
]

const SHUTDOWN: readonly Option[] = [
  CHECK,
  REQUEUE,
  ['--force', 'switch off although a step has failed'],
  ['--cancel', 'let jobs start again, after a shutdown that was cut off'],
  ...SIGNING,
]

const MAINTENANCE: readonly Option[] = [
  CHECK,
  REQUEUE,
  ['--force', 'go on although a service needs this node, or a step has failed'],
  ['--end', 'put the node back into service'],
  ['--here', 'this node, as root and without the operator key'],
  ...SIGNING,
]

const WAKE: readonly Option[] = [
  ['--no-wait', 'return when the neighbours have been asked'],
  ['--timeout <time>', 'a node that is not up after this counts as down (10m)'],
  SOCKET,
]

const SLEEP: readonly Option[] = [['-C, --check', 'only say what keeps it awake'], SOCKET]

const REPORT: readonly Option[] = [
  ['-o, --out <file>', 'write the archive there (cluster-os-report-DATE.tar.gz)'],
  ['--force', 'replace that file'],
  ...SIGNING,
]

export function addOperateRows(
  add: Add,
  flagsOf: (values: Values) => Flags,
  context: CommandContext,
): void {
  add('join [...hosts]', 'Join machines to the cluster over SSH', JOIN, async (words, values) =>
    (await import('./operate/join.ts')).joinCommand(words, flagsOf(values), context),
  )
  add('deploy [folder]', 'Run a role on the cluster, or update it', DEPLOY, async (words, values) =>
    (await import('./operate/deploy.ts')).deployCommand(words[0], flagsOf(values), context),
  )
  add('remove [node]', 'Drain a node and remove it permanently', REMOVE, async (words, values) =>
    (await import('./operate/remove.ts')).removeCommand(words[0], flagsOf(values), context),
  )
  add('report [...hosts]', 'Pack status and logs for a bug report', REPORT, async (words, values) =>
    (await import('./report/report.ts')).reportCommand(words, flagsOf(values), context),
  )
  add('shutdown', 'Switch all nodes off safely', SHUTDOWN, async (_words, values) =>
    (await import('./operate/maintenance.ts')).shutdownCommand(flagsOf(values), context),
  )
  add(
    'maintenance [node]',
    'Take a node out of service, or back',
    MAINTENANCE,
    async (words, values) =>
      (await import('./operate/maintenance.ts')).maintenanceCommand(
        words[0],
        flagsOf(values),
        context,
      ),
  )
  add('wake [...nodes]', 'Wake sleeping nodes, or all of them', WAKE, async (words, values) =>
    (await import('./operate/wake.ts')).wakeCommand(words, flagsOf(values), context),
  )
  add('sleep', 'Power this node off until it is woken', SLEEP, async (_words, values) =>
    (await import('./node/sleep.ts')).sleepCommand(flagsOf(values), context),
  )
  add(
    'hook [...words]',
    "Run a hook of this node's roles (internal)",
    [SOCKET],
    async (words, values) =>
      (await import('./node/role-programs.ts')).hookCommand(words, flagsOf(values), context),
  )
  add(
    'upgrade [...packages]',
    'Upgrade Cluster-OS or the system, node by node',
    UPGRADE,
    (words, values) => upgrade(words, flagsOf(values), context),
  )
}

async function upgrade(
  words: readonly string[],
  flags: Flags & { readonly system?: boolean; readonly cancel?: boolean; readonly force?: boolean },
  context: CommandContext,
): Promise<number> {
  if (flags.system === true) {
    return (await loadBundled(providerOf('updates').role, 'upgrade')).command(words, flags, context)
  }
  const stray = (['force', 'cancel'] as const).find((flag) => flags[flag] === true)
  if (stray !== undefined) {
    throw new ClusterError('USAGE', `--${stray} needs --system`, {
      hint: 'an upgrade of Cluster-OS forces nothing, and stops with Ctrl-C',
    })
  }
  const readNotes = async () => (await import('./role-commands.ts')).upgradeNotes(flags, context)
  return (await import('./operate/upgrade.ts')).upgradeCommand(words, flags, context, readNotes)
}
