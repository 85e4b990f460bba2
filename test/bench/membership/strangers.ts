// Floods an agent, and alternately a UDP socket with an empty handler, with foreign datagrams.
// Measures CPU use, replies, and whether another agent can join meanwhile.
import { spawn } from 'node:child_process'
import { randomBytes, randomInt } from 'node:crypto'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { addressOf, FLAGS, NODE } from './contenders.ts'
import { readDatagrams } from './network.ts'
import { cpuSecondsOf, pause, type Trial } from './trial.ts'

const PORT = 4665
const PER_SECOND = 10_000
/** Of each of the two, 20 s in all. */
const TURNS = 5
const TURN_MS = 4000

/** Opened as an agent opens its own, and nothing else. */
const EMPTY_HOST = '127.0.0.1'
const EMPTY = `require('node:dgram')
  .createSocket({ type: 'udp4', recvBufferSize: 1024 * 1024 })
  .on('message', () => {})
  .bind(${PORT}, '${EMPTY_HOST}', () => console.log('bound'))`

/** With a version and form that exist, as nothing costs more to refuse than a wrong tag. */
function strangeDatagram(): Buffer {
  const bytes = randomBytes(randomInt(50, 1200))
  bytes[0] = 1
  bytes[9] = randomInt(1, 3)
  return bytes
}

class Stranger {
  answeredBytes = 0
  readonly #socket = createSocket('udp4')
  readonly #datagrams = Array.from({ length: 1000 }, strangeDatagram)

  constructor() {
    this.#socket.on('message', ({ length }) => {
      this.answeredBytes += length
    })
  }

  /** Some ten each millisecond; what a pause was too long for follows at once. */
  async flood(host: string, isOver: () => boolean): Promise<void> {
    const startMs = performance.now()
    for (let sent = 0; !isOver(); await pause(1)) {
      const due = ((performance.now() - startMs) * PER_SECOND) / 1000
      for (; sent < due; sent++) {
        this.#socket.send(this.#datagrams[sent % this.#datagrams.length] ?? '', PORT, host)
      }
    }
  }
}

export async function strangers(trial: Trial) {
  const stranger = new Stranger()
  const empty = spawn(NODE, [...FLAGS, '--eval', EMPTY], { stdio: ['ignore', 'pipe', 'inherit'] })
  process.on('exit', () => empty.kill())
  await once(empty.stdout, 'data')
  const { place, process: agent } = trial.of(1)
  const readBefore = readDatagrams()
  const startMs = performance.now()
  /** What both take while one is flooded. */
  const turn = async (host: string): Promise<{ empty: number; agent: number }> => {
    const before = [cpuSecondsOf(empty), cpuSecondsOf(agent)] as const
    const untilMs = performance.now() + TURN_MS
    await stranger.flood(host, () => performance.now() > untilMs)
    return { empty: cpuSecondsOf(empty) - before[0], agent: cpuSecondsOf(agent) - before[1] }
  }
  const spent = { empty: 0, agent: 0 }
  for (let count = 0; count < TURNS; count++) {
    const [its, ours] = [await turn(EMPTY_HOST), await turn(addressOf(place))]
    spent.empty += its.empty
    // Not what it takes with nobody flooding it.
    spent.agent += ours.agent - its.agent
  }
  const seconds = (performance.now() - startMs) / 1000
  const read = readDatagrams() - readBefore

  let isOver = false
  const flood = stranger.flood(addressOf(place), () => isOver)
  trial.start(trial.nodes + 1)
  const joined = await trial.secondsUntil(() => trial.knowAll())
  isOver = true
  await flood
  return {
    strangePerSecond: read / seconds,
    strangeCpuPercent: (100 * spent.agent) / (seconds / 2),
    emptyCpuPercent: (100 * spent.empty) / (seconds / 2),
    strangeCpuRatio: spent.agent / spent.empty,
    answeredBytes: stranger.answeredBytes,
    joinedMeanwhile: joined ?? null,
  }
}
