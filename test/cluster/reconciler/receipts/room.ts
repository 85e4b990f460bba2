// A simulated room: the real receipts of each member and the real scheduler of their coordinator.
// Gossip, visits and plays are delays on a manual clock, and each play reads what READS lists.
// A lost lease may be won back at once, while its round is still being stopped.
import type { ElectionEvent } from '../../../../agent/src/cluster/election/types.ts'
import type { Gate } from '../../../../agent/src/cluster/gate/gate.ts'
import { Prng } from '../../../../agent/src/cluster/gossip/state/prng.ts'
import type { MemberView } from '../../../../agent/src/cluster/node/member-view.ts'
import { Overload } from '../../../../agent/src/cluster/node/overload.ts'
import type { RoleReport } from '../../../../agent/src/cluster/node/published.ts'
import type { RoleWork, Work } from '../../../../agent/src/cluster/reconciler/assignment.ts'
import {
  activeBackoff,
  afterRun,
  type RunHistory,
} from '../../../../agent/src/cluster/reconciler/backoff.ts'
import { Counters } from '../../../../agent/src/cluster/reconciler/counters.ts'
import { NodeReceipts } from '../../../../agent/src/cluster/reconciler/receipts/node-receipts.ts'
import type { LastPlay } from '../../../../agent/src/cluster/reconciler/receipts/receipt.ts'
import { SYSTEMD_UNITS } from '../../../../agent/src/cluster/reconciler/scheduler/apply-handler.ts'
import { RoundScheduler } from '../../../../agent/src/cluster/reconciler/scheduler/rounds.ts'
import type { RoundEnd } from '../../../../agent/src/cluster/reconciler/scheduler/units.ts'
import { pause } from '../../../../agent/src/shared/sys/clock.ts'
import { handClock } from '../../manual-clock.ts'
import { Leases } from './leases.ts'

export const LEADER = 'n0'
const STEP_MS = 500
/** A round asks this often for members that are due. */
const POLL_MS = 400
const MAX_START_MS = 1500
const MAX_STOP_MS = 4000
const READS: Record<string, (id: string) => string[]> = {
  mesh: () => [],
  users: () => ['cluster_os_users'],
  shared: () => [],
  slurm: (id) => ['cluster_os_leader_ready', ...(id === LEADER ? ['cluster_os_groups'] : [])],
}
export const ROLES = Object.keys(READS).toSorted()
const AFTER: Record<string, string[]> = { shared: ['users'], slurm: ['users', 'shared'] }

const NO_RUNS: RunHistory = { good: {}, failing: {} }

interface Node {
  readonly id: string
  receipts: NodeReceipts
  /** The stored receipts. */
  readonly disk: Map<string, LastPlay>
  /** As the coordinator has them. */
  readonly reports: Record<string, RoleReport>
  readonly inFlight: [atMs: number, role: string, RoleReport][]
  isChanged: boolean
  /** Its plays are named by their roles. */
  history: RunHistory
}

export class Room {
  readonly clock = handClock()
  readonly nodes = new Map<string, Node>()
  members: MemberView[] = []
  users: string[] = []
  vars: Record<string, Record<string, unknown>> = {}
  leader = LEADER
  isLeaderReady = true
  hasQuorum = true
  readonly failing = new Set<string>()
  readonly unready = new Set<string>()
  /** Nodes whose secret for slurm a revocation has made void. A visit brings the next. */
  readonly voided = new Set<string>()
  /** Nodes on which that happens between a visit and its play. */
  readonly voidedLate = new Set<string>()
  /** `NODE ROLE`, since the last change. Plays that a lost lease has ended are not among `plays`. */
  plays: string[] = []
  visits: string[] = []
  interrupted = 0
  rounds = 0
  /** Rounds that started after the end of their lease. */
  strayRounds = 0
  readonly scheduler: RoundScheduler
  readonly leases: Leases
  readonly #prng: Prng
  readonly #overload = new Overload(this.clock, () => 1)
  /** Those of the rounds that are running. */
  readonly #processes = new Set<{ role: string }>()
  #states: string[] = []

