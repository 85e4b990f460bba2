// Goal: a lying member gains no role, no undue vote and no change of voters. Method: a converged
// simulated cluster of five with one liar, comparing the members' state before and after.
import assert from 'node:assert/strict'
import { known } from '../../../agent/src/cluster/election/quorum.ts'
import type { ElectionMessage } from '../../../agent/src/cluster/protocol/election.ts'
import { shortOf } from '../../../agent/src/cluster/protocol/encoding/node-id.ts'
import {
  consentBytes,
  type QuorumCertificateBody,
  voteBytes,
} from '../../../agent/src/cluster/protocol/mandate.ts'
import {
  type ElectionStatement,
  makeStatement,
  type QuorumCertificateStatement,
} from '../../../agent/src/cluster/protocol/statement.ts'
import { suite } from '../../harness.ts'
import { simSuite } from '../sim/suite.ts'
import { CLUSTER, ElectionWorld, type SimVoter } from './world.ts'

const test = suite('cluster/election/attacks')

/** The liar has only its own node's keys. */
interface Scene {
  readonly world: ElectionWorld
  readonly liar: SimVoter
  readonly holder: SimVoter
  readonly others: readonly SimVoter[]
  readonly term: number
  readonly genesis: string
}

const ROLE = 'mesh'

function settled(): Scene {
  const world = new ElectionWorld({ seed: 3, nodes: 5 })
  for (const node of world.nodes) world.start(node)
  world.run(20_000)
  const holder = world.nodes.find((node) => world.holds(node, ROLE))
  const liar = world.nodes.find((node) =>
    ['voters', ROLE, 'slurm'].every((role) => !world.holds(node, role)),
  )
  assert.ok(holder !== undefined && liar !== undefined)
  const { term = 0, genesis = '' } = holder.election?.mandates.of(ROLE)?.body ?? {}
  return { world, liar, holder, others: world.nodes.filter((one) => one !== liar), term, genesis }
}

const signer = ({ secret }: SimVoter) => ({
  clusterId: CLUSTER,
  sign: (message: Uint8Array) => simSuite.sign(secret, message),
})

const voteOf = (voter: SimVoter, body: Parameters<typeof voteBytes>[0]) => ({
  voter: shortOf(voter.id),
  signature: simSuite.sign(voter.secret, voteBytes(body, CLUSTER)),
})

/** A quorum certificate for the liar, with the given defects. */
function mandate(
  { liar, term, genesis }: Scene,
  change: Partial<QuorumCertificateBody>,
  by = liar,
) {
  const body = {
    genesis,
    role: ROLE,
    term: term + 1,
    coordinator: liar.id,
    version: 1,
    since: 0,
    reason: 'vacant',
    votes: [],
    ...change,
  } as const
  return makeStatement('mandate', body, signer(by), simSuite)
}

/** A voter set of only the liar, with its own consent. */
function ownSet({ liar }: Scene, isNext: boolean) {
  const { current } = liar.election?.voterSets ?? {}
  assert.ok(current !== undefined)
  const zeros = '0'.repeat(64)
  const place = isNext
    ? { genesis: current.history, version: 2, previous: current.digest }
    : { genesis: zeros, version: 1, previous: zeros }
  const set = { ...place, voters: [liar.id] }
  const body = { ...set, term: 99, proposer: liar.id, consents: [] }
  const name = known(set, simSuite).digest
  const signature = simSuite.sign(liar.secret, consentBytes(name, 99, CLUSTER))
  const whole = { ...body, consents: [{ voter: 0, signature }] }
  const sign = signer(liar)
  return {
    proposal: makeStatement('voters', body, sign, simSuite),
    agreed: makeStatement('voters', whole, sign, simSuite),
  }
}

