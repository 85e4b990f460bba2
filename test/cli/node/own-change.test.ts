// When --wait reports a command's own change.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { changedRoles, inEffectLine } from '../../../agent/src/cli/node/own-change.ts'
import { awaitConverged, restMsAfter } from '../../../agent/src/cli/node/services.ts'
import type { ServiceStatus } from '../../../agent/src/cluster/rollout/summary.ts'
import { serveUnix } from '../../../agent/src/shared/net/unix.ts'
import { suite } from '../../harness.ts'
import { surround } from '../call.ts'

const test = suite('cli/node/own-change')

const USERS = [{ role: 'users', isOff: false }]

const services = (all: Record<string, ServiceStatus['health']>): ServiceStatus[] =>
  Object.entries(all).map(([role, health]) => ({
    role,
    health,
    nodes: 1,
    upToDate: 1,
    ready: Number(health === 'ok'),
    pending: [],
    failed: [],
  }))

/** The lines of `--wait`, without a terminal, for an agent that gives these answers in turn. */
async function printedWhile(answers: readonly object[], code = 0, flags = {}, more = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'own-change-'))
  const [socket, left] = [join(folder, 'socket'), [...answers]]
  const server = await serveUnix(socket, (_, answer) => {
    answer.write(left.shift())
    answer.end()
  })
  const { said, context } = surround()
  try {
    const watched = { changed: USERS, ...more }
    assert.equal(await awaitConverged({ socket, ...flags }, context, 2, watched), code)
  } finally {
    await server.close()
    rmSync(folder, { recursive: true })
  }
  assert.equal(said.stdout, '')
  return said.stderr
    .replaceAll(/^ *\d+ s +/gm, '')
    .trimEnd()
    .split('\n')
}

test('a change belongs to the roles whose entries differ, and a user to the role users', () => {
  for (const [text, after, expected] of [
    ['', 'users: {ada: {}}', USERS],
    ['users: {ada: {}}', '', USERS],
    ['', 'roles: {slurm: {vars: {a: 1}}}', [{ role: 'slurm', isOff: false }]],
    ['', 'roles: {slurm: {state: off}}', [{ role: 'slurm', isOff: true }]],
    ['roles: {apps: {}}', '', [{ role: 'apps', isOff: true }]],
    ['', 'roles: {slurm: {state: on}}', []],
    ['', '{users: {ada: {}}, vars: {a: 1}}', []],
    ['later: 1', 'users: {ada: {}}', []],
  ] as const) {
    const documents = [{ version: 1, digest: '', date: 0, operator: '', text }]
    assert.deepEqual(changedRoles({ documents, services: ['users', 'slurm'] }, after), expected)
  }
})

test('a role is in effect when it is ready, or gone if it was switched off', () => {
  for (const users of ['converging', 'failed', 'paused'] as const) {
    assert.equal(inEffectLine(USERS, services({ users, web: 'converging' })), undefined)
  }
  const others = services({ web: 'converging', db: 'failed', mesh: 'ok' })
  assert.equal(inEffectLine(USERS, others), undefined)
  assert.equal(inEffectLine([], others), undefined)
  assert.equal(inEffectLine(USERS, services({ users: 'ok' })), undefined)
  assert.match(inEffectLine([{ role: 'users', isOff: true }], others) ?? '', /for web, db$/)
})

test('--wait reports it once, under the new version, and goes on waiting', async () => {
  const answers = [
    { config: 1, services: services({ users: 'ok', web: 'converging' }) },
    { config: 2, services: services({ users: 'converging', web: 'converging' }) },
    { config: 2, services: services({ users: 'ok', web: 'converging' }) },
    { config: 2, services: services({ users: 'ok', web: 'converging' }) },
    { config: 2, services: services({ users: 'ok', web: 'ok' }) },
  ]
  assert.deepEqual(await printedWhile(answers), [
    'users: 0/1 ready',
    'web: 0/1 ready',
    'the change to users is in effect; still waiting for web',
    'users: 1/1 up to date, 1/1 ready',
    'web: 1/1 up to date, 1/1 ready',
  ])
})

test('a log does not get each step of each node', async () => {
  const [users] = services({ users: 'converging' })
  const steps = ['one', 'two', 'three', 'four', 'five'].map((reason) => [
    { ...users, pending: [{ node: 'a', reason }] },
  ])
  const answers = [...steps, services({ users: 'ok' })].map((all) => ({ config: 2, services: all }))
  const lines = await printedWhile(answers)
  assert.equal(lines.at(0), 'users: 0/1 ready (a: one)')
  assert.equal(lines.at(-1), 'users: 1/1 up to date, 1/1 ready')
  assert.ok(lines.length < answers.length, lines.join('\n'))
})

test('a wait that times out says what it waits for, and a running retry is no failure', async () => {
  const [users, web] = services({ users: 'converging', web: 'failed' })
  const all = [
    { ...users, pending: [{ node: 'a', reason: 'making the homes' }] },
    { ...web, failed: [{ node: 'b', reason: 'trying again now', code: 'retrying' }] },
  ]
  const lines = await printedWhile([{ config: 2, services: all }], 4, { wait: true, timeout: '0' })
  assert.deepEqual(lines.slice(-3, -1), [
    'still waiting for users on a: making the homes',
    'still waiting for web on b: trying again now',
  ])
})

test('a failure is final when it has lasted as long as the caller says', async () => {
  const [web] = services({ web: 'failed' })
  const failing = { config: 2, services: [{ ...web, failed: [{ node: 'a', reason: 'slow' }] }] }
  const answers = [failing, failing, { config: 2, services: services({ web: 'ok' }) }]
  await printedWhile(answers, 0, {}, { failedForMs: () => 3_600_000 })
  await printedWhile(answers, 2, {}, { failedForMs: () => 0 })
})

test('a slow answer delays the next question only in a long wait', () => {
  assert.equal(restMsAfter(300, 4000), 400)
  assert.equal(restMsAfter(300, 600_000), 3000)
  assert.equal(restMsAfter(5, 600_000), 200)
})

test.run()