  constructor(size: number, seed = 1) {
    this.#prng = new Prng(seed)
    for (let count = 0; count < size; count++) this.join()
    this.leases = new Leases(LEADER, this.clock, (event) => this.#event(event))
    this.scheduler = new RoundScheduler({
      clock: this.clock,
      self: LEADER,
      gate: { calls: { add: () => undefined } } as unknown as Gate,
      elections: () => this.leases.elections,
      members: () => this.members,
      work: () => this.#works(),
      roles: () => [],
      secrecy: () => ({ without: '', earlier: [] }),
      canElect: () => true,
      onUnpaused: () => undefined,
      log: () => undefined,
      dryRunUnits: SYSTEMD_UNITS,
      counters: new Counters(),
      services: {
        local: (work) => work,
        roundInputs: ({ role }) => (this.#overload.isOnProbation(role) ? undefined : []),
      },
      units: {
        run: (role) => this.#round(role),
        stop: (role) => this.#stop(role),
        runHere: async () => true,
      },
    })
    this.loseLeases()
  }

  join(): void {
    const at = this.nodes.size
    const [id, reports] = [`n${at}`, {}]
    const disk = new Map<string, LastPlay>()
    const receipts = this.#receiptsOf(at, disk)
    const own = { id, receipts, disk, reports, inFlight: [], isChanged: true, history: NO_RUNS }
    this.nodes.set(id, own)
    const details = { cluster: { roles: reports } }
    const member = { id, name: id, isSelf: id === LEADER, state: 'alive', addresses: [], details }
    this.members = [...this.members, member as unknown as MemberView]
  }

  /** Restarts a node's agent. */
  boot(id: string): void {
    const node = this.nodes.get(id) as Node
    node.receipts.close()
    node.receipts = this.#receiptsOf([...this.nodes.keys()].indexOf(id), node.disk)
  }

  #receiptsOf(at: number, disk: Node['disk']): NodeReceipts {
    return new NodeReceipts({
      stored: {
        load: (role) => disk.get(role),
        save: (role, last) => void disk.set(role, last),
        hold: (role) => void disk.delete(role),
        forget: (role) => void disk.delete(role),
        close: () => undefined,
      },
      hasSucceeded: () => true,
      canElect: () => this.hasQuorum,
      clock: this.clock,
      cluster: () => {
        const { members } = this
        return { self: members[at] as MemberView, members, groups: [], works: this.#works() }
      },
      secrets: { of: () => ({ without: '', earlier: [] }) },
      counters: new Counters(),
      isPlayingAlone: () => false,
      onChange: () => Object.assign(this.nodes.get(`n${at}`) as Node, { isChanged: true }),
    })
  }

  set(ids: readonly string[], fields: Partial<MemberView>): void {
    this.members = this.members.map((each) =>
      ids.includes(each.id) ? { ...each, ...fields } : each,
    )
  }

  loseLeases(): void {
    for (const role of ROLES) this.leases.lose(role, 0)
  }

  status(id: string, role: string): ReturnType<NodeReceipts['status']> {
    return (this.nodes.get(id) as Node).receipts.status(this.#work(id, role))
  }

  /** `NODE ROLE` of the plays that are still needed. */
  get outdated(): string[] {
    return [...this.nodes.values()].flatMap(({ id }) =>
      ROLES.filter((role) => this.status(id, role).reasons.length > 0).map(
        (role) => `${id} ${role}`,
      ),
    )
  }

  /** Makes a change, lets time pass, and gives the plays. Leases are lost during `flappingS`. */
  async after(change: () => unknown, seconds = 40, flappingS = 0): Promise<string[]> {
    Object.assign(this, { plays: [], visits: [], rounds: 0 })
    change()
    this.#states = this.members.map(({ state }) => state)
    for (const node of this.nodes.values()) node.isChanged = true
    for (let ms = 0; ms < 1000 * seconds; ms += STEP_MS) {
      for (const role of ms < 1000 * flappingS ? ROLES : []) this.#maybeLoseLease(role)
      const news = [...this.nodes.values()].map((node) => this.#gossip(node))
      // Only after a change, or this would hide a round that the scheduler forgets to schedule.
      if (ms === 0 || news.includes(true)) this.scheduler.membersChanged()
      await this.clock.pass(STEP_MS)
    }
    return this.plays.toSorted()
  }

  /** As agent/reconciler-setup.ts does. */
  #event(event: ElectionEvent): void {
    if (event.kind === 'ended') this.#overload.leaseLost(event.role)
    const probationMs = event.kind === 'elected' ? this.#overload.leaseWon(event.role) : 0
    if (probationMs > 0) this.clock.after(probationMs, () => this.scheduler.membersChanged())
    this.scheduler.event(event)
  }

  #maybeLoseLease(role: string): void {
    const prng = this.#prng
    if (prng.below(5) > 0) return
    const vacantMs = prng.below(2) * prng.below(4000)
    this.clock.after(prng.below(STEP_MS), () => this.leases.lose(role, vacantMs))
  }

  /** Returns whether the coordinator has received a report that differs from the last. */
  #gossip(node: Node): boolean {
    const { id, receipts, inFlight, reports } = node
    for (const role of node.isChanged ? Object.keys(READS) : []) {
      const { report } = receipts.update(this.#work(id, role), !this.unready.has(`${id} ${role}`))
      inFlight.push([this.clock.now() + this.#prng.below(3000), role, report])
    }
    node.isChanged = false
    const before = JSON.stringify(reports)
    for (let next = inFlight[0]; next && next[0] <= this.clock.now(); next = inFlight[0]) {
      reports[next[1]] = next[2]
      inFlight.shift()
    }
    return JSON.stringify(reports) !== before
  }

  #works(): RoleWork[] {
    return Object.keys(READS).map((role) => ({
      role,
      playbook: '',
      scope: 'cluster',
      config: this.users.length,
      version: JSON.stringify([this.users, AFTER[role]?.map((name) => this.vars[name])]),
      vars: this.vars[role] ?? {},
      isStateful: false,
      service: { after: AFTER[role] ?? [], secrets: {}, hasUsers: true, hasReceipts: true },
    }))
  }

  #work(id: string, role: string): Work {
    const secret = { value: 'common', without: this.voided.has(id) ? 'earlier' : '' }
    const data = { cluster_os_leader: this.leader, cluster_os_leader_ready: this.isLeaderReady }
    return {
      ...(this.#works().find((each) => each.role === role) as RoleWork),
      ...(role === 'slurm' && { data, secrecy: { secret, without: '', earlier: [] } }),
      localData: { cluster_os_users: [...this.users], cluster_os_groups: this.#states },
    }
  }

  /** As `systemctl stop` does, it stops the processes that exist when it is called. */
  async #stop(role: string): Promise<void> {
    const processes = [...this.#processes].filter((each) => each.role === role)
    await pause(this.clock, this.#prng.below(processes.length === 0 ? 200 : MAX_STOP_MS))
    for (const each of processes) this.#processes.delete(each)
  }

  async #round(role: string): Promise<RoundEnd> {
    this.rounds++
    if (!this.scheduler.token(role) || this.#overload.isOnProbation(role)) this.strayRounds++
    const process = { role }
    const isAlive = (): boolean => this.#processes.has(process)
    this.#processes.add(process)
    await pause(this.clock, this.#prng.below(MAX_START_MS))
    const isDueOnly = this.scheduler.work(role)?.isDueOnly === true
    const left = new Set(this.nodes.keys())
    const visits: Promise<boolean>[] = []
    let running = 0
    while (isAlive()) {
      for (const id of isDueOnly ? this.scheduler.takeDue(role, [...left]) : [...left]) {
        left.delete(id)
        running++
        visits.push(this.#visit(this.nodes.get(id) as Node, role, isAlive).finally(() => running--))
      }
      if (running === 0) break
      await pause(this.clock, POLL_MS)
    }
    const isGood = this.#processes.delete(process) && !(await Promise.all(visits)).includes(false)
    return isGood ? 'done' : 'failed'
  }

  /** A visit takes the token of the current lease, even in a round that an earlier one started. */
  async #visit(node: Node, role: string, isAlive: () => boolean): Promise<boolean> {
    const { id, receipts } = node
    const term = this.scheduler.token(role)?.term
    if (term === undefined) return false
    this.visits.push(`${id} ${role}`)
    if (role === 'slurm') this.voided.delete(id)
    if (this.voidedLate.delete(id)) this.voided.add(id)
    const { inputs, reasons } = this.status(id, role)
    if (reasons.length === 0) return true
    const basis = JSON.stringify(inputs)
    if (activeBackoff(node.history, role, basis, this.clock.wall())) return false
    const endVisit = receipts.of(role).beginVisit()
    receipts.take(this.#work(id, role), { version: '', state: 'applying' })
    await pause(this.clock, 500 + this.#prng.below(2000))
    const isFinished = term === this.leases.termOf(role) && isAlive()
    if (isFinished) {
      const receipt = { inputs, reads: READS[role]?.(id), isDry: false }
      const state = this.failing.has(id) ? 'failed' : 'ok'
      receipts.take(this.#work(id, role), { version: '', state, receipt })
      const end = { basis, ownBasis: basis, atMs: this.clock.wall() }
      node.history = afterRun(node.history, role, state === 'ok' ? end : { ...end, failure: state })
      this.plays.push(`${id} ${role}`)
    } else this.interrupted++
    endVisit()
    return isFinished && !this.failing.has(id)
  }
}
