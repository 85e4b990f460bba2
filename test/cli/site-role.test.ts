// What a site's role adds to the command line, with real programs and a stand-in for the agent.
import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { parseRoleFile } from '../../agent/src/cluster/bundles/manifest.ts'
import { parseDesired } from '../../agent/src/cluster/config/document.ts'
import { roleWorks } from '../../agent/src/cluster/reconciler/assignment.ts'
import { serveUnix } from '../../agent/src/shared/net/unix.ts'
import { suite } from '../harness.ts'
import { callCli } from './call.ts'

const test = suite('cli/site-role', { timeoutMs: 60_000 })

const folder = mkdtempSync(join(tmpdir(), 'cluster-os-site-'))
const socket = join(folder, 'socket')
const CONFIG = `roles: {web: {bundle: ${'a'.repeat(64)}, vars: {port: 80}}}`
const ROLE = `name: web
version: 1.0.0
selftest: {rows: [fails, skips, crashes, hangs, babbles, floods, works], timeout: 5s}
commands:
  pages:
    about: Manage the pages
    program: pages
    actions: {add NAME: add one, list: list them}
    options: {--max-age <time>: "add: how long it is cached"}
  status: {about: Taken by the program}
  env: {about: Taken by a built-in role}
  copied: {about: Copied from a built-in role, bundled: node}
`
const SELFTEST = `#!/usr/bin/python3 -IB
import os, pathlib, runpy, sys, time
library = pathlib.Path("${resolve(import.meta.dirname, '../../tasks/lib/cluster_os')}")
runpy.run_path(str(library / "launch.py"))["load_package"](library)
from cluster_os.selftest import Jobs, main, output
main({
  "fails": lambda _: output("sh", "-c", "echo why >&2; false"),
  "skips": Jobs,
  "crashes": lambda _: {}["key"],
  "hangs": lambda _: time.sleep(100),
  "babbles": lambda _: sys.exit(print("hello")),
  "floods": lambda _: os.system("yes"),
  "works": lambda request: f"{request.vars['port']} as {request.user}",
})`

const [, work] = roleWorks(
  { desired: parseDesired(CONFIG, 'cluster.yml'), version: 1 },
  { ready: () => ({ role: parseRoleFile(ROLE, 'role.yml'), folder }), isMeshed: true, nowMs: 0 },
)
const ANSWERS: Record<string, object | undefined> = {
  status: { roles: [], services: [{ role: 'web', health: 'ok' }] },
  members: { name: 'node1', state: 'alive', isSelf: true, roles: [] },
  config: { documents: [{ text: CONFIG }] },
  work,
}
const agent = await serveUnix(socket, (line, answer) => {
  answer.write(ANSWERS[(JSON.parse(line) as { ask: string }).ask])
  answer.end()
})
const call = (...words: string[]) =>
  callCli(words, { environment: (name) => (name === 'CLUSTER_OS_SOCKET' ? socket : undefined) })

test.after(async () => {
  await agent.close()
  rmSync(folder, { recursive: true })
})

test("its rows follow the built-in ones, and a program's fault fails only that row", async () => {
  writeFileSync(join(folder, 'selftest'), SELFTEST, { mode: 0o755 })
  const { stdout, exitCode } = await call('selftest', '--user', 'ada')
  assert.deepEqual(stdout.replaceAll(folder, '.').split('\n').slice(5, -2), [
    'skipped  shared folder        the role shared is off',
    'skipped  coherent files       the role shared is off',
    'skipped  MPI job              the role slurm is off',
    'skipped  multiprocessing job  the role slurm is off',
    'skipped  accounting           the role accounting is off',
    'skipped  environments         the role environments is off',
    'skipped  compilers            the role tools is off',
    'skipped  pods                 the role kubernetes is off',
    'skipped  Kubernetes DNS       the role kubernetes is off',
    'skipped  notebook in a pod    the role jupyterhub is off',
    'skipped  notebook in a job    the role jupyterhub is off',
    'skipped  monitoring           the role monitoring is off',
    'FAILED   fails                why',
    'skipped  skips                the role slurm is off',
    "FAILED   crashes              KeyError: 'key'",
    'FAILED   hangs                ./selftest took over 5000 ms',
    'FAILED   babbles              expected a result of version 1, but the program printed: hello',
    'FAILED   floods               ./selftest printed over 1048576 bytes',
    'ok       works                80 as ada',
  ])
  assert.equal(exitCode, 1)
})

test('its command gets the typed words, and gives the exit code', async () => {
  const program = '#!/bin/sh\nprintf "%s|" "$CLUSTER_OS_ROLE" "$@" > "$0.out"; exit 7'
  writeFileSync(join(folder, 'pages'), program, { mode: 0o755 })
  assert.equal((await call('pages', 'add', 'a b', '--max-age', '010')).exitCode, 7)
  assert.equal(readFileSync(join(folder, 'pages.out'), 'utf8'), 'web|add|a b|--max-age|010|')
})

test('wrong words do not reach its command', async () => {
  assert.match(String((await call('pages', 'ad')).error), /pages has no action ad/)
  assert.match(String((await call('pages', 'add', '--age')).error), /no flag --age/)
  assert.match(String((await call('pages', 'list', '--max-age=1')).error), /list has no --max-age/)
})

test('its command has help and completion, and replaces no other', async () => {
  const { stdout } = await call('help')
  assert.match(stdout, /^Other:\n {2}pages +Manage the pages\n\n/m)
  assert.doesNotMatch(stdout, /Taken|Copied/)
  assert.match((await call('pages', '--help')).stdout, /add NAME +add one.*--max-age.*--via/s)
  assert.equal((await call('complete', '--', 'pages', '')).stdout, 'add\nlist\n')
})

test('mistakes in the two keys are refused', () => {
  for (const [text, message] of [
    ['selftest: {}', /rows/],
    ['selftest: {rows: [a], program: ../a}', /not the path/],
    ['commands: [a]', /mapping/],
    ['commands: {A: {about: b}}', /lowercase/],
    ['commands: {a: {about: b, options: {--via <host>: c}}}', /other than --via/],
  ] as const) {
    assert.throws(() => parseRoleFile(`name: a\nversion: 1.0.0\n${text}`, 'role.yml'), message)
  }
})

test.run()
