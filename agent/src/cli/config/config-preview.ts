// config --check --diff: logs in to each node with the operator's key, has it check its roles under
// the new document, and prints the results as `plan` does.
import { addAbortSignal } from 'node:stream'
import { isPresent, type MemberView } from '../../cluster/node/member-view.ts'
import { brief } from '../../cluster/node/published.ts'
import { MAX_LINE } from '../../cluster/reconciler/coordinator/request-apply.ts'
import { readApplyEvent } from '../../cluster/reconciler/reports/parse.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeLine, escapeText } from '../../engine/output/escape.ts'
import { ERROR_CODES } from '../../shared/errors.ts'
import { linesOf } from '../../shared/sys/lines.ts'
import { withEach } from '../../shared/sys/semaphore.ts'
import { type OperatingFlags, operatorFolder, operatorHand } from '../common/operator-keys.ts'
import { memberName } from '../node/health.ts'
import { askMembers } from '../node/members.ts'
import type { WaitFlags } from '../node/services.ts'
import { withMemberShell } from '../remote/member-shell.ts'
import { exitCodeOf, type HostPlan, note, textOf } from '../run/plan-roles.ts'

/** Each takes one of the ten sessions that a contact's sshd allows by default. */
const MAX_PARALLEL = 6

export async function previewNodes(
  document: string,
  flags: OperatingFlags & WaitFlags,
  context: CommandContext,
): Promise<number> {
  const folder = operatorFolder(flags, context)
  const { secret } = await operatorHand(folder, folder.cluster(), flags, context)
  context.writeError('checking the nodes; nothing is changed\n')
  return reportPreview(await askMembers(flags, context), context, (member) =>
    withMemberShell(member, { secret, flags }, context, async (shell) => {
      const { input, output, errors, ended } = await shell.start(['cluster-os', 'act', '--preview'])
      let stderr = ''
      errors.on('data', (chunk: Buffer) => (stderr = `${stderr}${String(chunk)}`.slice(-500)))
      output.end(document)
      const lines: string[] = []
      for await (const line of linesOf(addAbortSignal(context.signal, input), MAX_LINE))
        lines.push(line)
      if ((await ended) === 0) return lines
      throw new Error(brief(stderr) || 'the check ended early')
    }),
  )
}

/** Returns 2 if a role would fail, 4 if something could not be checked, and 6 for both. */
export async function reportPreview(
  members: readonly MemberView[],
  context: CommandContext,
  check: (member: MemberView) => Promise<readonly string[]>,
): Promise<number> {
  const roles = new Map<string, Map<string, HostPlan>>()
  const unchecked = members
    .filter(({ state }) => state === 'dead')
    .map((member) => `${memberName(member)}: it is down`)
  const visit = async (member: MemberView): Promise<void> => {
    const node = memberName(member)
    const lines = await check(member).catch(
      (error: Error) => void unchecked.push(`${node}: ${error.message}`),
    )
    for (const [role = '', json = ''] of (lines ?? []).map((line) => line.split('\t'))) {
      const event = readApplyEvent(json)
      if (event === undefined || event.event === 'refused') {
        unchecked.push(`${node}: ${role}: ${event?.message ?? 'its answer is not readable'}`)
        continue
      }
      const hosts = roles.get(role) ?? new Map<string, HostPlan>()
      roles.set(role, hosts)
      note(hosts, node, event)
    }
  }
  await withEach(members.filter(isPresent), MAX_PARALLEL, visit, () => context.signal.aborted)
  const plans = [...roles].map(([role, hosts]) => ({
    role,
    hosts: new Map([...hosts].toSorted(([a], [b]) => (a < b ? -1 : 1))),
  }))
  for (const plan of plans) context.write(escapeText(textOf(plan)))
  for (const line of unchecked.toSorted()) context.write(`not checked on ${escapeLine(line)}\n`)
  if (plans.length + unchecked.length === 0) context.write('no playbook would run\n')
  return exitCodeOf(plans, false) | (unchecked.length > 0 ? ERROR_CODES.UNREACHABLE : 0)
}
