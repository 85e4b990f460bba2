// Runs the election state machine on a real node. Messages travel in gossip datagrams, votes are
// persisted to disk, and time comes from a clock that includes suspend.

import { isDiskFull } from '../../../shared/errors.ts'
import { type Clock, sinceBoot } from '../../../shared/sys/clock.ts'
import { randomBuffer } from '../../../shared/sys/random.ts'
import { Alarm } from '../../../shared/sys/timer.ts'
import type { Gossip } from '../../gossip/core.ts'
import { isHere } from '../../gossip/state/member-table.ts'
import type { Input as GossipInput } from '../../gossip/state/types.ts'
import { isCompatible } from '../../gossip/state/version.ts'
import type { TrustStore } from '../../identity/trust/trust-store.ts'
import { readDetails } from '../../node/parse-details.ts'
import { tiersOf } from '../../placement/tiers.ts'
import { suite } from '../../protocol/crypto/suite.ts'
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import type { QuorumCertificateStatement, Signer } from '../../protocol/statement.ts'
import { Election } from '../core.ts'
import type { Effect, ElectionEvent, Input, Judgement, Peer, PersistedVotes } from '../types.ts'
import { formerVoteFile, readVoteFile, writeVoteFile } from './vote-file.ts'

export interface ElectionsPort extends Signer {
  readonly clock: Clock
  readonly trustStore: TrustStore
  readonly gossip: Gossip
  /** Whether this node was given another member's address. */
  readonly isInvited: boolean
  /** The folder of the vote log. */
  readonly folder: string
  readonly log: (line: string) => void
  readonly event: (event: ElectionEvent) => void
  readonly tell: (input: GossipInput) => void
  /**
   * Called when this node sends or answers a lease renewal, so that gossip can share the wakeup.
   */
  readonly beat: () => void
  /** Calls back after the sockets were read. */
  readonly afterReading: (callback: () => void) => void
}

/** The debounce delay for membership changes. */
const DEBOUNCE_MS = 500
/** The resolution of the clock that includes suspend. */
const ROUNDING_MS = 10
/** How long a busy new member may take to bring up its tunnels and its gate. */
const SETTLING_MS = 45_000

const UNPROVEN: Judgement = { kind: 'unproven' }

const isOfRenewal = (effect: Effect): boolean =>
  effect.kind === 'tell' && (effect.message.type === 'renew' || effect.message.type === 'renewed')

export class Elections {
  readonly core: Election
  readonly #port: ElectionsPort
  readonly #self: NodeId
  /** Since when each member has been present or absent. */
  readonly #since = new Map<NodeId, { readonly isHere: boolean; readonly sinceMs: number }>()
  readonly #alarm: Alarm
  #cancelLook: (() => void) | undefined
  /** Vote log state that has not been written yet. */
  #unkept: PersistedVotes | undefined
  /** Statements to replicate once #unkept is on disk. */
  #withheld: GossipInput[] = []
  #verdict: Judgement = UNPROVEN
  /** Roles that this node had until its lease ran out: others may have them by now. */
  readonly #lost = new Set<string>()
  /** Resolves when this node may leave. */
  #released: Promise<void> | undefined
  #release: () => void = () => undefined
  /** Why the vote log cannot be written. */
  #failure: unknown
  #isClosed = false

