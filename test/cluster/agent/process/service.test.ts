// Goal: under systemd, an agent with invalid files does not log the error every second, and exits
// to be restarted once they are fixed. Method: the agent's process with invalid settings or an
// invalid seed, as a service and by hand.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { suite } from '../../../harness.ts'

const test = suite('cluster/agent/process/service')

const AGENT = join(import.meta.dirname, '../../../../agent/src/bin/agent.ts')

const folder = mkdtempSync(join(tmpdir(), 'cluster-os-service-'))
const file = join(folder, 'agent.yml')

test.after(() => rmSync(folder, { recursive: true }))

const start = (...options: string[]) =>
  spawn(process.execPath, [AGENT, '--settings', file, ...options], {
    stdio: ['ignore', 'ignore', 'pipe'],
  })

test('a service with settings that cannot be ends when they are mended', async () => {
  writeFileSync(file, 'nonsense: 1\n')
  const service = start('--service')
  const ended = once(service, 'exit')
  const [said] = (await once(service.stderr, 'data')) as [Buffer]
  assert.match(String(said), /cannot start: .*nonsense.* at .*agent\.yml:1:1/)
  assert.deepEqual(await once(start(), 'exit'), [65, null])
  assert.equal(service.exitCode, null, 'it waits, as one that is started by hand does not')
  writeFileSync(file, 'mesh: false\n')
  assert.deepEqual(await ended, [65, null])
})

test('a service with a damaged seed ends when another is there', async () => {
  const places = ['identity', 'state', 'socket', 'seed'].map((name) => [name, join(folder, name)])
  writeFileSync(file, JSON.stringify(Object.fromEntries(places)))
  writeFileSync(join(folder, 'seed'), 'nonsense\n', { mode: 0o600 })
  const service = start('--service')
  const ended = once(service, 'exit')
  const [said] = (await once(service.stderr, 'data')) as [Buffer]
  assert.match(String(said), /cannot start: .*seed/)
  assert.deepEqual(await once(start(), 'exit'), [65, null])
  assert.equal(service.exitCode, null)
  writeFileSync(join(folder, 'seed'), 'another seed\n')
  assert.deepEqual(await ended, [65, null])
})

test('a service that waits for its files to be mended ends at once when told to', async () => {
  writeFileSync(file, 'nonsense: 1\n')
  const service = start('--service')
  const ended = once(service, 'exit')
  await once(service.stderr, 'data')
  service.kill('SIGTERM')
  assert.deepEqual(await ended, [0, null])
})

test.run()
