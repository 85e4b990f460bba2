// Goal: no vote is sent before it is durable, and an impossible handover is refused. Method: the
// agent's election driver with simulated members, on a disk that rejects writes at first.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Elections } from '../../../../agent/src/cluster/election/driver/driver.ts'
import {
  readVoteFile,
  writeVoteFile,
} from '../../../../agent/src/cluster/election/driver/vote-file.ts'
import { makeReset } from '../../../../agent/src/cluster/identity/issue.ts'
import { suite as crypto } from '../../../../agent/src/cluster/protocol/crypto/suite.ts'
import { NONE } from '../../../../agent/src/cluster/protocol/mandate.ts'
import { makeStatement } from '../../../../agent/src/cluster/protocol/statement.ts'
import { suite } from '../../../harness.ts'
import { recordOf } from '../../gossip/forge.ts'
import { Stage } from '../../gossip/stage.ts'
import { CLUSTER_ID, hand, NOW, OPERATOR } from '../../identity/cluster.ts'

const test = suite('cluster/election/driver/driver')

const place = mkdtempSync(join(tmpdir(), 'elections-'))
test.after(() => rmSync(place, { recursive: true }))

/** The election driver of the first member. */
function electionsOn(stage: Stage, folder: string) {
  const { gossip } = stage.node(0)
  assert.ok(gossip)
  const [told, lines]: [string[], string[]] = [[], []]
  const elections = new Elections({
    clusterId: CLUSTER_ID,
    sign: () => new Uint8Array(64),
    clock: { now: () => 0, wall: () => NOW * 1000, after: () => () => undefined },
    trustStore: stage.trustStoreOf(0),
    gossip,
    isInvited: false,
    folder,
    event: () => undefined,
    log: (line) => lines.push(line),
    tell: ({ kind }) => told.push(kind),
    beat: () => undefined,
    afterReading: (callback) => callback(),
  })
  return { elections, told, lines }
}

test('the vote log is written before its statements are replicated', () => {
  const folder = join(place, 'state')
  const stage = new Stage(1)
  const { elections, told, lines } = electionsOn(stage, folder)
  // A file in its place keeps the folder from being created.
  writeFileSync(folder, '')
  const statement = makeReset(hand(OPERATOR), [stage.node(0).id], NOW)
  elections.input({ kind: 'offered', statement, from: undefined })
  elections.input({ kind: 'wake' })
  assert.deepEqual(told, [])
  assert.equal(lines.filter((line) => line.includes('cannot write the vote log')).length, 1)
  rmSync(folder)
  elections.input({ kind: 'wake' })
  assert.deepEqual(told, ['hold'])
  assert.equal(readVoteFile(folder).reset?.digest, statement.digest)
})

test('a term below the last accepted one is still fenced after a restart', () => {
  const folder = join(place, 'obeyed')
  const stage = new Stage(3)
  const obeyed = new Map([['mesh', { term: 5, candidate: stage.node(1).id }]])
  writeVoteFile(folder, { links: [], ballots: new Map(), obeyed })
  const coordinator = stage.node(2).id
  const tenure = { role: 'mesh', term: 4, coordinator, since: 0, reason: 'vacant' } as const
  const body = { ...tenure, genesis: NONE, version: 1, votes: [] }
  const signer = { clusterId: CLUSTER_ID, sign: () => new Uint8Array(64) }
  const old = makeStatement('mandate', body, signer, crypto)
  const { elections } = electionsOn(stage, folder)
  assert.deepEqual(elections.judge(old, coordinator), { kind: 'fenced', term: 5 })
})

test('a member with only later protocol versions counts as absent in elections', () => {
  const stage = new Stage(3)
  const later = stage.node(3)
  const record = recordOf(stage.world, later, { protocol: { lowest: 2, highest: 3 } })
  stage.offers(stage.world.cluster.credentials.admit(later.id), record)
  stage.pass(1000)
  const { elections } = electionsOn(stage, join(place, 'versions'))
  elections.start()
  const ids = [0, 1, 2].map((index) => stage.node(index).id)
  assert.deepEqual(elections.newcomers().toSorted(), ids.toSorted())
})

test('elections learn from its details that a member is on wifi', () => {
  const stage = new Stage(3)
  const { gossip, id: wireless } = stage.node(0)
  assert.ok(gossip)
  const cpu = { architecture: 'x86_64' }
  gossip.latestDetailsOf = ({ id }) => Buffer.from(JSON.stringify({ cpu, wifi: id === wireless }))
  const { elections } = electionsOn(stage, join(place, 'tiers'))
  const slower: string[] = []
  elections.input = (input) => {
    if (input.kind !== 'peers') return
    slower.push(...input.peers.filter(({ tier = 0 }) => tier > 0).map(({ id }) => id))
  }
  elections.start()
  assert.deepEqual(slower, [wireless])
})

test('a handover to a node that cannot take the role is refused with a reason', () => {
  const stage = new Stage(3)
  const { elections } = electionsOn(stage, join(place, 'moving'))
  const [, well, gone] = [0, 1, 2].map((index) => stage.node(index))
  assert.ok(well !== undefined && gone !== undefined)
  stage.world.kill(gone)
  stage.pass(30_000)
  assert.match(elections.move('mesh', gone.id) ?? '', /is dead and cannot take mesh$/)
  assert.equal(elections.move('mesh', well.id), 'mesh has no coordinator')
  stage.trustStoreOf(0).mayCoordinate = () => false
  assert.match(elections.move('mesh', well.id) ?? '', /may not coordinate/)
})

test.run()
