// cluster-os resume: resumes, lists or discards interrupted runs. For a cluster role, it asks the
// coordinator to retry at once.
import { resolve } from 'node:path'
import { type AskFlags, askOnce } from '../../cluster/client/control-client.ts'
import { isRole } from '../../cluster/protocol/encoding/text.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { type RunFlags, runCommand } from '../../engine/api/run.ts'
import { extraVarsAgain, runsOf } from '../../engine/api/run-journal.ts'
import type { Journal } from '../../engine/journal/journal.ts'
import type { Runs } from '../../engine/journal/store.ts'
import { escapeLine } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import { enterFolder, workFolder } from '../../shared/sys/files.ts'
import { isAlive } from '../../shared/sys/process.ts'

export interface ResumeFlags extends AskFlags {
  readonly list?: boolean
  readonly all?: boolean
  readonly forget?: string
  readonly force?: boolean
  readonly extraVars?: readonly string[]
  readonly output?: string
  readonly waitLease?: string
  readonly verbosity: number
}

/** Answers the exit code: that of the whole run, as if it had never been stopped. */
export async function resumeCommand(
  run: string | undefined,
  flags: ResumeFlags,
  context: CommandContext,
): Promise<number> {
  // Runs are named by their time, which no role is.
  if (run !== undefined && isRole(run)) return resumeRole(run, flags, context)
  const runs = runsOf(context)
  if (runs === undefined) throw nothingLeft()
  if (flags.forget !== undefined) {
    runs.forget(flags.forget)
    return 0
  }
  if (flags.all === true && flags.list !== true) {
    throw new ClusterError('USAGE', '--all needs --list', {
      hint: 'use: cluster-os resume --list --all',
    })
  }
  if (flags.list === true) {
    context.write(listing(runs, flags.all === true))
    return 0
  }
  const journal = chosen(runs, run)
  const { folder, playbooks, flags: kept } = journal.begin
  enterFolder(folder)
  const again: RunFlags = {
    ...(kept as unknown as RunFlags),
    extraVars: extraVarsAgain(journal, flags.extraVars ?? []),
    ...(flags.output === undefined ? {} : { output: flags.output }),
    ...(flags.waitLease === undefined ? {} : { waitLease: flags.waitLease }),
    ...(flags.verbosity === 0 ? {} : { verbosity: flags.verbosity }),
  }
  context.writeError(`resuming ${describe(journal)}\n`)
  return runCommand(playbooks, again, context, { journal, isForced: flags.force === true })
}

/** Members that rest after failures try again too. */
async function resumeRole(
  role: string,
  flags: ResumeFlags,
  context: CommandContext,
): Promise<number> {
  await askOnce({ ask: 'resume', role }, flags, context)
  context.write(`the coordinator of ${role} starts a round; see: cluster-os logs -f ${role}\n`)
  return 0
}

function chosen(runs: Runs, run: string | undefined): Journal {
  if (run === undefined) {
    return latest(runs)
  }
  const journal = runs.read(run)
  if (journal.stamps.some(isAlive)) {
    throw new ClusterError('JOURNAL', `the run ${run} is still running`, {
      hint: 'wait for it, or stop it first',
    })
  }
  if (journal.exitCode === undefined) return journal
  throw new ClusterError(
    'JOURNAL',
    `the run ${run} has finished, with exit code ${journal.exitCode}`,
    {
      hint: 'to repeat it, use cluster-os run',
    },
  )
}

/** What was begun elsewhere is not what somebody means who stands here. */
function latest(runs: Runs): Journal {
  const all = runs.unfinished()
  if (all.length === 0) throw nothingLeft()
  const here = all.filter(({ begin }) => begin.folder === workFolder())
  const found = here.findLast((journal) => runs.supersededBy(journal) === undefined)
  if (found !== undefined) return found
  if (here.length === 0) {
    throw new ClusterError('JOURNAL', 'no unfinished run was started in this folder', {
      hint: 'see: cluster-os resume --list --all, and give the id of the run',
    })
  }
  throw new ClusterError('JOURNAL', 'later runs have superseded the unfinished ones', {
    hint: 'to resume one anyway, give its id from: cluster-os resume --list',
  })
}

function listing(runs: Runs, isOfAll: boolean): string {
  const damaged: string[] = []
  const all = runs.unfinished((run) => {
    damaged.push(`${run}  cannot be read; to remove it: cluster-os resume --forget ${run}\n`)
  })
  const chosen = all.filter(({ begin }) => isOfAll || begin.folder === workFolder())
  const lines = chosen.map((journal) => {
    const later = runs.supersededBy(journal)
    return `${describe(journal)}${later === undefined ? '' : `  (superseded by ${later})`}\n`
  })
  return [...damaged, ...lines].join('')
}

function nothingLeft(): ClusterError {
  return new ClusterError('JOURNAL', 'there is no unfinished run', {
    hint: 'see: cluster-os resume --list',
  })
}

function describe(journal: Journal): string {
  const { run, begin, doneCount, openCount } = journal
  const started = new Date(begin.atMs).toISOString()
  const files = begin.playbooks.map((file) => escapeLine(resolve(begin.folder, file)))
  const playbooks = files.join(' ')
  return `${run}  ${started}  ${doneCount} done, ${openCount} in progress  ${playbooks}`
}
