// Goal: only an operator gets a connection to an SSH server for its key, and only until it is
// revoked. Method: a connection to a gate's socket, an echo program in place of sshd, and a manual
// clock. The real sshd is tested in lab/gate.
import assert from 'node:assert/strict'
import { answerLogins, sshdFor } from '../../../agent/src/cluster/agent/operator-login.ts'
import type { Mux } from '../../../agent/src/cluster/gate/mux.ts'
import { keyBlob } from '../../../agent/src/cluster/gate/openssh-keys.ts'
import type { GateStream } from '../../../agent/src/cluster/gate/stream.ts'
import type { Clock } from '../../../agent/src/shared/sys/clock.ts'
import { suite } from '../../harness.ts'
import { memberAt, openRoom, type Room, wireTo } from '../gate/gates.ts'

const test = suite('cluster/agent/operator-login')

const KEY = keyBlob(new Uint8Array(32).fill(5))

let room: Room
let wire: Mux
let isOperator = true
let look: () => void = () => undefined
const logged: string[] = []
const keys: string[] = []

const isByOperator = (): boolean => isOperator

const clock: Clock = {
  now: () => 0,
  wall: () => 0,
  after: (_ms, callback) => {
    look = callback
    return () => undefined
  },
}

test.before(async () => {
  room = await openRoom(51, 52)
  const gate = await room.gate(51, { isByOperator })
  answerLogins(gate.gate.calls, {
    clock,
    isByOperator,
    command: (key) => {
      keys.push(key)
      return ['cat']
    },
    log: (line) => void logged.push(line),
  })
  wire = await wireTo(gate, memberAt(52).member.id)
})

test.after(async () => {
  wire.close()
  await room.close()
})

const login = (key: unknown = KEY): GateStream =>
  wire.open({ kind: 'login', key, operator: 'b\nWU=' })

test('an operator speaks with a server that lets in its key, and it is told', async () => {
  const lane = login()
  await lane.answer
  lane.end('hello')
  const said: Buffer[] = []
  for await (const bytes of lane) said.push(bytes)
  assert.equal(Buffer.concat(said).toString(), 'hello')
  assert.deepEqual(keys, [KEY])
  assert.deepEqual(logged, [
    `gate: operator logged in operator=bWU= from=${memberAt(52).member.id}`,
  ])
})

test('an operator who is taken back is out, whatever is under way', async () => {
  const lane = login()
  await lane.answer
  lane.write('hello')
  await new Promise((resolve) => lane.once('data', resolve))
  look()
  assert.equal(lane.destroyed, false)
  isOperator = false
  look()
  await assert.rejects(new Promise((_, reject) => lane.once('error', reject)), { reason: 'rights' })
  await assert.rejects(login().answer, { reason: 'rights' })
  isOperator = true
})

const NO_KEYS: readonly unknown[] = [
  null,
  '',
  `${KEY}\nssh-ed25519 ${KEY}`,
  `${KEY} -o PermitRootLogin=yes`,
  KEY.slice(1),
  [KEY],
]

for (const key of NO_KEYS) {
  test(`no server is started for the key ${JSON.stringify(key)}`, async () => {
    await assert.rejects(login(key).answer, { reason: 'unknown' })
  })
}

test('the server takes no password, no file of the machine, and one key', () => {
  const words = sshdFor('/run/gate')(KEY).join(' ')
  assert.match(words, /-f \/dev\/null/)
  assert.match(words, /AuthorizedKeysFile=none/)
  assert.match(words, /AuthenticationMethods=publickey/)
  assert.ok(words.includes(`AuthorizedKeysCommand=/usr/bin/echo ssh-ed25519 ${KEY}`))
})

test.run()
