// Goal: members give one another blobs, whole and right or not at all, and none fills the disk of
// another. Method: wires to a gate's socket, as relays open them; one large blob goes by sshd.
import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Blobs, type BlobsOptions } from '../../../agent/src/cluster/blobs/store.ts'
import {
  answerBlobs,
  fetchBlob,
  type Ours,
  sendBlob,
} from '../../../agent/src/cluster/blobs/transfer.ts'
import type { Mux } from '../../../agent/src/cluster/gate/mux.ts'
import type { GateStream, Head } from '../../../agent/src/cluster/gate/stream.ts'
import { shortOf } from '../../../agent/src/cluster/protocol/encoding/node-id.ts'
import { systemClock } from '../../../agent/src/shared/sys/clock.ts'
import { suite } from '../../harness.ts'
import { memberAt, openRoom, type Room, type TestGate, wireTo } from '../gate/gates.ts'

const test = suite('cluster/blobs/store')

const KIB = 1024
const MEMBER = memberAt(52).member.id
const OTHER = memberAt(53).member.id

let room: Room
let near: TestGate
let far: TestGate
let member: Mux
let other: Mux
let folder: string
let blobs: Blobs
let ours: Ours
const needed = new Set<string>()

test.before(async () => {
  room = await openRoom(51, 52, 53)
  folder = mkdtempSync(join(tmpdir(), 'cluster-os-blobs-'))
  ;[far, near] = [await room.gate(51), await room.gate(52)]
  blobs = make('far', { maxBytes: 1000 * KIB, maxBytesEach: 600 * KIB })
  answerBlobs(far.gate.calls, blobs, systemClock)
  const own = make('near', { maxBytes: 2 ** 30, maxBytesEach: 2 ** 30 })
  ours = { self: MEMBER, peers: near.gate.peers, blobs: own, clock: systemClock }
  ;[member, other] = [await wireTo(far, MEMBER), await wireTo(far, OTHER)]
})

test.after(async () => {
  for (const wire of [member, other]) wire.close()
  await room.close()
  rmSync(folder, { recursive: true })
})

const isNeeded = (digest: string): boolean => needed.has(digest)

function make(name: string, bounds: Pick<BlobsOptions, 'maxBytes' | 'maxBytesEach'>): Blobs {
  return new Blobs({ folder: join(folder, name), clock: systemClock, isNeeded, ...bounds })
}

const digestOf = (bytes: Buffer): string => createHash('sha256').update(bytes).digest('hex')

/** Bytes that no other call gives. */
function fresh(kibibytes: number): Buffer {
  made++
  return Buffer.alloc(kibibytes * KIB, `blob ${made};`)
}
let made = 0

/** Uploads the bytes, and returns the outcome. */
async function put(wire: Mux, bytes: Buffer, ask: Head = {}): Promise<string> {
  const lane = wire.open({ kind: 'put', sha256: digestOf(bytes), bytes: bytes.length, ...ask })
  try {
    const { from } = await lane.answer
    lane.end(bytes.subarray(Number(from)))
    await read(lane)
    return 'kept'
  } catch (error) {
    return (error as { reason?: string }).reason ?? String(error)
  }
}

async function get(wire: Mux, digest: unknown, from?: unknown): Promise<Buffer> {
  const lane = wire.open({ kind: 'get', sha256: digest, from }).end()
  await lane.answer
  return read(lane)
}

async function read(lane: GateStream): Promise<Buffer> {
  const chunks: Buffer[] = []
  for await (const chunk of lane) chunks.push(chunk)
  return Buffer.concat(chunks)
}

test('what one member has put another gets, whole or from where it is wanted', async () => {
  const bytes = fresh(100)
  assert.equal(await put(member, bytes), 'kept')
  assert.ok((await get(other, digestOf(bytes))).equals(bytes))
  assert.ok((await get(other, digestOf(bytes), 99 * KIB)).equals(bytes.subarray(99 * KIB)))
  assert.equal(await put(other, bytes), 'kept')
})

test('a put that was broken off goes on where it was', async () => {
  const bytes = fresh(200)
  const ask = { kind: 'put', sha256: digestOf(bytes), bytes: bytes.length }
  const broken = await wireTo(far, OTHER)
  const lane = broken.open(ask)
  await lane.answer
  await new Promise((resolve) => lane.write(bytes.subarray(0, 150 * KIB), resolve))
  const part = join(folder, 'far', shortOf(OTHER), `${ask.sha256}.part`)
  while (readFileSync(part).length < 150 * KIB) await new Promise(setImmediate)
  broken.close()
  let from: unknown
  for (let said = 'busy'; said === 'busy';) {
    const again = other.open(ask)
    said = await again.answer.then(
      (head) => {
        from = head['from']
        again.end(bytes.subarray(Number(from)))
        return 'open'
      },
      ({ reason }: { reason: string }) => reason,
    )
    if (said === 'open') await read(again)
  }
  assert.equal(from, 150 * KIB)
  assert.ok((await get(member, ask.sha256)).equals(bytes))
})

