// The history checker: clients write files, submit jobs and create Kubernetes objects while the
// cluster is broken. All that was acknowledged must be there at the end, no read of a home is
// stale, each job runs once, `status` is not wrongly healthy, and every node takes work again.
import assert from 'node:assert/strict'
import type { TestNode } from '../nodes.ts'
import { Clients } from './clients.ts'
import { Honesty, idleNodes } from './honesty.ts'
import { Races, splitFiles } from './races.ts'
import { type Fault, Runs } from './runs.ts'
import { Turns } from './turns.ts'

const HOME = '/shared/home/demo'

export interface Findings {
  readonly failures: readonly string[]
  /** What the clients have done. */
  readonly counts: Readonly<Record<string, number>>
}

export class Checker {
  readonly #nodes: readonly TestNode[]
  readonly #clients: Clients
  readonly #turns: Turns
  readonly #races: Races
  readonly #runs: Runs
  readonly #honesty: Honesty

  /** Starts the clients. `probes` adds to those of `Honesty`. */
  constructor(nodes: readonly TestNode[], probes: Readonly<Record<string, string>> = {}) {
    this.#nodes = nodes
    this.#clients = new Clients(nodes)
    this.#turns = new Turns(nodes, HOME)
    this.#races = new Races(nodes, HOME)
    this.#runs = new Runs(nodes)
    this.#honesty = new Honesty(nodes, probes)
    this.#runs.start()
  }

  async stop(): Promise<void> {
    const all = [this.#clients, this.#turns, this.#races, this.#runs, this.#honesty]
    await Promise.all(all.map((each) => each.stop()))
  }

  /** Call it after `stop`. It throws if a client has never succeeded, as that would prove nothing. */
  async findings(faults: readonly Fault[]): Promise<Findings> {
    const lost = await this.#clients.losses(this.#nodes)
    const failures = [
      ...lost.map((each) => `lost: ${JSON.stringify(each)}`),
      ...this.#turns.stale,
      ...(await splitFiles(this.#nodes[0] as TestNode, HOME)).map((line) => `split: ${line}`),
      ...this.#honesty.lies,
      ...(await this.#runs.violations(faults)),
      ...(await idleNodes(this.#nodes)).map((name) => `${name} takes no work`),
    ]
    const count = (wanted: string): number =>
      this.#clients.acknowledged.filter(({ kind }) => kind === wanted).length
    const done = {
      file: count('file'),
      job: count('job'),
      cancellation: count('cancellation'),
      hold: count('hold'),
      object: count('object'),
      reads: this.#turns.reads,
      races: this.#races.rounds,
      runs: this.#runs.submitted.size,
      healthy: this.#honesty.healthy,
    }
    assert.ok(Object.values(done).every(Boolean), JSON.stringify(done))
    return { failures, counts: done }
  }
}
