// cluster-os shutdown and maintenance. The roles do the work, in the steps of their `maintenance`
// hook: docs/extend/hooks.md. A step ends on all nodes before the next begins.
import { currentContact } from '../../cluster/client/contact.ts'
import { askOnce } from '../../cluster/client/control-client.ts'
import { hasMajority } from '../../cluster/election/quorum.ts'
import { isPresent, type MemberView } from '../../cluster/node/member-view.ts'
import type { RolesView } from '../../cluster/node/role-view.ts'
import { MAINTENANCE_FILE } from '../../cluster/node/settings.ts'
import { isLive } from '../../cluster/services/first-choices.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeLine } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import { pause, systemClock } from '../../shared/sys/clock.ts'
import { runOnTerminal } from '../../shared/sys/process.ts'
import { withEach } from '../../shared/sys/semaphore.ts'
import { type OperatingFlags, operatorFolder, operatorHand } from '../common/operator-keys.ts'
import { memberName } from '../node/health.ts'
import { askMembers, memberNamed, requireUp } from '../node/members.ts'
import { withMemberShell } from '../remote/member-shell.ts'

export interface MaintenanceFlags extends OperatingFlags {
  readonly requeue?: boolean
  readonly cancel?: boolean
  readonly end?: boolean
  readonly here?: boolean
}

interface Operation {
  readonly nodes: readonly MemberView[]
  /** Of the operator. Without it, the one node is this machine. */
  readonly secret?: Uint8Array
  readonly flags: MaintenanceFlags
  readonly context: CommandContext
}

/** Each takes an SSH session on the contact, where sshd allows ten. */
const PARALLEL = 4
const HANDOVER_MS = 120_000
const POLL_MS = 1000

const hook = (step: string, scope: 'node' | 'cluster'): string =>
  `cluster-os hook maintenance ${step} ${scope}`

const namesOf = (nodes: readonly MemberView[]): string =>
  escapeLine(nodes.map(memberName).join(', '))

async function begin(
  nodes: readonly MemberView[],
  flags: MaintenanceFlags,
  context: CommandContext,
): Promise<Operation> {
  if (flags.here === true) return { nodes, flags, context }
  const folder = operatorFolder(flags, context)
  const { secret } = await operatorHand(folder, folder.cluster(), flags, context)
  return { nodes, secret, flags, context }
}

/** Runs a script on every node, with its output shown. Without --force, throws if it fails on one. */
async function step(
  title: string,
  script: string | (() => string),
  operation: Operation,
  hint = 'fix the cause and run it again, or go on regardless with --force',
): Promise<void> {
  const { nodes, secret, flags, context } = operation
  context.write(`${title}\n`)
  const failed: MemberView[] = []
  const argv = (): [string, ...string[]] => [
    'sh',
    '-c',
    typeof script === 'string' ? script : script(),
  ]
  const runOn = async (node: MemberView): Promise<void> => {
    const say = (text: string): void => {
      for (const line of text.split('\n').filter(Boolean)) {
        context.write(`  ${escapeLine(`${memberName(node)}: ${line}`)}\n`)
      }
    }
    const to = { signal: context.signal, write: say, writeError: say }
    const running =
      secret === undefined
        ? runOnTerminal(argv())
        : withMemberShell(node, { secret, flags }, context, (shell) => shell.show(argv(), to))
    const code = await running.catch((error: unknown) => say((error as Error).message))
    if (code !== 0) failed.push(node)
  }
  await withEach(nodes, PARALLEL, runOn, () => context.signal.aborted)
  context.signal.throwIfAborted()
  if (failed.length === 0 || flags.force === true) return
  throw new ClusterError('HOST_STATE', `${title}: failed on ${namesOf(failed)}`, { hint })
}

/**
 * Returns the nodes that it has held; for the cluster, also those that came up meanwhile. After a
 * failure or Ctrl-C, they go back into service.
 */
async function quiesce(
  scope: 'node' | 'cluster',
  scripts: { readonly hold: string; readonly release: string },
  operation: Operation,
): Promise<readonly MemberView[]> {
  const { flags, context } = operation
  let nodes: readonly MemberView[] = []
  const newcomers = async (): Promise<MemberView[]> =>
    (scope === 'cluster' ? await askMembers(flags, context) : []).filter(
      (each) => isPresent(each) && !nodes.some(({ id }) => id === each.id),
    )
  try {
    for (let added = operation.nodes; added.length > 0; added = await newcomers()) {
      nodes = [...added, ...nodes]
      const [onAdded, onAll] = [
        { ...operation, nodes: added },
        { ...operation, nodes },
      ]
      await step('holding new work', scripts.hold, onAdded)
      if (flags.requeue === true) await step('requeuing jobs', hook('requeue', scope), onAdded)
      await step('waiting for running work', hook('finish', scope), onAdded)
      await step('waiting until all data is copied', hook('flush', scope), onAll)
    }
    return nodes
  } catch (error) {
    await step('going back into service', scripts.release, {
      ...operation,
      nodes,
      flags: { ...flags, force: true },
      context: { ...context, signal: new AbortController().signal },
    })
    throw error
  }
}

