// The command line called in this process: its words, its exit code and the error that ended it.
import { runCli } from '../../agent/src/cli/program.ts'
import type { CommandContext } from '../../agent/src/engine/api/context.ts'
import type { ExecutorRequest } from '../../agent/src/engine/executor/launch.ts'
import { makePaint } from '../../agent/src/engine/output/color.ts'
import { Secrets } from '../../agent/src/engine/vault/redaction.ts'
import './remember-keys.ts'

export interface Called {
  /** Undefined when an error ended it. */
  readonly exitCode: number | undefined
  readonly error: unknown
  readonly stdout: string
  readonly stderr: string
}

export interface Surroundings {
  readonly environment?: (name: string) => string | undefined
  readonly askSecret?: (question: string) => Promise<string>
  readonly ask?: (question: string, isHidden: boolean) => Promise<string>
  readonly executor?: ExecutorRequest
  readonly stateFolder?: string
  /** Ends the command. */
  readonly signal?: AbortSignal
  /** Called with all that was written so far. */
  readonly onWrite?: (stdout: string) => void
}

export async function callCli(
  argv: readonly string[],
  surroundings: Surroundings = {},
): Promise<Called> {
  const { said, context } = surround(surroundings)
  try {
    return { exitCode: await runCli(argv, context), error: undefined, ...said }
  } catch (error) {
    return { exitCode: undefined, error, ...said }
  }
}

/** What a command gets, and what it has written so far. */
export function surround(surroundings: Surroundings = {}) {
  const said = { stdout: '', stderr: '' }
  const secrets = new Secrets()
  const context: CommandContext = {
    write: (text: string) => {
      said.stdout += secrets.hide(text)
      surroundings.onWrite?.(said.stdout)
    },
    writeError: (text: string) => {
      said.stderr += secrets.hide(text)
    },
    secrets,
    isTerminal: false,
    isInputTerminal: false,
    columns: 79,
    paint: makePaint(false, true, false),
    signal: surroundings.signal ?? new AbortController().signal,
    environment: surroundings.environment ?? (() => undefined),
    askSecret: surroundings.askSecret ?? (() => Promise.reject(new Error('nobody to ask'))),
    ask: surroundings.ask,
    executor: surroundings.executor,
    stateFolder: surroundings.stateFolder,
  }
  return { said, context }
}