const PATHS = ['../../../etc/passwd', '/etc/passwd', '', '.', 'A'.repeat(64), `${'a'.repeat(63)}/`]

/** What a member puts that is none, and what becomes of it. */
const REFUSED: readonly [string, string, () => Promise<string>][] = [
  ['bytes of another digest', 'digest', () => put(member, fresh(1), { sha256: 'a'.repeat(64) })],
  ['more bytes than it said', 'size', () => put(member, fresh(2), { bytes: KIB })],
  ['fewer bytes than it said', 'size', () => put(member, fresh(2), { bytes: 3 * KIB })],
  ['no number of bytes', 'size', () => put(member, fresh(1), { bytes: 'many' })],
  ['less than nothing', 'size', () => put(member, fresh(1), { bytes: -1 })],
  ['2^60 bytes', 'size', () => put(member, fresh(1), { bytes: 2 ** 60 })],
  ['more than its quota', 'quota', () => put(member, fresh(601))],
  ...PATHS.map((path): [string, string, () => Promise<string>] => [
    `a blob by the name ${JSON.stringify(path)}`,
    'digest',
    () => put(member, fresh(1), { sha256: path }),
  ]),
]

for (const [what, reason, act] of REFUSED) {
  test(`a member that puts ${what} is refused, and nothing of it counts`, async () => {
    const before = blobs.bytes
    assert.equal(await act(), reason)
    assert.ok(blobs.bytes - before <= 3 * KIB)
    assert.equal(blobs.has('a'.repeat(64)), false)
  })
}

test('a blob is asked for by its digest only', async () => {
  for (const path of PATHS) await assert.rejects(get(member, path), { reason: 'digest' })
  await assert.rejects(get(member, 'b'.repeat(64)), { reason: 'missing' })
  await assert.rejects(get(member, digestOf(fresh(1)), -1), { reason: 'size' })
})

test('the oldest that a member brought goes for its newest, and what is needed stays', async () => {
  const [first, second, third] = [fresh(250), fresh(250), fresh(250)]
  needed.add(digestOf(first))
  for (const bytes of [first, second, third]) assert.equal(await put(member, bytes), 'kept')
  assert.deepEqual(
    [first, second, third].map((bytes) => blobs.has(digestOf(bytes))),
    [true, false, true],
  )
  needed.add(digestOf(third))
  assert.equal(await put(member, fresh(250)), 'quota')
  needed.clear()
})

test('of all members together there is no more than the bound, whoever brings it', async () => {
  for (let count = 0; count < 12; count++) {
    assert.equal(await put(count % 2 === 0 ? member : other, fresh(150)), 'kept')
    assert.ok(blobs.bytes <= 1000 * KIB)
  }
  const found = readdirSync(join(folder, 'far'), { recursive: true, withFileTypes: true })
  const lengths = found
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => readFileSync(join(parentPath, name)).length)
  assert.ok(lengths.reduce((sum, length) => sum + length, 0) <= 1000 * KIB)
})

test('a store that restarts knows what it has', async () => {
  const bytes = fresh(10)
  assert.equal(await put(member, bytes), 'kept')
  const again = make('far', { maxBytes: 1000 * KIB, maxBytesEach: 600 * KIB })
  // Of what is not whole only what is there.
  assert.ok(again.bytes <= blobs.bytes && again.bytes > 0)
  assert.ok(again.has(digestOf(bytes)))
})

test('a large blob goes to another node by sshd and comes back, and no byte is another', async () => {
  const large = make('large', { maxBytes: 2 ** 30, maxBytesEach: 2 ** 30 })
  const back = { ...ours, blobs: make('back', { maxBytes: 2 ** 30, maxBytesEach: 2 ** 30 }) }
  const third = await room.gate(53)
  answerBlobs(third.gate.calls, large, systemClock)
  const bytes = Buffer.alloc(24 * KIB * KIB)
  for (let at = 0; at < bytes.length; at += 4) bytes.writeUInt32LE(at, at)
  const digest = digestOf(bytes)
  const draft = await ours.blobs.draft(MEMBER, digest, bytes.length)
  await draft.write(bytes)
  await draft.finish()
  await sendBlob(ours, OTHER, digest)
  await assert.rejects(fetchBlob(back, OTHER, digest, bytes.length - 1), /it is too long/)
  await fetchBlob(back, OTHER, digest, bytes.length)
  assert.ok(readFileSync(join(folder, 'back', shortOf(MEMBER), digest)).equals(bytes))
  await sendBlob(ours, OTHER, digest)
})

test('what lies in the folder by another name is no blob', async () => {
  writeFileSync(join(folder, 'far', shortOf(MEMBER), 'notes'), 'x')
  const again = make('far', { maxBytes: 1000 * KIB, maxBytesEach: 600 * KIB })
  assert.equal(again.has('notes'), false)
  assert.ok(existsSync(join(folder, 'far', shortOf(MEMBER), 'notes')))
})

test.run()
