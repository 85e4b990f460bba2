// cluster-os agent: the node's own process, as systemd starts it.
import { runAgent } from '../../cluster/agent/agent.ts'
import { joinByFile } from '../../cluster/node/join.ts'
import { readSettings, SETTINGS_FILE } from '../../cluster/node/settings.ts'
import { packageDigest } from '../../cluster/reconciler/input-digest.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { runLean } from '../../shared/sys/v8.ts'
import { digestBeside } from '../common/installed-program.ts'
import { programDigest } from '../common/program-digest.ts'

export interface AgentFlags {
  readonly settings?: string | undefined
}

/** The exit code after `leave`: systemd does not restart the agent (cluster-os.service). */
export const LEFT_EXIT_CODE = 80

/** Answers the exit code. */
export async function agentCommand(
  flags: AgentFlags,
  program: string,
  context: Pick<CommandContext, 'writeError' | 'signal'>,
): Promise<number> {
  runLean()
  const settings = () => readSettings(flags.settings ?? SETTINGS_FILE)
  const log = (line: string): void => context.writeError(`${line}\n`)
  const end = await runAgent({
    settings,
    log,
    signal: context.signal,
    join: (store) => joinByFile(store, settings(), log),
    digest: packageDigest(digestBeside(program) ?? programDigest(program) ?? ''),
  })
  return end === 'left' ? LEFT_EXIT_CODE : 0
}
