// Goal: a spoofed, replayed or revoked handshake gets 0 bytes in reply, counted at its source
// address. Method: the simulator, with captured datagrams, and hellos and beacons from an attacker
// who knows the discovery secret.
import assert from 'node:assert/strict'
import { Sessions } from '../../../agent/src/cluster/gossip/join/sessions.ts'
import { openHeader } from '../../../agent/src/cluster/protocol/datagram.ts'
import { isRefused } from '../../../agent/src/cluster/protocol/encoding/decode-error.ts'
import { keyOf } from '../../../agent/src/cluster/protocol/encoding/node-id.ts'
import type { HandshakeMessage } from '../../../agent/src/cluster/protocol/hello.ts'
import { type BeaconMessage, encodeMessages } from '../../../agent/src/cluster/protocol/message.ts'
import { tagKey } from '../../../agent/src/cluster/protocol/session-keys.ts'
import type { Statement } from '../../../agent/src/cluster/protocol/statement.ts'
import { suite } from '../../harness.ts'
import { simSuite } from '../sim/suite.ts'
import { World } from '../sim/world.ts'
import { certificateOf, Mouth, recordOf, revocationOf, rewritten, secretOf } from './forge.ts'
import { type Captured, STRANGER, Stage } from './stage.ts'

const test = suite('cluster/gossip/hellos')

/** A hello crafted by an attacker who knows the discovery secret. */
interface Hello {
  readonly statements?: readonly Statement[]
  readonly salt?: Uint8Array
  readonly message?: Partial<HandshakeMessage>
}

const own = (stage: Stage) => recordOf(stage.world, stage.node(3))
const salt = (stage: Stage) => own(stage).body.salt
const withCredentials = (stage: Stage) => [own(stage), certificateOf(stage.world, stage.node(3).id)]

const HELLOS: readonly [what: string, hello: (stage: Stage) => Hello][] = [
  ['that was sent to another', (stage) => ({ message: { sentTo: stage.node(1).address } })],
  [
    'that was sent to nobody',
    () => ({ message: { sentTo: { family: 4, host: '0.0.0.0', port: 4665 } } }),
  ],
  [
    'that was sent to another port',
    (stage) => ({ message: { sentTo: { ...stage.node(0).address, port: 1 } } }),
  ],
  [
    'that answers what nobody asked',
    (stage) => ({
      statements: withCredentials(stage),
      message: { wantsAnswer: false, isAnswer: true, echo: salt(stage) },
    }),
  ],
  [
    'that answers another process',
    (stage) => ({
      statements: withCredentials(stage),
      message: { wantsAnswer: false, isAnswer: true, echo: secretOf('x').slice(0, 16) },
    }),
  ],
  ['without a statement', () => ({ statements: [] })],
  [
    'that begins with a certificate',
    (stage) => ({ statements: [certificateOf(stage.world, stage.node(3).id), own(stage)] }),
  ],
  [
    'by another process than its record',
    () => ({ salt: secretOf('another process').slice(0, 16) }),
  ],
  [
    'whose record another has signed',
    (stage) => ({ statements: [recordOf(stage.world, stage.node(3), {}, secretOf('x'))] }),
  ],
  [
    'whose record is of another cluster',
    (stage) => ({ statements: [recordOf(new World({ seed: 77, nodes: 1 }), stage.node(3))] }),
  ],
  [
    'whose record is void',
    (stage) => {
      const { seed } = stage.node(3).machine
      return { statements: [rewritten(stage.world, own(stage), seed, (body) => body.with(34, 9))] }
    },
  ],
  [
    'with a void statement behind its record',
    (stage) => {
      const { admissionSecret } = stage.world.cluster.credentials
      const good = certificateOf(stage.world, stage.node(3).id)
      return {
        statements: [
          own(stage),
          rewritten(stage.world, good, admissionSecret, (body) => body.with(64, 7)),
        ],
      }
    },
  ],
]

for (const [what, hello] of HELLOS) {
  test(`a hello ${what} gets no reply`, () => {
    const stage = new Stage()
    const { statements = [own(stage)], message = {}, ...rest } = hello(stage)
    assert.equal(stage.saysHello(statements, rest.salt ?? salt(stage), message), 0)
    assert.equal(stage.node(0).gossip?.memberTable.get(stage.node(3).id), undefined)
  })
}

test('the reply to a holder of the discovery secret is no larger than its hello', () => {
  const stage = new Stage()
  const answered = stage.saysHello([own(stage)], salt(stage))
  assert.ok(answered > 0 && answered <= 1200, `${answered} bytes`)
})

test('a hello must fill its datagram to be answered', () => {
  const stage = new Stage()
  const mouth = new Mouth(stage.world, salt(stage))
  const asking = encodeMessages([
    {
      type: 'hello',
      wantsAnswer: true,
      isAnswer: false,
      sentTo: stage.node(0).address,
      echo: new Uint8Array(16),
      statements: [own(stage)],
    },
  ])
  const shorter = [1153, 1000, 400].map((length) => mouth.whisper(asking.slice(0, length)))
  assert.equal(stage.answerTo(shorter, stage.node(0), stage.node(3).address), 0)
})

