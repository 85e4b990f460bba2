// cluster-os coordinate: one round of a role's coordinator, started by the agent of the node that
// was elected whenever something has changed. It goes through the role's playbook play by play and
// has each member bring its part about; who has nothing to do is passed in a moment. It holds
// nothing that the next coordinator would need. Not here: when there is a round
// (cluster/reconciler/scheduler/rounds.ts).

import type { CommandContext } from '../../../engine/api/context.ts'
import { keyringOf, runOptions, sourceOptionsOf } from '../../../engine/api/run-flags.ts'
import { hostsOf, LIVE, loadInventory } from '../../../engine/inventory/inventory.ts'
import { loadPlaybook } from '../../../engine/playbook/load.ts'
import { type Stage, stagesOf } from '../../../engine/run/play-hosts.ts'
import { ClusterError, ERROR_CODES, formatWhere } from '../../../shared/errors.ts'
import { systemClock } from '../../../shared/sys/clock.ts'
import { hostName } from '../../../shared/sys/env.ts'
import { withEach } from '../../../shared/sys/semaphore.ts'
import { ask, askOnce, membersReader } from '../../client/control-client.ts'
import { nodeIn } from '../../client/gate-client.ts'
import type { MemberView } from '../../node/member-view.ts'
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import { fromEverywhere } from '../input-digest.ts'
import { type RoleFlags, refusePaused, routesTo, type View, viewOf } from '../member/apply.ts'
import { publishTargets } from '../member/progress.ts'
import type { ApplyEvent } from '../reports/member-report.ts'
import {
  openReport,
  type Report,
  type ReportBegin,
  writtenReport,
} from '../reports/round-report.ts'
import type { RoleSecret } from '../role-secrets.ts'
import {
  type ApplyRequest,
  type ApplyRequestEnd,
  type RoundView,
  requestApply,
} from './request-apply.ts'
import { type NamedSecrets, roundSecrets } from './round-secrets.ts'
import { addDownNodes, type RoundStage, strictStages } from './strict-serial.ts'

export interface CoordinateFlags extends RoleFlags {
  /** Its lines go to standard output, and nobody keeps them. */
  readonly check?: boolean
  /** Also members that rest after failures. */
  readonly pressing?: boolean
  /** Begun ahead: it waits for the agent's word, and ends where this node is not elected. */
  readonly prepared?: boolean
}

/** What all members of a round go by is looked at again after this. */
const VIEW_MS = 400

/** Members that are at work at the same time. */
const FORKS = 20

/** Answers 0, 2 when a member failed, 4 when one was not reached, 6 for both, 75 when fenced. */
export async function coordinateCommand(
  role: string | undefined,
  flags: CoordinateFlags,
  context: CommandContext,
): Promise<number> {
  if (role === undefined) {
    throw new ClusterError('USAGE', 'coordinate needs a role', { hint: 'see: cluster-os roles' })
  }
  if (flags.prepared === true) {
    // What was gone through once takes little time when it counts.
    await stagesFor(await viewOf(role, flags, context), context).catch(() => undefined)
    const { isOurs } = await askOnce<{ isOurs: boolean }>({ ask: 'turn', role }, flags, context)
    if (!isOurs) return 0
  }
  const isCheck = flags.check === true
  const isPressing = flags.pressing === true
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
  // Members end what they do for who does not ask any more.
  context.signal.addEventListener('abort', () => peers.close(), { once: true })
  const members = [...first.inventory.hosts.keys()].map(nodeOf)
  const report = isCheck
    ? writtenReport(beginOf(first), context.write)
    : openReport(beginOf(first), peers, members)
  const stages = await stagesTold(first, context, report, isCheck)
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
    isPressing,
  })
  try {
    return await round.go(await withStrictness(stages, first, flags, context), context.signal)
  } finally {
    await report.end(round.exitCode || (round.isFinished ? 0 : ERROR_CODES.FENCED))
    peers.close()
  }
}

function beginOf({ work, token }: Seen): ReportBegin {
  const { role, term, coordinator } = token
  return { role, term, coordinator, hostname: hostName(), config: work.config }
}

/**
 * Undefined where no play can begin: the report ends with that, as a failure of this machine, whose
 * journal is not where people look. A plan has names that nobody bears: they may be mistyped.
 */
async function stagesTold(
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
  const playbook = loadPlaybook(work.playbook, sourceOptionsOf({ verbosity: 0 }, keyring))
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

const machinesOf = (stages: readonly Stage[]): string[] => [
  ...new Set(stages.flatMap(({ batches }) => batches.flat())),
]

/** One answer for all members that are visited at about the same time. */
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
  const { isMoreDue = false, newcomers = [], secrecy } = work
  return { token, basis, secret: secrecy?.secret, isMoreDue, nodes, newcomers }
}

