// The leader's side of a service's state: it finds the newest snapshot before the service starts,
// and copies each new one to two standbys.
import { join } from 'node:path'
import { type Clock, withLimit } from '../../shared/sys/clock.ts'
import { makePrivateFolder } from '../../shared/sys/durable-write.ts'
import { fileKind, removeFile } from '../../shared/sys/files.ts'
import { hasMajority } from '../election/quorum.ts'
import type { Peers } from '../gate/client.ts'
import { GateRefusal, type Head } from '../gate/stream.ts'
import { brief, briefOf, type Protection, type Warning } from '../node/published.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import type { ServiceState } from './leadership.ts'
import { sharedPrefix } from './shared-prefix.ts'
import {
  compare,
  MAX_SNAPSHOT_BYTES,
  nameOf,
  type Position,
  type Snapshot,
  snapshotNamed,
  TOO_LARGE,
} from './snapshots.ts'
import { type Holders, readHolders, type Standby, send } from './standby.ts'

export interface ReplicationPort {
  readonly clock: Clock
  readonly self: NodeId
  readonly peers: Pick<Peers, 'ask'>
  readonly standby: Standby
  readonly log: (line: string) => void
  /** Undefined while this node does not hold the role's lease. */
  readonly token: () => { readonly term: number } | undefined
  /** Members that are up. */
  readonly present: () => readonly NodeId[]
  /** Those that may lead, the best first. */
  readonly candidates: () => readonly NodeId[]
  readonly voters: () => readonly NodeId[]
  readonly isRevoked: (id: NodeId) => boolean
  readonly nameOf: (id: NodeId) => string
  /** Why the guard takes no snapshots. */
  readonly guardFailure: () => string | undefined
  /** `protection` has changed. */
  readonly onChange: () => void
}

interface Answer {
  readonly id: NodeId
  readonly snapshot: Snapshot | undefined
  readonly holders: Holders | undefined
}

const STANDBYS = 2
const ANSWER_MS = 5000
const TRANSFER_MS = 120_000
/** While clients wait, a standby gets this long, and a second more for each MB. */
const COMMIT_MS = 3000
/** A standby that has failed is not tried again for this long. */
const BACKOFF_MS = 5000
/** Longer than it takes to notice that a standby has died. */
const WARN_AFTER_MS = 20_000
const isSlow = (): Error => new Error('no answer')

export class Replication implements ServiceState {
  readonly #port: ReplicationPort
  /** By standby, the name of the last snapshot that it has stored. */
  readonly #stored = new Map<NodeId, string>()
  readonly #backoffUntilMs = new Map<NodeId, number>()
  /** By voter, the holders that it has recorded. */
  readonly #recorded = new Map<NodeId, string>()
  #holders: Holders | undefined
  /** The newest snapshot that a node may have which is not among the holders. */
  #mayBeAt: Position | undefined
  #running: Promise<void> | undefined
  #next: Promise<void> | undefined
  #failure = ''
  /** Whether the service commits, so that its clients wait for each pass. */
  #isAwaited = false
  #awaitedSinceMs: number | undefined
  #pushFailure = ''
  /** By the wall clock: when everything was last saved and copied. */
  #goodMs: number | undefined
  #protection: Protection = {}

  constructor(port: ReplicationPort) {
    this.#port = port
  }

  get copies(): number | undefined {
    return this.#holders?.nodes.length
  }

  get protection(): Protection {
    return this.#protection
  }

