// cluster-os act: applies a role's play to this node. The agent starts it when a coordinator asks
// through the gate; converge.ts decides whether a dry run is enough. Each output line is an event
// for the coordinator.

import { join } from 'node:path'
import type { CommandContext } from '../../../engine/api/context.ts'
import { type Inventory, LIVE, loadInventory } from '../../../engine/inventory/inventory.ts'
import { escapeLine } from '../../../engine/output/escape.ts'
import { ClusterError } from '../../../shared/errors.ts'
import { systemClock } from '../../../shared/sys/clock.ts'
import { removeFolder } from '../../../shared/sys/files.ts'
import { askOnce, membersReader } from '../../client/control-client.ts'
import { nodeIn, peersOf } from '../../client/gate-client.ts'
import { utcText } from '../../identity/dates.ts'
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import { MESH } from '../../services/builtin-roles.ts'
import type { RoleSpec, Work } from '../assignment.ts'
import {
  builtInDigest,
  dataWords,
  differs,
  inputDigestOf,
  localInputDigestOf,
} from '../input-digest.ts'
import type { ApplyEvent } from '../reports/member-report.ts'
import { openReport } from '../reports/round-report.ts'
import type { RoleSecret } from '../role-secrets.ts'
import { convergeUntilReady } from './await-ready.ts'
import { Convergence, extraVarsOfWork, playsOf } from './converge.ts'
import { previewCommand } from './preview.ts'
import { publishProgress } from './progress.ts'
import { Reads, reasonsOf } from './reads.ts'

export interface ActFlags {
  readonly play?: string
  /** The coordinator's input digest; see cluster/reconciler/input-digest.ts. */
  readonly basis?: string
  /** The role's version at the time when this member's inputs matched the coordinator's. */
  readonly agreed?: string
  readonly check?: boolean
  /** Ignore the backoff. */
  readonly pressing?: boolean
  /** Run without a coordinator, for a role that needs no other node. It writes its own report. */
  readonly here?: boolean
  /** A later play of this round is for this machine too. */
  readonly more?: boolean
  /** With `here`: the removal playbook of a role that is switched off. */
  readonly remove?: boolean
  /** Checks the configuration on standard input instead: preview.ts. */
  readonly preview?: boolean
  readonly socket?: string
}

export async function actCommand(
  role: string | undefined,
  flags: ActFlags,
  context: CommandContext,
): Promise<number> {
  const say = (event: ApplyEvent): void => context.write(`${JSON.stringify(event)}\n`)
  if (flags.preview === true) return previewCommand(flags, context)
  if (flags.here === true && role !== undefined) return actHere(role, flags, context)
  if (role === undefined || !/^\d+$/.test(flags.play ?? '') || context.stateFolder === undefined) {
    throw new ClusterError('USAGE', 'act is started by the agent, for a coordinator', {
      hint: 'to run a playbook yourself: cluster-os run PLAYBOOK -i cluster',
    })
  }
  const view = await viewOf(role, flags, context).catch((error: unknown) => {
    if (!(error instanceof ClusterError) || error.code !== 'AGENT') throw error
    // The configuration or the role's bundle may not have arrived yet.
    say({ event: 'refused', reason: 'starting', message: error.message })
    return undefined
  })
  if (view === undefined) return 0
  const isCheck = flags.check === true
  if (view.work.pausedUntilMs !== undefined && !isCheck) {
    say({ event: 'refused', reason: 'paused', message: `${role} is paused here` })
    return 0
  }
  if (view.work.waiting !== undefined) {
    say({ event: 'refused', reason: 'waiting', message: view.work.waiting })
    return 0
  }
  // Members may change while the play is queued, but not its files or settings.
  const { version, bundle = view.work.program } = view.work
  const isAgreed = flags.agreed !== undefined && flags.agreed === version && view.files === bundle
  if (!isAgreed && view.basis !== flags.basis) {
    say(differs(view.basis, flags.basis ?? ''))
    return 0
  }
  const folder = join(context.stateFolder, 'roles', role)
  const reads = new Reads()
  const ignoreBackoff = flags.pressing === true
  const options = { ...view, folder, play: Number(flags.play), reads, context }
  const settle = (heard: typeof say): Promise<void> =>
    new Convergence({ ...options, say: heard }).settle({ isCheck, ignoreBackoff })
  const program = isCheck ? undefined : gateOf(view.work, Number(flags.play))
  const gated = (heard: typeof say): Promise<void> =>
    program === undefined
      ? settle(heard)
      : convergeUntilReady(settle, heard, { program, clock: systemClock, signal: context.signal })
  await (isCheck ? settle(say) : withProgress({ ...view, reads }, flags, context, say, gated))
  return 0
}

/** The program that must succeed after a play of a role with `strict_serial`. */
function gateOf(work: RoleSpec, play: number): string | undefined {
  if (work.service?.isSerialStrict !== true) return undefined
  return playsOf(work)[play]?.keywords.has('serial') ? work.service.ready : undefined
}

