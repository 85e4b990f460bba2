// Goal: a role's secret survives a change of coordinator and the loss of any node, and is rotated
// after a revocation. Method: a table of fake nodes, some of them down.
import assert from 'node:assert/strict'
import { chooseSharedSecret } from '../../../../agent/src/cluster/reconciler/coordinator/shared-secret.ts'
import type { RoleSecret } from '../../../../agent/src/cluster/reconciler/role-secrets.ts'
import { type Clock, systemClock } from '../../../../agent/src/shared/sys/clock.ts'
import { suite } from '../../../harness.ts'

const test = suite('cluster/reconciler/coordinator/shared-secret')

const NOBODY = '0'.repeat(64)
const secretOf = (letter: string, without = NOBODY): RoleSecret => ({
  value: letter.repeat(64),
  without,
})
const OURS = secretOf('a')

interface Scenario {
  /** Machines that do not answer. */
  readonly away?: readonly string[]
  readonly without?: string
  readonly clock?: Clock
  readonly signal?: AbortSignal
}

/** What each machine says to hold. */
type Held = Readonly<Record<string, unknown>>

function agreed(held: Held, scenario: Scenario = {}): Promise<RoleSecret> {
  const { away = [], without = NOBODY } = scenario
  return chooseSharedSecret({
    clock: scenario.clock ?? systemClock,
    role: 'db',
    machines: Object.keys(held),
    without,
    signal: scenario.signal ?? new AbortController().signal,
    ask: async (node) => {
      if (away.includes(node)) throw new Error('it is away')
      return held[node]
    },
  })
}

test('where no machine has one it is new each time', async () => {
  const held = { one: undefined, two: undefined }
  const [first, second] = [await agreed(held), await agreed(held)]
  assert.match(first.value, /^[0-9a-f]{64}$/)
  assert.notEqual(first.value, second.value)
})

test('what most machines hold stays, whoever is new, away or was left behind', async () => {
  const held = { one: secretOf('b'), two: OURS, three: OURS, four: undefined, five: OURS }
  assert.deepEqual(await agreed(held), OURS)
  assert.deepEqual(await agreed(held, { away: ['two', 'one'] }), OURS)
})

test('where others are revoked now there is another', async () => {
  const held = { one: OURS, two: OURS, three: OURS }
  const without = '1'.repeat(64)
  const secret = await agreed(held, { without })
  assert.equal(secret.without, without)
  assert.notEqual(secret.value, OURS.value)
})

test('nobody is waited for once most machines have said the same', async () => {
  const silent = new Promise(() => undefined)
  const held = { one: OURS, two: OURS, three: silent }
  const clock = { ...systemClock, after: () => () => undefined }
  assert.deepEqual(await agreed(held, { clock }), OURS)
})

/** A clock that advances ten seconds each time it is read. */
function hasty(): Clock {
  let nowMs = 0
  return { ...systemClock, now: () => (nowMs += 10_000) }
}

test('while others may have one there is no new one, but for ever nobody waits for them', async () => {
  const held = { one: undefined, two: OURS, three: OURS }
  const clock = hasty()
  const { value } = await agreed(held, { away: ['two', 'three'], clock })
  assert.notEqual(value, OURS.value)
  assert.ok(clock.now() > 45_000)
})

test('without any machine that answers there is none', async () => {
  const scenario = { away: ['one'], clock: hasty() }
  await assert.rejects(agreed({ one: OURS }, scenario), /no machine of db/)
})

test('of a hundred machines all are asked before there is a new one', async () => {
  const names = Array.from({ length: 100 }, (_, at) => `node${at}`)
  const held = Object.fromEntries(names.map((name) => [name, name === 'node99' ? OURS : undefined]))
  assert.deepEqual(await agreed(held), OURS)
})

test('one of two that has it is enough', async () => {
  assert.deepEqual(await agreed({ one: OURS, two: undefined }, { away: ['two'] }), OURS)
})

test('a node that coordinates no more ends its asking', async () => {
  const signal = AbortSignal.abort()
  await assert.rejects(agreed({ one: OURS }, { away: ['one'], signal }), /no machine of db/)
})

test('a machine that says to hold a value of its own changes nothing', async () => {
  assert.deepEqual(await agreed({ one: secretOf('f'), two: OURS, three: OURS }), OURS)
})

const LIES: readonly [string, unknown][] = [
  ['a template', { value: '{{ lookup("pipe", "id") }}', without: NOBODY }],
  ['half a secret', { value: 'f'.repeat(64) }],
  ['a list', [OURS]],
]

for (const [what, lie] of LIES) {
  test(`a machine that says to hold ${what} has none`, async () => {
    const { value } = await agreed({ one: lie, two: lie })
    assert.match(value, /^[0-9a-f]{64}$/)
    assert.notEqual(value, 'f'.repeat(64))
  })
}

test.run()
