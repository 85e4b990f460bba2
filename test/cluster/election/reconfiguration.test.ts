// Goal: a voter change completes whatever happens to the proposed voters. Method: a converged
// simulated cluster, and a proposal from its voters' coordinator.
import assert from 'node:assert/strict'
import type { Input } from '../../../agent/src/cluster/election/types.ts'
import { makeStatement } from '../../../agent/src/cluster/protocol/statement.ts'
import { suite } from '../../harness.ts'
import { simSuite } from '../sim/suite.ts'
import { runSeed } from './run.ts'
import { CLUSTER, ElectionWorld, type SimVoter } from './world.ts'

const test = suite('cluster/election/reconfiguration')

test('a proposed set gets consent even if one of its voters has since been revoked', () => {
  const world = new ElectionWorld({ seed: 3, nodes: 5 })
  for (const node of world.nodes) world.start(node)
  world.run(20_000)
  const holder = world.nodes.find((node) => world.holds(node, 'voters'))
  const { mandates, voterSets } = holder?.election ?? {}
  const { current } = voterSets ?? {}
  const term = mandates?.of('voters')?.body.term
  const [voter, revoked, third] = world.nodes.filter((node) => node !== holder)
  assert.ok(holder && current && term !== undefined && voter && revoked && third)
  const peers = world.nodes
    .filter((node) => node !== revoked)
    .map(({ id }) => ({ id, isHere: true, isHealthy: true, sinceMs: 0, roles: [] }))
    .map((peer) => ({ ...peer, mayCoordinate: true }))
  const body = {
    genesis: current.history,
    version: current.version + 1,
    previous: current.digest,
    voters: [holder.id, revoked.id, third.id].toSorted(),
    term,
    proposer: holder.id,
    consents: [],
  }
  const sign = (message: Uint8Array) => simSuite.sign(holder.secret, message)
  const statement = makeStatement('voters', body, { clusterId: CLUSTER, sign }, simSuite)
  const inputs: readonly Input[] = [
    { kind: 'peers', peers },
    { kind: 'offered', statement, from: holder.id },
  ]
  for (const input of inputs) voter.election?.handle(input, world.momentOf(voter))
  assert.deepEqual(voter.election?.voterSets.agreed, [statement])
})

test('a new voter does not vote in a term that earlier voters may have used', () => {
  const world = new ElectionWorld({ seed: 3, nodes: 3 })
  for (const node of world.nodes) world.start(node)
  world.run(20_000)
  const [voter, candidate] = world.nodes
  const { voters } = voter?.disk.promises ?? {}
  assert.ok(voter !== undefined && voters !== undefined && candidate !== undefined)
  world.kill(voter)
  // It has never voted, and its set was agreed to in term 50.
  const signer = {
    clusterId: CLUSTER,
    sign: (text: Uint8Array) => simSuite.sign(voter.secret, text),
  }
  const ofTerm50 = makeStatement('voters', { ...voters.body, term: 50 }, signer, simSuite)
  voter.disk.promises = { ...voter.disk.promises, ballots: new Map(), voters: ofTerm50 }
  world.start(voter)
  const verdictOn = (term: number): string | undefined => {
    const named = voter.election?.voterSets.named ?? { set: '', version: 0 }
    const message = { type: 'vote-request', isTrial: true, role: 'slurm', term, ...named } as const
    const input: Input = { kind: 'message', from: candidate.id, message }
    const effects = voter.election?.handle(input, world.momentOf(voter)) ?? []
    const told = effects.flatMap((effect) => (effect.kind === 'tell' ? [effect.message] : []))
    return told.find((each) => each.type === 'vote')?.verdict
  }
  assert.deepEqual([4, 50, 52].map(verdictOn), ['term', 'term', 'granted'])
})

for (const [slowness, histories] of [
  [1, 2],
  [4, 1],
] as const) {
  test(`at slowness ${slowness}, machines that meet late form ${histories} clusters`, () => {
    const world = new ElectionWorld({ seed: 3, nodes: 4 })
    world.slowness = slowness
    const begun = new Set<string>()
    world.onEvent = ({ election }) => begun.add(election?.voterSets.current?.history ?? '')
    world.network.split([0, 1], [2, 3])
    for (const node of world.nodes) world.start(node)
    world.run(8000)
    world.network.heal()
    world.run(60_000)
    assert.equal(begun.size, histories)
  })
}

test('a coordinator needs the new voters when they change while it asks the old ones', () => {
  assert.deepEqual(runSeed(2765, 2000).violations, [])
})

test('nodes that join and die at once do not cost the first node its roles', () => {
  const world = new ElectionWorld({ seed: 3, nodes: 3 })
  const [first, ...others] = world.nodes
  assert.ok(first !== undefined)
  world.start(first)
  world.run(10_000)
  for (const node of others) world.start(node)
  world.run(11_000)
  for (const node of others) world.kill(node)
  // Until their deaths are detected, they are proposed as voters.
  for (let atMs = 11_000; atMs < 60_000; atMs += 100) {
    world.run(atMs)
    assert.ok(world.holds(first, 'voters'), `nobody coordinates the voters at ${atMs} ms`)
  }
})

const historyOf = ({ election }: SimVoter): string | undefined =>
  election?.voterSets.current?.history

test('a cluster that has shrunk to one machine is not taken over by a new one', () => {
  for (const seed of [1, 2, 3, 4, 5, 6]) {
    const world = new ElectionWorld({ seed, nodes: 4 })
    const [left, ...others] = world.nodes.slice(0, 3)
    const newcomer = world.node(3)
    assert.ok(left !== undefined)
    world.network.split([0, 1, 2], [3])
    for (const node of world.nodes) world.start(node)
    world.run(20_000)
    for (const node of others) {
      world.input(node, { kind: 'leave' })
      world.run(world.nowMs + 20_000)
    }
    const history = historyOf(left)
    assert.notEqual(historyOf(newcomer), history)
    assert.deepEqual(left.election?.voterSets.current?.voters, [left.id])
    world.network.heal()
    world.run(world.nowMs + 30_000)
    assert.deepEqual([left, newcomer].map(historyOf), [history, history], `seed ${seed}`)
  }
})

test.run()
