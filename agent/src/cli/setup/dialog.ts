// Gets each answer from its flag, from an unfinished setup, or from the person at the terminal.
import { resolve } from 'node:path'
import type { CommandContext } from '../../engine/api/context.ts'
import { formatError } from '../../engine/output/error.ts'
import { escapeLine } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import { homeFolder } from '../../shared/sys/env.ts'
import { UNANSWERED } from '../../shared/sys/terminal.ts'
import type { Answers, SetupFlags } from './options.ts'
import { SetupState } from './state.ts'

interface Question {
  readonly text: string
  /** The answer for Enter, and without a terminal. */
  readonly proposal?: string | undefined
  /** Returns the answer as it is stored, or throws. */
  readonly check: (answer: string) => string | Promise<string>
  /** A refused answer is proposed again, because the fault may be on a machine. */
  readonly isRetried?: boolean
}

const MAX_TRIES = 5

export function refuse(message: string, hint: string): never {
  throw new ClusterError('USAGE', message, { hint })
}

export const oneOf =
  (...choices: readonly string[]) =>
  (answer: string): string =>
    choices.find((choice) => choice === answer.toLowerCase()) ??
    refuse(`${JSON.stringify(answer)} is not one of the choices`, `write ${choices.join(' or ')}`)

export const flagOf = (key: string): string =>
  `--${key.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`

export class Dialog {
  readonly flags: SetupFlags
  readonly context: CommandContext
  readonly state: SetupState

  constructor(flags: SetupFlags, context: CommandContext) {
    this.flags = flags
    this.context = context
    this.state = new SetupState(flags, context)
  }

  say(...lines: readonly string[]): void {
    this.context.write(lines.map((line) => `${escapeLine(line)}\n`).join(''))
  }

  /** No shell has expanded a `~` that was typed at a prompt. */
  path(answer: string): string {
    const home = this.context.environment('HOME') ?? homeFolder()
    return resolve(answer.replace(/^~(?=\/)/, () => home))
  }

  /** A saved answer is checked again, and asked for if it no longer fits. */
  async answer(key: keyof Answers, question: Question): Promise<string> {
    let known = this.flags[key] ?? this.state.answers[key]
    let { proposal } = question
    const attempt = async (): Promise<string> => {
      if (known !== undefined) this.say(`${question.text}: ${known}`)
      const answer = known ?? (await this.#ask(key, question.text, proposal))
      known = undefined
      if (question.isRetried === true) proposal = answer
      return question.check(answer)
    }
    const answer = await this.retry(attempt, this.flags[key] === undefined)
    this.state.answers[key] = answer
    this.state.save()
    return answer
  }

  /** Shows the error of a typed answer and asks again. */
  async retry<T>(attempt: () => Promise<T>, isTyped: boolean): Promise<T> {
    const { ask, signal, writeError, paint } = this.context
    for (let tries = 1; ; tries += 1) {
      signal.throwIfAborted()
      try {
        return await attempt()
      } catch (error) {
        signal.throwIfAborted()
        const isMistake = error instanceof ClusterError && error.message !== UNANSWERED
        if (!isMistake || !isTyped || ask === undefined || tries === MAX_TRIES) throw error
        writeError(formatError(error, paint))
      }
    }
  }

  async #ask(key: string, text: string, proposal: string | undefined): Promise<string> {
    const { ask } = this.context
    if (ask === undefined) {
      const hint = 'give the flag, or run it on a terminal to be asked'
      if (proposal === undefined) refuse(`setup needs ${flagOf(key)}`, hint)
      this.say(`${text}: ${proposal}`)
      return proposal
    }
    const typed = await ask(escapeLine(`${text}${proposal ? ` [${proposal}]` : ''}: `), false)
    return typed.trim() || (proposal ?? refuse('this question needs an answer', 'Ctrl-C stops'))
  }
}
