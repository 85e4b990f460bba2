// Starts one runner on each host, over the run's existing connection, and sends it a play for each
// batch. A host without a program of the same digest reports that, and is driven over SSH.
import { ClusterError } from '../../shared/errors.ts'
import { pause, systemClock } from '../../shared/sys/clock.ts'
import { randomToken } from '../../shared/sys/random.ts'
import { Slots } from '../../shared/sys/semaphore.ts'
import { quoteWord } from '../connection/quote.ts'
import type { ShellStreams } from '../connection/shell.ts'
import type { BatchStart, Executors, Partner, Walkers } from '../run/remote-runner.ts'
import type { Reach } from '../run/targets/connection-pool.ts'
import { machineOf } from '../run/targets/host-mutex.ts'
import { Leader } from './client.ts'
import { receive, send, toFrame } from './frames.ts'
import type { Report } from './messages.ts'
import {
  isAloneIn,
  isWalkable,
  ownPart,
  reachOfHost,
  sharedPlay,
  tasksAtHost,
} from './play-payload.ts'
import { toGraph } from './serialize.ts'

export interface ExecutorRequest {
  /**
   * Lines for /bin/sh that say `$mark ready` and become the program, if it is the same as this one.
   * A host is near when its start would take longer than the play does without it.
   */
  readonly program: (isNear: boolean) => string
  /** Also for hosts with `connection: local`: for tests, as nothing is gained by it. */
  readonly isForLocal?: boolean
  /** Called for each host that falls back to agentless mode, with the reason. */
  readonly onAgentless?: (host: string, reason: string) => void
}

/** Starting Node and the engine on a host, and their first, slow steps. */
const COLD_START_MS = 300

/** A program that says nothing has not been started; what it does, it does at once. */
const GREETING_LIMIT_MS = 30_000

/** Time for runners to stop their processes on shutdown. */
const END_LIMIT_MS = 10_000

/** One runner, for all batches of its host. */
interface Walker {
  readonly streams: ShellStreams
  leader: Leader | undefined
  /** Why it is gone, maybe before anybody led it. */
  loss: string | undefined
}

/** A factory, because each run has its own connections. */
export function executorsOf(request: ExecutorRequest): () => Executors {
  return () => new HostExecutors(request)
}

class HostExecutors implements Executors {
  readonly #request: ExecutorRequest
  readonly #walkers = new Map<string, Promise<Walker | undefined>>()
  readonly #open = new Set<Walker>()
  /** As many hosts are reached at a time as have tasks under way. */
  #slots: Slots | undefined
  #batches = 0
  #isOver = false

  constructor(request: ExecutorRequest) {
    this.#request = request
  }

  begin(start: BatchStart): Walkers {
    const leaders = new Map<string, Leader>()
    if (this.#isOver || !isWalkable(start)) return walkersOf(leaders, () => undefined)
    this.#batches += 1
    const batch = this.#batches
    let shared: Buffer | undefined
    const playOf = (): Buffer => {
      const { sources } = start.world
      const isSecret = (text: string): boolean => sources.keyring.isSecret(text)
      shared ??= toFrame({ play: toGraph(sharedPlay(start), isSecret) })
      return shared
    }
    for (const host of start.batch) {
      try {
        const reach = this.#reach(start, host)
        if (reach !== undefined) leaders.set(host, this.#lead(start, batch, reach, playOf))
      } catch {
        // Some values cannot be sent or evaluated yet. The host's first task reports any error.
        this.#request.onAgentless?.(host, 'its play cannot be handed over')
      }
    }
    return walkersOf(leaders, () => {
      for (const leader of leaders.values()) leader.end()
    })
  }

  #reach(start: BatchStart, host: string): Reach | undefined {
    const reach = reachOfHost(start, host)
    const isWanted = reach?.connection === 'ssh' || this.#request.isForLocal === true
    return isWanted ? reach : undefined
  }

  #lead(start: BatchStart, batch: number, reach: Reach, play: () => Buffer): Leader {
    const { host } = reach
    const { world } = start
    const leader = new Leader({
      host,
      batch,
      isAlone: isAloneIn(start),
      visit: () => world.turns.visit(machineOf(reach)),
      onUnheld: () => world.options.report({ kind: 'unheld', host }),
      onLeft: (reason) => {
        if (reason !== '') this.#request.onAgentless?.(host, reason)
      },
    })
    // Before anything of the batch is done: afterwards the variables are others.
    const isSecret = (text: string): boolean => world.sources.keyring.isSecret(text)
    const own = toFrame({
      batch,
      begin: toGraph(ownPart(start, reach, world.options.lease), isSecret),
    })
    const shared = play()
    const key = keyOf(reach)
    const opening = this.#walkers.get(key) ?? this.#inTurn(start, reach)
    this.#walkers.set(key, opening)
    opening
      .then((walker) => {
        if (walker === undefined) return leader.leave('no executor of the same version runs there')
        if (walker.loss !== undefined) return leader.leave(walker.loss, unreachable(walker.loss))
        walker.leader = leader
        leader.meet((order) => send(walker.streams.stdin, order))
        walker.streams.stdin.write(shared)
        walker.streams.stdin.write(own)
        return undefined
      })
      .catch(() => {
        // The first try at the host says why.
        this.#walkers.delete(key)
        leader.leave('it cannot be reached')
      })
    return leader
  }

