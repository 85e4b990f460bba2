// Prints and runs the commands of a setup in order, and records those that have finished.
import type { CommandContext } from '../../engine/api/context.ts'
import { quoteWords } from '../../engine/connection/quote.ts'
import { formatError } from '../../engine/output/error.ts'
import { ClusterError } from '../../shared/errors.ts'
import { pause, systemClock } from '../../shared/sys/clock.ts'
import { ownUid } from '../../shared/sys/durable-write.ts'
import { ownCommand, runOnTerminal } from '../../shared/sys/process.ts'
import type { Dialog } from './dialog.ts'

/** Lets a Ctrl-C arrive that was pressed during a step which never yields, such as scrypt. */
const SIGNAL_MS = 20

export type RunCli = (argv: readonly string[], context: CommandContext) => Promise<number>

export interface Step {
  readonly title: string
  readonly argv: readonly [string, ...string[]]
  /** Recorded on success. A step without it runs every time. */
  readonly id?: string
  /** Exit code 0 means finished even after Ctrl-C, which is not so for every command. */
  readonly isAtomic?: boolean
  readonly needsRoot?: boolean
  /** Asks for its passwords before the first step starts. Returns what answers its prompts. */
  readonly prepare?: () => Promise<CommandContext['askSecret'] | undefined>
  /** The command's advice on what to type next, which setup does itself. */
  readonly advice?: RegExp
  readonly after?: () => Promise<unknown>
}

export const configStep = (
  key: string,
  value: string,
  title: string,
  more: readonly string[],
): Step => ({
  title,
  id: `${key} ${value}`,
  argv: ['cluster-os', 'config', 'set', key, value, ...more],
})

/** Returns the exit code of the first step that fails, and prints its error. */
export function runReported(
  steps: readonly Step[],
  dialog: Dialog,
  runCli: RunCli,
): Promise<number> {
  const { context } = dialog
  return runSteps(steps, dialog, runCli).catch((error: unknown) => {
    if (context.signal.aborted) return 130
    if (!(error instanceof ClusterError)) throw error
    context.writeError(formatError(error, context.paint))
    return error.exitCode
  })
}

async function runSteps(steps: readonly Step[], dialog: Dialog, runCli: RunCli): Promise<number> {
  const { state, context, flags } = dialog
  const open = steps.filter(({ id }) => id === undefined || !state.done.includes(id))
  const askers = new Map<Step, CommandContext['askSecret'] | undefined>()
  for (const step of flags.check === true ? [] : open) askers.set(step, await step.prepare?.())
  for (const [index, step] of open.entries()) {
    await pause(systemClock, SIGNAL_MS)
    context.signal.throwIfAborted()
    const sudo = needsSudo(step) ? 'sudo ' : ''
    dialog.say('', `Step ${index + 1} of ${open.length}: ${step.title}`)
    dialog.say(`$ ${sudo}${quoteWords(step.argv)}`)
    if (flags.check === true) continue
    const askSecret = askers.get(step) ?? context.askSecret
    const write = (text: string): void => context.write(text.replace(step.advice ?? '', ''))
    const code = await run(step, { ...context, askSecret, write }, runCli)
    if (step.isAtomic !== true) context.signal.throwIfAborted()
    if (code !== 0) return code
    await step.after?.()
    if (step.id !== undefined) state.done.push(step.id)
    state.save()
  }
  return 0
}

const needsSudo = ({ needsRoot }: Step): boolean => needsRoot === true && ownUid() !== 0

/** Our own commands run in this process, where the operator key stays open between them. */
async function run(step: Step, context: CommandContext, runCli: RunCli): Promise<number> {
  const [program, ...words] = step.argv
  const isOwn = program === 'cluster-os'
  if (isOwn && !needsSudo(step)) return runCli(words, context)
  const argv: Step['argv'] = isOwn ? [...ownCommand(), ...words] : step.argv
  return (await runOnTerminal(needsSudo(step) ? ['sudo', ...argv] : argv, context.signal)) ?? 1
}
