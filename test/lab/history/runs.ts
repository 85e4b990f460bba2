// A client that keeps jobs running, and the check that each has run to its end once.
import { setTimeout as sleep } from 'node:timers/promises'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import type { TestNode } from '../nodes.ts'
import { asUser } from '../shared.ts'
import { until } from '../wait.ts'

export interface Fault {
  /** The names of the nodes that it has hit. */
  readonly nodes: readonly string[]
  readonly beginMs: number
  readonly endMs: number
}

/** A job's end takes a moment to be reported. */
const REPORT_MS = 10_000
/** Until SLURM has a node back that has returned, it may requeue that node's jobs. */
const RETURN_MS = 60_000
/** On each node's own disk, so that a fault of /shared hides nothing. A job has its own /tmp. */
const LOG = '/var/local/history-runs'
const PAUSE_MS = 7000
const SECONDS = [2, 25, 6, 14]

let serial = 0

export class Runs {
  /** When each job was acknowledged, by its name. */
  readonly submitted = new Map<string, number>()
  readonly #nodes: readonly TestNode[]
  readonly #seconds = new Map<string, number>()
  readonly #hasLogs: Promise<unknown>
  #loop: Promise<void> | undefined
  #isStopped = false

  constructor(nodes: readonly TestNode[]) {
    this.#nodes = nodes
    this.#hasLogs = Promise.all(nodes.map((node) => node.read(`install -m 666 /dev/null ${LOG}`)))
  }

  #prepare(seconds: number): [name: string, script: string] {
    const name = `run-${++serial}`
    const note = (event: string) => `echo ${name} ${event} $(date +%s%3N) >> ${LOG}`
    this.#seconds.set(name, seconds)
    return [name, `${note('start')}; sleep ${seconds} && ${note('end')}`]
  }

  /** The script of a job that the caller submits, with the job name `run`. */
  async adopt(seconds: number): Promise<string> {
    await this.#hasLogs
    const [name, script] = this.#prepare(seconds)
    this.submitted.set(name, Date.now())
    return script
  }

  async #submit(node: TestNode, seconds: number, options: string): Promise<void> {
    const [name, script] = this.#prepare(seconds)
    const sbatch = `timeout 20 sbatch -J run -o /dev/null ${options} --wrap ${quoteWord(script)}`
    const { stdout } = await node.sh(`${asUser('demo', sbatch)} && date +acknowledged=%s%3N`)
    const atMs = Number(/acknowledged=(\d+)/.exec(stdout)?.[1])
    if (atMs) this.submitted.set(name, atMs)
  }

  /** Every other job has a start time, so that the backfill scheduler often starts it. */
  start(): void {
    const run = async (): Promise<void> => {
      await this.#hasLogs
      for (let turn = 0; !this.#isStopped; turn++) {
        const node = this.#nodes[turn % this.#nodes.length] as TestNode
        const seconds = SECONDS[Math.floor(turn / 2) % SECONDS.length] as number
        await this.#submit(node, seconds, turn % 2 === 0 ? '' : '--begin now+4')
        await sleep(PAUSE_MS)
      }
    }
    this.#loop = run()
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#loop
  }

  /** Waits until the queue is empty. Names each job that has not run once, without an excuse. */
  async violations(faults: readonly Fault[]): Promise<string[]> {
    const queue = async () => await (this.#nodes[0] as TestNode).read('squeue -h -n run')
    const isEmpty = async () => (await queue()) === '' || sleep(2000, false)
    await until('the queue is through', isEmpty, queue, 1_200_000)
    const logs = await Promise.all(this.#nodes.map(eventsOn))
    const events = logs.flat().toSorted((a, b) => a.atMs - b.atMs)
    return [...this.submitted].flatMap(([name, submittedMs]) => {
      const own = events.filter((each) => each.name === name)
      const starts = own.filter(({ event }) => event === 'start')
      const ends = own.length - starts.length
      const lengthMs = 1000 * (this.#seconds.get(name) ?? 0)
      const isExcused = ({ node, atMs }: { node: string; atMs: number }): boolean =>
        faults.some(
          ({ nodes, beginMs, endMs }) =>
            nodes.includes(node) &&
            atMs < endMs + RETURN_MS &&
            atMs + lengthMs + REPORT_MS > beginMs,
        )
      // One that had to run again must still come to its end.
      const isRight = ends >= 1 && starts.slice(0, -1).every(isExcused)
      if (isRight) return []
      const told = own.map(({ event, node, atMs }) => `${event} ${node} ${timeOf(atMs)}`)
      return [`${name}, submitted ${timeOf(submittedMs)}: ${told.join(', ') || 'never ran'}`]
    })
  }
}

async function eventsOn(node: TestNode) {
  const lines = (await node.sh(`cat ${LOG}`)).stdout.split('\n').filter(Boolean)
  return lines.map((line) => {
    const [name = '', event = '', at] = line.split(' ')
    return { name, event, node: node.name, atMs: Number(at) }
  })
}

const timeOf = (atMs: number): string => new Date(atMs).toISOString()