  constructor(port: ElectionsPort) {
    this.#port = port
    const wake = (): void => port.afterReading(() => this.input({ kind: 'wake' }))
    this.#alarm = new Alarm(port.clock, wake, sinceBoot)
    this.#self = port.gossip.record.body.nodeId
    const { trustStore, folder, clusterId } = port
    const delegation = trustStore.chainOf(this.#self)?.delegation.body
    this.core = new Election(
      {
        suite,
        clusterId,
        nodeId: this.#self,
        seed: randomBuffer(4).readUInt32BE(),
        promises: readVoteFile(folder),
        expected: Math.max(delegation?.expectedMembers ?? 1, port.isInvited ? 2 : 1),
        sign: (message) => port.sign(message),
      },
      this.#moment(),
    )
  }

  start(): void {
    this.#look()
    this.input({ kind: 'start' })
  }

  input(input: Input): void {
    if (this.#isClosed) return
    const effects = this.core.handle(input, this.#moment())
    for (const effect of effects) this.#carryOut(effect)
    this.#isKept()
    if (effects.some(isOfRenewal)) this.#port.beat()
    const { wakeAtMs } = this.core
    if (wakeAtMs !== undefined) this.#alarm.set(wakeAtMs + ROUNDING_MS)
  }

  membersChanged(): void {
    this.#cancelLook ??= this.#port.clock.after(DEBOUNCE_MS, () => {
      this.#cancelLook = undefined
      this.#look()
    })
  }

  /** Members that appeared so recently that their tunnels and gates may not be up yet. */
  newcomers(): readonly NodeId[] {
    const latestMs = sinceBoot() - SETTLING_MS
    const found = [...this.#since].filter(([, one]) => one.isHere && one.sinceMs > latestMs)
    return found.map(([id]) => id)
  }

  /** Hands a role over by calling `handOver`. Returns the reason if that is not possible. */
  move(
    role: string,
    to: NodeId,
    handOver = (): void => this.input({ kind: 'move', role, to }),
  ): string | undefined {
    const { gossip, trustStore } = this.#port
    const member = gossip.memberTable.get(to)
    if (member === undefined || !isHere(member)) {
      const state = member === undefined ? 'no member' : gossip.stateOf(member)
      return `${this.#nameOf(to)} is ${state} and cannot take ${role}`
    }
    if (!trustStore.mayCoordinate(to)) {
      return `${this.#nameOf(to)} may not coordinate: its seed does not allow it`
    }
    const isOurs = this.core.leaseUntilMs(role) !== undefined
    const coordinator = isOurs ? this.#self : this.core.mandates.of(role)?.body.coordinator
    if (coordinator === undefined) return `${role} has no coordinator`
    if (coordinator === to) return `${this.#nameOf(to)} coordinates ${role} already`
    if (!isOurs) {
      return `${role} is handed over on the node that coordinates it: ${this.#nameOf(coordinator)}`
    }
    handOver()
    return undefined
  }

  #nameOf(id: NodeId): string {
    return this.#port.gossip.memberTable.get(id)?.record.body.hostname || id
  }

  /**
   * Whether `from` may act here as coordinator. An accepted term is on disk before this returns.
   */
  judge(mandate: QuorumCertificateStatement, from: NodeId): Judgement {
    this.#verdict = UNPROVEN
    this.input({ kind: 'act', mandate, from })
    if (this.#isKept()) return this.#verdict
    return isDiskFull(this.#failure) ? { kind: 'unproven', isDiskFull: true } : UNPROVEN
  }

  /** Hands over this node's roles and its seat as a voter. It keeps voting until it is replaced. */
  leave(): Promise<void> {
    this.#released ??= new Promise((resolve) => {
      this.#release = resolve
    })
    this.input({ kind: 'leave' })
    return this.#released
  }

  /** Resigns all roles and stops. */
  close(): void {
    this.input({ kind: 'resign' })
    this.#isClosed = true
    this.#alarm.cancel()
    this.#cancelLook?.()
  }

  #moment() {
    const { clock, gossip } = this.#port
    const dateS = Math.floor(clock.wall() / 1000)
    return { nowMs: sinceBoot(), dateS, slowness: gossip.slowness }
  }

