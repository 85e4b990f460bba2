// cluster-os coordinate: one round of a role. The elected coordinator's agent starts it after a
// change. For each play of the role's playbook, it asks each member to apply that play; a converged
// member answers quickly. It holds no state that the next coordinator would need.

import type { CommandContext } from '../../../engine/api/context.ts'
import { keyringOf, memberSourceOptions, runOptions } from '../../../engine/api/run-flags.ts'
import { hostsOf, LIVE, loadInventory } from '../../../engine/inventory/inventory.ts'
import { loadPlaybook } from '../../../engine/playbook/load.ts'
import { type Stage, stagesOf } from '../../../engine/run/play-hosts.ts'
import { ClusterError, ERROR_CODES, formatWhere } from '../../../shared/errors.ts'
import { systemClock } from '../../../shared/sys/clock.ts'
import { hostName } from '../../../shared/sys/env.ts'
import { ask, askOnce, membersReader } from '../../client/control-client.ts'
import { nodeIn } from '../../client/gate-client.ts'
import type { MemberView } from '../../node/member-view.ts'
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import { hasReceipts } from '../assignment.ts'
import { fromEverywhere } from '../input-digest.ts'
import { type RoleFlags, refusePaused, routesTo, type View, viewOf } from '../member/apply.ts'
import { publishTargets } from '../member/progress.ts'
import {
  openReport,
  type Report,
  type ReportBegin,
  writtenReport,
} from '../reports/round-report.ts'
import type { RoleSecret } from '../role-secrets.ts'
import type { RoundView } from './request-apply.ts'
import { roundSecrets } from './round-secrets.ts'
import { addDownNodes, type RoundStage, strictStages } from './strict-serial.ts'
import { EXIT_CODES, machinesOf, Round, type TakeDue } from './visits.ts'

export interface CoordinateFlags extends RoleFlags {
  /** A dry run. Its report goes to standard output and is not stored. */
  readonly check?: boolean
  /** Ignore the members' backoff. */
  readonly pressing?: boolean
}

/** How long the round's view of the cluster is cached. */
const VIEW_MS = 400

/** Returns 0, 2 when a member failed, 4 when one was not reached, 6 for both, 75 when fenced. */
export async function coordinateCommand(
  role: string | undefined,
  flags: CoordinateFlags,
  context: CommandContext,
): Promise<number> {
  if (role === undefined) {
    throw new ClusterError('USAGE', 'coordinate needs a role', { hint: 'see: cluster-os roles' })
  }
  const isCheck = flags.check === true
  const ignoreBackoff = flags.pressing === true
  let secret: RoleSecret | undefined
  let hasBegun = false
  const look = async (): Promise<Seen> => {
    const view = await viewOf(role, flags, context, secret)
    if (!isCheck) refusePaused(view.work)
    if (hasBegun && view.work.secrecy?.without !== secret?.without) {
      throw new ClusterError('FENCED', `${role} needs a different secret, or none`, {
        hint: 'the next round begins at once',
      })
    }
    const { token } = view.work
    if (token !== undefined) return { ...view, token }
    throw new ClusterError('FENCED', `this node does not coordinate ${role}`, {
      hint: 'see who does: cluster-os roles',
    })
  }
  const first = await look()
  const { peers, nodeOf } = routesTo(first.inventory, first.host)
  // Members stop their plays when the coordinator disconnects.
  context.signal.addEventListener('abort', () => peers.close(), { once: true })
  const members = [...first.inventory.hosts.keys()].map(nodeOf)
  const report = isCheck
    ? writtenReport(beginOf(first), context.write)
    : openReport(beginOf(first), peers, members)
  const stages = await loadStages(first, context, report, isCheck)
  if (stages === undefined) {
    peers.close()
    return EXIT_CODES.failed
  }
  const machines = machinesOf(stages)
  if (!isCheck) await publishTargets(first.work, machines.map(nodeOf), flags, context)
  const { shared, namedFor } = await roundSecrets(first, machines, peers, context.signal)
  secret = shared
  hasBegun = true
  const round = new Round({
    clock: systemClock,
    namedFor,
    peers,
    nodeOf,
    report,
    view: viewBy(look, secret === undefined ? first : await look()),
    isCheck,
    ignoreBackoff,
    takeDue: isCheck ? undefined : dueTaker(first, machines, flags, context),
  })
  try {
    return await round.go(await withStrictness(stages, first, flags, context), context.signal)
  } finally {
    await report.end(round.exitCode || (round.isFinished ? 0 : ERROR_CODES.FENCED))
    peers.close()
  }
}

interface DueAnswer {
  readonly nodes: readonly NodeId[]
  readonly maxVisits: number
}

