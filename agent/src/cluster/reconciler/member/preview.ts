// cluster-os act --preview: runs this node's roles in check mode under an unsigned configuration.
// Its variables are templates that run as root, so no gate request may start this: the operator
// logs in and runs it.
import type { CommandContext } from '../../../engine/api/context.ts'
import type { Draft } from '../../../engine/inventory/builder.ts'
import { LIVE } from '../../../engine/inventory/inventory.ts'
import { ClusterError } from '../../../shared/errors.ts'
import { withPrivateFolder } from '../../../shared/sys/files.ts'
import { readInput } from '../../../shared/sys/terminal.ts'
import { type AskFlags, askOnce } from '../../client/control-client.ts'
import { addMembers } from '../../node/live-inventory.ts'
import type { Preview } from '../../rollout/preview.ts'
import type { Work } from '../assignment.ts'
import { type ApplyEvent, WOULD_CHANGE } from '../reports/member-report.ts'
import { Convergence, playsOf } from './converge.ts'

export async function previewCommand(flags: AskFlags, context: CommandContext): Promise<number> {
  const document = (await readInput()).toString('utf8')
  await checkSteps(await askOnce<Preview>({ ask: 'preview', document }, flags, context), context)
  return 0
}

const failed = (failure: string): ApplyEvent => ({
  event: 'settled',
  did: 'looked',
  changed: 0,
  unknown: 0,
  ok: 0,
  failure,
})

/** Writes a line for each event: the step's title, a tab, and the event as JSON. */
export async function checkSteps(preview: Preview, context: CommandContext): Promise<void> {
  for (const value of preview.hidden) context.secrets.add(value)
  for (const step of preview.steps) {
    const say = (event: ApplyEvent): void =>
      context.write(`${step.title}\t${JSON.stringify(event)}\n`)
    for (const name of ('work' in step && step.followed) || []) {
      say({ event: 'task', task: `Give the controller the new ${name}`, status: WOULD_CHANGE })
      say({ event: 'settled', did: 'looked', changed: 1, unknown: 0, ok: 0 })
    }
    try {
      if ('work' in step) await checkRole(step.work, preview, say, context)
      else if ('failure' in step) say(failed(step.failure))
      else say({ event: 'refused', reason: 'waiting', message: step.unchecked })
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      say(failed(context.secrets.hide(error.message)))
    }
  }
}

async function checkRole(
  work: Work,
  preview: Preview,
  report: (event: ApplyEvent) => void,
  context: CommandContext,
): Promise<void> {
  const host = preview.members.find(({ isSelf }) => isSelf)?.name ?? ''
  const readMembers = async (draft: Draft): Promise<void> =>
    addMembers(draft, preview.members, preview, { file: LIVE, line: 1, column: 1 })
  let hasFailed = false
  const say = (event: ApplyEvent): void => {
    hasFailed ||= event.event === 'settled' && event.failure !== undefined
    report(event)
  }
  for (const { index: play } of playsOf(work)) {
    if (hasFailed || context.signal.aborted) return
    const options = { work, host, play, basis: '', ownBasis: '', readMembers, say, context }
    await withPrivateFolder((folder) =>
      new Convergence({ ...options, folder }).settle({ isCheck: true }),
    )
  }
}
