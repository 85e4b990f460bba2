// Interaction with the user at the terminal.
import { createInterface } from 'node:readline'
import { Writable } from 'node:stream'
import { ClusterError } from '../errors.ts'

/** The message of the error after Ctrl-C or Ctrl-D at a question. */
export const UNANSWERED = 'the question was not answered'

/** All of standard input. */
export async function readInput(): Promise<Buffer> {
  const chunks: Buffer[] = []
  for await (const chunk of process.stdin) chunks.push(chunk as Buffer)
  return Buffer.concat(chunks)
}

/** Asks and reads a line without showing it. USAGE where there is no terminal, or no answer. */
export function askSecret(question: string, signal: AbortSignal): Promise<string> {
  if (!process.stdin.isTTY) {
    return Promise.reject(
      new ClusterError('USAGE', `cannot ask for the ${question.replace(/: $/, '')}`, {
        hint: 'run it on a terminal, or give the password as a variable from a file with -e @file',
      }),
    )
  }
  return readAnswer(question, true, signal)
}

/** Asks for a line, shown or not; undefined where there is no terminal. */
export function terminalAsker(
  signal: AbortSignal,
): ((question: string, isHidden: boolean) => Promise<string>) | undefined {
  if (!process.stdin.isTTY) return undefined
  return (question, isHidden) => readAnswer(`${question}\n`, isHidden, signal)
}

/**
 * Asks and reads the next line of standard input, for answers that were written before; undefined
 * once there are no more.
 */
export function lineAsker(): (question: string) => Promise<string | undefined> {
  let lines: AsyncIterator<string> | undefined
  return async (question) => {
    lines ??= createInterface({ input: process.stdin })[Symbol.asyncIterator]()
    process.stderr.write(question)
    const { done, value } = await lines.next()
    process.stderr.write(done === true ? '\n' : `${value}\n`)
    return done === true ? undefined : value
  }
}

function readAnswer(question: string, isHidden: boolean, signal: AbortSignal): Promise<string> {
  const silent = new Writable({ write: (_chunk, _encoding, done) => done() })
  const output = isHidden ? silent : process.stderr
  const reader = createInterface({ input: process.stdin, output, terminal: true, signal })
  process.stderr.write(question)
  return new Promise((resolve, reject) => {
    // While it reads keys the terminal sends no signal for Ctrl-C; Ctrl-D closes it by itself.
    reader.once('SIGINT', () => {
      process.emit('SIGINT')
      reader.close()
    })
    const unanswered = (): void => {
      process.stderr.write('\n')
      reject(new ClusterError('USAGE', UNANSWERED, { hint: 'start it again' }))
    }
    reader.once('close', unanswered)
    reader.question('', (answer) => {
      reader.off('close', unanswered).close()
      if (isHidden) process.stderr.write('\n')
      resolve(answer)
    })
  })
}
