// The scripts of `user purge`, on real folders of this machine.
import assert from 'node:assert/strict'
import { execFile, spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { promisify } from 'node:util'
import { archiveHome, deleteHome, findOldHomes } from '../../../agent/src/cli/users/old-homes.ts'
import { readRemoved, withRemoved } from '../../../agent/src/cluster/config/removed-users.ts'
import { uidFor } from '../../../agent/src/cluster/config/users.ts'
import { suite } from '../../harness.ts'

const test = suite('cli/users/old-homes')
const cwd = mkdtempSync(join(tmpdir(), 'old homes-'))
test.after(() => rmSync(cwd, { recursive: true }))

const shell = {
  read: async (script: string) => (await promisify(execFile)('sh', ['-c', script], { cwd })).stdout,
  start: ([program = '', ...words]: readonly string[]) => {
    const child = spawn(program, words, { cwd })
    const ended = new Promise<number>((resolve) => child.once('close', resolve))
    const input = child.stdout.pipe(new PassThrough())
    return Promise.resolve({ input, output: child.stdin, errors: child.stderr, ended })
  },
}

test('a thousand purged users take under 8 KiB of the configuration', () => {
  const removed = new Map(Array.from({ length: 1000 }, (_, n) => [20_000 + n, '']))
  const text = withRemoved('vars: {}', removed)
  assert.deepEqual(readRemoved(text), removed)
  assert.ok(text.length < 8192)
})

async function purge(): Promise<void> {
  await shell.read(`set -e; mkdir home out; cd home
    own() { mkdir "$1"; echo "$1" >"$1/diary"; chown -R "$2" "$1"; }
    own tom@31001 31001; own tom 31002; own site 31003; own project 31001
    own early ${uidFor('early')}; own here ${uidFor('here')}; ln -s ../site tom@31001/link`)
  const parents = [join(cwd, 'home'), join(cwd, 'none')]
  const users = [{ uid: 31_002 }, { uid: uidFor('here') }]
  const homes = await findOldHomes(shell, parents, new Map([[31_001, 'tom']]), users)
  for (const home of homes) {
    const changed = { ...home, path: join(cwd, 'home/tom') }
    await assert.rejects(archiveHome(shell, changed, join(cwd, 'out/bad')), /has changed/)
    await assert.rejects(deleteHome(shell, changed))
    await archiveHome(shell, home, join(cwd, 'out', home.name))
    await deleteHome(shell, home)
  }
  assert.equal(
    await shell.read('ls home; cat home/*/diary'),
    'here\nproject\nsite\ntom\n'.repeat(2),
  )
  assert.equal(await shell.read('stat -c "%n %a" out/*'), 'out/early 600\nout/tom 600\n')
  assert.equal(await shell.read('tar -xOf out/tom home-31001/diary'), 'tom@31001\n')
}

const TITLE = "only removed users' homes are archived and deleted, and no link is followed"
if (process.getuid?.() === 0) test(TITLE, purge)
else test.skip(TITLE, 'it needs root')

test.run()
