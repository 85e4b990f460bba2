// Goal: a stranger gets nothing, counted at his socket, and keeps nobody from joining. Method:
// agents on loopback and a socket that sends one of them what is made up, what others say, and what
// was captured. What the core makes of strangers is in test/cluster/gossip.
import assert from 'node:assert/strict'
import { createSocket, type Socket } from 'node:dgram'
import { once } from 'node:events'
import type { Address } from '../../../agent/src/cluster/protocol/encoding/address.ts'
import { suite } from '../../harness.ts'
import { seed as start } from '../../seed.ts'
import { chanceOf, changed } from '../protocol/changes.ts'
import { newCluster } from './process/cluster.ts'
import { type Running, startAgent } from './running.ts'

const test = suite('cluster/agent/strangers')

const at = (port: number): Address => ({ family: 4, host: '127.0.0.1', port })

/** A socket and all that it receives. */
async function listen() {
  const heard: Buffer[] = []
  const socket = createSocket('udp4', (bytes) => heard.push(bytes)).bind(0, '127.0.0.1')
  await once(socket, 'listening')
  return { socket, heard, address: at(socket.address().port) }
}

/** The agent is in this process: it reads some in each turn, and none is lost. */
async function pour(from: Socket, { port }: Running, datagrams: readonly Uint8Array[]) {
  for (const [index, bytes] of datagrams.entries()) {
    from.send(bytes, port, '127.0.0.1')
    if (index % 8 === 0) await new Promise(setImmediate)
  }
}

/** A sum of the agent's figures whose names begin so. */
async function figure(agent: Running, name: string): Promise<number> {
  const [{ text }] = (await agent.ask({ ask: 'metrics' })) as [{ text: string }]
  const lines = text.split('\n').filter((line) => line.startsWith(`cluster_os_${name}`))
  return lines.reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0)
}

const chance = chanceOf(start)
const some = (make: () => Uint8Array) => Array.from({ length: 1000 }, make)
const random = (): Uint8Array => Uint8Array.from({ length: chance(1300) }, () => chance(256))
/** Of a version and a form that exist. */
const formed = (): Uint8Array =>
  random()
    .fill(1, 0, 1)
    .fill(1 + chance(2), 9, 10)

test('thousands of datagrams of all kinds bring a stranger nothing, and one joins', async () => {
  const [stranger, tap] = [await listen(), await listen()]
  const { seed } = newCluster()
  // What others send it there is captured, and never arrives.
  const agent = await startAgent({ seed, settings: { advertise: [tap.address] } })
  const hints = [tap.address, at(agent.port)]
  const foreigner = await startAgent({ seed: newCluster().seed, settings: { hints } })
  const starting = startAgent({ seed, settings: { hints } })
  do {
    await pour(stranger.socket, agent, [...some(random), ...some(formed)])
  } while ((await figure(agent, 'members{state="alive"}')) < 2)
  // Not what members say to each other: that counts from wherever it comes first, as they move.
  const hellos = tap.heard.filter((bytes) => bytes[9] === 2)
  assert.ok(hellos.length >= 2)
  await pour(stranger.socket, agent, [...hellos, ...some(() => changed(hellos, chance))])
  const ignored = await figure(agent, 'ignored_total')
  assert.ok(ignored >= 3000, `${ignored} were ignored`)
  tap.socket.send('the end', stranger.address.port, '127.0.0.1')
  await once(stranger.socket, 'message')
  assert.deepEqual(stranger.heard.map(String), ['the end'])
  await Promise.all([agent, foreigner, await starting].map((one) => one.stop()))
  for (const { socket } of [stranger, tap]) socket.close()
})

test.run()
