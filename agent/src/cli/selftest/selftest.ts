// cluster-os selftest: a user's acceptance test of a running cluster. It changes nothing but for
// the jobs that it runs, and prints a row for each check with what it saw.
import type { Status } from '../../cluster/agent/control/server.ts'
import { askOnce } from '../../cluster/client/control-client.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeJson, escapeLine } from '../../engine/output/escape.ts'
import { systemClock } from '../../shared/sys/clock.ts'
import { askMembers } from '../node/members.ts'
import { awaitConverged, waitLimitMs } from '../node/services.ts'
import { ACCOUNTING_CHECK } from './accounting-check.ts'
import type { Check, SelftestFlags, Verdict } from './check.ts'
import { CLUSTER_CHECKS } from './cluster-checks.ts'
import { COMPILE_CHECK } from './compile-check.ts'
import { ENVIRONMENT_CHECK } from './environment-check.ts'
import { JOB_CHECKS } from './job-checks.ts'
import { KUBERNETES_CHECKS } from './kubernetes-checks.ts'
import { SHARED_CHECK } from './shared-check.ts'

const CHECKS: readonly Check[] = [
  ...CLUSTER_CHECKS,
  ...JOB_CHECKS,
  ACCOUNTING_CHECK,
  COMPILE_CHECK,
  SHARED_CHECK,
  ENVIRONMENT_CHECK,
  ...KUBERNETES_CHECKS,
]
const NAME_WIDTH = Math.max(...CHECKS.map(({ name }) => name.length))

/** Exit code 0: no check has failed; 1: one has. */
export async function selftestCommand(
  flags: SelftestFlags,
  context: CommandContext,
): Promise<number> {
  waitLimitMs(flags)
  if (flags.wait === true) await awaitConverged(flags, context)
  const status = await askOnce<Status>({ ask: 'status' }, flags, context)
  const subject = { status, members: await askMembers(flags, context), flags, context }
  const checks = []
  for (const { name, run } of CHECKS) {
    if (context.signal.aborted) return 130
    const startMs = systemClock.now()
    const { result, saw } = await run(subject).catch(
      (error: unknown): Verdict => ({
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
    if (flags.json !== true)
      context.write(`${word}  ${name.padEnd(NAME_WIDTH)}  ${escapeLine(saw)}\n`)
  }
  const failed = checks.filter(({ result }) => result === 'failed').length
  if (flags.json === true)
    context.write(`${escapeJson(JSON.stringify({ ok: failed === 0, checks }, null, 2))}\n`)
  else if (failed > 0)
    context.write(`${failed} of ${checks.length} checks failed; see: cluster-os doctor\n`)
  return failed === 0 ? 0 : 1
}