/** Undefined where the round visits all members. */
function dueTaker(
  { work: { role, isDueOnly }, inventory, host: self }: View,
  machines: readonly string[],
  flags: RoleFlags,
  context: CommandContext,
): TakeDue | undefined {
  if (isDueOnly !== true) return undefined
  // A member cannot know that the play's `hosts` leave it out.
  const outside = [...inventory.hosts.keys()].filter((host) => !machines.includes(host))
  return async (hosts) => {
    const nodes = [...hosts, ...outside.splice(0)].map((host) => nodeIn(inventory, host))
    const answer = await askOnce<DueAnswer>({ ask: 'due', role, nodes }, flags, context)
    const due = hosts
      .filter((host) => answer.nodes.includes(nodeIn(inventory, host)))
      // A new leader's service waits for its own play.
      .toSorted((a, b) => Number(b === self) - Number(a === self))
    return { due, maxVisits: answer.maxVisits }
  }
}

function beginOf({ work, token }: Seen): ReportBegin {
  const { role, term, coordinator } = token
  return { role, term, coordinator, hostname: hostName(), config: work.config }
}

/**
 * Undefined if no play can begin. The report then ends with the error, as a failure of this node,
 * because users read reports rather than its journal. A dry run also lists host patterns that match
 * nothing, since they may be typos.
 */
async function loadStages(
  view: View,
  context: CommandContext,
  report: Report,
  isCheck: boolean,
): Promise<readonly Stage[] | undefined> {
  const missing = new Set<string>()
  try {
    const stages = await stagesFor(view, context, (name) => missing.add(name))
    for (const name of isCheck ? missing : []) {
      const message = 'no member or group has this name'
      report.note(view.host, { event: 'task', task: `hosts ${name}`, status: 'skipped', message })
    }
    return stages
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error
    const { message, where, hint = 'fix the role' } = error
    const place = where === undefined ? '' : ` at ${formatWhere(where)}`
    const failure = context.secrets.hide(`no play can begin: ${message}${place}; ${hint}`)
    const tally = { changed: 0, unknown: 0, ok: 0, failure }
    report.note(view.host, { event: 'settled', did: 'looked', ...tally })
    await report.end(EXIT_CODES.failed)
    return undefined
  }
}

/** The plays of a role's playbook, each with the members that it has. */
async function stagesFor(
  { work, inventory }: View,
  context: CommandContext,
  onMissing: (name: string) => void = () => undefined,
): Promise<readonly Stage[]> {
  const keyring = await keyringOf({ verbosity: 0 }, context)
  const playbook = loadPlaybook(work.playbook, memberSourceOptions(keyring))
  if (hasReceipts(work) && playbook.plays.length > 1) {
    throw new ClusterError('USAGE', 'a role with receipts can have only one play', {
      hint: 'join the plays, or remove receipts from role.yml',
    })
  }
  const everywhere = { ...fromEverywhere(inventory), onMissing }
  const options = await runOptions({ verbosity: 0 }, context, everywhere, keyring)
  const stages = stagesOf(playbook, { ...options, report: () => undefined })
  if (work.group === undefined) return stages
  const inside = new Set(inventory.groups.has(work.group) ? hostsOf(inventory, work.group) : [])
  return stages.map((stage) => ({
    ...stage,
    batches: stage.batches.map((batch) => batch.filter((host) => inside.has(host))),
  }))
}

async function withStrictness(
  stages: readonly Stage[],
  view: View,
  flags: RoleFlags,
  context: CommandContext,
): Promise<readonly RoundStage[]> {
  const { work } = view
  if (work.service?.isSerialStrict !== true) return stages
  const members: MemberView[] = []
  for await (const each of ask<MemberView>({ ask: 'members' }, flags, context)) members.push(each)
  const inventory = await loadInventory([LIVE], undefined, async (draft) => {
    await membersReader(flags, context)(draft)
    addDownNodes(draft, work, members)
  })
  return strictStages(stages, await stagesFor({ ...view, inventory }, context), work.role, members)
}

/** Caches the view, so that concurrent visits share one request to the agent. */
function viewBy(look: () => Promise<Seen>, first: Seen): () => Promise<RoundView> {
  let seen = { atMs: systemClock.now(), view: Promise.resolve(roundView(first)) }
  return () => {
    const atMs = systemClock.now()
    if (atMs - seen.atMs > VIEW_MS) seen = { atMs, view: look().then(roundView) }
    return seen.view
  }
}

type Seen = View & Pick<RoundView, 'token'>

function roundView({ token, basis, work, inventory }: Seen): RoundView {
  const nodes = new Set([...inventory.hosts.keys()].map((host) => nodeIn(inventory, host)))
  const { isMoreDue = false, newcomers = [], secrecy, agreement } = work
  return { token, basis, agreement, secret: secrecy?.secret, isMoreDue, nodes, newcomers }
}
