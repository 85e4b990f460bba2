// A receipt never stands for a play that may have seen other inputs.
import assert from 'node:assert/strict'
import { Receipt } from '../../../../agent/src/cluster/reconciler/receipts/receipt.ts'
import { suite } from '../../../harness.ts'
import { handClock } from '../../manual-clock.ts'

const test = suite('cluster/reconciler/receipts/receipt')
const INPUTS = { vars: '1', cluster_os_users: '1', members: '1' }
const OTHERS = { vars: '2', cluster_os_users: '2', members: '2', cluster_os_address: '2' }

let receipt: Receipt
test.before.each(() => {
  receipt = new Receipt('web', handClock(), () => undefined)
})

function play(reads: string[] | undefined, isDry = false, atEnd = INPUTS): void {
  receipt.take({ version: '', state: 'ok', receipt: { inputs: INPUTS, reads, isDry } }, atEnd)
}

test('it names the changed inputs that were read, also one that was undefined', () => {
  play(['members', 'cluster_os_address'])
  assert.deepEqual(receipt.reasons(INPUTS), [])
  assert.deepEqual(receipt.reasons(OTHERS), ['vars', 'members', 'cluster_os_address'])
  play(undefined)
  assert.deepEqual(receipt.reasons(OTHERS), Object.keys(OTHERS))
})

test('a dry run adds to what was read, and a real run replaces it', () => {
  play(['members'])
  play(['cluster_os_users'], true)
  assert.deepEqual(receipt.reasons(OTHERS), ['vars', 'cluster_os_users', 'members'])
  play([])
  assert.deepEqual(receipt.reasons(OTHERS), ['vars'])
})

test('an input that changed during the play counts as changed, even when it is back', () => {
  play(['members'], false, { ...INPUTS, members: '2' })
  assert.deepEqual(receipt.reasons(INPUTS), ['members'])
})

test('it is void after a play that was interrupted or failed', () => {
  play([])
  receipt.take({ version: '', state: 'applying' }, OTHERS)
  assert.deepEqual(receipt.reasons(INPUTS), ['unfinished play'])
  receipt.take({ version: '', state: 'failed' }, OTHERS)
  assert.deepEqual(receipt.reasons(INPUTS), ['retry'])
})

test('a play ignores the members if the last did, and only its variables have changed', () => {
  assert.equal(receipt.ignoresMembers(INPUTS), false)
  for (const reads of [undefined, ['members'], ['cluster_os_groups'], ['group_names']]) {
    play(reads)
    assert.equal(receipt.ignoresMembers(INPUTS), false, String(reads))
  }
  play(['cluster_os_users'])
  assert.ok(receipt.ignoresMembers({ ...OTHERS, vars: '1', drift: '1', 'periodic check': '1' }))
  for (const name of ['files', 'vars', 'leadership', 'this node', 'group_names']) {
    assert.equal(receipt.ignoresMembers({ ...INPUTS, [name]: '2' }), false, name)
  }
})

test('an overloaded node puts its check off until it has time, for up to four hours', async () => {
  for (const [overloadedMin, dueMin] of [
    [0, 16],
    [60, 66],
    [999, 246],
  ] as const) {
    const clock = handClock()
    const isOverloaded = () => clock.now() < overloadedMin * 60_000
    receipt = new Receipt('web', clock, () => undefined, isOverloaded)
    play([])
    await clock.pass((dueMin - 7) * 60_000)
    assert.deepEqual(receipt.reasons(receipt.withMarks(INPUTS)), [])
    await clock.pass(7 * 60_000)
    assert.deepEqual(receipt.reasons(receipt.withMarks(INPUTS)), ['periodic check'])
  }
})

test('an overloaded node does not play again for a service that is still starting', async () => {
  const clock = handClock()
  receipt = new Receipt(
    'web',
    clock,
    () => undefined,
    () => clock.now() < 3_600_000,
  )
  play([])
  const holds = { isLeaderlessAfterBoot: false, isLeaderStarting: false, areManyDown: false }
  receipt.report(INPUTS, { ...holds, isWaiting: false, isReady: false })
  await clock.pass(59 * 60_000)
  assert.deepEqual(receipt.reasons(receipt.withMarks(INPUTS)), [])
  await clock.pass(7 * 60_000)
  assert.ok(receipt.reasons(receipt.withMarks(INPUTS)).includes('not ready'))
})

test.run()
