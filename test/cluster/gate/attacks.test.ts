// Goal: a member's key starts the relay and nothing else. Method: a client requests every SSH
// feature from a real sshd on loopback, once with only the restrictions of sshd_config and once
// with only those of authorized_keys, because each must suffice alone.
import assert from 'node:assert/strict'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer, type Server } from 'node:net'
import { userInfo } from 'node:os'
import { join } from 'node:path'
import type { Client, ClientChannel } from 'ssh2'
import { suite } from '../../harness.ts'
import { connectAs, openRoom, type Room, type TestGate } from './gates.ts'

const test = suite('cluster/gate/attacks')

const SECRET = 'what only the machine itself may read'

let room: Room
let member: TestGate
let secrets: Server[]
let port: number
let path: string
let pwned: string
/** Three gates: restricted by sshd_config, by authorized_keys, and by neither. */
const guarded = new Map<string, TestGate>()

test.before(async () => {
  room = await openRoom(21)
  member = await room.gate(21)
  const bySshd = await room.gate(22)
  const byLine = await room.gate(23, { weaken: withoutBounds })
  const open = await room.gate(24, { weaken: withoutBounds })
  for (const { folder } of [bySshd, open]) {
    const keys = join(folder, 'authorized_keys')
    const lines = readFileSync(keys, 'utf8')
    assert.match(lines, /^restrict,/)
    writeFileSync(keys, lines.replaceAll('restrict,', ''))
  }
  guarded.set('sshd', bySshd).set('the line of the key', byLine).set('nobody', open)
  path = join(member.folder, 'secret')
  pwned = join(member.folder, 'pwned')
  const [onPort, onPath] = [tellSecret(), tellSecret()]
  secrets = [onPort, onPath]
  await new Promise<void>((resolve) => onPort.listen(0, '127.0.0.1', resolve))
  await new Promise<void>((resolve) => onPath.listen(path, resolve))
  port = (onPort.address() as AddressInfo).port
})

test.after(async () => {
  await Promise.all(secrets.map((one) => new Promise((resolve) => one.close(resolve))))
  await room.close()
})

const tellSecret = (): Server =>
  createServer((socket) => socket.on('error', () => undefined).end(SECRET))

const withoutBounds = (config: string): string =>
  config.replaceAll(/^(?:DisableForwarding|PermitTTY|PermitTunnel|PermitUserRC) .*\n/gm, '')

type Callback<T> = (error: Error | null | undefined, value: T) => void

/** Converts a callback API to a promise. */
function asked<T>(ask: (callback: Callback<T>) => void): Promise<T> {
  return new Promise((resolve, reject) =>
    ask((error, value) => (error ? reject(error) : resolve(value))),
  )
}

async function said(channel: ClientChannel): Promise<string> {
  channel.end()
  let text = ''
  for await (const chunk of channel) text += String(chunk)
  return text
}

/** The SSH features that each set of restrictions must deny. */
const BOTH: readonly [string, (client: Client) => Promise<unknown>][] = [
  [
    'a connection to a port of the machine',
    async (client) =>
      said(await asked((done) => client.forwardOut('127.0.0.1', 1, '127.0.0.1', port, done))),
  ],
  [
    'a connection to a socket that only root may open',
    async (client) => said(await asked((done) => client.openssh_forwardOutStreamLocal(path, done))),
  ],
  [
    'a port of the machine that leads to him',
    (client) => asked((done) => client.forwardIn('127.0.0.1', 0, done)),
  ],
  [
    'a socket of the machine that leads to him',
    (client) =>
      asked((done) => client.openssh_forwardInStreamLocal(`${path}.in`, (error) => done(error, 1))),
  ],
  ['a terminal', (client) => asked((done) => client.shell({ term: 'vt100' }, done))],
]

for (const by of ['sshd', 'the line of the key']) {
  for (const [what, act] of BOTH) {
    test(`${by} alone keeps a member from having ${what}`, async () => {
      const client = await connectAs(member, guarded.get(by) as TestGate)
      await assert.rejects(act(client), /(?:refused|failed|prohibited|unable|Unable)/)
      client.end()
    })
  }
}

test('without these restrictions a member gets each of those features', async () => {
  for (const [what, act] of BOTH) {
    const client = await connectAs(member, guarded.get('nobody') as TestGate)
    assert.ok(await act(client), what)
    client.end()
  }
})

/** Each command creates a file if a shell runs it. */
const COMMANDS: readonly [string, () => string][] = [
  ['a command', () => `touch ${pwned}`],
  ['a shell', () => `/bin/sh -c 'touch ${pwned}'`],
  ['a command behind the relay', () => `gate; touch ${pwned}`],
  ['a command in backticks', () => `\`touch ${pwned}\``],
  ['a command in a substitution', () => `$(touch ${pwned})`],
  ['a command in a line of its own', () => `gate\ntouch ${pwned}`],
]

for (const [what, command] of COMMANDS) {
  test(`nothing runs when a member sends ${what}`, async () => {
    const client = await connectAs(member, guarded.get('sshd') as TestGate)
    const channel = await asked<ClientChannel>((done) => client.exec(command(), done))
    await said(channel)
    client.end()
    const isRun = existsSync(pwned)
    rmSync(pwned, { force: true })
    assert.equal(isRun, false)
  })
}

test('a member gets no files by sftp', async () => {
  const client = await connectAs(member, guarded.get('sshd') as TestGate)
  await assert.rejects(asked((done) => client.sftp(done)))
  client.end()
})

test("a member's environment variables do not reach the relay", async () => {
  const client = await connectAs(member, guarded.get('sshd') as TestGate)
  const env = { PERL5OPT: `-Mwarnings;system("touch\\t${pwned}")`, ENV: pwned, BASH_ENV: pwned }
  const starting = asked((done) => client.exec('gate', { env }, done))
  await assert.rejects(starting, /Unable to set environment/)
  client.end()
  assert.equal(existsSync(pwned), false)
})

test('a member has one session on a connection', async () => {
  const client = await connectAs(member, guarded.get('sshd') as TestGate)
  await asked<ClientChannel>((done) => client.exec('gate', done))
  await assert.rejects(
    asked((done) => client.exec('gate', done)),
    /open failed/i,
  )
  client.end()
})

const soon = (config: string): string => config.replace(/^(UnusedConnectionTimeout) 10$/m, '$1 1')

test('an unused connection is closed', async () => {
  const client = await connectAs(member, await room.gate(25, { weaken: soon }))
  await new Promise<void>((resolve) => client.once('close', () => resolve()))
})

test('a member cannot log in as another user', async () => {
  const to = guarded.get('sshd') as TestGate
  for (const username of ['daemon', 'nobody', 'root'].filter((one) => one !== userInfo().username))
    await assert.rejects(connectAs(member, to, { username }), /authentication methods failed/)
})

test('password login is refused', async () => {
  const to = guarded.get('sshd') as TestGate
  const config = { privateKey: undefined, password: 'root', tryKeyboard: true }
  await assert.rejects(connectAs(member, to, config as object), /authentication/)
})

test.run()
