// Goal: each caller may make only its own kind of request: members for blobs, coordinators with a
// valid token, operators with a certified key. Method: direct connections to a gate's socket,
// without sshd.
import assert from 'node:assert/strict'
import type { Token } from '../../../agent/src/cluster/gate/handlers.ts'
import type { Mux } from '../../../agent/src/cluster/gate/mux.ts'
import { isByOperator, operatorProof } from '../../../agent/src/cluster/gate/operator-auth.ts'
import type { GateStream, Head } from '../../../agent/src/cluster/gate/stream.ts'
import { publicKeyOf } from '../../../agent/src/cluster/identity/keys.ts'
import type { TrustStore } from '../../../agent/src/cluster/identity/trust/trust-store.ts'
import { suite } from '../../harness.ts'
import { memberAt, openRoom, type Room, type TestGate, wireTo } from './gates.ts'

const test = suite('cluster/gate/handlers')

const DATE_S = 1_800_000_000
const MEMBER = memberAt(42).member.id
const OTHER = memberAt(43).member.id
const OPERATOR = new Uint8Array(32).fill(7)
const REVOKED = new Uint8Array(32).fill(8)

/** A stub trust store that only identifies operators. */
const BOOK = {
  newestDate: () => 0,
  statements: () => [
    operatorStatementOf(OPERATOR, DATE_S + 1000),
    operatorStatementOf(REVOKED, DATE_S + 1000),
    operatorStatementOf(new Uint8Array(32).fill(9), DATE_S - 1),
    { kind: 'revocation', body: { target: { kind: 'operator', key: publicKeyOf(REVOKED) } } },
  ],
} as unknown as TrustStore

function operatorStatementOf(secret: Uint8Array, notAfter: number): unknown {
  const body = { operatorKey: publicKeyOf(secret), notBefore: 0, notAfter }
  return { kind: 'operator', body }
}

let room: Room
let gate: TestGate
let member: Mux
let other: Mux
/** The lowest accepted term. */
let floor = 5
const acted: Token[] = []

test.before(async () => {
  room = await openRoom(41, 42, 43)
  gate = await room.gate(41, {
    judge: ({ term }) =>
      term < floor ? { refused: 'fenced', message: `term ${floor}` } : undefined,
    isByOperator: (call) => isByOperator(call, BOOK, memberAt(41).member.id, DATE_S),
  })
  gate.gate.calls.add('act', {
    for: 'coordinators',
    answer: async ({ token, lane }) => {
      acted.push(token)
      lane.begin({ term: token.term })
      await new Promise((resolve) => lane.resume().once('close', resolve).once('end', resolve))
    },
  })
  gate.gate.calls.add('executor', {
    for: 'operators',
    answer: async ({ lane }) => {
      lane.begin({})
      for await (const chunk of lane) lane.write(String(chunk).toUpperCase())
    },
  })
  ;[member, other] = [await wireTo(gate, MEMBER), await wireTo(gate, OTHER)]
})

test.after(async () => {
  for (const wire of [member, other]) wire.close()
  await room.close()
})

const token = (changes: Head = {}): Head => ({
  role: 'slurm',
  term: 5,
  coordinator: MEMBER,
  certificate: 'AAAA',
  ...changes,
})

function act(changes?: Head, by = member): GateStream {
  return by.open({ kind: 'act', token: token(changes) })
}

test('a coordinator acts by its token', async () => {
  const lane = act()
  assert.deepEqual(await lane.answer, { term: 5 })
  lane.end()
  await ended(lane)
  const certificate = new Uint8Array(3)
  assert.deepEqual(acted, [{ role: 'slurm', term: 5, coordinator: MEMBER, certificate }])
})

async function ended(lane: GateStream): Promise<void> {
  for await (const _ of lane.iterator()) assert.fail('nothing was to come')
}

/** Requests, each with the reason for which it is refused. */
const REFUSED: readonly [string, string, () => GateStream][] = [
  ['asks for an action without a token', 'rights', () => member.open({ kind: 'act' })],
  ['brings the token of another', 'rights', () => act({}, other)],
  ['has a token from an earlier term', 'fenced', () => act({ term: 4 })],
  ['has a token of term 0', 'rights', () => act({ term: 0 })],
  ['has a token of term 2^63', 'rights', () => act({ term: 2 ** 63 })],
  ['has a token whose term is a text', 'rights', () => act({ term: '9' })],
  ['has a token for a role that leaves its folder', 'rights', () => act({ role: '../mesh' })],
  ['has a token for a role called __proto__', 'rights', () => act({ role: '__proto__' })],
  [
    'has a token with a certificate beyond bounds',
    'rights',
    () => act({ certificate: 'A'.repeat(12_001) }),
  ],
  ['asks for the executor', 'rights', () => member.open({ kind: 'executor' })],
  ['asks for a shell', 'unknown', () => member.open({ kind: 'shell' })],
  ['asks for a kind called constructor', 'unknown', () => member.open({ kind: 'constructor' })],
  ['asks for a kind that is a list', 'unknown', () => member.open({ kind: ['act'] })],
]

for (const [what, reason, ask] of REFUSED) {
  test(`a member that ${what} is refused`, async () => {
    await assert.rejects(ask().answer, { reason })
  })
}

test('a role runs one action at a time, and a higher term aborts the previous one', async () => {
  const first = act()
  await first.answer
  await assert.rejects(act().answer, { reason: 'busy' })
  const second = act({ term: 6, coordinator: OTHER }, other)
  assert.deepEqual(await second.answer, { term: 6 })
  await assert.rejects(ended(first), { reason: 'fenced' })
  const elsewhere = act({ role: 'mesh' })
  await elsewhere.answer
  for (const lane of [second, elsewhere]) await ended(lane.end())
})

test('an operator has a stream to the executor, both ways', async () => {
  const { nonce } = await member.open({ kind: 'hello' }).answer
  const proof = operatorProof(OPERATOR, String(nonce), gate.member.id)
  const lane = member.open({ kind: 'executor', ...proof })
  await lane.answer
  lane.end('play')
  let text = ''
  for await (const chunk of lane) text += String(chunk)
  assert.equal(text, 'PLAY')
})

const SECRETS: readonly [string, Uint8Array, (nonce: string) => readonly [string, string]][] = [
  ['an uncertified key', new Uint8Array(32).fill(1), (nonce) => [nonce, gate.member.id]],
  ['the key of an operator who was revoked', REVOKED, (nonce) => [nonce, gate.member.id]],
  ['an expired key', new Uint8Array(32).fill(9), (nonce) => [nonce, gate.member.id]],
  ['a proof for another connection', OPERATOR, () => ['0'.repeat(32), gate.member.id]],
  ['a proof for another member', OPERATOR, (nonce) => [nonce, OTHER]],
]

for (const [what, secret, signs] of SECRETS) {
  test(`operator authentication fails with ${what}`, async () => {
    const { nonce } = await member.open({ kind: 'hello' }).answer
    const proof = operatorProof(secret, ...signs(String(nonce)))
    await assert.rejects(member.open({ kind: 'executor', ...proof }).answer, { reason: 'rights' })
  })
}

test('a term raised in the meantime fences the old one', async () => {
  floor = 9
  await assert.rejects(act({ term: 8 }).answer, { reason: 'fenced', message: 'term 9' })
})

test.run()
