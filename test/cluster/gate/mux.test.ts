// Goal: streams share a connection without blocking each other, and a protocol violation only
// closes it. Method: both ends in one process over small buffers, and hand-written frames.
import assert from 'node:assert/strict'
import { duplexPair } from 'node:stream'
import { type FrameKind, frameHeader, MAX_PAYLOAD } from '../../../agent/src/cluster/gate/frames.ts'
import { MAX_STREAMS, Mux } from '../../../agent/src/cluster/gate/mux.ts'
import {
  GateRefusal,
  type GateStream,
  type Head,
  WINDOW_BYTES,
} from '../../../agent/src/cluster/gate/stream.ts'
import { systemClock } from '../../../agent/src/shared/sys/clock.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/gate/mux')

interface Pair {
  readonly client: Mux
  readonly server: Mux
  /** The client's end of the connection, for writing raw frames. */
  readonly wire: NodeJS.WritableStream
  /** The violation for which the server closed the connection. */
  readonly broken: Promise<string | undefined>
}

function pair(onOpen: (ask: Head, lane: GateStream) => void): Pair {
  const [near, far] = duplexPair()
  const { promise, resolve } = Promise.withResolvers<string | undefined>()
  const clock = systemClock
  const server = new Mux({ input: far, output: far }, { clock, onOpen, onClose: resolve })
  const client = new Mux({ input: near, output: near }, { clock, onClose: () => undefined })
  return { client, server, wire: near, broken: promise }
}

function echo(_ask: Head, lane: GateStream): void {
  lane.begin({ echo: true })
  lane.pipe(lane)
}

async function all(lane: GateStream): Promise<Buffer> {
  const chunks: Buffer[] = []
  for await (const chunk of lane) chunks.push(chunk)
  return Buffer.concat(chunks)
}

test('data arrives complete and in order on the maximum number of streams', async () => {
  const { client } = pair(echo)
  const sent = Array.from({ length: MAX_STREAMS }, (_, at) =>
    Buffer.from(Uint8Array.from({ length: 700_000 }, (__, byte) => (byte * 7 + at) % 251)),
  )
  const came = await Promise.all(sent.map((bytes) => all(client.open({}).end(bytes))))
  for (const [at, bytes] of came.entries()) assert.ok(bytes.equals(sent[at] as Buffer), `${at}`)
  client.close()
})

test('waiting for room leaves no listener behind', async () => {
  const { client } = pair((_, lane) => lane.resume())
  const lane = client.open({})
  const before = lane.listenerCount('close')
  for (let round = 0; round < 3; round++) {
    assert.equal(lane.write(Buffer.alloc(2 * WINDOW_BYTES)), false)
    await lane.drained()
  }
  assert.equal(lane.listenerCount('close'), before)
  lane.on('error', () => undefined)
  client.close()
})

test('a half-closed side still receives the response', async () => {
  const { client } = pair((_, lane) => {
    lane.begin({})
    lane.resume().once('end', () => lane.end('late'))
  })
  assert.equal(String(await all(client.open({}).end())), 'late')
  client.close()
})

test('a truncated request fails, and a complete one is answered', async () => {
  const ends: string[] = []
  const { wire } = pair((ask, lane) => {
    const name = String(ask['name'])
    lane.on('error', ({ message }) => ends.push(`${name} ${message}`))
    lane.resume().once('end', () => ends.push(`${name} whole`))
  })
  wire.write(frame('open', 1, '{"name":"half"}'))
  wire.write(Buffer.concat([frame('open', 2, '{"name":"all"}'), frame('end', 2)]))
  wire.end()
  while (ends.length < 2) await new Promise(setImmediate)
  assert.deepEqual(ends.toSorted(), ['all whole', 'half the connection has ended'])
})

test('a stalled reader blocks only its own stream, and gets at most one window', async () => {
  let written = 0
  const { client } = pair((ask, lane) => {
    lane.begin({})
    if (ask['endless'] !== true) return void lane.end('quick')
    const more = (): void => {
      if (lane.destroyed) return
      written += MAX_PAYLOAD
      lane.write(Buffer.alloc(MAX_PAYLOAD), more)
    }
    more()
  })
  const slow = client.open({ endless: true })
  await slow.answer
  assert.equal(String(await all(client.open({}).end())), 'quick')
  assert.ok(written <= WINDOW_BYTES + 2 * MAX_PAYLOAD, `${written}`)
  client.close()
})

