// Runs a playbook with ansible-core and with this engine, and compares the results.
import assert from 'node:assert/strict'
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { $ } from '../../../../tooling/command.ts'
import { callCli } from '../../../cli/call.ts'
import { installOracle } from '../../../oracle.ts'
import { type Answer, answerOf, assertSame, withoutOk } from '../oracle/compare.ts'
import type { Trial } from './plays.ts'

const BOOKS = join(import.meta.dirname, '../oracle/books')

const INVENTORY = 'all:\n  hosts: { h1, h2, h3 }\n  vars: { ansible_connection: local }\n'

type Version = '2.19' | '2.14'

/** The newest version of ansible-core whose results equal ours. */
export async function matchingVersion({ plays, args }: Trial): Promise<Version | undefined> {
  const folder = mkdtempSync(join(tmpdir(), 'random-'))
  try {
    for (const part of ['parts/said.yml', 'roles/piece', 'roles/bit']) {
      cpSync(join(BOOKS, part), join(folder, part), { recursive: true })
    }
    writeFileSync(join(folder, 'inventory.yml'), INVENTORY)
    writeFileSync(join(folder, 'book.yml'), JSON.stringify(plays, null, 1))
    const [theirs, mine] = await Promise.all([
      askAnsible(folder, args, '2.19'),
      askUs(folder, args),
    ])
    if (isSame(mine, theirs)) return '2.19'
    // The comparison with 2.14 would not see a wrong `ok` count.
    if (isSame(mine, withoutOk(theirs))) return undefined
    return isSame(mine, withoutOk(await askAnsible(folder, args, '2.14'))) ? '2.14' : undefined
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

function isSame(mine: Answer, theirs: Answer): boolean {
  try {
    assertSame(mine, theirs, { name: 'random', playbook: 'book.yml' })
    return true
  } catch (error) {
    if (error instanceof assert.AssertionError) return false
    throw error
  }
}

async function askAnsible(
  folder: string,
  args: readonly string[],
  version: Version,
): Promise<Answer> {
  const programs = await installOracle(version === '2.14' ? 'oracle-2.14' : 'oracle')
  const env = {
    ...process.env,
    ANSIBLE_STDOUT_CALLBACK: 'ansible.posix.json',
    ANSIBLE_PYTHON_INTERPRETER: '/usr/bin/python3',
    ANSIBLE_PIPELINING: '1',
  }
  const options = { nothrow: true, cwd: folder, env, input: '' }
  const ran = await $(options)`${programs}/ansible-playbook -i inventory.yml book.yml ${args}`
  const start = ran.stdout.indexOf('{')
  if (start < 0) return { rc: ran.exitCode ?? -1, rows: [], stats: {}, error: true }
  return answerOf(ran.stdout.slice(start), ran.exitCode ?? -1)
}

async function askUs(folder: string, args: readonly string[]): Promise<Answer> {
  const words = ['run', join(folder, 'book.yml'), '-i', join(folder, 'inventory.yml')]
  const called = await callCli([...words, ...args, '--output', 'json'])
  if (called.error !== undefined) throw called.error
  return answerOf(called.stdout, called.exitCode ?? -1)
}
