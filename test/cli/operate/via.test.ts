// --via and the remembered SSH settings, with an agent and two SSH servers on loopback.
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { readSeed } from '../../../agent/src/cluster/identity/files/seed-file.ts'
import { type Running, startAgent } from '../../cluster/agent/running.ts'
import { startSshd, type TestSshd } from '../../engine/host/sshd.ts'
import { suite } from '../../harness.ts'
import { at, call, done, failed, withHome } from '../operator.ts'

const test = suite('cli/operate/via')
withHome(test)

const start = (): Promise<TestSshd> => startSshd({ isRunning: true })

let agent: Running
let servers: [first: TestSshd, second: TestSshd, stranger: TestSshd]

const via = ({ port }: TestSshd, socket = agent.socket): string =>
  `members --socket ${socket} --via root@127.0.0.1:${port}`

test.before.each(async () => {
  agent = await startAgent({ seed: readSeed(at('first.yml')) })
  servers = await Promise.all([start(), start(), start()])
  const known = servers.slice(0, 2).map((each) => `[127.0.0.1]:${each.port} ${each.publicKey}\n`)
  writeFileSync(at('known'), known.join(''))
  await done(`${via(servers[0])} --via-options=-oUserKnownHostsFile=HOME/known`)
})
test.after.each(async () => {
  for (const server of servers) server.cut()
  await Promise.all([agent.stop(), ...servers.map((server) => server.close())])
})

test('a second member is reached with the remembered settings, without a warning', async () => {
  const { exitCode, error, stdout, stderr } = await call(via(servers[1]))
  assert.deepEqual([exitCode, error, stderr], [0, undefined, ''])
  assert.match(stdout, /alive/)
  assert.notDeepEqual(servers[1].turns, [])
})

test('an unknown host key is still refused, and --via-options replaces the settings', async () => {
  assert.equal((await failed(via(servers[2]))).code, 'HOST_KEY')
  assert.equal((await failed(`${via(servers[1])} --via-options=-oPort=22`)).code, 'HOST_KEY')
})

test('a machine that is reached, but has no agent, is reported as that', async () => {
  assert.equal((await failed(via(servers[1], 'HOME/none.sock'))).code, 'AGENT')
})

test.run()
