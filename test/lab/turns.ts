// Nodes take turns at files in demo's home, by the program of the self-test's row `coherent files`.
import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { quoteWord } from '../../agent/src/engine/connection/quote.ts'
import { ROOT } from '../../lab/site.ts'
import type { TestNode } from './nodes.ts'
import { asUser } from './shared.ts'

/** Runs a program as demo somewhere, and rejects if it fails. */
export type Runner = (argv: readonly string[]) => Promise<unknown>

const PROGRAM = readFileSync(join(ROOT, 'tasks/shared/turns.py'), 'utf8')

export const on =
  (node: TestNode): Runner =>
  async (argv) => {
    const { exitCode, stderr } = await node.sh(asUser('demo', argv.map(quoteWord).join(' ')))
    assert.equal(exitCode, 0, `${node.name}: ${stderr}`)
  }

/** Rejects if one of them has read anything but the last write. */
export async function takeTurns(runners: readonly Runner[], rounds = 4): Promise<void> {
  const folder = `/shared/home/demo/turns-${randomUUID()}`
  const [first] = runners as [Runner]
  await first(['mkdir', folder])
  const numbers = (rank: number) => [rank, runners.length, rounds].map(String)
  const ends = await Promise.allSettled(
    runners.map((run, rank) => run(['/usr/bin/python3', '-c', PROGRAM, folder, ...numbers(rank)])),
  )
  const failures = ends.flatMap((end) => (end.status === 'rejected' ? [String(end.reason)] : []))
  assert.deepEqual(failures, [])
  await first(['rm', '-r', folder])
}