test('one hello sent twice is answered once', () => {
  const stage = new Stage()
  const mouth = new Mouth(stage.world, salt(stage))
  const bytes = mouth.hello({ sentTo: stage.node(0).address, statements: [own(stage)] })
  const once = stage.answerTo([bytes], stage.node(0), stage.node(3).address)
  assert.ok(once > 0)
  assert.equal(stage.answerTo([bytes, bytes], stage.node(0), stage.node(3).address), 0)
})

test('a hello from a revoked node gets no reply', () => {
  const stage = new Stage()
  const target = { kind: 'node', key: keyOf(stage.node(3).id) } as const
  stage.brings(revocationOf(stage.world, stage.world.cluster.credentials.operatorSecret, target))
  assert.equal(stage.saysHello([own(stage)], salt(stage)), 0)
})

// A spoofed source address must not direct traffic at a third party.

test('a hello from a known boot is answered only at an address in its record', () => {
  const stage = new Stage()
  const credentials = [own(stage), certificateOf(stage.world, stage.node(3).id)]
  assert.ok(stage.saysHello(credentials, salt(stage)) > 0)
  assert.equal(stage.saysHello(credentials, salt(stage), {}, STRANGER), 0)
})

test("a hello from a member's earlier boot gets no reply", () => {
  const stage = new Stage()
  const certificate = certificateOf(stage.world, stage.node(3).id)
  const [older, newer] = [1, 2].map((boot) =>
    recordOf(stage.world, stage.node(3), { boot, addresses: [stage.node(3).address] }),
  )
  assert.ok(older && newer)
  assert.ok(stage.saysHello([newer, certificate], salt(stage)) > 0)
  assert.equal(stage.saysHello([older, certificate], salt(stage), {}, STRANGER), 0)
})

const BEACONS: readonly [what: string, beacon: (stage: Stage) => Partial<BeaconMessage>][] = [
  ['of a source that it does not name', (stage) => ({ addresses: [stage.node(3).address] })],
  ['that names no source', () => ({ addresses: [] })],
  ['that names its source with another port', () => ({ addresses: [{ ...STRANGER, port: 99 }] })],
  [
    'of the receiver itself, from elsewhere',
    (stage) => ({ nodeId: stage.node(0).id, addresses: [stage.node(0).address] }),
  ],
]

for (const asksAnswer of [true, false]) {
  for (const [what, beacon] of BEACONS) {
    test(`a beacon ${what} gets no reply, ${asksAnswer ? 'asked' : 'unasked'}`, () => {
      const stage = new Stage()
      const mouth = new Mouth(stage.world, salt(stage))
      const message = {
        type: 'beacon',
        asksAnswer,
        nodeId: stage.node(3).id,
        boot: 1,
        addresses: [],
        ...beacon(stage),
      }
      const bytes = mouth.whisper(encodeMessages([message as BeaconMessage]))
      assert.equal(stage.answerTo([bytes]), 0)
    })
  }
}

test('a beacon from a revoked node gets no reply', () => {
  const stage = new Stage()
  const { id, address } = stage.node(3)
  const target = { kind: 'node', key: keyOf(id) } as const
  stage.brings(revocationOf(stage.world, stage.world.cluster.credentials.operatorSecret, target))
  const message = {
    type: 'beacon',
    asksAnswer: true,
    nodeId: id,
    boot: 1,
    addresses: [address],
  } as const
  const bytes = new Mouth(stage.world, salt(stage)).whisper(encodeMessages([message]))
  assert.equal(stage.answerTo([bytes], stage.node(0), address), 0)
})

// Replayed datagrams.

const isOf =
  (form: number) =>
  ({ bytes }: Captured): boolean =>
    bytes[9] === form

for (const [what, form] of [
  ['a hello or beacon', 2],
  ['a ping, an ack or news', 1],
] as const) {
  for (const ms of [1000, 60_000]) {
    test(`${what} replayed ${ms / 1000} s later from any address has no effect`, () => {
      const stage = new Stage()
      const captured = stage.captured.filter(isOf(form)).slice(-200)
      stage.pass(ms)
      const view = stage.node(0).gossip?.view
      for (const { from, bytes } of captured) stage.world.inject(from.address, stage.node(0), bytes)
      const mine = captured.filter(({ to }) => to.host === stage.node(0).address.host)
      assert.ok(mine.length > 0)
      assert.equal(stage.answerTo(captured.map(({ bytes }) => bytes)), 0)
      assert.equal(stage.node(0).gossip?.view, view)
      // An accepted replay would redirect the member's traffic to the replay's source.
      for (const index of [1, 2]) {
        const via = stage.node(0).gossip?.memberTable.get(stage.node(index).id)?.via
        assert.notEqual(via?.host, STRANGER.host)
      }
    })
  }
}

