// The units of systemd's in which this machine goes round as a role's coordinator, and does its own
// part. A busy machine takes seconds to start a program: who may be elected soon starts it ahead,
// and it waits for its turn. Not here: when there is a round (rounds.ts).
import { ClusterError, ERROR_CODES } from '../../../shared/errors.ts'
import { runProgram } from '../../../shared/sys/process.ts'
import { asUnit } from '../../node/transient-unit.ts'
import { SYSTEMD_UNITS, type UnitPort } from './apply-handler.ts'

/**
 * `failed`: a member did, or could not be reached. `off`: the role has another coordinator by now,
 * or is paused.
 */
export type RoundEnd = 'done' | 'failed' | 'off'

export interface RoleUnits {
  /** One round. `isPressing`: also members that rest after failures are to try. */
  run(role: string, isPressing: boolean): Promise<RoundEnd>
  stop(role: string): Promise<void>
  /** Has this machine do its own part by itself. */
  runHere(role: string): Promise<boolean>
  /** There may be a round soon. */
  prepare(role: string): void
  /** Asked by what was prepared: resolves when it is to go on, or after some seconds to false. */
  turn(role: string): Promise<boolean>
}

interface Prepared {
  readonly end: Promise<RoundEnd>
  readonly turn: PromiseWithResolvers<boolean>
  /** It was told whether to go on. */
  isTold: boolean
}

const unitOf = (role: string): string => `cluster-os-role-${role}`
/** Longer than any task; a fence ends it when it must. */
const LIMIT_MS = 24 * 3_600_000
/** What is left of a lease, and an election with some failures. */
const PREPARED_MS = 6000

/** What they say is for the journal. */
const UNITS: UnitPort = {
  ...SYSTEMD_UNITS,
  command: (unit, words) => asUnit(unit, [], words),
}

function tell(prepared: Prepared, isElected: boolean): void {
  prepared.isTold = true
  prepared.turn.resolve(isElected)
}

export class SystemdRoles implements RoleUnits {
  readonly #port: UnitPort
  readonly #prepared = new Map<string, Prepared>()
  /** What is stopped goes by its name, and the next one has the same. */
  readonly #stopping = new Map<string, Promise<unknown>>()

  constructor(port = UNITS) {
    this.#port = port
  }

  async run(role: string, isPressing: boolean): Promise<RoundEnd> {
    const prepared = this.#prepared.get(role)
    if (prepared !== undefined && !prepared.isTold && !isPressing) {
      tell(prepared, true)
      return prepared.end
    }
    // One that was fenced, or took too long, may not be through.
    await this.stop(role)
    return this.#round(role, isPressing ? ['--pressing'] : [])
  }

  async #round(role: string, flags: readonly string[]): Promise<RoundEnd> {
    const code = await this.#codeOf(unitOf(role), ['coordinate', role, ...flags])
    if (code === 0) return 'done'
    return code === ERROR_CODES.FENCED ? 'off' : 'failed'
  }

  prepare(role: string): void {
    if (this.#prepared.has(role)) return
    const begin = (): Promise<RoundEnd> => this.#round(role, ['--prepared'])
    const end = (this.#stopping.get(role)?.then(begin) ?? begin()).finally(() => {
      cancel()
      tell(prepared, false)
      this.#prepared.delete(role)
    })
    const prepared = { end, turn: Promise.withResolvers<boolean>(), isTold: false }
    const cancel = this.#port.clock.after(PREPARED_MS, () => tell(prepared, false))
    // Who takes it hears of its failure.
    end.catch(() => undefined)
    this.#prepared.set(role, prepared)
  }

  async turn(role: string): Promise<boolean> {
    return (await this.#prepared.get(role)?.turn.promise) === true
  }

  stop(role: string): Promise<void> {
    const stopped = this.#port.stop(unitOf(role))
    const over = stopped.finally(() => this.#stopping.delete(role)).catch(() => undefined)
    this.#stopping.set(role, over)
    return stopped
  }

  async runHere(role: string): Promise<boolean> {
    return (await this.#codeOf(`cluster-os-here-${role}`, ['act', role, '--here'])) === 0
  }

  /** How a unit has ended. What it says is in the journal; only systemd says why there was none. */
  async #codeOf(unit: string, words: readonly string[]): Promise<number | null> {
    const command = this.#port.command(unit, words)
    const { code, stderr } = await runProgram(command, { timeoutMs: LIMIT_MS })
    if (code === 0 || code === ERROR_CODES.FENCED || stderr === '') return code
    throw new ClusterError('AGENT', `systemd cannot start the unit: ${stderr.split('\n')[0]}`)
  }
}
