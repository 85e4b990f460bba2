// cluster-os runs, logs: shows coordinators' rounds, on any member. Lists the latest, shows one
// with its changes and diffs, or follows new ones live.

import type { AskFlags } from '../../cluster/client/control-client.ts'
import type { ReportLine } from '../../cluster/reconciler/reports/parse.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeJson, escapeText } from '../../engine/output/escape.ts'
import { pause, systemClock } from '../../shared/sys/clock.ts'
import { firstNames } from '../../shared/text/first-names.ts'
import { table } from '../common/table.ts'
import { rolesRun } from '../node/roles.ts'
import { type Kept, openRounds, type Rounds, unknownRun } from './fetch-reports.ts'
import { formatLines, OPEN, sumOf } from './format-report.ts'
import { summaryLines } from './summary.ts'

export interface RunsFlags extends AskFlags {
  readonly json?: boolean
  readonly follow?: boolean
  /** Of `logs`: every event, with its differences. */
  readonly diff?: boolean
}

/** So many of the latest are listed. */
const SHOWN = 20
const FOLLOW_MS = 500

export async function runsCommand(
  run: string | undefined,
  flags: RunsFlags,
  context: CommandContext,
): Promise<number> {
  const rounds = await openRounds(flags, context)
  const showing = new Showing(rounds, { ...flags, diff: true }, context)
  try {
    if (run !== undefined) await showing.one(run)
    else if (flags.follow === true) await showing.latest()
    else await list(rounds, flags, context)
    return 0
  } finally {
    rounds.close()
  }
}

export async function logsCommand(
  role: string | undefined,
  flags: RunsFlags,
  context: CommandContext,
): Promise<number> {
  const rounds = await openRounds(flags, context)
  try {
    await new Showing(rounds, flags, context).latest(role)
    return 0
  } finally {
    rounds.close()
  }
}

/** The table's words for states whose JSON values are released. */
const STATES_SHOWN: Readonly<Record<string, string>> = {
  [OPEN]: 'running or aborted',
  'broken off': 'aborted',
}

async function list(rounds: Rounds, flags: RunsFlags, context: CommandContext): Promise<void> {
  const latest = (await rounds.kept()).slice(-SHOWN)
  const sums = await Promise.all(latest.map(async (kept) => sumOf(await rounds.told(kept))))
  const told = sums.map((one, at) => {
    // A role has one round at a time.
    const isOver = sums.slice(at + 1).some(({ role }) => role === one.role)
    return one.state === OPEN && isOver ? { ...one, state: 'broken off' } : one
  })
  if (flags.json === true) return context.write(`${escapeJson(JSON.stringify(told, null, 2))}\n`)
  const rows = told.map(
    ({ run, role, coordinator, term, changed, failed, missed, state, reasons }) => [
      run,
      role,
      coordinator,
      term === 0 ? 'local' : String(term),
      String(changed),
      failed.join(' ') || '-',
      missed.join(' ') || '-',
      STATES_SHOWN[state] ?? state,
      firstNames(reasons, 3) || '-',
    ],
  )
  const head = ['RUN', 'ROLE', 'COORDINATOR', 'TERM', 'CHANGED', 'FAILED', 'NOT REACHED', 'STATE']
  context.write(`${table([[...head, 'REASON'], ...rows])}\n`)
}

/** Rounds line by line, each line once. */
class Showing {
  readonly #rounds: Rounds
  readonly #flags: RunsFlags
  readonly #context: CommandContext
  /** Of each run that was shown, bytes and lines of it. */
  readonly #shown = new Map<string, { readonly bytes: number; readonly lines: number }>()
  #last: string | undefined

  constructor(rounds: Rounds, flags: RunsFlags, context: CommandContext) {
    this.#rounds = rounds
    this.#flags = flags
    this.#context = context
  }

  /** With --follow until it has ended. */
  async one(run: string): Promise<void> {
    do {
      const kept = (await this.#rounds.kept()).find((each) => each.run === run)
      if (kept === undefined) throw unknownRun(run)
      if (await this.#show(kept)) return
      if (!this.#shown.has(run)) throw unknownRun(run)
    } while (await this.#goesOn())
  }

  /** With --follow all that come after it too: a coordinator that was lost ends none. */
  async latest(role?: string): Promise<void> {
    const [...before] = await this.#rounds.kept(role)
    const last = before.pop()
    if (last === undefined) {
      // One that is run no more may have been.
      await rolesRun(role, this.#flags, this.#context)
      this.#context.writeError('No runs yet.\n')
    } else await this.#show(last)
    const old = new Set(before.map(({ run }) => run))
    while (await this.#goesOn()) {
      for (const kept of await this.#rounds.kept(role)) {
        if (!old.has(kept.run)) await this.#show(kept)
      }
    }
  }

  async #goesOn(): Promise<boolean> {
    if (this.#flags.follow !== true) return false
    await pause(systemClock, FOLLOW_MS)
    return !this.#context.signal.aborted
  }

  #texts(lines: readonly ReportLine[], from: number): string[] {
    if (this.#flags.diff === true) return formatLines(lines, from)
    if (this.#flags.follow === true) {
      return formatLines(
        lines.map((line) => ('diff' in line ? { ...line, diff: null } : line)),
        from,
      )
    }
    const only = (kind: string): string[] => formatLines(lines.filter((line) => line.kind === kind))
    return [...only('begin'), ...summaryLines(lines), ...only('end')]
  }

  /** What is new of it; true once it has ended. */
  async #show(kept: Kept): Promise<boolean> {
    const { run, copies } = kept
    const bytes = copies[0]?.bytes ?? 0
    const before = this.#shown.get(run) ?? { bytes: 0, lines: 0 }
    if (bytes <= before.bytes) return false
    const told = await this.#rounds.told(kept)
    const lines = told.lines.filter(({ kind }) => kind !== 'signature')
    if (lines.length > 0) this.#shown.set(run, { bytes, lines: lines.length })
    const isJson = this.#flags.json === true
    // Rounds of several roles may go on at the same time.
    if (before.lines > 0 && this.#last !== run && !isJson) this.#context.write(`${run}:\n`)
    this.#last = run
    const texts = isJson
      ? lines.slice(before.lines).map((line) => escapeJson(JSON.stringify(line)))
      : // No words of a member begin a line of their own.
        this.#texts(lines, before.lines).map((text) => escapeText(text).replaceAll('\n', '\n  '))
    for (const text of texts) this.#context.write(`${text}\n`)
    const isOver = lines.some(({ kind }) => kind === 'end')
    if (isOver && !told.isSigned && this.#flags.follow !== true) {
      this.#context.writeError('this report is not signed by its coordinator\n')
    }
    return isOver
  }
}