test('a replayed join gets no reply and does not revive the dead node', () => {
  const stage = new Stage()
  stage.world.start(stage.node(3))
  stage.pass(5000)
  const join = stage.captured.filter(({ from, bytes }) => from === stage.node(3) && bytes[9] === 2)
  stage.world.kill(stage.node(3))
  stage.pass(20_000)
  assert.equal(stage.listed(0), 3)
  for (const to of [0, 1, 2]) {
    assert.equal(
      stage.answerTo(
        join.map(({ bytes }) => bytes),
        stage.node(to),
      ),
      0,
    )
  }
  assert.equal(stage.listed(0), 3)
})

test("an outsider's answers to captured datagrams do not admit it", () => {
  const stage = new Stage()
  stage.world.start(stage.node(3))
  stage.pass(5)
  const hellos = stage.captured.filter(isOf(2)).slice(-50)
  for (const { bytes } of hellos) {
    // Forged bytes after a valid header, and a forged header before valid bytes.
    for (const at of [10, 30, 60]) {
      const forged = bytes.slice()
      forged.fill(0xa5, at, at + 16)
      stage.world.inject(STRANGER, stage.node(3), forged)
    }
  }
  stage.pass(5000)
  assert.equal(stage.listed(3), 4)
  assert.equal(
    stage.answerTo(
      hellos.map(({ bytes }) => bytes),
      stage.node(3),
    ),
    0,
  )
})

test('a datagram of the previous key epoch is accepted for one minute only', () => {
  const { world } = new Stage()
  const [ada, bob] = [world.node(0), world.node(1)]
  const { clusterId, discoverySecret } = world.cluster
  const tag = tagKey(discoverySecret, clusterId, simSuite)
  const [mine, theirs] = [ada, bob].map(({ machine, id, gossip }) => {
    const { salt: drawn } = gossip?.record.body ?? {}
    assert.ok(drawn)
    const { gossipSecret } = machine
    const keys = { clusterId, nodeId: id, gossipSecret, salt: drawn, tagKey: tag }
    return new Sessions(keys, simSuite, 0)
  })
  const [adaRecord, bobRecord] = [ada, bob].map(({ gossip }) => gossip?.record)
  assert.ok(mine && theirs && adaRecord && bobRecord)
  const sent = (nowMs: number) => mine.seal(bobRecord, new Uint8Array([1]), nowMs) as Uint8Array
  const opened = (bytes: Uint8Array, nowMs: number) => {
    const header = openHeader(bytes, tag, simSuite)
    assert.ok(!isRefused(header))
    const plain = theirs.open(adaRecord, header, nowMs)
    return typeof plain === 'string' ? plain : 'taken'
  }
  const day = 24 * 3_600_000
  const [first, kept, later] = [sent(0), sent(1), sent(2)]
  assert.equal(opened(first, 10), 'taken')
  assert.equal(opened(first, 20), 'replay')
  assert.equal(opened(sent(day + 1), day + 2), 'taken')
  assert.equal(opened(kept, day + 30_000), 'taken')
  assert.equal(opened(kept, day + 30_000), 'replay')
  assert.equal(opened(later, day + 61_000), 'epoch')
  assert.equal(opened(first, 9 * day), 'epoch')
  // A node that slept for days accepts the current epoch, but not the ones that it missed.
  const missed = sent(2 * day + 2)
  assert.equal(opened(sent(4 * day + 4), 4 * day + 5), 'taken')
  assert.equal(opened(missed, 4 * day + 6), 'epoch')
})

// Malformed datagrams and floods.

test('oversized datagrams get no reply, even with a valid header', () => {
  const stage = new Stage()
  const [sample] = stage.captured.filter(isOf(1)).toReversed()
  assert.ok(sample)
  const long = [1201, 1280, 1500, 9000, 65_507].map((length) => {
    const bytes = new Uint8Array(length)
    bytes.set(sample.bytes)
    return bytes
  })
  const before = stage.ignored(0, 'length')
  assert.equal(stage.answerTo(long), 0)
  assert.equal(stage.ignored(0, 'length'), before + long.length)
})

test('empty datagrams get no reply', () => {
  const stage = new Stage()
  const nothing = Array.from({ length: 100 }, () => new Uint8Array(0))
  assert.equal(stage.answerTo(nothing), 0)
})

test('a node joins normally under ten thousand foreign datagrams a second', () => {
  const stage = new Stage()
  stage.world.start(stage.node(3))
  let sent = 0
  for (let ms = 0; ms < 3000; ms += 10) {
    for (let index = 0; index < 100; index++) {
      const junk = new Uint8Array(60).fill(index)
      junk.set([1, ms & 0xff, index], 0)
      junk[9] = 1 + (index % 2)
      for (const node of [stage.node(0), stage.node(3)]) stage.world.inject(STRANGER, node, junk)
      sent++
    }
    stage.pass(10)
  }
  assert.equal(sent, 30_000)
  for (const index of [0, 1, 2, 3]) assert.equal(stage.listed(index), 4)
  assert.equal(stage.answerTo([]), 0)
})

test.run()
