// Follows a new configuration to its end: each node's progress, and then what the rounds have
// changed, or the task that failed with its output.
import type { ReportLine } from '../../cluster/reconciler/reports/parse.ts'
import { roleOfRun } from '../../cluster/reconciler/reports/run-id.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeText } from '../../engine/output/escape.ts'
import { pause, systemClock } from '../../shared/sys/clock.ts'
import type { ChangedRole } from '../node/own-change.ts'
import { awaitConverged, type WaitFlags } from '../node/services.ts'
import { openRounds, type Rounds } from './fetch-reports.ts'
import { summaryLines } from './summary.ts'

export interface Rollout {
  /** Of the configuration. */
  readonly version: number
  /** False where it was active before: then only failures are shown. */
  readonly isNew: boolean
  /** The only role that counts. */
  readonly role?: string | undefined
  readonly changed: readonly ChangedRole[]
}

const ROUNDS_READ = 12
/** A node may be ready a moment before its coordinator has written that down. */
const REPORTED_WITHIN_MS = 5000
const POLL_MS = 500

const isOpen = (lines: readonly ReportLine[]): boolean => !lines.some(({ kind }) => kind === 'end')

/** Returns the exit code of `--wait`. */
export async function followRollout(
  rollout: Rollout,
  flags: WaitFlags,
  context: CommandContext,
): Promise<number> {
  const { version, isNew, role, changed } = rollout
  const code = await awaitConverged(flags, context, version, { role, changed, isPerNode: true })
  if (context.signal.aborted || (code === 0 && !isNew)) return code
  const rounds = await openRounds(flags, context)
  try {
    const untilMs = systemClock.now() + REPORTED_WITHIN_MS
    let found = await roundsOf(rounds, rollout)
    while (found.some(({ lines }) => isOpen(lines)) && systemClock.now() < untilMs) {
      await pause(systemClock, POLL_MS)
      found = await roundsOf(rounds, rollout)
    }
    for (const [name, own] of Map.groupBy(found, (round) => round.role)) {
      // Failures that a retry has overcome are history.
      const texts = summaryLines(
        own.flatMap(({ lines }) => lines),
        (status) => (code === 0 ? status === 'changed' : status !== 'waiting'),
      )
      for (const text of texts) {
        context.write(`${escapeText(`${name}: ${text}`).replaceAll('\n', '\n  ')}\n`)
      }
    }
    return code
  } finally {
    rounds.close()
  }
}

/** The latest rounds that ran with this configuration, oldest first. */
async function roundsOf(
  rounds: Rounds,
  { version, role }: Rollout,
): Promise<{ role: string; lines: readonly ReportLine[] }[]> {
  const latest = (await rounds.kept(role)).slice(-ROUNDS_READ)
  const told = await Promise.all(latest.map((kept) => rounds.told(kept)))
  return told
    .filter(({ lines }) => lines.some((line) => line.kind === 'begin' && line.config >= version))
    .map(({ run, lines }) => ({ role: roleOfRun(run) ?? '', lines }))
}
