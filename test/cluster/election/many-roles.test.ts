// Goal: a cluster runs the most roles that can be on, and one datagram that earlier releases can
// read renews them all. Method: the election simulator, and real datagrams between two members.
import assert from 'node:assert/strict'
import { packedMessages } from '../../../agent/src/cluster/gossip/state/packing.ts'
import type { RenewMessage } from '../../../agent/src/cluster/protocol/election.ts'
import { MAX_ROLES } from '../../../agent/src/cluster/protocol/election.ts'
import { VARINT_MAX } from '../../../agent/src/cluster/protocol/encoding/bytes.ts'
import { decodeMessages, encodeMessages } from '../../../agent/src/cluster/protocol/message.ts'
import { suite } from '../../harness.ts'
import { seed } from '../../seed.ts'
import { Stage } from '../gossip/stage.ts'
import { simSuite } from '../sim/suite.ts'
import { ElectionWorld, type SimVoter } from './world.ts'

const test = suite('cluster/election/many-roles')

/** The bound of a `renew` message in released decoders. */
const RELEASED_LEASES = 16
const NAMES = Array.from({ length: MAX_ROLES }, (_, at) => `r${at}`.padEnd(32, 'x'))

/** Runs for a while, and returns each role's holder. No role may ever have two. */
function holdersAfter(world: ElectionWorld, forMs: number): (SimVoter | undefined)[] {
  const of = (role: string): SimVoter[] => world.nodes.filter((node) => world.holds(node, role))
  for (const endMs = world.nowMs + forMs; world.nowMs < endMs;) {
    world.run(world.nowMs + 100)
    for (const role of NAMES) assert.ok(of(role).length <= 1, `two hold ${role}`)
  }
  return NAMES.map((role) => of(role)[0])
}

test('one node holds all roles by one datagram to each voter, and others take them over', () => {
  assert.ok(MAX_ROLES >= 30)
  const world = new ElectionWorld({ seed, nodes: 3 })
  const first = world.node(0)
  const roles = NAMES.map((name) => ({ name, isStateful: true, isReady: true }))
  for (const node of world.nodes) {
    node.roles = roles.map((role) => ({ ...role, preferred: [first.id] }))
    world.start(node)
  }
  assert.deepEqual(new Set(holdersAfter(world, 10_000)), new Set([first]))
  const { election } = first
  assert.ok(election)
  const handle = election.handle.bind(election)
  const renewals: RenewMessage[][] = []
  election.handle = (input, moment) => {
    const effects = handle(input, moment)
    for (const effect of effects) {
      if (effect.kind !== 'tell' || effect.message.type !== 'renew') continue
      renewals.push([effect.message, ...(effect.more ?? [])] as RenewMessage[])
    }
    return effects
  }
  assert.deepEqual(new Set(holdersAfter(world, 4000)), new Set([first]))
  assert.ok(renewals.length > 0)
  for (const messages of renewals) {
    assert.deepEqual(decodeMessages(encodeMessages(messages), 'pair', simSuite), messages)
    assert.ok(messages.every(({ tenures }) => tenures.length <= RELEASED_LEASES))
    const renewed = messages.flatMap(({ tenures }) => tenures.map(({ role }) => role))
    assert.ok(NAMES.every((name) => renewed.includes(name)))
  }
  world.kill(first)
  assert.ok(holdersAfter(world, 10_000).every((holder) => holder !== undefined))
})

function renewalOf(term: number): [RenewMessage, RenewMessage] {
  const tenures = ['voters', ...NAMES].map((role) => ({ role, term }))
  const head = { type: 'renew', set: 'ab'.repeat(8), version: 1000 } as const
  return [
    { ...head, sequence: 1, tenures: tenures.slice(0, RELEASED_LEASES) },
    { ...head, sequence: 2, tenures: tenures.slice(RELEASED_LEASES) },
  ]
}

test('gossip sends the renewal of all roles as one datagram while terms are below 2^21', () => {
  const stage = new Stage(2)
  const [message, second] = renewalOf(2 ** 21 - 1)
  const before = stage.captured.length
  stage.world.input(stage.node(0), { kind: 'tell', to: stage.node(1).id, message, more: [second] })
  assert.equal(stage.captured.length - before, 1)
  assert.ok((stage.captured.at(-1)?.bytes.length ?? 0) > 32 * MAX_ROLES)
})

test('terms that an attacker has raised further cost a second datagram', () => {
  const [message, second] = renewalOf(VARINT_MAX)
  assert.deepEqual(packedMessages(message, [second]), [[message], [second]])
})

test.run()
