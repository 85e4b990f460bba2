// The policy with receipts: a round over the members that report that they are due.
import type { Clock } from '../../../shared/sys/clock.ts'
import { isPresent, type MemberView } from '../../node/member-view.ts'
import { reportOf } from '../../placement/placement.ts'
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import type { SchedulerView } from './view.ts'

/** A member that stays due after its visit gets another after this, doubled each time. */
const RETRY_MS = 4000
const MAX_RETRY_MS = 10 * 60_000
/** Caps the extra delay after a slow round, when members' results also spread slowly. */
const MAX_BACKOFF_MS = 30_000

interface Visit {
  readonly stamp: string
  readonly count: number
  /** Undefined while its round runs. */
  retryMs?: number
}

export class DueMembers {
  readonly #role: string
  readonly #clock: Clock
  readonly #view: SchedulerView
  readonly #onChange: () => void
  readonly #visits = new Map<NodeId, Visit>()
  /** Members that get a visit although they are not due. */
  readonly #requested = new Set<NodeId>()
  #changes = 0
  #cancel: () => void = () => undefined

  constructor(role: string, clock: Clock, view: SchedulerView, onChange: () => void) {
    this.#role = role
    this.#clock = clock
    this.#view = view
    this.#onChange = onChange
  }

  request(ids: readonly NodeId[]): void {
    for (const id of ids) this.#requested.add(id)
    this.#changes++
  }

  /** Changes with the visits that are needed; undefined while no round should start. */
  get key(): string | undefined {
    if (!this.#view.canStart(this.#role)) return undefined
    const due = this.#due()
    return due.size + this.#requested.size === 0
      ? undefined
      : JSON.stringify([this.#changes, ...due])
  }

  /** A member has become due that the running round has not taken. Retries hurry no round. */
  get hasNews(): boolean {
    return [...this.#due().values()].some(({ count }) => count === 0)
  }

  /** Those of `ids` that need a visit, which the caller now makes. */
  take(ids: readonly NodeId[]): NodeId[] {
    const due = this.#due()
    this.#changes++
    return ids.filter((id) => {
      const visit = due.get(id)
      if (visit !== undefined) this.#visits.set(id, visit)
      return this.#requested.delete(id) || visit !== undefined
    })
  }

  roundEnded(tookMs: number): void {
    const restMs = Math.min(tookMs / 2, MAX_BACKOFF_MS)
    for (const visit of this.#visits.values()) {
      const delayMs = Math.min(RETRY_MS * 2 ** visit.count, MAX_RETRY_MS)
      visit.retryMs ??= this.#clock.now() + Math.max(delayMs, restMs)
    }
    this.#wake()
  }

  /** The secrets that this node holds and on which no member differs. */
  get agreedSecrets(): string[] {
    const members = this.#view.members().filter(isPresent)
    const self = members.find(({ isSelf }) => isSelf)
    const disputed = this.#disputed(members)
    const held = Object.keys((self && reportOf(self, this.#role)?.secrets) ?? {})
    return held.filter((name) => !disputed.includes(name))
  }

  close(): void {
    this.#visits.clear()
    this.#cancel()
  }

  /** Two coordinators have each made a secret, as after a partition. */
  #disputed(members: readonly MemberView[]): string[] {
    const all = members.flatMap((each) => Object.entries(reportOf(each, this.#role)?.secrets ?? {}))
    const last = new Map(all)
    const names = all.filter(([name, held]) => last.get(name) !== held).map(([name]) => name)
    return [...new Set(names)].toSorted()
  }

  #due(): Map<NodeId, Visit> {
    const members = this.#view.members().filter(isPresent)
    const disputed = this.#disputed(members)
    const stamps = new Map(
      members.flatMap((member) => {
        const { isDue = false, inputs } = reportOf(member, this.#role) ?? {}
        return isDue || disputed.length > 0 ? [[member.id, [inputs, ...disputed].join()]] : []
      }),
    )
    const present = new Set(members.map(({ id }) => id))
    for (const id of this.#requested) if (!present.has(id)) this.#requested.delete(id)
    for (const id of this.#visits.keys()) if (!stamps.has(id)) this.#visits.delete(id)
    const due = new Map<NodeId, Visit>()
    for (const [id, stamp] of stamps) {
      const last = this.#visits.get(id)
      if (last?.stamp !== stamp) due.set(id, { stamp, count: 0 })
      else if (last.retryMs !== undefined && last.retryMs <= this.#clock.now()) {
        due.set(id, { stamp, count: last.count + 1 })
      }
    }
    return due
  }

  #wake(): void {
    this.#cancel()
    const delays = [...this.#visits.values()]
      .map(({ retryMs = 0 }) => retryMs - this.#clock.now())
      .filter((delayMs) => delayMs > 0)
    if (delays.length === 0) return
    this.#cancel = this.#clock.after(Math.min(...delays), () => {
      this.#wake()
      this.#onChange()
    })
  }
}