/** Runs one play, and reports to the agent that it has begun and how it has ended. */
async function withProgress(
  { work, host, reads }: View & { readonly reads: Reads },
  flags: ActFlags,
  context: CommandContext,
  say: (event: ApplyEvent) => void,
  settle: (say: (event: ApplyEvent) => void) => Promise<void>,
): Promise<void> {
  const report = (progress: Parameters<typeof publishProgress>[1]): Promise<void> =>
    publishProgress(work, progress, flags, context)
  let end: { readonly failure?: string } | undefined
  await report({ state: 'applying', reasons: reasonsOf(work, flags.pressing === true) })
  try {
    await settle((event) => {
      if (event.event === 'settled') end = event
      say(event)
    })
  } catch (error) {
    if (error instanceof ClusterError && !context.signal.aborted) {
      await report({ state: 'failed', message: context.secrets.hide(error.message) })
    }
    throw error
  }
  if (end?.failure !== undefined) await report({ state: 'failed', message: end.failure })
  else if (end !== undefined && flags.more !== true) {
    const isLeader = work.data?.['cluster_os_leader'] === host
    await report({ state: 'ok', isLeader, ...reads.receipt(work) })
  }
}

/** Returns the exit code: 2 if a play failed. */
async function actHere(role: string, flags: ActFlags, context: CommandContext): Promise<number> {
  const view = await viewOf(role, flags, context)
  const { work, inventory, host } = view
  // A paused mesh still runs, when the agent has to remove a revoked node.
  if (role !== MESH) refusePaused(work)
  if (work.waiting !== undefined) return 0
  if (work.secrecy !== undefined && work.secrecy.secret === undefined) {
    throw new ClusterError('FENCED', `${role} has no secret yet: its first coordinator makes it`, {
      hint: 'see why nobody is elected: cluster-os voters',
    })
  }
  const { peers, nodeOf } = routesTo(inventory, host)
  const coordinator = nodeOf(host)
  const begin = { role, term: 0, coordinator, hostname: host, config: work.config }
  const report = openReport(begin, peers, [...inventory.hosts.keys()].map(nodeOf))
  const home = join(context.stateFolder ?? '', 'roles', role)
  const folder = flags.remove === true ? join(home, 'removal') : home
  let exitCode = 0
  const say = (event: ApplyEvent): void => {
    const isNews = event.event !== 'settled' || event.did === 'ran'
    if (isNews) report.note(host, event)
    if (event.event !== 'settled' || event.failure === undefined) return
    exitCode = 2
    // For the journal of the unit that runs this.
    context.writeError(`${role} has failed: ${escapeLine(event.failure)}\n`)
  }
  const plays = playsOf(work)
  const reads = new Reads()
  for (const { index: play } of plays) {
    const more = play < plays.length - 1 || exitCode !== 0
    await withProgress({ ...view, reads }, { ...flags, more }, context, say, (heard) =>
      new Convergence({ ...view, folder, play, reads, say: heard, context }).settle({
        ignoreBackoff: true,
        isHere: true,
      }),
    )
  }
  // If the role is switched on again, it begins as on a new machine.
  if (flags.remove === true && exitCode === 0 && !context.signal.aborted) removeFolder(home)
  await report.end(exitCode)
  peers.close()
  return exitCode
}

/** The role may have been paused since the run was requested. */
export function refusePaused({ role, pausedUntilMs }: RoleSpec): void {
  if (pausedUntilMs === undefined) return
  throw new ClusterError('FENCED', `${role} is paused until ${utcText(pausedUntilMs / 1000)}`, {
    hint: `to continue: cluster-os unpause ${role}`,
  })
}

/** Connections to members by inventory name. `self` is this node's name. */
export function routesTo(inventory: Inventory, self: string) {
  const nodeOf = (host: string): NodeId => nodeIn(inventory, host)
  return { nodeOf, peers: peersOf(nodeOf(self)) }
}

export interface RoleFlags {
  readonly remove?: boolean
  readonly socket?: string
}

export interface View {
  readonly work: Work
  readonly inventory: Inventory
  /** This node's name in the inventory. */
  readonly host: string
  /** Digest of the role's files. */
  readonly files: string
  readonly basis: string
  readonly ownBasis: string
}

/**
 * Asks the local agent for the role's work and the members, and computes their digests. A
 * coordinator passes in `secret`, because its own node lacks it unless it runs the role.
 */
export async function viewOf(
  role: string,
  flags: RoleFlags,
  context: CommandContext,
  secret?: RoleSecret,
): Promise<View> {
  const said = await askOnce<Work>(
    { ask: flags.remove === true ? 'removal' : 'work', role },
    flags,
    context,
  )
  const { secrecy } = said
  const work =
    secrecy === undefined || secret === undefined
      ? said
      : { ...said, secrecy: { ...secrecy, secret } }
  for (const value of [
    work.secrecy?.secret?.value ?? '',
    ...(secrecy?.earlier ?? []),
    ...(work.hidden ?? []),
  ]) {
    context.secrets.add(value)
  }
  const inventory = await loadInventory([LIVE], undefined, membersReader(flags, context))
  const bundle = work.bundle ?? builtInDigest()
  const inputs = { bundle, vars: [...extraVarsOfWork(work), ...dataWords(work.data)], inventory }
  const basis = inputDigestOf(inputs)
  const host = inventory.groups.get('this_node')?.hosts[0] ?? ''
  const own = [...inputs.vars, ...dataWords(work.localData)]
  // A service's commands often iterate over the members, so they run again when those change.
  if (work.service?.leader !== undefined) own.push(basis)
  return {
    work,
    inventory,
    host,
    files: bundle,
    basis,
    ownBasis: localInputDigestOf({ ...inputs, vars: own }, host),
  }
}
