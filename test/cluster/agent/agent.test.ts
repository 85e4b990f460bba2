// Goal: an agent answers whatever it is asked, and stops only on request. Method: the agent itself,
// alone on loopback. Clusters of them are in test/lab/membership.
import assert from 'node:assert/strict'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { type AddressInfo, createServer } from 'node:net'
import os, { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { LEFT_EXIT_CODE } from '../../../agent/src/cli/node/agent.ts'
import type { Diagnosis } from '../../../agent/src/cluster/agent/control/doctor.ts'
import { Store } from '../../../agent/src/cluster/identity/files/node-store.ts'
import { makeRevocation } from '../../../agent/src/cluster/identity/issue.ts'
import { exchangeKeyOf } from '../../../agent/src/cluster/identity/keys.ts'
import type { MemberView } from '../../../agent/src/cluster/node/member-view.ts'
import type { AgentSettings } from '../../../agent/src/cluster/node/settings.ts'
import { keyOf } from '../../../agent/src/cluster/protocol/encoding/node-id.ts'
import { writeTunnelKey } from '../../../agent/src/cluster/services/mesh/mesh.ts'
import { askUnix } from '../../../agent/src/shared/net/unix.ts'
import { suite } from '../../harness.ts'
import { hand, member, NOW, OPERATOR } from '../identity/cluster.ts'
import { launchAgent, startAgent } from './running.ts'

const test = suite('cluster/agent/agent')

test('an agent that was told to leave says so when it ends', async () => {
  const agent = await startAgent()
  assert.deepEqual(await agent.ask({ ask: 'leave' }), [{ left: true }])
  assert.equal(await agent.ended, 'left')
  await agent.stop()
})

test("the key of its tunnels lies ready in the unit's folder alone, for its own user", async () => {
  const agent = await startAgent()
  const folder = dirname(agent.socket)
  const file = join(folder, 'wireguard.key')
  const settings = { mesh: true, socket: agent.socket, identity: join(folder, 'identity') }
  try {
    writeTunnelKey({ ...settings, mesh: false }, folder)
    writeTunnelKey({ ...settings, socket: '/elsewhere/agent.sock' }, folder)
    assert.ok(!existsSync(file))
    writeTunnelKey(settings, folder)
    const [self] = (await agent.ask({ ask: 'members' })) as MemberView[]
    const secret = new Uint8Array(Buffer.from(readFileSync(file, 'utf8'), 'base64'))
    assert.equal(Buffer.from(exchangeKeyOf(secret)).toString('base64'), self?.wireguardKey)
    assert.equal(statSync(file).mode & 0o777, 0o600)
  } finally {
    await agent.stop()
  }
})

test('an agent that was told to stop has not left', async () => {
  const agent = await startAgent()
  await agent.stop()
  assert.equal(await agent.ended, 'stopped')
})

for (const isStoppedJoining of [true, false]) {
  const when = isStoppedJoining ? 'obtains its credentials' : 'opens its sockets'
  test(`a signal that comes while the agent ${when} ends it all the same`, async () => {
    const agent = await launchAgent({ isStoppedJoining })
    if (!isStoppedJoining) agent.abort()
    assert.equal(await agent.ended, 'stopped')
    assert.equal(existsSync(agent.settings.socket), false)
    agent.removeFolder()
  })
}

test('an agent tells its figures on the port for metrics', async () => {
  const server = createServer()
  await new Promise<void>((done) => server.listen(0, '127.0.0.1', done))
  const { port } = server.address() as AddressInfo
  await new Promise((done) => server.close(done))
  const agent = await startAgent({ settings: { metricsPort: port } })
  const figures = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text()
  assert.match(figures, /^cluster_os_members\{state="alive"\} 1$/m)
  await agent.stop()
})

test('an agent that cannot have its port for metrics goes on without, and says so', async () => {
  const server = createServer()
  await new Promise<void>((done) => server.listen(0, '127.0.0.1', done))
  const { port } = server.address() as AddressInfo
  const agent = await startAgent({ settings: { metricsPort: port } })
  const said = new RegExp(`cannot listen on TCP port ${port} \\(setting metrics_port\\); another`)
  const [status] = (await agent.ask({ ask: 'status' })) as [{ warnings: string[] }]
  assert.match(status.warnings.join('\n'), said)
  assert.match(agent.logged.join('\n'), said)
  await agent.stop()
  server.close()
})

test('a seed that is still there is a warning, and one that is of no use a fault with its reason', async () => {
  const agent = await startAgent({ settings: { seed: import.meta.filename } })
  const [status] = (await agent.ask({ ask: 'status' })) as [{ warnings: string[] }]
  assert.match(status.warnings.join('\n'), /agent\.test\.ts is still there, and is not used: \w/)
  const [{ found }] = (await agent.ask({ ask: 'doctor' })) as [{ found: Diagnosis[] }]
  assert.match(found[0]?.what ?? '', /agent\.test\.ts is not used: \w/)
  await agent.stop()
})

test('a node whose settings name the interface of another machine is told so', async () => {
  const settings = { address: undefined, interfaces: ['nowhere0'] }
  const agent = await startAgent({ settings })
  const [{ found }] = (await agent.ask({ ask: 'doctor' })) as [{ found: Diagnosis[] }]
  assert.match(
    found[0]?.what ?? '',
    /^no interface that agent\.yml names .* nowhere0 \(not there\)/,
  )
  await agent.stop()
})

test('a revocation is on disk before its operator hears that it was taken', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'identity-'))
  const agent = await startAgent({ settings: { identity: folder } })
  const target = { kind: 'node', key: keyOf(member('other').id) } as const
  const { bytes, digest } = makeRevocation(hand(OPERATOR), target, NOW)
  const statements = [Buffer.from(bytes).toString('base64')]
  assert.deepEqual(await agent.ask({ ask: 'add', statements }), [{ taken: ['taken'] }])
  assert.ok(new Store(folder).statements().some((one) => one.digest === digest))
  await agent.stop()
  rmSync(folder, { recursive: true })
})

