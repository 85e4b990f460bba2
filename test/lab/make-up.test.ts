// (Campaign.) The README's first command, `make up`, and the lab's other targets. They run in a
// fresh copy of the checkout, which has a lab of its own. It needs both cores of a small machine.
import assert from 'node:assert/strict'
import { cpSync, existsSync, globSync, readFileSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { ensureDaemon } from '../../lab/daemon.ts'
import { makeLab, ROOT, RUN_UP } from '../../lab/site.ts'
import { $ } from '../../tooling/command.ts'
import { labSuite } from '../harness.ts'
import { readTree } from '../ledger/ledger.ts'
import { launch } from './trial.ts'

const test = labSuite('lab/make-up', { campaign: true, timeoutMs: 3_600_000 })

/** Always the same path, so that a run removes the lab that a killed run has left. */
const COPY = join(ROOT, '.cache/make-up')

/** Empty at first, so that the first `make up` packs. */
const CACHES = join(COPY, '.cache/home')

const SCREEN_LINES = 24

/** It has to succeed, and `up` has to fit a screen. Gives its output. */
async function make(...words: string[]): Promise<string> {
  // The variables of the calling make, such as FILE=, must not reach it.
  const { MAKEFLAGS: _flags, MAKELEVEL: _level, ...own } = process.env
  const env = { ...own, XDG_CACHE_HOME: CACHES, LAB: '' }
  const { exitCode, stdout, stderr } = await launch('make', words, { cwd: COPY, env }).ended
  assert.equal(exitCode, 0, `make ${words.join(' ')}\n${stdout}\n${stderr}`)
  const output = `${stdout}${stderr}`
  if (words[0] === 'up') assert.ok(output.trimEnd().split('\n').length <= SCREEN_LINES, output)
  return stdout
}

const log = (): string => readFileSync(join(COPY, '.cache/lab/up.log'), 'utf8')

/** Each packed environment in the cache, with the time when it was written. */
const packed = (): string[] =>
  globSync('cluster-os-build/packed/*/*.env', { cwd: CACHES })
    .map((file) => `${file} ${statSync(join(CACHES, file)).mtimeMs}`)
    .toSorted()

/** Each node has had the user since its agent started, and has built no environment. */
async function assertFounded(): Promise<void> {
  for (const container of await containers()) {
    const read = async (script: string) =>
      (await $`docker exec ${container} sh -c ${script}`).stdout
    assert.match(await read('cluster-os config show'), /^ +demo: /m)
    assert.doesNotMatch(await read('journalctl -u cluster-os'), /config: activated/)
    assert.doesNotMatch(await read('cluster-os status || true'), /was revoked/)
    await read('! ls /var/cache/cluster-os-environments/downloads/packages')
  }
}

async function containers(): Promise<string[]> {
  const filter = `name=^${makeLab(RUN_UP, 0, COPY).name}-node`
  return (await $`docker ps -aq --filter ${filter}`).lines().filter(Boolean).toSorted()
}

async function removeCopy(): Promise<void> {
  if ((await containers()).length > 0 && existsSync(COPY)) await make('down')
  rmSync(COPY, { recursive: true, force: true })
}

test.before(async () => {
  await ensureDaemon()
  await removeCopy()
  for (const path of readTree(ROOT).paths) cpSync(join(ROOT, path), join(COPY, path))
})

test.after(removeCopy)

test('make up gives three nodes that pass the self-test, and this machine operates them', async () => {
  const output = await make('up')
  for (const row of ['membership', 'MPI job', 'shared folder', 'pods', 'notebook in a job']) {
    assert.match(output, new RegExp(`^ok +${row} `, 'm'))
  }
  assert.match(output, /^JupyterHub: https:\S+, user demo, password [0-9a-f]+$/m)
  assert.equal((await containers()).length, 3)
  const status = await $({ cwd: COPY })`. .cache/lab/env; cluster-os status --wait`
  assert.match(status.stdout, /^healthy/m)
})

test('the cluster is founded with its user and its packed environments', assertFounded)

test('a second make up keeps the nodes, their agents and the configuration', async () => {
  const before = await containers()
  await make('up')
  assert.doesNotMatch(log(), /^lab: (?:founding|starting|removing|installing|switching|adding) /m)
  assert.deepEqual(await containers(), before)
})

test('make logs prints a journal, and make down removes the nodes', async () => {
  assert.match(await make('logs', 'NODE=2'), /^== \S+-node2\n.* node2 /m)
  assert.match(await make('down'), /3 nodes removed/)
  assert.deepEqual(await containers(), [])
})

test('make up after make down reuses the packed environments', async () => {
  const before = packed()
  for (const name of [/role\.jupyter\.env /, /demo\.env /]) assert.match(before.join('\n'), name)
  assert.match(await make('up'), /^ok +environments +demo is installed on 3 nodes/m)
  assert.deepEqual(packed(), before)
  await assertFounded()
})

test.run()