  async prepare(): Promise<string | undefined> {
    const { self, standby } = this.#port
    const { snapshots } = standby
    await this.#running
    makePrivateFolder(snapshots.folder)
    // Discard a snapshot from this node's earlier term; a newer state may exist by now.
    removeFile(join(snapshots.folder, 'taken'))
    this.#stored.clear()
    this.#holders = undefined
    this.#goodMs = undefined
    const answers = await this.#askAround()
    const [newest] = answers
      .flatMap(({ snapshot }) => snapshot ?? [])
      .toSorted((a, b) => compare(b, a))
    if (newest === undefined) return undefined
    const sources = answers.filter(
      ({ snapshot }) => snapshot && nameOf(snapshot) === nameOf(newest),
    )
    const isHere = sources.some(({ id }) => id === self) && (await snapshots.isIntact(newest))
    const others = sources.map(({ id }) => id).filter((id) => id !== self)
    try {
      if (!isHere) await this.#fetch(newest, others)
    } catch (error) {
      // The guard's marker says that this node's own folders are as new as that snapshot.
      const isWhole = fileKind(join(snapshots.folder, 'whole-v1')) !== undefined
      if (isWhole && newest.maker === briefOf(self)) return undefined
      throw error
    }
    return snapshots.pathOf(newest)
  }

  /** Throws unless the newest state is sure to be among the answers. */
  async #askAround(): Promise<Answer[]> {
    const { self, standby, voters, present, isRevoked, nameOf: named } = this.#port
    const answers: Answer[] = [
      { id: self, snapshot: standby.snapshots.newest, holders: standby.holders },
    ]
    const asked = new Set([self])
    const askAll = async (ids: readonly NodeId[]): Promise<void> => {
      const open = ids.filter((id) => !asked.has(id) && present().includes(id))
      for (const id of open) asked.add(id)
      await Promise.all(
        open.map(async (id) => {
          const head = await this.#ask(id, {}).catch(() => undefined)
          if (head === undefined) return
          answers.push({
            id,
            snapshot: snapshotNamed(head['snapshot']),
            holders: readHolders(head['holders']),
          })
        }),
      )
    }
    await askAll([...voters(), ...this.#port.candidates().slice(0, 2 * STANDBYS)])
    if (!hasMajority(voters(), new Set(answers.map(({ id }) => id)))) {
      throw new Error('waiting for a majority of the voters to say where the state is')
    }
    const [holders] = answers
      .flatMap((each) => each.holders ?? [])
      .toSorted((a, b) => compare(b, a))
    if (holders === undefined) return answers
    await askAll(holders.nodes)
    const isFound = answers.some(({ snapshot }) => snapshot && compare(snapshot, holders) >= 0)
    const missing = holders.nodes.filter(
      (id) => !isRevoked(id) && !answers.some((each) => each.id === id),
    )
    // A holder that is up may have a newer snapshot than those that have answered.
    const isAwaited = missing.some((id) => present().includes(id)) && !this.#isOverdue()
    if (missing.length === 0 || (isFound && !isAwaited)) return answers
    const names = missing.map(named).join(', ')
    throw new Error(`waiting for the state on ${names}: start one of them, or revoke all of them`)
  }

  /** Limits the wait for a holder that is up but does not answer. */
  #isOverdue(): boolean {
    const nowMs = this.#port.clock.now()
    this.#awaitedSinceMs ??= nowMs
    const isOverdue = nowMs - this.#awaitedSinceMs > 3 * ANSWER_MS
    if (isOverdue) this.#awaitedSinceMs = undefined
    return isOverdue
  }

