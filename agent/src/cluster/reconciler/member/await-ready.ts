// `strict_serial` of role.yml, the member's part: a play with `serial` has succeeded only once the
// role's `ready` program does. The member asks it itself, as gossiped readiness may predate the play.
import { type Clock, pause } from '../../../shared/sys/clock.ts'
import { runProgram } from '../../../shared/sys/process.ts'
import { brief } from '../../node/published.ts'
import { OVERDUE_MS } from '../../rollout/readiness.ts'
import type { ApplyEvent } from '../reports/member-report.ts'

const PROBE_LIMIT_MS = 20_000
const RETRY_MS = 1000

type Say = (event: ApplyEvent) => void

export interface ReadyGate {
  readonly program: string
  readonly clock: Clock
  readonly signal: AbortSignal
  readonly limitMs?: number
}

/** Runs `settle`, and delays its success event until the program succeeds or the time is up. */
export async function convergeUntilReady(
  settle: (say: Say) => Promise<void>,
  say: Say,
  { program, clock, signal, limitMs = OVERDUE_MS }: ReadyGate,
): Promise<void> {
  let end: Extract<ApplyEvent, { event: 'settled' }> | undefined
  await settle((event) => {
    if (event.event === 'settled' && event.failure === undefined) end = event
    else say(event)
  })
  if (end === undefined) return
  const untilMs = clock.now() + limitMs
  while (!signal.aborted) {
    const reason = await whyNotReady(program)
    if (reason === undefined) return say(end)
    if (clock.now() >= untilMs) return say({ ...end, failure: brief(`not ready: ${reason}`) })
    await pause(clock, RETRY_MS)
  }
}

async function whyNotReady(program: string): Promise<string | undefined> {
  try {
    const { code, stdout } = await runProgram(['/bin/sh', '-c', 'exec "$0" 2>&1', program], {
      timeoutMs: PROBE_LIMIT_MS,
    })
    return code === 0 ? undefined : stdout.trim().split('\n').at(-1) || `exit code ${code}`
  } catch (error) {
    return error instanceof Error ? error.message : String(error)
  }
}
