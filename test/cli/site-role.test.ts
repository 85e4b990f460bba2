// What a site's role adds to the command line, with real programs and a stand-in for the agent.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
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
`
const SELFTEST = `#!/usr/bin/python3 -IB
import os, sys, time
sys.path.insert(0, "${resolve(import.meta.dirname, '../../tasks/lib')}")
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
  assert.deepEqual(stdout.replaceAll(folder, '.').split('\n').slice(4, -2), [
    'skipped  MPI job              the built-in role slurm is off',
    'skipped  multiprocessing job  the built-in role slurm is off',
    'skipped  accounting           the role accounting is off',
    'skipped  compilers            the built-in role tools is off',
    'skipped  shared folder        the built-in role shared is off',
    'skipped  environments         the role environments is off',
    'skipped  pods                 the role kubernetes is off',
    'skipped  Kubernetes DNS       the role kubernetes is off',
    'skipped  notebook in a pod    the role jupyterhub is off',
    'skipped  notebook in a job    the role jupyterhub is off',
    'FAILED   fails                why',
    'skipped  skips                the built-in role slurm is off',
    "FAILED   crashes              KeyError: 'key'",
    'FAILED   hangs                ./selftest took over 5000 ms',
    'FAILED   babbles              expected a result of version 1, but the program printed: hello',
    'FAILED   floods               ./selftest printed over 1048576 bytes',
    'ok       works                80 as ada',
  ])
  assert.equal(exitCode, 1)
})

test.run()