  #look(): void {
    const { gossip, trustStore } = this.#port
    const nowMs = sinceBoot()
    const peers: Peer[] = []
    const tierOf = tiersOf(
      [...gossip.memberTable.all()].map((member) => ({
        id: member.id,
        state: gossip.stateOf(member),
        details: readDetails(gossip.latestDetailsOf(member)),
      })),
    )
    for (const member of gossip.memberTable.all()) {
      const { id, record } = member
      // A member with no common protocol version can neither vote nor coordinate for us.
      const isThere = isHere(member) && isCompatible(record.body)
      const before = this.#since.get(id)
      const since = before?.isHere === isThere ? before : { isHere: isThere, sinceMs: nowMs }
      this.#since.set(id, since)
      const hasLeft = gossip.stateOf(member) === 'left'
      const { health, roles } = record.body
      const isShort = health?.isShortOfMemory === true || health?.isShortOfDisk === true
      const isHealthy = health?.isUnhealthy !== true && !isShort
      const mayCoordinate = trustStore.mayCoordinate(id)
      peers.push({ id, ...since, hasLeft, mayCoordinate, isHealthy, tier: tierOf(id), roles })
    }
    for (const id of this.#since.keys()) {
      if (gossip.memberTable.get(id) === undefined) this.#since.delete(id)
    }
    this.input({ kind: 'peers', peers: [...peers, ...this.#forgottenVoters()] })
  }

  /** Gossip forgets an absent member at a restart, or after a day. Its certificate stays. */
  #forgottenVoters(): Peer[] {
    const { gossip, trustStore } = this.#port
    const { current, successor } = this.core.voterSets
    const absent = { isHere: false, isHealthy: true, sinceMs: Number.NEGATIVE_INFINITY, roles: [] }
    return [...new Set([...(current?.voters ?? []), ...(successor?.voters ?? [])])]
      .filter((id) => gossip.memberTable.get(id) === undefined)
      .map((id) => ({ ...absent, id, mayCoordinate: trustStore.mayCoordinate(id) }))
  }

  #carryOut(effect: Effect): void {
    const { tell, log } = this.#port
    switch (effect.kind) {
      case 'tell':
        // Send nothing until the vote log is written, or a peer could rely on a vote that we lose.
        if (!this.#isKept()) return undefined
        return tell(effect)
      case 'give': {
        if (!this.#isKept()) return undefined
        const message = { type: 'statements', statements: [effect.statement] } as const
        return tell({ kind: 'tell', to: effect.to, message })
      }
      case 'keep':
        // Defer the write until the next send, so that several updates share it.
        this.#unkept = effect.promises
        return undefined
      case 'hold':
        // It may contain our vote, so it waits for the write. Queue it, since nothing retries it.
        this.#withheld.push(effect)
        return void this.#isKept()
      case 'judged':
        this.#verdict = effect.verdict
        return undefined
      case 'released':
        return this.#release()
      case 'event':
        log(this.#lineOf(effect.event))
        if (effect.event.kind === 'voters') this.membersChanged()
        return this.#port.event(effect.event)
    }
  }

  #lineOf(event: ElectionEvent): string {
    switch (event.kind) {
      case 'elected':
        return `election: this node coordinates ${event.role} term=${event.mandate.body.term}`
      case 'ended':
        if (event.reason === 'lost') this.#lost.add(event.role)
        return `election: this node no longer coordinates ${event.role} reason=${event.reason}`
      case 'mandate': {
        const { role, term, coordinator } = event.mandate.body
        const isFenced = this.#lost.delete(role) && coordinator !== this.#self
        const more = isFenced ? ': this node is fenced' : ''
        return `election: ${role} has a coordinator id=${coordinator} term=${term}${more}`
      }
      case 'voters':
        return `election: there are ${event.voters.body.voters.length} voters`
      case 'history':
        return (
          'election: another cluster with this root key takes precedence; the old vote log is in ' +
          `${this.#setAside(event.left)} history=${event.now}`
        )
    }
  }

  /** Archives the obsolete vote log for diagnosis. Returns its path, or why that failed. */
  #setAside(left: PersistedVotes): string {
    const file = formerVoteFile(this.#port.folder)
    try {
      writeVoteFile(this.#port.folder, left, file)
      return file
    } catch (error) {
      return `no file (${String(error)})`
    }
  }

  /** Flushes the vote log and sends the statements that waited for it. Returns false on failure. */
  #isKept(): boolean {
    const { folder, log, tell } = this.#port
    try {
      if (this.#unkept !== undefined) writeVoteFile(folder, this.#unkept)
    } catch (error) {
      if (this.#failure === undefined)
        log(`election: cannot write the vote log error=${String(error)}`)
      this.#failure = error
      return false
    }
    this.#unkept = undefined
    this.#failure = undefined
    for (const effect of this.#withheld.splice(0)) tell(effect)
    return true
  }
}