interface RoundOptions extends Omit<ApplyRequest, 'node' | 'play' | 'onEvent'> {
  readonly nodeOf: (host: string) => NodeId
  readonly report: Report
  readonly namedFor?: (host: string) => NamedSecrets | undefined
}

/** What became of a host that takes no further part; `cut`: it may be in the midst of it. */
const EXIT_CODES = { failed: 2, quarantined: 2, lost: 4, cut: 4, working: 0, waiting: 0 } as const
type Fate = keyof typeof EXIT_CODES

export class Round {
  readonly #options: RoundOptions
  /** Hosts that take no further part. */
  readonly #lost = new Map<string, Fate>()
  #isAborted = false

  constructor(options: RoundOptions) {
    this.#options = options
  }

  get exitCode(): number {
    let code = 0
    for (const fate of this.#lost.values()) code |= EXIT_CODES[fate]
    return code
  }

  /** False where it was stopped, or did not wait for a member that is still at work. */
  get isFinished(): boolean {
    return !this.#isAborted && ![...this.#lost.values()].includes('working')
  }

  async go(stages: readonly RoundStage[], signal: AbortSignal): Promise<number> {
    this.#isAborted = true
    await this.#goThrough(stages, signal)
    this.#isAborted = signal.aborted
    return this.exitCode
  }

  async #goThrough(stages: readonly RoundStage[], signal: AbortSignal): Promise<void> {
    for (const [at, stage] of stages.entries()) {
      const { play, batches } = stage
      const later = new Set(machinesOf(stages.slice(at + 1)))
      for (const batch of batches) {
        if (await this.#isHeldUp(stage)) return
        const hosts = batch.filter((host) => !this.#lost.has(host))
        const visitOne = (host: string) => this.#visit(host, play.index, later.has(host))
        await withEach(hosts, FORKS, visitOne, () => signal.aborted)
        if (signal.aborted || this.#hasBroken(hosts)) return
      }
      if (await this.#isHeldUp(stage)) return
    }
  }

  /** A strict play goes on only while all of its hosts are up and none has dropped out. */
  async #isHeldUp({ strict, batches }: RoundStage): Promise<boolean> {
    if (strict === undefined) return false
    const { view, nodeOf, report } = this.#options
    const hosts = batches.flat()
    if (hosts.some((host) => this.#lost.has(host))) return true
    const { nodes } = await view()
    const down = [...strict.down, ...hosts.filter((host) => !nodes.has(nodeOf(host)))]
    for (const host of down) {
      this.#lost.set(host, 'lost')
      report.note(host, { event: 'lost', message: 'it is down, so strict_serial stops the round' })
    }
    return down.length > 0
  }

  /**
   * As in Ansible what one batch has broken is kept from the next; so it is while that one may be
   * at it still. But no machine keeps a role from the others for good: one in quarantine has failed
   * so often that it tells nothing new, and on one that was not reached nothing was done. Who rests
   * after its first failures does hold them up, or a mistake would be on all machines in seconds.
   */
  #hasBroken(batch: readonly string[]): boolean {
    const fates = batch.map((host) => this.#lost.get(host))
    const telling = fates.filter(
      (fate) => fate !== 'quarantined' && fate !== 'lost' && fate !== 'waiting',
    )
    return telling.length > 0 && !telling.includes(undefined)
  }

  async #visit(host: string, play: number, hasMore: boolean): Promise<void> {
    const { nodeOf, report, isCheck, namedFor } = this.#options
    const onEvent = (event: ApplyEvent): void => report.note(host, event)
    const own = { node: nodeOf(host), play, hasMore, secrets: namedFor?.(host), onEvent }
    const end = await requestApply({ ...this.#options, ...own })
    const fate = fateOf(end)
    if (fate !== undefined) this.#lost.set(host, fate)
    if ('lost' in end) report.note(host, { event: 'lost', message: end.lost })
    else if ('settled' in end) {
      const isNews = isCheck || fate !== undefined || end.settled.did === 'ran'
      if (isNews) report.note(host, end.settled)
    } else if ('waiting' in end) {
      if (isCheck) report.note(host, { event: 'refused', reason: 'waiting', message: end.waiting })
    } else if (end.isNew) report.note(host, { event: 'working' })
  }
}

function fateOf(end: ApplyRequestEnd): Fate | undefined {
  if ('lost' in end) return end.isCut ? 'cut' : 'lost'
  if ('isWorking' in end) return 'working'
  if ('waiting' in end) return 'waiting'
  const { failure, isQuarantined = false } = end.settled
  if (failure === undefined) return undefined
  return isQuarantined ? 'quarantined' : 'failed'
}
