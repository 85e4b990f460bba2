// A simulated room: the real receipts of each member and the real scheduler of their coordinator.
// Gossip, visits and plays are delays on a manual clock, and each play reads what READS lists.
import type { Election } from '../../../../agent/src/cluster/election/core.ts'
import type { ElectionEvent } from '../../../../agent/src/cluster/election/types.ts'
import type { Gate } from '../../../../agent/src/cluster/gate/gate.ts'
import { Prng } from '../../../../agent/src/cluster/gossip/state/prng.ts'
import type { MemberView } from '../../../../agent/src/cluster/node/member-view.ts'
import type { RoleReport } from '../../../../agent/src/cluster/node/published.ts'
import type { RoleWork, Work } from '../../../../agent/src/cluster/reconciler/assignment.ts'
import { Counters } from '../../../../agent/src/cluster/reconciler/counters.ts'
import { NodeReceipts } from '../../../../agent/src/cluster/reconciler/receipts/node-receipts.ts'
import { SYSTEMD_UNITS } from '../../../../agent/src/cluster/reconciler/scheduler/apply-handler.ts'
import { RoundScheduler } from '../../../../agent/src/cluster/reconciler/scheduler/rounds.ts'
import type { RoundEnd } from '../../../../agent/src/cluster/reconciler/scheduler/units.ts'
import { pause } from '../../../../agent/src/shared/sys/clock.ts'
import { handClock } from '../../manual-clock.ts'

export const LEADER = 'n0'
const STEP_MS = 500
const READS: Record<string, (id: string) => string[]> = {
  mesh: () => [],
  users: () => ['cluster_os_users'],
  shared: () => [],
  slurm: (id) => ['cluster_os_leader_ready', ...(id === LEADER ? ['cluster_os_groups'] : [])],
}
const AFTER: Record<string, string[]> = { shared: ['users'], slurm: ['users', 'shared'] }

interface Node {
  readonly id: string
  readonly receipts: NodeReceipts
  /** As the coordinator has them. */
  readonly reports: Record<string, RoleReport>
  readonly inFlight: [atMs: number, role: string, RoleReport][]
  isChanged: boolean
}

export class Room {
  readonly clock = handClock()
  readonly nodes = new Map<string, Node>()
  members: MemberView[] = []
  users: string[] = []
  vars: Record<string, Record<string, unknown>> = {}
  isLeaderReady = true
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
  readonly scheduler: RoundScheduler
  readonly #prng: Prng
  #term = 0
  #states: string[] = []