export async function shutdownCommand(
  flags: MaintenanceFlags,
  context: CommandContext,
): Promise<number> {
  const members = await askMembers(flags, context, true)
  // The member that this command works through is the last to go.
  const nodes = members.filter(isPresent).toSorted((a, b) => Number(a.isSelf) - Number(b.isSelf))
  const down = members.filter(({ state }) => state === 'dead')
  if (down.length > 0) context.write(`already down: ${namesOf(down)}\n`)
  if (flags.check === true) {
    context.write(`would ${flags.cancel === true ? 'release' : 'switch off'} ${namesOf(nodes)}\n`)
    return 0
  }
  const operation = await begin(nodes, flags, context)
  const [hold, release] = [hook('hold', 'cluster'), hook('release', 'cluster')]
  if (flags.cancel === true) {
    await step('going back into service', release, operation)
    return 0
  }
  const held = await quiesce('cluster', { hold, release }, operation)
  // All at one moment, so that no service fails over to a node that is about to stop.
  const offMs = systemClock.now() + 10_000 + 1000 * held.length
  const leftS = (): number => Math.max(Math.round((offMs - systemClock.now()) / 1000), 5)
  const timer = 'systemd-run --quiet --timer-property=AccuracySec=100ms'
  // Since systemd 257, any program's inhibitor lock would make `systemctl poweroff` fail.
  const off = 'systemctl start --no-block --job-mode=replace-irreversibly poweroff.target'
  const powerOff = (): string => `${timer} --on-active=${leftS()} ${off}`
  const hint = 'the other nodes power off; switch these off by hand, which also ends their hold'
  await step('switching off', powerOff, { ...operation, nodes: held }, hint)
  const next = isLive(operatorFolder(flags, context).cluster().services)
    ? 'without the stick, each PC then starts its own system'
    : 'switch them on again in any order'
  context.write(`the nodes power off in ${leftS()} s; ${next}\n`)
  return 0
}

export async function maintenanceCommand(
  word: string | undefined,
  flags: MaintenanceFlags,
  context: CommandContext,
): Promise<number> {
  const node = await chosenNode(word, flags, context)
  const name = namesOf([node])
  requireUp(node)
  const operation = await begin([node], flags, context)
  const hold = `touch ${MAINTENANCE_FILE} && sync ${MAINTENANCE_FILE} && ${hook('hold', 'node')}`
  const release = `rm -f ${MAINTENANCE_FILE} && ${hook('release', 'node')}`
  if (flags.end === true) {
    if (flags.check !== true) await step(`putting ${name} back into service`, release, operation)
    return 0
  }
  if (flags.force !== true) await refuseLostMajority(node, operation)
  await step('checking that the services can do without it', hook('check', 'node'), operation)
  if (flags.check === true) return 0
  // A failure does not end a maintenance that has begun earlier.
  const undo = node.details?.maintenance ? ':' : release
  await quiesce('node', { hold, release: undo }, operation)
  await awaitHandover(node, operation)
  context.write(`${name} may be switched off. Afterwards: cluster-os maintenance ${name} --end\n`)
  return 0
}

async function chosenNode(
  word: string | undefined,
  flags: MaintenanceFlags,
  context: CommandContext,
): Promise<MemberView> {
  const isHere = flags.here === true
  if (word !== undefined && !isHere) return memberNamed(word, flags, context)
  if (word === undefined && isHere && (await currentContact()) === undefined) {
    const self = (await askMembers(flags, context)).find(({ isSelf }) => isSelf)
    if (self !== undefined) return self
  }
  const message = isHere ? '--here works on a node, without a name' : 'maintenance needs a node'
  throw new ClusterError('USAGE', message, { hint: 'list them: cluster-os nodes' })
}

async function refuseLostMajority(node: MemberView, { flags, context }: Operation): Promise<void> {
  const { voters } = await askOnce<RolesView>({ ask: 'roles' }, flags, context)
  const staying = (await askMembers(flags, context))
    .filter((each) => isPresent(each) && each.id !== node.id && !each.details?.maintenance)
    .map(({ id }) => id)
  if (
    hasMajority(
      voters.map(({ id }) => id),
      new Set(staying),
    )
  )
    return
  const message = `without ${namesOf([node])}, too few voters are in service to run the cluster`
  throw new ClusterError('HOST_STATE', message, {
    hint: 'bring another node back first, or accept the outage with --force',
  })
}

/** The agents move the leaders away by themselves, where another node may lead. */
async function awaitHandover(node: MemberView, { flags, context }: Operation): Promise<void> {
  const untilMs = systemClock.now() + HANDOVER_MS
  for (let isFirst = true; ; isFirst = false, await pause(systemClock, POLL_MS)) {
    context.signal.throwIfAborted()
    const { details } = await memberNamed(node.id, flags, context)
    const led = Object.entries(details?.cluster?.roles ?? {}).filter(
      ([, { lead }]) => lead !== undefined && lead.phase !== 'released',
    )
    const roles = escapeLine(led.map(([role]) => role).join(', '))
    if (roles === '') return
    if (isFirst) context.write(`waiting for another node to lead ${roles}\n`)
    if (systemClock.now() > untilMs) {
      return context.writeError(`warning: it still leads ${roles}; see: cluster-os status\n`)
    }
  }
}
