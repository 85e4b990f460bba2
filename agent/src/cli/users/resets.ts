// Reports what a reset of a password ends, and asks a node what it leaves running.
import type { User } from '../../cluster/config/users.ts'
import { isPresent, type MemberView } from '../../cluster/node/member-view.ts'
import { parseValues } from '../../cluster/rollout/values.ts'
import { providerOf } from '../../cluster/services/providers.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { quoteWords } from '../../engine/connection/quote.ts'
import { escapeLine } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import { nowS, operatorFolder, operatorHand } from '../common/operator-keys.ts'
import { askMembers } from '../node/members.ts'
import type { UserFlags } from './entries.ts'
import { linkStates } from './link-states.ts'

const LIMIT_MS = 180_000
const ENDS = `Their logins, tokens and notebooks end, their own SSH keys are set aside, their scrontab is
disabled, and their waiting jobs are held. Changed files stay changed, such as .bashrc.
`

const appliesUsers = (member: MemberView): boolean => {
  const { values } = member.details?.cluster?.roles?.[providerOf('accounts').role] ?? {}
  return isPresent(member) && parseValues(values)?.['credentials'] !== undefined
}

async function runningOf(
  member: MemberView,
  names: readonly string[],
  flags: UserFlags,
  context: CommandContext,
): Promise<string[]> {
  const { withMemberShell } = await import('../remote/member-shell.ts')
  const folder = operatorFolder(flags, context)
  const { secret } = await operatorHand(folder, folder.cluster(), flags, context)
  const program = `/usr/share/cluster-os/tasks/${providerOf('accounts').role}/run`
  const text = await withMemberShell(member, { secret, flags }, context, (shell) =>
    shell.read(quoteWords([program, 'remains', ...names]), LIMIT_MS),
  )
  const answers = Object.entries(JSON.parse(text) as Record<string, { running: string[] }>)
  return answers.flatMap(([name, { running }]) => running.map((each) => `${name}: ${each}`))
}

/**
 * Call it before the change, with the users who get another password or link. Returns what reports
 * on those who had one, for when the cluster has taken the change.
 */
export async function resetReport(
  names: readonly string[],
  before: readonly User[],
  flags: UserFlags,
  context: CommandContext,
): Promise<() => Promise<void>> {
  const known = before.filter(({ name }) => names.includes(name))
  const members = known.length === 0 ? [] : await askMembers(flags, context)
  const links = linkStates(before, members, nowS())
  const reset = known.filter(
    ({ name, password }) => password ?? ['used', 'unknown'].includes(links.get(name) ?? ''),
  )
  return async () => {
    if (reset.length === 0) return
    const all = reset.map(({ name }) => name)
    context.write(`This resets the password of ${all.join(', ')}.\n${ENDS}`)
    for (const { name } of reset.filter(({ keys }) => keys.length > 0)) {
      const replace = `cluster-os user add ${name} --ssh-key FILE`
      context.write(`The SSH keys that you gave ${name} still work. To replace them: ${replace}\n`)
    }
    const member = members.find(appliesUsers)
    let why = 'no node that has the accounts is up'
    try {
      const lines = member && (await runningOf(member, all, flags, context))
      if (lines?.length === 0) return context.write('No job or pod of theirs runs.\n')
      const listed = lines?.map((line) => `  ${escapeLine(line)}\n`).join('')
      const head = 'These still run; end any that somebody else has started:'
      if (listed !== undefined) return context.write(`${head}\n${listed}`)
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      why = escapeLine(error.message)
    }
    context.writeError(
      `warning: cannot list their jobs and pods: ${why}; see: squeue --user NAME\n`,
    )
  }
}
