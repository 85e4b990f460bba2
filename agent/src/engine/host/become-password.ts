// Gives sudo or su a password, and nothing more until the shell behind it has started. Older
// sudo-rs reads ahead and would swallow the first script, and after a wrong password any sudo would
// try the following lines as passwords, which can lock the account.
import { systemClock } from '../../shared/sys/clock.ts'
import type { ShellStreams } from '../connection/shell.ts'

export const promptOf = (mark: string): string => `password-${mark}:`

/** Where no password is asked for, the shell would run it: it skips input up to the mark. */
export function shellAfterPassword(mark: string): string {
  return `echo ${mark}; while read -r l && [ "$l" != ${mark} ]; do :; done; exec /bin/sh`
}

/** Rejects when the password is asked for again, the program ends, or `limitMs` has passed. */
export async function sendPassword(
  streams: ShellStreams,
  password: string,
  mark: string,
  limitMs: number,
): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>()
  const heard = { stdout: '', stderr: '' }
  const onOutput = (chunk: Buffer): void => {
    heard.stdout += chunk.toString('latin1')
    if (heard.stdout.includes(mark)) resolve()
  }
  const onError = (chunk: Buffer): void => {
    heard.stderr += chunk.toString('latin1')
    if (heard.stderr.split(promptOf(mark)).length > 2) reject(new Error('the password was refused'))
  }
  streams.stdout.on('data', onOutput)
  streams.stderr.on('data', onError)
  void streams.ended.then(({ reason }) => reject(new Error(reason)))
  const cancel = systemClock.after(limitMs, () => reject(new Error(`no shell in ${limitMs} ms`)))
  streams.stdin.write(`${password}\n`)
  try {
    await promise
  } finally {
    cancel()
    streams.stdout.off('data', onOutput)
    streams.stderr.off('data', onError)
  }
  streams.stdin.write(`${mark}\n`)
}

/** sudo's output, without its prompts. sudo-rs frames ours: `[sudo: PROMPT] Password: `. */
export function withoutPrompts(said: string, mark: string): string {
  const prompts = new RegExp(`(?:\\[sudo: )?${promptOf(mark)}(?:\\] [^:\\n]*: ?)?`, 'g')
  return said.replaceAll(prompts, '').trim()
}