  async #inTurn(start: BatchStart, reach: Reach): Promise<Walker | undefined> {
    const slots = (this.#slots ??= new Slots(start.world.options.forks))
    await slots.take()
    try {
      return this.#isOver ? undefined : await this.#start(start, reach)
    } finally {
      slots.give()
    }
  }

  async #start(start: BatchStart, reach: Reach): Promise<Walker | undefined> {
    const { world } = start
    const mark = `cos-${randomToken(12)}`
    const streams = await world.links.channel(reach, (roundTripMs = COLD_START_MS) => {
      const isNear = roundTripMs * tasksAtHost(start) < COLD_START_MS
      const script = `mark=${mark}; ${this.#request.program(isNear)}\necho "$mark none"`
      return `exec /bin/sh -c ${quoteWord(script)}`
    })
    const walker: Walker = { streams, leader: undefined, loss: undefined }
    streams.stdin.on('error', () => undefined)
    streams.stderr.resume()
    const word = await greeting(streams, mark)
    if (word !== 'ready') {
      streams.close()
      return undefined
    }
    this.#open.add(walker)
    const lost = (reason: string): void => {
      walker.loss ??= reason
      this.#open.delete(walker)
      this.#walkers.delete(keyOf(reach))
      walker.leader?.leave(reason, unreachable(reason))
    }
    receive(streams.stdout, (message) => walker.leader?.hear(message as Report), lost)
    streams.stdout.resume()
    void streams.ended.then(({ reason }) => lost(reason))
    return walker
  }

  close(): void {
    this.#isOver = true
    for (const { streams } of this.#open) streams.stdin.end()
  }

  /** A host that is still being reached has nothing to end. */
  async endAll(): Promise<void> {
    this.close()
    const ending = [...this.#open].map(({ streams }) => streams.ended)
    await Promise.race([Promise.all(ending), pause(systemClock, END_LIMIT_MS)])
  }
}

function walkersOf(leaders: ReadonlyMap<string, Partner>, end: () => void): Walkers {
  return { partnerOf: (host) => leaders.get(host), end }
}

/** Different connection settings, such as another user, need a separate runner. */
function keyOf({ host, connection, ssh }: Reach): string {
  return JSON.stringify([host, connection, ssh])
}

function unreachable(reason: string): ClusterError {
  return new ClusterError('UNREACHABLE', `connection lost: ${reason}`, {
    hint: 'check that the host is up and that its sshd accepts the account',
  })
}

/** The word after the mark, on a line that others may have written before; all else stays. */
function greeting(streams: ShellStreams, mark: string): Promise<string> {
  return new Promise((resolve) => {
    let before = Buffer.alloc(0)
    const done = (word: string): void => {
      cancel()
      streams.stdout.off('data', take)
      resolve(word)
    }
    const take = (chunk: Buffer): void => {
      before = Buffer.concat([before, chunk])
      const start = before.indexOf(`${mark} `)
      const end = start < 0 ? -1 : before.indexOf(10, start)
      if (end < 0) return
      streams.stdout.pause()
      const rest = before.subarray(end + 1)
      if (rest.length > 0) streams.stdout.unshift(rest)
      done(before.toString('latin1', start + mark.length + 1, end))
    }
    const cancel = systemClock.after(GREETING_LIMIT_MS, () => done('late'))
    streams.stdout.on('data', take)
    void streams.ended.then(() => done('ended'))
  })
}
