// A service's state reaches two standbys, and the next leader finds the newest or says why it
// cannot. Real gates with an sshd each, on loopback.
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { Replication } from '../../../agent/src/cluster/leader/replication.ts'
import { MAX_SNAPSHOT_BYTES } from '../../../agent/src/cluster/leader/snapshots.ts'
import { answerState, Standby } from '../../../agent/src/cluster/leader/standby.ts'
import type { NodeId } from '../../../agent/src/cluster/protocol/encoding/node-id.ts'
import { systemClock } from '../../../agent/src/shared/sys/clock.ts'
import { suite } from '../../harness.ts'
import { seed } from '../../seed.ts'
import { openRoom, type Room } from '../gate/gates.ts'

const test = suite('cluster/leader/replication')

interface Node {
  readonly id: NodeId
  readonly folder: string
  readonly standby: Standby
  readonly replication: Replication
}

const PLACES = [11, 12, 13, 14, 15]
let room: Room
let top: string
let nodes: [Node, Node, Node, Node, Node]
let down: Node[]
let revoked: Node[]
let term: number
let wallMs = 1_000_000
let freeBytes: number
let logged: string[]

const present = (): NodeId[] => nodes.filter((node) => !down.includes(node)).map(({ id }) => id)

type Gate = Awaited<ReturnType<Room['gate']>>
let gates: Gate[]

async function openGate(place: number, at: number): Promise<Gate> {
  const opened = await room.gate(place, { judge: () => undefined })
  answerState(
    opened.gate.calls,
    () => nodes[at]?.standby,
    () => undefined,
  )
  return opened
}

function makeNode({ gate, member }: Gate): Node {
  const folder = join(mkdtempSync(join(top, 'node')), 'state')
  const standby = new Standby(folder, () => freeBytes)
  const replication = new Replication({
    // No answer is ever too late, however busy the machine is.
    clock: { ...systemClock, after: () => () => undefined, wall: () => wallMs },
    self: member.id,
    peers: gate.peers,
    standby,
    log: (line) => logged.push(line),
    onChange: () => undefined,
    guardFailure: () => undefined,
    token: () => ({ role: 'web', term, coordinator: member.id, certificate: '' }),
    present,
    candidates: present,
    // Not the first two, so that the state and the voters can fail apart.
    voters: () => nodes.slice(2).map(({ id }) => id),
    isRevoked: (id) => revoked.some((node) => node.id === id),
    nameOf: (id) => `node${nodes.findIndex((node) => node.id === id)}`,
  })
  return { id: member.id, folder, standby, replication }
}

/** As the guard does. */
async function save({ folder, replication }: Node, content: string | Buffer): Promise<void> {
  mkdirSync(folder, { recursive: true })
  writeFileSync(join(folder, 'taken'), content)
  await replication.replicate()
}

async function takeOver(node: Node): Promise<string | undefined> {
  term++
  const file = await node.replication.prepare()
  return file && readFileSync(file, 'utf8')
}

/** With empty disks, but for a first state from node0. */
async function startOver(): Promise<void> {
  ;[down, revoked, term, freeBytes, logged] = [[], [], 0, 2 ** 40, []]
  nodes = gates.map(makeNode) as typeof nodes
  assert.equal(await takeOver(nodes[0]), undefined)
  await save(nodes[0], 'one')
}

test.before.each(async () => {
  top = mkdtempSync(join(tmpdir(), 'replication-'))
  room = await openRoom(...PLACES)
  gates = await Promise.all(PLACES.map(openGate))
  await startOver()
})

test.after.each(async () => {
  await room.close()
  rmSync(top, { recursive: true })
})

test('a node without a copy fetches the newest, also one of several windows', async () => {
  const large = 'two'.repeat(400_000)
  await save(nodes[0], large)
  assert.deepEqual(
    nodes.map(({ standby }) => standby.snapshots.newest?.sequence),
    [2, 2, 2, undefined, undefined],
  )
  assert.equal(nodes[0].replication.copies, 3)
  assert.equal(await takeOver(nodes[0]), large)
  down = [nodes[0]]
  assert.equal(await takeOver(nodes[4]), large)
})

test('a standby that cannot store is reported, with the time of the last good snapshot', async () => {
  const [{ replication }, { folder }] = nodes
  down = nodes.slice(3)
  assert.deepEqual(replication.protection, { warnings: [], lastGood: { snapshot: 0 } })
  rmSync(folder, { recursive: true })
  writeFileSync(folder, '')
  wallMs += 30_000
  await save(nodes[0], 'two')
  assert.match(JSON.stringify(replication.protection), /node1 does not store/)
  assert.deepEqual(replication.protection.lastGood, { snapshot: 1000 })
})

test('a snapshot that is too large is reported once, and sent to no node', async () => {
  const [{ replication, folder }] = nodes
  writeFileSync(join(folder, 'taken'), '')
  truncateSync(join(folder, 'taken'), MAX_SNAPSHOT_BYTES + 1)
  await replication.replicate()
  wallMs += 30_000
  await replication.replicate()
  const what = 'its state has over 256 MiB, so it is not copied and cannot fail over'
  assert.deepEqual(logged, [what])
  assert.deepEqual(
    replication.protection.warnings?.map((each) => each.what),
    [what],
  )
  assert.equal(replication.copies, 1)
  await assert.rejects(takeOver(nodes[1]), /node0: GateRefusal: its state has over 256 MiB/)
  await save(nodes[0], 'small')
  assert.equal(replication.copies, 3)
  assert.deepEqual(replication.protection.warnings, [])
})

