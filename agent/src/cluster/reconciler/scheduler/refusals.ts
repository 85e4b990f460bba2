// During an upgrade only a unit can compare the coordinator's input digest, and a refused
// coordinator retries twice a second. So a unit's refusal is cached while neither side changes.
import type { Clock } from '../../../shared/sys/clock.ts'
import type { Work } from '../assignment.ts'
import type { ApplyEvent } from '../reports/member-report.ts'

/** Entries expire, because the inputs do not show a package replaced while the agent runs. */
const STANDS_MS = 30_000

const keyOf = ({ version, inputs }: Work, basis: string): string =>
  JSON.stringify([basis, version, inputs])

export class Refusals {
  readonly #clock: Clock
  readonly #last = new Map<string, { key: string; untilMs: number; event: ApplyEvent }>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  of(work: Work, basis: string): ApplyEvent | undefined {
    const last = this.#last.get(work.role)
    return last?.key === keyOf(work, basis) && this.#clock.now() < last.untilMs
      ? last.event
      : undefined
  }

  /** A refusal is one short line, and all that the unit writes. */
  note(work: Work, basis: string, output: string): void {
    if (!/^\{"event":"refused","reason":"differs".*\}\n$/.test(output)) return
    const [event, untilMs] = [JSON.parse(output) as ApplyEvent, this.#clock.now() + STANDS_MS]
    this.#last.set(work.role, { key: keyOf(work, basis), untilMs, event })
  }
}
