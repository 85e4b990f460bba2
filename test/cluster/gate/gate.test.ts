// Goal: members reach each other over one persistent connection, and only while they are members.
// Method: gates with an sshd each on loopback, called through the agent's client.
import assert from 'node:assert/strict'
import { chmodSync, readFileSync, renameSync, statSync } from 'node:fs'
import { connect, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { peerClockTimes } from '../../../agent/src/cluster/agent/control/peer-clocks.ts'
import type { Call } from '../../../agent/src/cluster/gate/handlers.ts'
import { MAX_CONNECTIONS } from '../../../agent/src/cluster/gate/server.ts'
import { SOCKET } from '../../../agent/src/cluster/gate/sshd-config.ts'
import type { GateStream } from '../../../agent/src/cluster/gate/stream.ts'
import { MAX_LEADER_LEASES } from '../../../agent/src/cluster/protocol/election.ts'
import { connectBytes } from '../../../agent/src/shared/net/unix.ts'
import { pause, systemClock } from '../../../agent/src/shared/sys/clock.ts'
import { suite } from '../../harness.ts'
import { connectAs, memberAt, openRoom, type Room, type TestGate, wireTo } from './gates.ts'

const test = suite('cluster/gate/gate')

let room: Room
let a: TestGate
let b: TestGate

test.before(async () => {
  room = await openRoom(31, 32, 33, 34, 36, 38)
  ;[a, b] = [await room.gate(31), await room.gate(32)]
  for (const { gate } of [a, b]) gate.calls.add('who', { for: 'members', answer: who })
})

test.after(async () => {
  await room.close()
})

async function who({ lane, from }: Call): Promise<void> {
  lane.begin({ from })
  for await (const chunk of lane) lane.write(chunk)
}

async function textOf(lane: GateStream): Promise<string> {
  let text = ''
  for await (const chunk of lane) text += String(chunk)
  return text
}

test('a member answers a request and knows the authenticated caller', async () => {
  const { head, lane } = await a.gate.peers.ask(b.member.id, { kind: 'who' })
  assert.deepEqual(head, { from: a.member.id })
  lane.end('over there')
  assert.equal(await textOf(lane), 'over there')
})

test('a member calls itself through the same interface', async () => {
  const { head, lane } = await a.gate.peers.ask(a.member.id, { kind: 'who' })
  assert.deepEqual(head, { from: a.member.id })
  lane.end()
  await textOf(lane)
})

test('group access to the folder and socket is restored after systemd resets it', () => {
  const modes = (): number[] =>
    [a.folder, join(a.folder, SOCKET)].map((path) => statSync(path).mode & 0o777)
  assert.deepEqual(modes(), [0o750, 0o660])
  for (const path of [a.folder, join(a.folder, SOCKET)]) chmodSync(path, 0o700)
  a.gate.shareAgain()
  assert.deepEqual(modes(), [0o750, 0o660])
})

test('a failure to share the socket is reported until it is fixed', () => {
  const socket = join(a.folder, SOCKET)
  renameSync(socket, `${socket}.away`)
  a.gate.shareAgain()
  renameSync(`${socket}.away`, socket)
  assert.match(a.gate.failure ?? '', /cannot be shared with sshd/)
  a.gate.shareAgain()
  assert.equal(a.gate.failure, undefined)
})

test('sshd is started again after a failed start', async () => {
  let starts = 0
  const weaken = (config: string): string => {
    if (++starts === 1) throw new Error('systemctl took too long')
    return config
  }
  const late = await room.gate(38, { weaken })
  const { lane } = await a.gate.peers.ask(late.member.id, { kind: 'hello' })
  lane.destroy()
  assert.deepEqual([starts, late.gate.failure], [2, undefined])
})

test('many requests share one connection', async () => {
  const nonces = await Promise.all(
    Array.from({ length: 40 }, async () => {
      const { head, lane } = await a.gate.peers.ask(b.member.id, { kind: 'hello' })
      lane.end()
      await textOf(lane)
      return head['nonce']
    }),
  )
  assert.equal(new Set(nonces).size, 1)
})

test('members report the date by their own clocks, and an absent one reports none', async () => {
  const dayMs = 86_400_000
  const clock = { ...systemClock, wall: () => systemClock.wall() + dayMs }
  const ahead = await room.gate(36, { clock })
  const away = memberAt(34).member.id
  const asked = [b.member.id, ahead.member.id, away]
  const dates = await peerClockTimes(asked, a.gate.peers, systemClock)
  const apartMs = dates.map((date) => 1000 * date - systemClock.wall())
  assert.deepEqual(
    apartMs.map((ms) => ms > dayMs / 2),
    [false, true],
  )
})

test('requests to a dead member fail at once, and succeed again when it returns', async () => {
  const { lane } = await a.gate.peers.ask(b.member.id, { kind: 'who' })
  a.gate.peers.letGo(b.member.id)
  await assert.rejects(textOf(lane), { reason: 'gone' })
  const { head } = await a.gate.peers.ask(b.member.id, { kind: 'who' })
  assert.deepEqual(head, { from: a.member.id })
})

test('no further address is tried if a member dies during the connect', async () => {
  const { member } = memberAt(37)
  room.members.add(member)
  a.gate.membersChanged()
  const called = Promise.withResolvers<Socket>()
  const silent = createServer((socket) => called.resolve(socket.on('error', () => undefined)))
  await new Promise<void>((resolve) => silent.listen(room.port, '127.0.0.37', resolve))
  await until(async () => readFileSync(`${a.folder}/known_hosts`, 'utf8').includes(member.id))
  const said = reasonOf(a.gate.peers.ask(member.id, { kind: 'hello' }))
  const socket = await called.promise
  a.gate.peers.letGo(member.id)
  assert.match(await said, /cannot connect to its gate \(SSH\): 127\.0\.0\.37 [^;]*$/)
  socket.destroy()
  await new Promise((resolve) => silent.close(resolve))
})

test('a request to a non-member fails', async () => {
  const stranger = memberAt(99).member.id
  await assert.rejects(a.gate.peers.ask(stranger, { kind: 'hello' }), { code: 'UNREACHABLE' })
})

/** Removes a member from b's list. */
function revoke(place: number): void {
  const { id } = memberAt(place).member
  for (const member of room.members) if (member.id === id) room.members.delete(member)
  b.gate.membersChanged()
}

test('revoking a member ends its requests and connections and removes its key', async () => {
  const revoked = await room.gate(33)
  const { lane } = await revoked.gate.peers.ask(b.member.id, { kind: 'who' })
  // A client that keeps its connection open although it gets no more responses.
  const client = await connectAs(revoked, b)
  const closed = new Promise<void>((resolve) => client.once('close', () => resolve()))
  await new Promise((resolve) => client.exec('gate', resolve))
  revoke(33)
  await assert.rejects(textOf(lane), { reason: 'gone' })
  await closed
  await assert.rejects(connectAs(revoked, b), /authentication methods failed/)
  await assert.rejects(revoked.gate.peers.ask(b.member.id, { kind: 'hello' }), /Permission denied/)
})

test('a former member is rejected even if its key is still listed', async () => {
  const wire = await wireTo(b, memberAt(33).member.id)
  await assert.rejects(wire.open({ kind: 'hello' }).answer, { reason: 'gone' })
})

test('a valid key from the wrong address is refused', async () => {
  const moved = await room.gate(35)
  room.members.add({ ...moved.member, addresses: ['127.0.0.35'] })
  b.gate.membersChanged()
  await untilMember(moved.member.id)
  await assert.rejects(connectAs(moved, b), /authentication methods failed/)
  const client = await connectAs(moved, b, { localAddress: '127.0.0.35' })
  client.end()
})

test("a host key that differs from the member's record is rejected", async () => {
  await room.gate(36)
  const owner = memberAt(34).member
  room.members.delete([...room.members].find(({ id }) => id === owner.id) ?? owner)
  room.members.add({ ...owner, addresses: ['127.0.0.36'] })
  a.gate.membersChanged()
  await until(async () => {
    const said = await reasonOf(a.gate.peers.ask(owner.id, { kind: 'hello' }))
    return /Host key verification failed/.test(said)
  })
})

test('a connection beyond the limit per member is refused', async () => {
  const { id } = memberAt(34).member
  const wires = await Promise.all(Array.from({ length: MAX_CONNECTIONS }, () => wireTo(b, id)))
  for (const wire of wires) await wire.open({ kind: 'hello' }).answer
  const more = await wireTo(b, id)
  await assert.rejects(more.open({ kind: 'hello' }).answer, { reason: 'gone' })
  for (const wire of wires) {
    assert.equal(wire.isClosed, false)
    wire.close()
  }
})

test('a member can connect for the maximum number of roles at once', async () => {
  const clients = await Promise.all(
    Array.from({ length: MAX_LEADER_LEASES }, () => connectAs(a, b)),
  )
  for (const client of clients) client.end()
})

test('hundreds of connections without a key keep no member out', async () => {
  const sockets: Socket[] = []
  for (let count = 0; count < 300; count++) {
    const socket = connect({ host: '127.0.0.32', port: room.port, localAddress: '127.0.0.66' })
    socket.on('error', () => undefined).resume()
    sockets.push(socket)
  }
  const client = await connectAs(a, b)
  client.end()
  for (const socket of sockets) socket.destroy()
})

test('a malformed relay greeting gets no response', async () => {
  const lines = ['gate 2 x\n', `gate 1 ${'f'.repeat(100)}`, 'GET / HTTP/1.1\r\n\r\n'.repeat(9)]
  for (const line of lines) {
    const socket = await connectBytes(`${b.folder}/socket`)
    let heard = 0
    socket.on('data', ({ length }: Buffer) => (heard += length))
    const closed = new Promise((resolve) => socket.once('close', resolve))
    socket.end(line)
    await closed
    assert.equal(heard, 0)
  }
})

function reasonOf(asked: Promise<unknown>): Promise<string> {
  return asked.then(
    () => '',
    (error: unknown) => String(error),
  )
}

/** Polls until the condition holds, or the test times out. */
async function until(isSo: () => Promise<boolean>): Promise<void> {
  while (!(await isSo())) await pause(systemClock, 5)
}

function untilMember(id: string): Promise<void> {
  return until(async () => {
    const wire = await wireTo(b, id)
    const said = await reasonOf(wire.open({ kind: 'hello' }).answer)
    wire.close()
    return said === ''
  })
}

test.run()