test('a refusal carries its reason, and later requests are still answered', async () => {
  const { client } = pair((ask, lane) => {
    if (ask['no'] === true) lane.refuse({ refused: 'quota', message: 'no room' })
    else echo(ask, lane)
  })
  const lane = client.open({ no: true })
  const refusal = { name: 'GateRefusal', reason: 'quota', message: 'no room' }
  await assert.rejects(lane.answer, refusal)
  await assert.rejects(all(lane), refusal)
  assert.equal(String(await all(client.open({}).end('on'))), 'on')
  client.close()
})

test('a request beyond the stream limit is refused, and the others continue', async () => {
  const { client } = pair((_, lane) => lane.begin({}))
  const lanes = Array.from({ length: MAX_STREAMS + 1 }, () => client.open({}))
  await assert.rejects(lanes.at(-1)?.answer as Promise<Head>, { reason: 'busy' })
  await Promise.all(lanes.slice(0, -1).map(({ answer }) => answer))
  client.close()
})

test('closing the connection ends all streams and leaves no caller waiting', async () => {
  const { client, server } = pair((_, lane) => lane.begin({}))
  const lane = client.open({})
  await lane.answer
  server.close()
  await assert.rejects(all(lane), GateRefusal)
  await assert.rejects(client.open({}).answer, { reason: 'gone' })
})

const frame = (kind: FrameKind, stream: number, payload = ''): Buffer =>
  Buffer.concat([frameHeader(kind, stream, payload.length), Buffer.from(payload)])
const raw = (...bytes: number[]): Buffer => Buffer.from(bytes)
const data = frame('data', 1, 'x'.repeat(MAX_PAYLOAD))
const endless = Array.from({ length: WINDOW_BYTES / MAX_PAYLOAD + 1 }, () => data)

/** Client input, and the protocol violation that the server reports for it. */
const BROKEN: readonly [string, string, Buffer][] = [
  ['bytes that are no frame', 'frame', Buffer.from('GET / HTTP/1.1\r\n\r\n')],
  ['a frame of a kind that is none', 'frame', raw(9, 0, 0, 0, 0, 0, 0, 1)],
  ['a frame of 16 MiB', 'frame', raw(2, 255, 255, 255, 0, 0, 0, 1)],
  ['data one byte over the bound', 'frame', raw(2, 1, 0, 1, 0, 0, 0, 1)],
  ['a question one byte over the bound', 'frame', raw(0, 0, 64, 1, 0, 0, 0, 1)],
  ['empty data, which could go on for ever', 'frame', raw(2, 0, 0, 0, 0, 0, 0, 1)],
  ['a frame of no lane', 'frame', raw(3, 0, 0, 0, 0, 0, 0, 0)],
  ['data of a lane that was never opened', 'unopened', frame('data', 5, 'x')],
  ['a lane opened twice', 'open', Buffer.concat([frame('open', 1, '{}'), frame('open', 1, '{}')])],
  ['a question that is no JSON', 'open', frame('open', 1, '{"kind":')],
  ['a question that is a list', 'open', frame('open', 1, '[]')],
  ['an answer of its own', 'head', Buffer.concat([frame('open', 1, '{}'), frame('head', 1, '{}')])],
  ['more than its window', 'window', Buffer.concat([frame('open', 1, '{}'), ...endless])],
  [
    'data after its end',
    'end',
    Buffer.concat([frame('open', 1, '{}'), frame('end', 1), frame('end', 1)]),
  ],
  [
    'credit for more than a window',
    'credit',
    Buffer.concat([frame('open', 1, '{}'), frame('credit', 1, '\x7f\x00\x00\x00')]),
  ],
]

for (const [what, rule, bytes] of BROKEN) {
  test(`the server closes the connection on ${what}`, async () => {
    const { wire, broken, client } = pair((_, lane) => lane.begin({}))
    wire.write(bytes)
    assert.equal(await broken, rule)
    client.close()
  })
}

test('endless data for a closed stream ends the connection', async () => {
  const { wire, broken, client } = pair((_, lane) => lane.refuse({ refused: 'unknown' }))
  await assert.rejects(client.open({}).answer, { reason: 'unknown' })
  for (let count = 0; count < 64; count++) wire.write(data)
  assert.equal(await broken, 'stray')
  client.close()
})

test.run()
