// Runs a coordinator's rounds, and plays without a coordinator, as systemd units.
import { ClusterError, ERROR_CODES } from '../../../shared/errors.ts'
import { runProgram } from '../../../shared/sys/process.ts'
import { asUnit } from '../../node/transient-unit.ts'
import { SYSTEMD_UNITS, type UnitPort } from './apply-handler.ts'

/**
 * `failed`: a member failed or was unreachable. `off`: the role now has another coordinator, or is
 * paused.
 */
export type RoundEnd = 'done' | 'failed' | 'off'

export interface RoleUnits {
  /** Runs one round. */
  run(role: string, ignoreBackoff: boolean): Promise<RoundEnd>
  stop(role: string): Promise<void>
  /** Applies the role to this node without a coordinator. */
  runHere(role: string): Promise<boolean>
}

/** The backoff after a unit has failed, for node/retry-loop.ts. */
export const RETRY_DELAYS = { retryMs: 2000, maxRetryMs: 10 * 60_000 } as const

/** Logs a unit that failed to start or was aborted, since `cluster-os runs` does not show it. */
export const logAbort =
  (role: string, log: (line: string) => void) =>
  (error: unknown): false => {
    log(`${role}: the round was aborted error=${String(error)}`)
    return false
  }

const unitOf = (role: string): string => `cluster-os-role-${role}`
/** Longer than any task. Fencing stops a round earlier if necessary. */
const LIMIT_MS = 24 * 3_600_000

/** The output of these units goes to the journal. */
const UNITS: UnitPort = {
  ...SYSTEMD_UNITS,
  command: (unit, words) => asUnit(unit, [], words),
}

export class SystemdRoles implements RoleUnits {
  readonly #port: UnitPort

  constructor(port = UNITS) {
    this.#port = port
  }

  async run(role: string, ignoreBackoff: boolean): Promise<RoundEnd> {
    const flags = ignoreBackoff ? ['--pressing'] : []
    const code = await this.#codeOf(unitOf(role), ['coordinate', role, ...flags])
    if (code === 0) return 'done'
    return code === ERROR_CODES.FENCED ? 'off' : 'failed'
  }

  stop(role: string): Promise<void> {
    return this.#port.stop(unitOf(role))
  }

  async runHere(role: string): Promise<boolean> {
    return (await this.#codeOf(`cluster-os-here-${role}`, ['act', role, '--here'])) === 0
  }

  /** Returns the unit's exit code. Its output goes to the journal, so stderr is from systemd. */
  async #codeOf(unit: string, words: readonly string[]): Promise<number | null> {
    const command = this.#port.command(unit, words)
    const { code, stderr } = await runProgram(command, { timeoutMs: LIMIT_MS })
    if (code === 0 || code === ERROR_CODES.FENCED || stderr === '') return code
    throw new ClusterError('AGENT', `systemd cannot start the unit: ${stderr.split('\n')[0]}`)
  }
}
