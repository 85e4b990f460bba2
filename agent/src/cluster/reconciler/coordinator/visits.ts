// The order of a round's visits: play by play and batch by batch, until a batch has failed.
import type { Stage } from '../../../engine/run/play-hosts.ts'
import { withEach } from '../../../shared/sys/semaphore.ts'
import { MAX_VISITS } from '../../node/overload.ts'
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import type { ApplyEvent } from '../reports/member-report.ts'
import type { Report } from '../reports/round-report.ts'
import { type ApplyRequest, type ApplyRequestEnd, requestApply } from './request-apply.ts'
import type { NamedSecrets } from './round-secrets.ts'
import type { RoundStage } from './strict-serial.ts'

/** While visits run, the round asks this often whether further members have become due. */
const DUE_MS = 400

/** Resolves to the hosts that are due, and marks them as visited in the agent. */
export type TakeDue = (
  hosts: readonly string[],
) => Promise<{ readonly due: readonly string[]; readonly maxVisits: number }>

export const machinesOf = (stages: readonly Stage[]): string[] => [
  ...new Set(stages.flatMap(({ batches }) => batches.flat())),
]

interface RoundOptions extends Omit<ApplyRequest, 'node' | 'play' | 'onEvent'> {
  readonly nodeOf: (host: string) => NodeId
  readonly report: Report
  readonly namedFor?: (host: string) => NamedSecrets | undefined
  readonly takeDue?: TakeDue | undefined
}

/**
 * The exit code for each way in which a host drops out. `cut`: it may be in the middle of a play.
 */
export const EXIT_CODES = {
  failed: 2,
  quarantined: 2,
  lost: 4,
  cut: 4,
  working: 0,
  waiting: 0,
} as const
type DropReason = keyof typeof EXIT_CODES

export class Round {
  readonly #options: RoundOptions
  /** Hosts that take no further part. */
  readonly #lost = new Map<string, DropReason>()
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
    const { takeDue } = this.#options
    const hosts = machinesOf(stages)
    if (takeDue !== undefined && stages[0]?.batches.length === 1) {
      await this.#visitDue(hosts, takeDue, signal)
    } else {
      // With `serial`, a member that is not known to be due yet must still come first.
      await takeDue?.(hosts)
      await this.#goThrough(stages, signal)
    }
    this.#isAborted = signal.aborted
    return this.exitCode
  }

  async #visitDue(hosts: readonly string[], takeDue: TakeDue, signal: AbortSignal): Promise<void> {
    const queue: string[] = []
    const running = new Set<Promise<unknown>>()
    let left = hosts
    while (!signal.aborted && left.length + queue.length > 0) {
      const { due, maxVisits } = await takeDue(left)
      left = left.filter((host) => !due.includes(host))
      queue.push(...due)
      for (const host of queue.splice(0, signal.aborted ? 0 : maxVisits - running.size)) {
        const visit: Promise<unknown> = this.#visit(host, 0, false).then(() =>
          running.delete(visit),
        )
        running.add(visit)
      }
      if (running.size === 0) break
      const tick = Promise.withResolvers<void>()
      const cancel = this.#options.clock.after(DUE_MS, tick.resolve)
      await Promise.race([...running, tick.promise]).finally(cancel)
    }
    await Promise.all(running)
  }

  async #goThrough(stages: readonly RoundStage[], signal: AbortSignal): Promise<void> {
    for (const [at, stage] of stages.entries()) {
      const { play, batches } = stage
      const later = new Set(machinesOf(stages.slice(at + 1)))
      for (const batch of batches) {
        if (await this.#isHeldUp(stage)) return
        const hosts = batch.filter((host) => !this.#lost.has(host))
        const visitOne = (host: string) => this.#visit(host, play.index, later.has(host))
        await withEach(hosts, MAX_VISITS, visitOne, () => signal.aborted)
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
   * As in Ansible, a batch that failed entirely stops the later ones; so does one that may still be
   * running. But no node may block a role forever, so quarantined nodes, whose failure is nothing
   * new, and unreachable ones, on which nothing ran, are ignored. A node in backoff after its first
   * failures does block, or a mistake would reach all nodes within seconds.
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

function fateOf(end: ApplyRequestEnd): DropReason | undefined {
  if ('lost' in end) return end.isCut ? 'cut' : 'lost'
  if ('isWorking' in end) return 'working'
  if ('waiting' in end) return 'waiting'
  const { failure, isQuarantined = false } = end.settled
  if (failure === undefined) return undefined
  return isQuarantined ? 'quarantined' : 'failed'
}
