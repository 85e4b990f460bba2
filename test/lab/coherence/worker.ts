// A Python program that keeps running on a node or in a pod, so that one step follows another
// within milliseconds: a cache of a quarter of a second would outlast no slower test.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { createInterface } from 'node:readline'

const PROGRAM = readFileSync(new URL('worker.py', import.meta.url), 'utf8')

export interface Answer {
  readonly value?: unknown
  readonly error?: string
}

export interface Worker {
  /** Evaluates an expression with the functions of worker.py. */
  attempt(expression: string): Promise<Answer>
  /** As `attempt`, but an error fails the test. */
  run(expression: string): Promise<unknown>
  end(): void
}

/** `through`: what runs it in the container, such as `kubectl exec`. */
export async function startWorker(
  container: string,
  user: string,
  folder: string,
  through: readonly string[] = [],
): Promise<Worker> {
  const words = ['exec', '-i', '-u', user, container, ...through, 'python3', '-c', PROGRAM]
  const child = spawn('docker', words, { stdio: ['pipe', 'pipe', 'inherit'] })
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]()
  const attempt = async (expression: string): Promise<Answer> => {
    child.stdin.write(`${expression}\n`)
    const { done, value } = await lines.next()
    assert.ok(!done, `the worker in ${container} ended at ${expression}`)
    return JSON.parse(value) as Answer
  }
  const run = async (expression: string): Promise<unknown> => {
    const { error, value } = await attempt(expression)
    assert.equal(error, undefined, expression)
    return value
  }
  await run(`os.chdir(${JSON.stringify(folder)})`)
  return { attempt, run, end: () => child.stdin.end() }
}