const STATEMENTS: Readonly<Record<string, (scene: Scene) => ElectionStatement>> = {
  'a mandate without votes': (scene) => mandate(scene, {}),
  'a mandate with its own vote, three times': (scene) => {
    const own = voteOf(scene.liar, {
      ...scene,
      role: ROLE,
      term: scene.term + 1,
      coordinator: scene.liar.id,
    })
    return mandate(scene, { votes: [own, own, own] })
  },
  'a mandate with votes for another node': (scene) => {
    const body = { ...scene, role: ROLE, term: scene.term + 1, coordinator: scene.holder.id }
    return mandate(scene, { votes: scene.others.map((one) => voteOf(one, body)) })
  },
  'a mandate with votes for another term': (scene) => {
    const body = { ...scene, role: ROLE, term: scene.term, coordinator: scene.liar.id }
    return mandate(scene, { votes: scene.others.map((one) => voteOf(one, body)) })
  },
  'a mandate with votes for another role': (scene) => {
    const body = { ...scene, role: 'slurm', term: scene.term + 1, coordinator: scene.liar.id }
    return mandate(scene, { votes: scene.others.map((one) => voteOf(one, body)) })
  },
  'a mandate with votes of another history': (scene) => {
    const body = {
      genesis: 'f'.repeat(64),
      role: ROLE,
      term: scene.term + 1,
      coordinator: scene.liar.id,
    }
    return mandate(scene, { votes: scene.others.map((one) => voteOf(one, body)) })
  },
  'a good mandate that its coordinator has not signed': (scene) => {
    const body = { ...scene, role: ROLE, term: scene.term + 1, coordinator: scene.holder.id }
    const votes = scene.others.map((one) => voteOf(one, body))
    return mandate(scene, { coordinator: scene.holder.id, votes })
  },
  'a set of voters that is to follow, by its own consent': (scene) => ownSet(scene, true).agreed,
  'a set of voters that a coordinator of voters did not propose': (scene) =>
    ownSet(scene, true).proposal,
  'a history of its own': (scene) => ownSet(scene, false).agreed,
}

const MESSAGES: Readonly<Record<string, (scene: Scene) => ElectionMessage>> = {
  'asks for votes while another holds the role': ({ term }) => ({
    type: 'vote-request',
    isTrial: false,
    role: ROLE,
    term: term + 1,
    set: '0'.repeat(16),
    version: 1,
  }),
  'renews a lease that it does not have': ({ term }) => ({
    type: 'renew',
    sequence: 1,
    set: '0'.repeat(16),
    version: 1,
    tenures: [{ role: ROLE, term: term + 1 }],
  }),
  'gives back a role that another has': ({ term, liar }) => ({
    type: 'resign',
    role: ROLE,
    term,
    successor: [liar.id],
  }),
  'says that a role has nobody': () => ({ type: 'vacant', role: ROLE, term: 2 ** 47 }),
}

/** Each honest member's view of the coordinator and the voters. */
function heldBy({ world, others }: Scene): unknown {
  return others.map(({ election }) => [
    election?.mandates.of(ROLE)?.body.coordinator,
    election?.voterSets.current?.digest,
    world.nodes.filter((node) => world.holds(node, ROLE)).map(({ index }) => index),
  ])
}

for (const [name, make] of Object.entries(STATEMENTS)) {
  test(`no member accepts ${name}`, () => {
    const scene = settled()
    const before = heldBy(scene)
    const statement = make(scene)
    for (const node of scene.others) {
      scene.world.input(node, { kind: 'offered', statement, from: scene.liar.id })
      assert.deepEqual(node.election?.voterSets.agreed, [])
      assert.equal(node.election?.mandates.of(ROLE)?.body.term, scene.term)
      if (statement.kind !== 'mandate') continue
      assert.deepEqual(judged(scene, node, statement, statement.body.coordinator), ['unproven'])
    }
    scene.world.run(scene.world.nowMs + 10_000)
    assert.deepEqual(heldBy(scene), before)
  })
}

for (const [name, make] of Object.entries(MESSAGES)) {
  test(`nothing changes when a liar ${name}`, () => {
    const scene = settled()
    const before = heldBy(scene)
    const message = make(scene)
    for (const node of scene.others) {
      scene.world.input(node, { kind: 'message', from: scene.liar.id, message })
    }
    scene.world.run(scene.world.nowMs + 10_000)
    assert.deepEqual(heldBy(scene), before)
  })
}

