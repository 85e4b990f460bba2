// How far this node has come with each role: the version it has applied, whether it is ready, and
// which roles still wait for another.
import type { Clock } from '../../shared/sys/clock.ts'
import type { Progress } from '../client/requests.ts'
import { brief, type RoleReport } from '../node/published.ts'
import { Cached } from '../placement/stored.ts'
import type { RoleSpec } from '../reconciler/assignment.ts'
import { Probe, type RunProbe } from './readiness.ts'
import type { Stamp } from './recheck.ts'
import { REMOVAL } from './summary.ts'

interface Entry extends Progress {
  /** Some version has been applied here. */
  readonly hasSucceeded: boolean
}

export interface ProgressPort {
  readonly clock: Clock
  readonly file: string
  readonly probe: RunProbe
  readonly stamp?: Stamp
  readonly onChange: () => void
  /** A run of the role has ended, or its readiness has changed. */
  readonly onRun: (role: string) => void
}

export class NodeProgress {
  readonly #port: ProgressPort
  readonly #entries: Cached<readonly (readonly [string, Entry])[]>
  readonly #probes = new Map<string, { readonly version: string; readonly probe: Probe }>()
  /** Roles that have not run since the agent has started. */
  readonly #inherited: Set<string>
  /** Roles whose last run has failed, and whose next has begun. They still count as failed. */
  readonly #retrying = new Set<string>()

  constructor(port: ProgressPort) {
    this.#port = port
    this.#entries = new Cached(port.file, [])
    this.#inherited = new Set(this.roles())
  }

  /**
   * During an upgrade. Installing the package breaks a run that is in progress. The next may have
   * to wait for all nodes, while `upgrade` waits for this one. So the service's readiness decides.
   */
  dropInterruptedRuns(works: readonly RoleSpec[]): void {
    for (const { role, bundle, version } of works) {
      const entry = this.of(role)
      if (bundle !== undefined || !this.#inherited.has(role) || !entry?.hasSucceeded) continue
      if (entry.state === 'ok' || entry.version === version) continue
      this.#set(role, { version: entry.version, state: 'ok', hasSucceeded: true })
    }
  }

  of(role: string): Entry | undefined {
    return this.#entries.value.find(([name]) => name === role)?.[1]
  }

  /** The roles that have run here. */
  roles(): string[] {
    return this.#entries.value.map(([name]) => name)
  }

  /**
   * Records a run's progress. A routine check of the same version changes nothing until it has a
   * result.
   */
  take(role: string, { message, reasons: _why, receipt: _receipt, ...progress }: Progress): void {
    const before = this.of(role)
    this.#inherited.delete(role)
    this.#retrying.delete(role)
    if (progress.state === 'applying' && before?.version === progress.version) {
      if (before.state !== 'failed') return
      this.#retrying.add(role)
      return this.#port.onChange()
    }
    if (progress.state === 'ok' && progress.version === REMOVAL) return this.forget(role)
    const hasSucceeded = progress.state === 'ok' || before?.hasSucceeded === true
    const said = message === undefined ? {} : { message: brief(message) }
    this.#set(role, { ...progress, ...said, hasSucceeded })
    if (progress.state === 'ok') this.#probes.get(role)?.probe.start()
    if (progress.state !== 'applying') this.#port.onRun(role)
  }

  /** Marks a version as applied without a run: it changes nothing that the last play read. */
  advance({ role, version }: RoleSpec): boolean {
    const entry = this.of(role)
    if (version === undefined || entry?.state !== 'ok' || entry.version === version) return false
    this.#set(role, { ...entry, version })
    return true
  }

  refresh(role: string): void {
    this.#probes.get(role)?.probe.start()
    this.#port.onRun(role)
  }

  /** It is being applied, or is not ready and not overdue. */
  isConverging(role: string): boolean {
    const readiness = this.#probes.get(role)?.probe.readiness
    if (readiness === undefined) return this.of(role)?.state === 'applying'
    return readiness.isReady !== true && readiness.isOverdue !== true
  }

  forget(role: string): void {
    this.#set(role, undefined)
  }

  #set(role: string, entry: Entry | undefined): void {
    const others = this.#entries.value.filter(([name]) => name !== role)
    const all = entry === undefined ? others : [...others, [role, entry] as const]
    this.#entries.set(all.toSorted(([a], [b]) => (a < b ? -1 : 1)))
    this.#port.onChange()
  }

  /**
   * Whether a role that comes `after` this one may go ahead. A failure holds it back only on a node
   * where this one has never worked: one bad entry must not freeze a running service.
   */
  allowsNext({ role, version, pausedUntilMs }: RoleSpec): boolean {
    const entry = this.of(role)
    if (entry?.hasSucceeded !== true) return false
    return pausedUntilMs !== undefined || (entry.version === version && entry.state !== 'applying')
  }

  /**
   * Probes the roles that are applied here and have a `ready` program, and no others. A built-in
   * role is probed at any version: an upgrade applies it only when all nodes have the package.
   */
  watch(works: readonly RoleSpec[]): void {
    const { clock, probe: run, stamp, onChange, onRun } = this.#port
    const applied = works.flatMap((work) => {
      const { state, version } = this.of(work.role) ?? {}
      const isCurrent = version === work.version || work.bundle === undefined
      return state === 'ok' && isCurrent ? [{ ...work, version }] : []
    })
    for (const [role, { version, probe }] of this.#probes) {
      if (applied.some((work) => work.role === role && work.version === version)) continue
      probe.stop()
      this.#probes.delete(role)
    }
    for (const work of applied) {
      const { role, version = '', service: { ready } = {} } = work
      if (ready === undefined || this.#probes.has(role)) continue
      let wasReady: boolean | undefined
      const onResult = (): void => {
        if (probe.readiness.isReady !== wasReady) onRun(role)
        wasReady = probe.readiness.isReady
        onChange()
      }
      const probe = new Probe(
        clock,
        () => run(role, ready),
        onResult,
        () => stamp?.(work),
      )
      this.#probes.set(role, { version, probe })
      probe.start()
    }
  }

  report(role: string, work: RoleSpec | undefined): RoleReport {
    const entry = this.of(role)
    if (entry === undefined) return {}
    const { version, state, message } = entry
    if (state === 'failed' && this.#retrying.has(role)) {
      const again = brief(`trying again now, after: ${message ?? state}`)
      return { version, state, message: again, code: 'retrying' }
    }
    if (state !== 'ok') return { version, state, ...(message === undefined ? {} : { message }) }
    // Without the role's files, as just after a restart, it may have a controller yet to answer.
    const isProbed = !work || (work.service?.ready ?? work.service?.controller) !== undefined
    const readiness = isProbed ? this.#probes.get(role)?.probe.readiness : { isReady: true }
    return { version, state, ...readiness }
  }

  close(): void {
    this.watch([])
  }
}
