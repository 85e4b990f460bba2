// Goal: a disk that is slow to flush caches stops neither elections nor answers, and a clean stop
// loses no write. Method: the agent itself, alone on loopback, while background flushes stall.
import assert from 'node:assert/strict'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { makeRevocation } from '../../../agent/src/cluster/identity/issue.ts'
import { Cached } from '../../../agent/src/cluster/placement/stored.ts'
import { keyOf, nodeIdOf } from '../../../agent/src/cluster/protocol/encoding/node-id.ts'
import { pause, systemClock } from '../../../agent/src/shared/sys/clock.ts'
import { suite } from '../../harness.ts'
import { CLUSTER_ID, hand, member, NOW, OPERATOR } from '../identity/cluster.ts'
import { type StalledDisk, stallDisk, written } from '../slow-disk.ts'
import { startAgent } from './running.ts'

const test = suite('cluster/agent/slow-disk')

let folder: string
let disk: StalledDisk
test.before.each(() => {
  folder = mkdtempSync(join(tmpdir(), 'cluster-os-slow-'))
  disk = stallDisk()
})
test.after.each(async () => {
  disk.resume()
  await written()
  rmSync(folder, { recursive: true })
})

async function until(isDone: () => boolean): Promise<void> {
  while (!isDone()) await pause(systemClock, 20)
}

test('an agent takes its lease while no cache can be flushed', async () => {
  // With a group, the agent caches the nodes and its choice among them.
  const documents = [{ version: 1, text: 'groups: {first: {count: 1}}' }]
  const cluster = nodeIdOf(CLUSTER_ID)
  writeFileSync(join(folder, 'desired'), JSON.stringify({ cluster, documents }))
  const agent = await startAgent({ settings: { state: folder, mesh: false } })
  const target = { kind: 'node', key: keyOf(member('other').id) } as const
  const statements = [
    Buffer.from(makeRevocation(hand(OPERATOR), target, NOW).bytes).toString('base64'),
  ]
  const atStart = disk.blocked.length
  let isConfirmed = false
  const adding = agent.ask({ ask: 'add', statements }).then(() => {
    isConfirmed = true
  })
  // The first election takes 3 s.
  await until(() => agent.logged.some((line) => line.includes('this node coordinates voters')))
  const blocking = new Set(disk.blocked.slice(atStart).map((path) => basename(path)))
  const [wasConfirmed, wasWritten] = [isConfirmed, existsSync(join(folder, 'nodes.json'))]
  disk.resume()
  await adding
  await agent.stop()
  assert.deepEqual(blocking, new Set(['.promises.new', basename(folder)]))
  assert.deepEqual({ wasConfirmed, wasWritten }, { wasConfirmed: false, wasWritten: false })
  assert.ok(existsSync(join(folder, 'nodes.json')))
})

test('a clean stop waits for pending writes', async () => {
  const agent = await startAgent({ settings: { state: folder, mesh: false } })
  const file = join(folder, 'cache.json')
  new Cached(file, 0).set(1)
  const stopped = agent.stop().then(() => existsSync(file))
  await until(() => !existsSync(agent.socket))
  await Promise.race([stopped, pause(systemClock, 200)])
  disk.resume()
  assert.ok(await stopped)
})

test('the last of several changes during a slow flush is the one on disk', async () => {
  const file = join(folder, 'cache.json')
  const cached = new Cached(file, 0)
  cached.set(1)
  await until(() => disk.waiting.length > 0)
  for (const value of [2, 3, 0]) cached.set(value)
  assert.equal(cached.value, 0)
  disk.resume()
  await written()
  assert.equal(readFileSync(file, 'utf8'), '0')
})

test('a cache that could not be written is tried again with the same value', async () => {
  disk.resume()
  const file = join(folder, 'cache.json')
  const cached = new Cached(file, 0)
  mkdirSync(file)
  cached.set(1)
  await written()
  rmSync(file, { recursive: true })
  cached.set(1)
  await written()
  assert.equal(new Cached(file, 0).value, 1)
})

test.run()
