// The check of accounting: a user's job appears in the history, and in their fair share.
import { pause, systemClock } from '../../shared/sys/clock.ts'
import { type Check, failed, ok, type Subject, skipped, type Verdict } from './check.ts'
import { configured, output, srun, withSlurm } from './job-checks.ts'

/** slurmctld sends its records in the background. */
const RECORDED_WITHIN_MS = 120_000
const POLL_MS = 500

const recorded = withSlurm(async (slurm) => {
  const asUser = (...argv: string[]) => output(['runuser', '-u', slurm.user, '--', ...argv])
  const id = await srun(slurm, ['--ntasks=1'], ['printenv', 'SLURM_JOB_ID'])
  const untilMs = systemClock.now() + RECORDED_WITHIN_MS
  for (;;) {
    const row = await asUser('sacct', '-nPX', `--jobs=${id}`, '--format=State,Account')
    const [state, account] = row.split('|')
    if (state === 'COMPLETED') {
      const shares = await asUser('sshare', '-nPU', '--format=Account')
      return account && shares.split(/\s+/).includes(account)
        ? ok(`sacct has the job ${id} in the account ${account}, as ${slurm.user}`)
        : failed(`${slurm.user} has no account in SLURM; see: sshare --all`)
    }
    if (systemClock.now() > untilMs)
      return failed(`sacct has the job ${id} as ${state || 'unknown'}`)
    await pause(systemClock, POLL_MS)
  }
})

async function accounting(subject: Subject): Promise<Verdict> {
  const { isBuiltIn } = await configured(subject)
  return isBuiltIn('accounting') ? recorded(subject) : skipped('the role accounting is off')
}

export const ACCOUNTING_CHECK: Check = { name: 'accounting', run: accounting }
