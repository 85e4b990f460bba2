// Runs agents as local processes, each on its own loopback address. Queries their control sockets
// and waits for their events.
import { spawn } from 'node:child_process'
import { type FSWatcher, watch } from 'node:fs'
import { connect, type Socket } from 'node:net'
import { join } from 'node:path'
import type { MemberView } from '../../../../agent/src/cluster/node/member-view.ts'
import { systemClock, withLimit } from '../../../../agent/src/shared/sys/clock.ts'
import { answersAt } from './asking.ts'

/** Longer than a machine with much else to do takes for anything here. */
const LIMIT_MS = 60_000

export interface RunningAgent {
  readonly folder: string
  readonly socket: string
  /** Its sockets are there. */
  readonly ready: Promise<void>
  readonly ended: Promise<NodeJS.Signals | number>
  readonly said: () => string
  readonly end: (signal: NodeJS.Signals) => void
}

/** Starts a program that is an agent, with the agent.yml of a folder. */
export function spawnAgent(
  program: string,
  folder: string,
  environment: Readonly<Record<string, string>> = {},
): RunningAgent {
  const child = spawn(process.execPath, [program, '--settings', join(folder, 'agent.yml')], {
    stdio: ['ignore', 'ignore', 'pipe'],
    env: { ...process.env, ...environment },
  })
  const ready = Promise.withResolvers<void>()
  const ended = Promise.withResolvers<NodeJS.Signals | number>()
  let text = ''
  child.stderr.on('data', (chunk: Buffer) => {
    text += chunk.toString('utf8')
    // The agent logs this once its control socket is open.
    if (text.includes('links: addresses are now')) ready.resolve()
  })
  child.on('exit', (code, signal) => {
    ended.resolve(signal ?? code ?? -1)
    ready.resolve()
  })
  return {
    folder,
    socket: join(folder, 'agent.sock'),
    ready: ready.promise,
    ended: ended.promise,
    said: () => text,
    end: (signal) => void child.kill(signal),
  }
}

export async function membersAt({ socket }: RunningAgent): Promise<MemberView[]> {
  return (await answersAt(socket, { ask: 'members' })) as MemberView[]
}

/** Calls back once on connecting, and then whenever the agent sends events. */
function listen(agent: RunningAgent, onEvent: () => void): Socket {
  const socket = connect(agent.socket)
  socket.on('error', () => socket.destroy())
  socket.on('connect', () => socket.write('{"ask":"events"}\n', onEvent))
  socket.on('data', onEvent)
  return socket
}

export interface Sources {
  readonly agents?: readonly RunningAgent[]
  readonly folder?: string
}

/** Waits for a condition. Checks it at once, and on each agent event or change in the folder. */
export async function until(
  what: string,
  { agents = [], folder }: Sources,
  holds: () => boolean | Promise<boolean>,
): Promise<void> {
  let bell = Promise.withResolvers<void>()
  const ring = (): void => bell.resolve()
  const sockets = agents.map((agent) => listen(agent, ring))
  const watcher: FSWatcher | undefined = folder === undefined ? undefined : watch(folder, ring)
  const look = async (): Promise<void> => {
    for (;;) {
      bell = Promise.withResolvers<void>()
      if (await holds()) return
      await bell.promise
    }
  }
  const gone = agents.map(async (agent) => {
    const end = await agent.ended
    throw new Error(`an agent has ended by ${end} before ${what}: ${agent.said()}`)
  })
  const late = () => new Error(`not within ${LIMIT_MS} ms: ${what}`)
  try {
    await withLimit(systemClock, Promise.race([look(), ...gone]), LIMIT_MS, late)
  } finally {
    watcher?.close()
    for (const socket of sockets) socket.destroy()
  }
}