/** A member's fencing result for a node that wants to act on it. */
function judged(
  { world }: Scene,
  on: SimVoter,
  by: QuorumCertificateStatement,
  from: string,
): unknown {
  const input = { kind: 'act', mandate: by, from } as const
  const effects = on.election?.handle(input, world.momentOf(on)) ?? []
  return effects.flatMap((effect) => (effect.kind === 'judged' ? effect.verdict.kind : []))
}

test('a member accepts a quorum certificate only from its coordinator', () => {
  const scene = settled()
  const { liar, holder, others } = scene
  const good = holder.election?.mandates.of(ROLE)
  const [member] = others.filter((one) => one !== holder)
  assert.ok(good !== undefined && member !== undefined)
  assert.deepEqual(judged(scene, member, good, liar.id), ['unproven'])
  assert.deepEqual(judged(scene, member, good, holder.id), ['accepted'])
})

test('a member accepts no second coordinator in one term', () => {
  const scene = settled()
  const { liar, holder, others, term } = scene
  const good = holder.election?.mandates.of(ROLE)
  assert.ok(good !== undefined)
  const votes = others.map((one) => voteOf(one, { ...scene, role: ROLE, coordinator: liar.id }))
  // Between two certificates of one term, the lower digest wins.
  const rivals = Array.from({ length: 999 }, (_, since) => mandate(scene, { term, votes, since }))
  const rival = rivals.find(({ digest }) => digest < good.digest)
  assert.deepEqual(judged(scene, holder, good, holder.id), ['accepted'])
  assert.deepEqual(rival && judged(scene, holder, rival, liar.id), ['fenced'])
})

test('a member rejects a coordinator that is no longer eligible, despite its votes', () => {
  const scene = settled()
  const { world, liar, holder, others } = scene
  const body = { ...scene, role: ROLE, term: scene.term + 1, coordinator: liar.id }
  const elected = mandate(scene, { votes: others.map((one) => voteOf(one, body)) })
  const well = { isHere: true, sinceMs: 0, isHealthy: true, roles: [] }
  const without = (barred: string): unknown => {
    const peers = world.nodes.map(({ id }) => ({ ...well, id, mayCoordinate: id !== barred }))
    world.input(holder, { kind: 'peers', peers })
    return judged(scene, holder, elected, liar.id)
  }
  assert.deepEqual([without(liar.id), without('nobody')], [['unproven'], ['accepted']])
})

test('messages from a non-member are ignored', () => {
  const scene = settled()
  const message = { type: 'resign', role: ROLE, term: scene.term, successor: [] } as const
  const stranger = `ed25519:${'ab'.repeat(32)}`
  const before = heldBy(scene)
  for (const node of scene.others) {
    scene.world.input(node, { kind: 'message', from: stranger, message })
  }
  scene.world.run(scene.world.nowMs + 5000)
  assert.deepEqual(heldBy(scene), before)
})

const FLOOD_EVERY_MS = 1

/** Replaces the liar's process with a flood of these messages to all other members. */
function flood(scene: Scene, lastsMs: number, make: (at: number) => ElectionMessage): void {
  const { world, liar, others } = scene
  world.kill(liar)
  const startMs = world.nowMs
  for (let at = 0; at * FLOOD_EVERY_MS < lastsMs; at++) {
    world.run(startMs + at * FLOOD_EVERY_MS)
    for (const node of others) {
      // The liar counts as alive, because it is sending.
      const heard = node.heard.get(liar.id)
      if (heard !== undefined) heard.atMs = world.localMs(node)
      world.input(node, { kind: 'message', from: liar.id, message: make(at) })
    }
  }
}

/** Which of the others hold the role. */
function holding({ world, others }: Scene): readonly number[] {
  return others.filter((node) => world.holds(node, ROLE)).map(({ index }) => index)
}