test('a standby without the space refuses a large snapshot, and still tries a small one', async () => {
  freeBytes = 0
  await save(nodes[0], 'two')
  wallMs += 30_000
  await save(nodes[0], Buffer.alloc(17 * 2 ** 20))
  assert.equal(nodes[1].standby.snapshots.newest?.sequence, 2)
  assert.match(JSON.stringify(nodes[0].replication.protection), /needs 17 MiB of free space/)
})

test('the next leader finds a last snapshot that only the former leader has kept', async () => {
  writeFileSync(join(nodes[0].folder, 'taken'), 'last')
  await nodes[0].replication.keepLast(term)
  assert.equal(await takeOver(nodes[1]), 'last')
})

test('a commit sends only what is appended, and all of it after a damaged copy', async () => {
  const base = randomBytes(100_000)
  const commit = async (text: string): Promise<string> => {
    writeFileSync(join(nodes[0].folder, 'taken'), Buffer.concat([base, Buffer.from(text)]))
    await nodes[0].replication.commit()
    const { snapshots } = nodes[1].standby
    assert.ok(snapshots.newest)
    return snapshots.pathOf(snapshots.newest)
  }
  const path = await commit('one')
  assert.deepEqual(readFileSync(await commit('two')).subarray(base.length), Buffer.from('two'))
  // Only a standby that reads its own copy can notice this.
  writeFileSync(await commit('two'), Buffer.alloc(readFileSync(path).length))
  await commit('three')
  assert.match(logged.join(), /cannot copy the state to node1/)
  assert.equal(nodes[2].standby.snapshots.newest?.sequence, 4)
})

test('a commit fails on one copy, and while too few voters know the holders', async () => {
  const commit = (text: string): Promise<void> => {
    writeFileSync(join(nodes[0].folder, 'taken'), text)
    return nodes[0].replication.commit()
  }
  down = nodes.slice(1)
  await assert.rejects(commit('two'), /no standby answers/)
  down = nodes.slice(3)
  await assert.rejects(commit('three'), /too few voters/)
  down = nodes.slice(4)
  await commit('four')
})

test('a damaged copy is passed over', async () => {
  down = [nodes[0]]
  const { snapshots } = nodes[1].standby
  assert.ok(snapshots.newest)
  writeFileSync(snapshots.pathOf(snapshots.newest), 'damaged')
  assert.equal(await takeOver(nodes[1]), 'one')
})

test('a former standby does not start from its old copy while the holders are down', async () => {
  down = [nodes[1]]
  await save(nodes[0], 'two')
  down = [nodes[0], nodes[2], nodes[3]]
  await assert.rejects(takeOver(nodes[1]), /waiting for a majority of the voters/)
  down = [nodes[0], nodes[2]]
  assert.equal(await takeOver(nodes[1]), 'two')
})

test('with all holders down the leader waits, until they are revoked', async () => {
  down = nodes.slice(0, 3)
  await assert.rejects(takeOver(nodes[3]), /waiting for the state on node\d, node\d, node\d/)
  revoked = down
  assert.equal(await takeOver(nodes[3]), undefined)
})

/** The nodes that are up, the next leader first, and how often the state then changes. */
type Period = [up: number[], changes: number]

/** Two of the three voters are among them, or no leader would be elected. */
const PERIOD: fc.Arbitrary<Period> = fc.tuple(
  fc
    .shuffledSubarray([0, 1, 2, 3, 4], { minLength: 2 })
    .filter((up) => up.filter((at) => at >= 2).length >= 2),
  fc.integer({ min: 0, max: 2 }),
)

async function liveThrough(periods: readonly Period[]): Promise<void> {
  await startOver()
  let [leader, state] = [nodes[0] as Node | undefined, 'one']
  for (const [up, changes] of periods) {
    down = nodes.filter((_, at) => !up.includes(at))
    if (leader === undefined || down.includes(leader)) {
      const next = nodes[up[0] ?? 0] as Node
      const found = await takeOver(next).catch((error: Error) => error)
      const hasCopy = ({ standby: { snapshots } }: Node): boolean =>
        snapshots.newest !== undefined &&
        readFileSync(snapshots.pathOf(snapshots.newest), 'utf8') === state
      if (nodes.some((node) => !down.includes(node) && hasCopy(node))) assert.equal(found, state)
      else assert.match(String(found), /waiting for the state on/)
      leader = found instanceof Error ? undefined : next
    }
    if (leader === undefined) continue
    await leader.replication.replicate()
    for (let count = 0; count < changes; count++) {
      state += '+'
      await save(leader, state)
    }
  }
}

test('in any history of deaths, a new leader starts from the last state or waits for it', () => {
  // The standbys change while the state is idle, and later only a former standby has a copy.
  const idle: Period[] = [
    [[3, 2, 1], 0],
    [[1, 4, 2, 0], 1],
    [[4, 3], 0],
  ]
  const examples: [Period[]][] = [[idle]]
  const history = fc.array(PERIOD, { minLength: 2, maxLength: 6 })
  return fc.assert(fc.property(history, liveThrough), { seed, examples, numRuns: 40 })
})

test.run()
