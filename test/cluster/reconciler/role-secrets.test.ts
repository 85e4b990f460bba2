// Goal: only a role's coordinator can read its secret, and a secret is refused if it is malformed
// or a revoked node may know it. Method: a gate's socket, as relays open it, and a storage folder.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Mux } from '../../../agent/src/cluster/gate/mux.ts'
import type { Head } from '../../../agent/src/cluster/gate/stream.ts'
import {
  answerSecrets,
  RoleSecrets,
  revokedName,
} from '../../../agent/src/cluster/reconciler/role-secrets.ts'
import { suite } from '../../harness.ts'
import { memberAt, openRoom, type Room, wireTo } from '../gate/gates.ts'

const test = suite('cluster/reconciler/role-secrets')

const COORDINATOR = memberAt(52).member.id
const OTHER = memberAt(53).member.id
const ROLE = 'db'
const KEPT = { by: COORDINATOR, isLent: false }

let room: Room
let folder: string
let revoked: string[]
let secrets: RoleSecrets
let coordinator: Mux
let other: Mux

const secretOf = (letter: string) => ({
  value: letter.repeat(64),
  without: secrets.of(ROLE).without,
})

test.before(async () => {
  folder = join(mkdtempSync(join(tmpdir(), 'cluster-os-secrets-')), 'secrets')
  revoked = []
  secrets = new RoleSecrets(folder, () => revoked)
  room = await openRoom(51, 52, 53)
  const gate = await room.gate(51, {
    judge: ({ term }) => (term < 5 ? { refused: 'fenced', message: 'term 5' } : undefined),
  })
  answerSecrets(gate.gate.calls, secrets)
  ;[coordinator, other] = [await wireTo(gate, COORDINATOR), await wireTo(gate, OTHER)]
})

test.after(async () => {
  for (const wire of [coordinator, other]) wire.close()
  await room.close()
  rmSync(join(folder, '..'), { recursive: true })
})

const token = (changes: Head = {}): Head => ({
  role: ROLE,
  term: 5,
  coordinator: COORDINATOR,
  certificate: 'AAAA',
  ...changes,
})

const ask = (wire: Mux, changes: Head = {}): Promise<Head> =>
  wire.open({ kind: 'secret', token: token(), ...changes }).answer

test('its coordinator is told what a machine keeps, and root alone reads it there', async () => {
  assert.deepEqual(await ask(coordinator), {})
  const secret = secretOf('a')
  secrets.take(ROLE, secret, KEPT)
  assert.deepEqual(await ask(coordinator), { secret })
  assert.equal(statSync(folder).mode & 0o777, 0o700)
  assert.equal(statSync(join(folder, ROLE)).mode & 0o777, 0o600)
})

const ATTACKS: readonly [string, () => Promise<Head>][] = [
  ['a member without a token', () => ask(other, { token: undefined })],
  ['a member with the token of another', () => ask(other)],
  ['a coordinator whose term is over', () => ask(coordinator, { token: token({ term: 4 }) })],
  ['a role that leaves the folder', () => ask(coordinator, { token: token({ role: '../db' }) })],
]

for (const [what, attack] of ATTACKS) {
  test(`${what} is told no secret`, async () => {
    await assert.rejects(attack())
  })
}

test('a coordinator of one role is told nothing of another', async () => {
  assert.deepEqual(await ask(coordinator, { token: token({ role: 'mail' }) }), {})
})

test('a look has one that is not kept', () => {
  const before = secrets.held(ROLE)
  const lent = secretOf('b')
  secrets.take(ROLE, lent, { ...KEPT, isLent: true })
  assert.deepEqual(secrets.of(ROLE).secret, lent)
  assert.deepEqual(secrets.held(ROLE), before)
  secrets.giveBack(ROLE)
  assert.deepEqual(secrets.of(ROLE).secret, before)
})

test('what it was before is remembered, as files may have it still', () => {
  const before = secrets.held(ROLE)?.value
  secrets.take(ROLE, secretOf('c'), KEPT)
  assert.deepEqual(secrets.of(ROLE).earlier, [before])
})

test('one from before a node was revoked is not taken any more', () => {
  const known = secretOf('d')
  revoked = [revokedName('node', OTHER)]
  assert.throws(() => secrets.take(ROLE, known, KEPT), { reason: 'differs' })
  assert.notEqual(secrets.held(ROLE)?.value, known.value)
  secrets.take(ROLE, secretOf('e'), KEPT)
})

test('a coordinator that was revoked brings none any more, though it knows what will be', () => {
  const before = secrets.held(ROLE)
  assert.throws(() => secrets.take(ROLE, secretOf('f'), { ...KEPT, by: OTHER }), {
    reason: 'differs',
  })
  assert.deepEqual(secrets.held(ROLE), before)
})

test('a file that is broken is none', () => {
  writeFileSync(join(folder, 'web'), '{"secret": {"val')
  assert.deepEqual([secrets.held('web'), secrets.of('web').earlier], [undefined, []])
})

test.run()
