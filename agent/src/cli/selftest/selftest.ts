// cluster-os selftest: a user's acceptance test of a running cluster. It changes nothing but for
// the jobs that it runs, and prints a row for each check with what it saw.
import type { Status } from '../../cluster/agent/control/server.ts'
import { askOnce } from '../../cluster/client/control-client.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeJson, escapeLine } from '../../engine/output/escape.ts'
import { systemClock } from '../../shared/sys/clock.ts'
import { isOverloaded } from '../../shared/sys/machine.ts'
import { askMembers } from '../node/members.ts'
import { awaitConverged, FAILED_FOR_MS, waitLimitMs } from '../node/services.ts'
import type { Outcome, SelftestFlags } from './check.ts'
import { CLUSTER_CHECKS } from './cluster-checks.ts'
import { roleChecks } from './role-checks.ts'

/** On an old PC that starts all its services, some miss their own limits and then recover. */
const failedForMs = (): number => (isOverloaded() ? 3_600_000 : FAILED_FOR_MS)

/** Exit code 0: no check has failed; 1: one has. */
export async function selftestCommand(
  flags: SelftestFlags,
  context: CommandContext,
): Promise<number> {
  waitLimitMs(flags)
  if (flags.wait === true) await awaitConverged(flags, context, 0, { failedForMs })
  const status = await askOnce<Status>({ ask: 'status' }, flags, context)
  const subject = { status, members: await askMembers(flags, context), flags, context }
  const all = [...CLUSTER_CHECKS, ...(await roleChecks(subject))]
  const width = Math.max(...all.map(({ name }) => name.length))
  const checks = []
  for (const { name, run } of all) {
    if (context.signal.aborted) return 130
    const startMs = systemClock.now()
    const { result, saw } = await run(subject).catch(
      (error: unknown): Outcome => ({
        result: 'failed',
        saw: error instanceof Error ? error.message : String(error),
      }),
    )
    checks.push({
      name,
      result,
      saw,
      seconds: Math.round((systemClock.now() - startMs) / 100) / 10,
    })
    const word = (result === 'failed' ? 'FAILED' : result).padEnd('skipped'.length)
    if (flags.json !== true) context.write(`${word}  ${name.padEnd(width)}  ${escapeLine(saw)}\n`)
  }
  const failed = checks.filter(({ result }) => result === 'failed').length
  if (flags.json === true)
    context.write(`${escapeJson(JSON.stringify({ ok: failed === 0, checks }, null, 2))}\n`)
  else if (failed > 0)
    context.write(`${failed} of ${checks.length} checks failed; see: cluster-os doctor\n`)
  return failed === 0 ? 0 : 1
}