  async #ask(id: NodeId, more: Head): Promise<Head> {
    const { peers, token, clock } = this.#port
    const asking = peers.ask(id, { kind: 'state', token: token(), ...more })
    const answer = asking.then(({ head, lane }) => {
      lane.destroy()
      return head
    })
    return withLimit(clock, answer, ANSWER_MS, isSlow)
  }

  async #fetch(snapshot: Snapshot, sources: readonly NodeId[]): Promise<void> {
    const { peers, token, standby, clock } = this.#port
    let failure = 'the copy on this node is damaged'
    for (const id of sources) {
      try {
        const question = { kind: 'state-get', token: token(), snapshot: nameOf(snapshot) }
        const { lane } = await peers.ask(id, question)
        const receiving = standby.snapshots.receive(snapshot, lane.end())
        return await withLimit(clock, receiving, TRANSFER_MS, isSlow).finally(() => lane.destroy())
      } catch (error) {
        failure = `${this.#port.nameOf(id)}: ${String(error)}`
      }
    }
    throw new Error(`cannot fetch the state: ${failure}`)
  }

  /** Calls that arrive during a pass share the next one. */
  replicate(): Promise<void> {
    if (this.#running === undefined) {
      this.#running = this.#pass()
        .then(() => '', String)
        .then((failure) => {
          this.#running = undefined
          if (failure !== '' && failure !== this.#failure)
            this.#port.log(`cannot save the state error=${failure}`)
          this.#failure = failure
          this.#assess()
        })
      return this.#running
    }
    this.#next ??= this.#running.then(() => {
      this.#next = undefined
      return this.replicate()
    })
    return this.#next
  }

  /** Resolves once any next leader will find the last snapshot, or a newer one. Throws why not. */
  async commit(): Promise<void> {
    const { self, token, voters } = this.#port
    const term = token()?.term
    this.#isAwaited = true
    await this.replicate()
    // While the lease lasts, no successor has looked for the state.
    if (term === undefined || token()?.term !== term) throw new Error('the lease has ended')
    if (this.#failure !== '') throw new Error(this.#failure)
    if (this.#stored.size === 0 && voters().length > 2)
      throw new Error(this.#pushFailure || 'no standby answers')
    const text = JSON.stringify(this.#holders)
    const told = voters().filter((id) => id === self || this.#recorded.get(id) === text)
    if (!hasMajority(voters(), new Set(told))) throw new Error('too few voters answer')
  }

  async keepLast(term: number): Promise<void> {
    const { self, standby, log } = this.#port
    await this.#running
    await standby.snapshots
      .adopt(term, briefOf(self))
      .catch((error: unknown) => log(`cannot save the state error=${String(error)}`))
  }

  #assess(): void {
    const { self, clock, standby, candidates, guardFailure, nameOf: named, onChange } = this.#port
    const { newest, newestBytes } = standby.snapshots
    const wanted = Math.min(STANDBYS, candidates().filter((id) => id !== self).length)
    const isShort = newest !== undefined && this.#stored.size < wanted
    const problem = guardFailure() || this.#failure || (isShort ? this.#pushFailure : '')
    if (problem === '' || this.#goodMs === undefined) this.#goodMs = clock.wall()
    const isLate = clock.wall() - this.#goodMs >= WARN_AFTER_MS
    const warnings: Warning[] = []
    if (isLate && problem !== TOO_LARGE) {
      const what = `a failover from ${named(self)} may lose recent changes: ${problem}`
      // Strip the temporary file name, or the warning would change on every attempt.
      const steady = brief(what.replace(/\w+\.part/, ''))
      warnings.push({ what: steady, fix: 'check the free space in /var on the nodes' })
    }
    if (2 * newestBytes > MAX_SNAPSHOT_BYTES) {
      const what =
        newestBytes > MAX_SNAPSHOT_BYTES
          ? TOO_LARGE
          : 'its state has over 128 MiB, and above 256 MiB it is not copied'
      warnings.push({ what, fix: 'delete what the service no longer needs' })
    }
    const lastGood = { snapshot: isLate ? Math.floor(this.#goodMs / 1000) : 0 }
    const before = JSON.stringify(this.#protection)
    this.#protection = { warnings, ...(newest === undefined ? {} : { lastGood }) }
    if (JSON.stringify(this.#protection) !== before) onChange()
  }

  async #pass(): Promise<void> {
    const { self, standby, token, clock, present } = this.#port
    const term = token()?.term
    if (term === undefined) return
    await standby.snapshots.adopt(term, briefOf(self))
    const { newest } = standby.snapshots
    if (newest === undefined) return
    if (standby.snapshots.newestBytes > MAX_SNAPSHOT_BYTES) {
      if (this.#pushFailure !== TOO_LARGE) this.#port.log(TOO_LARGE)
      this.#pushFailure = TOO_LARGE
      this.#stored.clear()
      return this.#record(newest, [self])
    }
    if (this.#pushFailure === TOO_LARGE) this.#pushFailure = ''
    const isUsable = (id: NodeId): boolean =>
      id !== self && (this.#backoffUntilMs.get(id) ?? 0) <= clock.now()
    let candidates = this.#port.candidates()
    // A node that may not lead can still keep the second copy.
    if (this.#isAwaited && !candidates.some(isUsable) && this.#port.voters().length > 2)
      candidates = this.#port.voters().filter((id) => present().includes(id))
    const kept = [...this.#stored.keys()].filter(
      (id) => candidates.includes(id) && present().includes(id),
    )
    const standbys = [...new Set([...kept, ...candidates])].filter(isUsable).slice(0, STANDBYS)
    for (const id of this.#stored.keys()) if (!standbys.includes(id)) this.#stored.delete(id)
    const behind = standbys.filter((id) => this.#stored.get(id) !== nameOf(newest))
    await Promise.all(behind.map((id) => this.#push(id, newest)))
    await this.#record(newest, [self, ...this.#stored.keys()].toSorted())
  }

  async #push(id: NodeId, snapshot: Snapshot): Promise<void> {
    const { peers, token, standby, clock, log, nameOf: named } = this.#port
    const { snapshots } = standby
    const bytes = snapshots.bytesOf(snapshot)
    const like = this.#stored.get(id)
    const transfer = async (): Promise<void> => {
      const shared = like
        ? sharedPrefix(snapshots.pathOf(snapshot), join(snapshots.folder, like))
        : 0
      const question = { kind: 'state-put', token: token(), snapshot: nameOf(snapshot), bytes }
      const { head, lane } = await peers.ask(id, { ...question, like, shared })
      try {
        await send(
          await snapshots.read(snapshot, { start: head['has'] === true ? shared : 0 }),
          lane,
        )
        const answer = Buffer.concat(await lane.end().toArray()).toString()
        if (answer !== 'stored') throw new Error('it was not stored')
      } finally {
        lane.destroy()
      }
    }
    try {
      const limitMs = this.#isAwaited ? COMMIT_MS + bytes / 1000 : TRANSFER_MS
      await withLimit(clock, transfer(), limitMs, isSlow)
      this.#stored.set(id, nameOf(snapshot))
    } catch (error) {
      this.#pushFailure = `${named(id)} does not store the snapshots`
      if (error instanceof GateRefusal && error.reason === 'no-space')
        this.#pushFailure += `: ${error.message}`
      if (this.#stored.delete(id))
        log(`cannot copy the state to ${named(id)} error=${String(error)}`)
      // It may have stored the snapshot all the same.
      this.#mayBeAt = snapshot
      this.#backoffUntilMs.set(id, clock.now() + BACKOFF_MS)
    }
  }

  /**
   * The voters learn who holds the state whenever that changes, not at each snapshot. They learn it
   * again at the next one, or a former holder's copy would pass for the newest for ever.
   */
  async #record({ term, sequence }: Snapshot, nodes: readonly NodeId[]): Promise<void> {
    const { self, standby, voters, present, clock } = this.#port
    let holders = this.#holders
    const isChanged = holders?.nodes.join() !== nodes.join()
    if (isChanged) this.#mayBeAt = { term, sequence }
    const isPassed = this.#mayBeAt !== undefined && compare({ term, sequence }, this.#mayBeAt) > 0
    if (!holders || isChanged || isPassed) holders = this.#holders = { term, sequence, nodes }
    if (isPassed) this.#mayBeAt = undefined
    const text = JSON.stringify(holders)
    standby.record(holders)
    const due = [...new Set([...voters(), ...nodes])].filter((id) => {
      const isResting = (this.#backoffUntilMs.get(id) ?? 0) > clock.now()
      return id !== self && !isResting && this.#recorded.get(id) !== text && present().includes(id)
    })
    const tell = (id: NodeId): Promise<unknown> =>
      this.#ask(id, { holders }).then(
        () => this.#recorded.set(id, text),
        () => this.#backoffUntilMs.set(id, clock.now() + BACKOFF_MS),
      )
    await Promise.all(due.map(tell))
  }
}
