// Runs a role's `ready` program on this node: often until it succeeds, then by recheck.ts.
import type { Clock } from '../../shared/sys/clock.ts'
import { runProgram } from '../../shared/sys/process.ts'
import { brief, type RoleReport } from '../node/published.ts'
import { newUnitName, QUIET } from '../node/transient-unit.ts'
import { Recheck } from './recheck.ts'

export type Readiness = Pick<RoleReport, 'isReady' | 'isOverdue' | 'isOutage' | 'message'>

/** Undefined when the program succeeds, and else the reason; it may itself say if that is a fault. */
type Answer = string | { readonly reason: string; readonly isFault: boolean } | undefined

export type RunProbe = (role: string, program: string) => Promise<Answer>

const FIRST_MS = 1000
const MAX_FAILING_MS = 10_000
/** A service may take this long to start, or to follow a new leader. */
export const OVERDUE_MS = 90_000
/** Matches OUTAGE_S of tasks/lib/cluster_os/controller.py. */
const OUTAGE_MS = 15_000
const LIMIT_S = 20
/** Exit codes of sysexits.h: long work is under way; waiting will not help. */
const WORKING = '75'
const FAULT = '78'

export class Probe {
  readonly #clock: Clock
  readonly #run: () => Promise<Answer>
  readonly #onChange: () => void
  readonly #recheck: Recheck
  #readiness: Readiness = {}
  #failingSinceMs: number | undefined
  #hasWorked = false
  #delayMs = FIRST_MS
  #turn = 0
  #cancel: () => void = () => undefined

  constructor(
    clock: Clock,
    run: () => Promise<Answer>,
    onChange: () => void,
    stamp: () => string | undefined = () => undefined,
  ) {
    this.#recheck = new Recheck(clock, stamp)
    this.#clock = clock
    this.#run = run
    this.#onChange = onChange
  }

  get readiness(): Readiness {
    return this.#readiness
  }

  /** Probes now, in place of what was under way or due. */
  start(): void {
    this.stop()
    this.#delayMs = FIRST_MS
    // A run has just ended, which may have fixed it; one that is overdue stays so until it is
    // ready.
    if (this.#readiness.isOverdue !== true) this.#failingSinceMs = undefined
    void this.#probe(this.#turn)
  }

  stop(): void {
    this.#turn++
    this.#cancel()
  }

  async #probe(turn: number): Promise<void> {
    this.#recheck.begin()
    const answer = await this.#run().catch((error: unknown) => String(error))
    if (turn !== this.#turn) return
    const nowMs = this.#clock.now()
    const failure = typeof answer === 'object' ? answer.reason : answer
    this.#failingSinceMs = typeof answer === 'string' ? (this.#failingSinceMs ?? nowMs) : undefined
    const failingMs = nowMs - (this.#failingSinceMs ?? nowMs)
    const isOverdue = typeof answer === 'object' ? answer.isFault : failingMs >= OVERDUE_MS
    const isOutage = this.#hasWorked && failingMs >= OUTAGE_MS
    const marks = isOverdue ? { isOverdue } : isOutage ? { isOutage } : {}
    this.#hasWorked ||= failure === undefined
    this.#readiness =
      failure === undefined
        ? { isReady: true }
        : { isReady: false, message: brief(failure), ...marks }
    const again = (): void => void this.#probe(turn)
    const delayMs = this.#delayMs
    this.#delayMs = failure === undefined ? FIRST_MS : Math.min(1.5 * delayMs, MAX_FAILING_MS)
    this.#cancel =
      failure === undefined ? this.#recheck.whenDue(again) : this.#clock.after(delayMs, again)
    this.#onChange()
  }
}

/** As a unit of its own, since the agent has no privileges. `code`: empty where it has not run. */
async function runAsRoot(name: string, program: string, redirect = '') {
  const unit = `--unit=${newUnitName(`cluster-os-${name}`)}`
  const flags = ['--quiet', '--collect', '--wait', '--pipe', unit, ...QUIET]
  // A program that fails is an answer, not a failed unit for the journal. The script is passed on
  // stdin, because in an argument systemd escapes a $ once more when it is reloaded before the unit
  // starts.
  const input = `timeout -k 1 ${LIMIT_S} "$1" </dev/null ${redirect}; printf '\\n%s' $?\n`
  const argv = ['systemd-run', ...flags, '/bin/sh', '-s', program] as const
  const { stdout, stderr } = await runProgram(argv, { input, timeoutMs: 3 * LIMIT_S * 1000 })
  const end = stdout.lastIndexOf('\n')
  const code = stdout.slice(end + 1)
  const reason = (text: string): string =>
    code === '124'
      ? `no answer in ${LIMIT_S} s`
      : text.trim().split('\n').at(-1) || stderr.trim() || `exit code ${code}`
  return { code, printed: stdout.slice(0, Math.max(end, 0)), stderr, reason }
}

export const probeByUnit: RunProbe = async (role, program) => {
  const { code, printed, reason } = await runAsRoot(`ready-${role}`, program, '2>&1')
  if (code === '0') return undefined
  const isSaid = code === WORKING || code === FAULT
  return isSaid ? { reason: reason(printed), isFault: code === FAULT } : reason(printed)
}

/** Resolves to the standard output of a role's `publish` program. */
export async function publishByUnit(role: string, program: string): Promise<string> {
  const { code, printed, stderr, reason } = await runAsRoot(`publish-${role}`, program)
  if (code === '0') return printed
  throw new Error(reason(stderr))
}