  constructor(size: number, seed = 1) {
    this.#prng = new Prng(seed)
    for (let count = 0; count < size; count++) this.join()
    const mandate = () => ({ body: { term: this.#term, coordinator: LEADER }, bytes: [] })
    const core = { mandates: { of: mandate }, leaseUntilMs: () => 1 } as unknown as Election
    this.scheduler = new RoundScheduler({
      clock: this.clock,
      self: LEADER,
      gate: { calls: { add: () => undefined } } as unknown as Gate,
      elections: () => ({ core, input: () => undefined, newcomers: () => [] }),
      members: () => this.members,
      work: () => this.#works(),
      roles: () => [],
      secrecy: () => ({ without: '', earlier: [] }),
      canElect: () => true,
      onUnpaused: () => undefined,
      log: () => undefined,
      dryRunUnits: SYSTEMD_UNITS,
      counters: new Counters(),
      services: { local: (work) => work, roundInputs: () => [] },
      units: {
        run: (role) => this.#round(role),
        stop: async () => undefined,
        runHere: async () => true,
      },
    })
    this.loseLeases()
  }

  join(): void {
    const at = this.nodes.size
    const [id, reports] = [`n${at}`, {}]
    const receipts = new NodeReceipts({
      clock: this.clock,
      cluster: () => {
        const { members } = this
        return { self: members[at] as MemberView, members, groups: [], works: this.#works() }
      },
      secrets: { of: () => ({ without: '', earlier: [] }) },
      counters: new Counters(),
      isPlayingAlone: () => false,
      onChange: () => Object.assign(node, { isChanged: true }),
    })
    const node: Node = { id, receipts, reports, inFlight: [], isChanged: true }
    const details = { cluster: { roles: reports } }
    const own = { id, name: id, isSelf: id === LEADER, state: 'alive', addresses: [], details }
    this.nodes.set(id, node)
    this.members = [...this.members, own as unknown as MemberView]
  }

  set(ids: readonly string[], fields: Partial<MemberView>): void {
    this.members = this.members.map((each) =>
      ids.includes(each.id) ? { ...each, ...fields } : each,
    )
  }

  loseLeases(): void {
    this.#term++
    for (const role of Object.keys(READS)) {
      this.scheduler.event({ kind: 'ended', role, reason: 'lost' })
      this.scheduler.event({ kind: 'elected', role } as ElectionEvent)
    }
  }

  /** Makes a change, lets time pass, and gives the plays. Leases are lost during `flappingS`. */
  async after(change: () => unknown, seconds = 40, flappingS = 0): Promise<string[]> {
    Object.assign(this, { plays: [], visits: [], rounds: 0 })
    change()
    this.#states = this.members.map(({ state }) => state)
    for (const node of this.nodes.values()) node.isChanged = true
    for (let ms = 0; ms < 1000 * seconds; ms += STEP_MS) {
      if (ms < 1000 * flappingS && this.#prng.below(5) === 0) this.loseLeases()
      for (const node of this.nodes.values()) this.#gossip(node)
      this.scheduler.membersChanged()
      await this.clock.pass(STEP_MS)
    }
    return this.plays.toSorted()
  }

  #gossip(node: Node): void {
    const { id, receipts, inFlight, reports } = node
    for (const role of node.isChanged ? Object.keys(READS) : []) {
      const { report } = receipts.update(this.#work(id, role), !this.unready.has(`${id} ${role}`))
      inFlight.push([this.clock.now() + this.#prng.below(3000), role, report])
    }
    node.isChanged = false
    for (let next = inFlight[0]; next && next[0] <= this.clock.now(); next = inFlight[0]) {
      reports[next[1]] = next[2]
      inFlight.shift()
    }
  }

  #works(): RoleWork[] {
    return Object.keys(READS).map((role) => ({
      role,
      playbook: '',
      scope: 'cluster',
      config: this.users.length,
      vars: this.vars[role] ?? {},
      isStateful: false,
      service: { after: AFTER[role] ?? [], secrets: {}, hasUsers: true, hasReceipts: true },
    }))
  }

  #work(id: string, role: string): Work {
    const secret = { value: 'common', without: this.voided.has(id) ? 'earlier' : '' }
    const data = { cluster_os_leader: LEADER, cluster_os_leader_ready: this.isLeaderReady }
    return {
      ...(this.#works().find((each) => each.role === role) as RoleWork),
      ...(role === 'slurm' && { data, secrecy: { secret, without: '', earlier: [] } }),
      localData: { cluster_os_users: [...this.users], cluster_os_groups: this.#states },
    }
  }

  async #round(role: string): Promise<RoundEnd> {
    const term = this.#term
    this.rounds++
    await pause(this.clock, 400)
    const due = this.scheduler.takeDue(role, [...this.nodes.keys()])
    // A round that has lost its lease can still ask, but the members refuse its visits.
    if (term !== this.#term) return 'failed'
    await Promise.all(due.map((id) => this.#visit(this.nodes.get(id) as Node, role)))
    return due.some((id) => this.failing.has(id)) ? 'failed' : 'done'
  }

  async #visit({ id, receipts }: Node, role: string): Promise<void> {
    const term = this.#term
    this.visits.push(`${id} ${role}`)
    if (role === 'slurm') this.voided.delete(id)
    if (this.voidedLate.delete(id)) this.voided.add(id)
    const { inputs, reasons } = receipts.status(this.#work(id, role))
    if (reasons.length === 0) return
    const endVisit = receipts.of(role).beginVisit()
    receipts.take(this.#work(id, role), { version: '', state: 'applying' })
    await pause(this.clock, 500 + this.#prng.below(2000))
    if (term === this.#term) {
      const receipt = { inputs, reads: READS[role]?.(id), isDry: false }
      const state = this.failing.has(id) ? 'failed' : 'ok'
      receipts.take(this.#work(id, role), { version: '', state, receipt })
      this.plays.push(`${id} ${role}`)
    } else this.interrupted++
    endVisit()
  }
}