const PUSHES: Readonly<Record<string, (scene: Scene, at: number) => ElectionMessage>> = {
  'a later term that it has voted in': ({ term }, at) => ({
    type: 'renewed',
    sequence: at,
    refused: [{ role: ROLE, term: term + at + 1 }],
    successor: [],
  }),
  'that the role has nobody': ({ term }, at) => ({ type: 'vacant', role: ROLE, term: term + at }),
  'that the coordinator is to follow itself': ({ term, holder }, at) => ({
    type: 'resign',
    role: ROLE,
    term: term + at,
    successor: [holder.id],
  }),
}

for (const [name, make] of Object.entries(PUSHES)) {
  test(`repeated claims ${name} do not keep raising the term`, () => {
    const scene = settled()
    let elections = 0
    scene.world.onEvent = (_, { kind }) => {
      if (kind === 'elected') elections++
    }
    flood(scene, 15_000, (at) => make(scene, at))
    assert.deepEqual(holding(scene), [scene.holder.index])
    assert.ok(elections <= 2, `${elections} elections`)
  })
}

/** The current voter set, as requests identify it. */
const named = ({ others }: Scene) =>
  others.find(({ election }) => election !== undefined)?.election?.voterSets.named ?? {
    set: '0'.repeat(16),
    version: 0,
  }

const ASKS: Readonly<Record<string, (scene: Scene, at: number) => ElectionMessage>> = {
  'asks for votes of ever later terms': (scene, at) => ({
    type: 'vote-request',
    isTrial: false,
    role: ROLE,
    term: scene.term + at + 1,
    ...named(scene),
  }),
  'asks for a vote in the last of all terms': (scene) => ({
    type: 'vote-request',
    isTrial: false,
    role: ROLE,
    term: 2 ** 48 - 1,
    ...named(scene),
  }),
  'says that it has voted in the last of all terms': ({ term }, at) => ({
    type: 'vote',
    isTrial: at % 2 === 0,
    role: ROLE,
    term: term + 1,
    verdict: 'term',
    highest: 2 ** 48 - 1,
    signature: new Uint8Array(64),
    successor: [],
  }),
}

for (const [name, make] of Object.entries(ASKS)) {
  test(`a liar that ${name} cannot block an election`, () => {
    const scene = settled()
    scene.world.kill(scene.holder)
    flood(scene, 15_000, (at) => make(scene, at))
    assert.equal(holding(scene).length, 1)
  })
}

test('a flood of requests for voter sets is answered twice a second', () => {
  const { world, liar, holder } = settled()
  const moment = world.momentOf(holder)
  const message = { type: 'voters-request', version: 0 } as const
  const given = Array.from({ length: 1000 }, (_, at) =>
    holder.election?.handle(
      { kind: 'message', from: liar.id, message },
      { ...moment, nowMs: moment.nowMs + at },
    ),
  )
  const gifts = given.flat().filter((effect) => effect?.kind === 'give')
  assert.equal(gifts.length, 2)
})

test('badly signed votes do not leave a coordinator without a quorum certificate', () => {
  let elected = 0
  for (const at of [0, 1, 2, 3]) {
    const { world, holder, term } = settled()
    const liar = world.nodes.filter((node) => node !== holder)[at] as SimVoter
    Object.assign(liar, { secret: new Uint8Array(32) })
    world.kill(holder)
    world.run(world.nowMs + 10_000)
    const next = world.nodes.find((node) => node !== liar && world.holds(node, ROLE))
    if (next === undefined) continue
    elected++
    for (const { election } of world.nodes) {
      if (election === undefined) continue
      const body = election.mandates.of(ROLE)?.body
      assert.equal(body?.coordinator, next.id)
      assert.ok(body.term > term)
    }
  }
  assert.ok(elected > 0)
})

test('a voter that reports consent to a set that nobody proposed is ignored', () => {
  const scene = settled()
  const { world, liar, holder } = scene
  const { proposal } = ownSet(scene, true)
  const { voterSets } = liar.election ?? {}
  assert.ok(voterSets !== undefined)
  Object.defineProperty(voterSets, 'agreed', { get: () => [proposal] })
  world.run(world.nowMs + 5000)
  world.kill(liar)
  world.run(world.nowMs + 5000)
  assert.deepEqual(holding(scene), [holder.index])
})

test.run()
