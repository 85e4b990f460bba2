// Whenever leases are lost, every member converges once they hold again, and then nothing runs.
// COUNT rooms are simulated, with the seeds from SEED on.
import assert from 'node:assert/strict'
import { Prng } from '../../../../agent/src/cluster/gossip/state/prng.ts'
import { suite } from '../../../harness.ts'
import { seed as SEED } from '../../../seed.ts'
import { ROLES, Room } from './room.ts'

const COUNT = Number(process.env['COUNT']) || 40
const FILE = 'test/cluster/reconciler/receipts/lost-leases.test.ts'
/** All changes of a room end before its first periodic check, which would hide a stuck member. */
const CHANGES = 6

const test = suite('cluster/reconciler/receipts/lost-leases', { timeoutMs: 15_000 * COUNT })

function change(room: Room, prng: Prng): void {
  const id = `n${prng.below(room.nodes.size)}`
  const role = ROLES[prng.below(ROLES.length)] ?? ''
  const isUpgrading = room.members.some(({ agentDigest }) => agentDigest !== undefined)
  const changes = [
    () => room.users.push(`user${room.users.length}`),
    () => room.join(),
    () => Object.assign(room.vars, { [role]: { value: prng.below(1000) } }),
    // During an upgrade, drift is reported through the gate, which the room lacks.
    () => isUpgrading || room.nodes.get(id)?.receipts.of(role).mark('drift'),
    () => isUpgrading || room.set(['n1'], { agentDigest: 'older' }),
  ]
  changes[prng.below(changes.length)]?.()
}

async function simulate(seed: number): Promise<void> {
  const prng = new Prng(seed)
  const room = new Room(2 + prng.below(2), seed)
  const again = `to repeat: make test FILE=${FILE} SEED=${seed} COUNT=1`
  for (let step = 0; step < CHANGES; step++) {
    const flappingS = 1 + prng.below(12)
    await room.after(() => change(room, prng), flappingS + 50, flappingS)
    assert.deepEqual(room.outdated, [], `members stay outdated; ${again}`)
    assert.equal(room.strayRounds, 0, `a round started without a lease; ${again}`)
    await room.after(() => undefined, 10)
    assert.equal(room.rounds, 0, `rounds go on; ${again}`)
    assert.deepEqual([...room.leases.busy], [], `idle roles cannot be handed over; ${again}`)
  }
}

test(`every member converges after leases are lost at random, from seed ${SEED}`, async () => {
  for (let seed = SEED; seed < SEED + COUNT; seed++) await simulate(seed)
})

test.run()