test('an agent that starts has nothing watched any more for roles that are off', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'cluster-os-'))
  const watched = join(folder, 'roles/web/watch-0')
  mkdirSync(watched, { recursive: true })
  const agent = await startAgent({ settings: { state: join(folder, 'state') } })
  while (existsSync(watched)) await agent.ask({ ask: 'status' })
  await agent.stop()
  rmSync(folder, { recursive: true })
})

const CANNOT: readonly [string, Partial<AgentSettings>, object][] = [
  [
    'a socket whose folder is not there',
    { socket: '/nowhere/agent.sock' },
    {
      code: 'PORT',
      message: /\/nowhere\/agent\.sock: its folder does not exist \(setting socket\)/,
      hint: /make its folder/,
    },
  ],
  [
    'a folder where its socket is to be',
    { socket: '/proc' },
    { code: 'PORT', message: /the socket \/proc: .*\(setting socket\)/ },
  ],
  [
    'a state that cannot be read',
    { state: import.meta.filename },
    { code: 'FILE_UNREADABLE', message: /\/peers \(setting state\): ENOTDIR/, hint: /disk/ },
  ],
]

for (const [what, settings, error] of CANNOT) {
  test(`an agent with ${what} does not start, and names the setting`, async () => {
    const mask = process.umask()
    const agent = await launchAgent({ settings })
    await assert.rejects(agent.ended, error)
    assert.equal(process.umask(), mask)
    agent.removeFolder()
    // Nothing of it is left: another has the same port at once.
    await (await startAgent({ settings: { port: agent.settings.port } })).stop()
  })
}

function setLoad(loadavg: () => number[]): void {
  os.loadavg = loadavg
  syncBuiltinESMExports()
}

test('a reload changes roles and labels, and makes no sick node well', async () => {
  const { loadavg } = os
  setLoad(() => [9999, 9999, 9999])
  try {
    const agent = await startAgent({ reread: () => ({ roles: ['web'], labels: { rack: 'a1' } }) })
    setLoad(() => [0, 0, 0])
    const stage = async () => ((await agent.ask({ ask: 'status' })) as [{ stage: string }])[0].stage
    assert.equal(await stage(), 'join')
    assert.deepEqual(await agent.ask({ ask: 'reload' }), [{ reloaded: true }])
    assert.equal(await stage(), 'reconfigure')
    const [member] = (await agent.ask({ ask: 'members' })) as [MemberView]
    assert.deepEqual(member.roles, ['web'])
    assert.deepEqual(member.details?.labels, { rack: 'a1' })
    assert.ok(member.health.includes('loaded'), member.health.join())
    await agent.stop()
  } finally {
    setLoad(loadavg)
  }
})

test('a reload names the changed settings that wait for a restart, each time', async () => {
  const hints = [{ family: 4, host: '10.0.0.1', port: 4665 }] as const
  const agent = await startAgent({ reread: () => ({ hints, metricsPort: 9, roles: ['web'] }) })
  for (const _ of [1, 2]) {
    const waiting = ['hints', 'metrics_port']
    assert.deepEqual(await agent.ask({ ask: 'reload' }), [{ reloaded: true, waiting }])
  }
  await agent.stop()
})

function failing(): never {
  throw new RangeError('a disk that is gone')
}

test('a request that fails is answered with an error, and the agent goes on', async () => {
  const agent = await startAgent({ reread: failing })
  const [answer] = (await agent.ask({ ask: 'reload' })) as [{ error: string }]
  assert.match(answer.error, /^reload failed: .*a disk that is gone/)
  assert.equal((await agent.ask({ ask: 'status' })).length, 1)
  await agent.stop()
})

test('who listens to events ends by a signal', async () => {
  const agent = await startAgent()
  const ending = new AbortController()
  const lines = askUnix(agent.socket, JSON.stringify({ ask: 'events' }), { signal: ending.signal })
  const next = lines.next()
  await agent.ask({ ask: 'status' })
  ending.abort()
  assert.equal((await next).done, true)
  await agent.stop()
})

test('one listener to events more than may is told so', async () => {
  const agent = await startAgent()
  const listeners = Array.from({ length: 257 }, () =>
    askUnix(agent.socket, JSON.stringify({ ask: 'events' })),
  )
  const firsts = listeners.map((lines) => lines.next())
  const { value } = await Promise.race(firsts)
  assert.match(String(value), /"error":"too many clients are following events"/)
  await agent.stop()
  const rest = await Promise.all(firsts)
  assert.equal(rest.filter(({ done }) => done).length, 256)
})

test('systemd takes leaving for a good end and starts nothing after it', () => {
  const file = resolve(import.meta.dirname, '../../../agent/package/cluster-os.service')
  const lines = readFileSync(file, 'utf8').split('\n')
  const wordsOf = (name: string): string[] =>
    lines.flatMap((line) => (line.startsWith(`${name}=`) ? line.slice(name.length + 1) : []))
  assert.deepEqual(wordsOf('RestartPreventExitStatus'), [`${LEFT_EXIT_CODE}`])
  assert.ok(wordsOf('SuccessExitStatus')[0]?.split(' ').includes(`${LEFT_EXIT_CODE}`))
})

test.run()
