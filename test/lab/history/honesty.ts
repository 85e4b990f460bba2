// Compares `status` on each node with what a user gets there.
import { setTimeout as sleep } from 'node:timers/promises'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import type { TestNode } from '../nodes.ts'
import { asUser } from '../shared.ts'

const FALSE_FOR_MS = 60_000
const PAUSE_MS = 8000

/** By complaint, a script that fails if it is justified. */
const PROBES = {
  'a home takes no write': asUser('demo', 'timeout 20 sh -c "date > ~/probe-$(hostname)"'),
  'a node takes no jobs':
    'states=$(timeout 20 sinfo -h -N -p all -o %t) && ! echo "$states" | grep -Ev "^(idle|mix|alloc|comp|plnd)-?$"',
  'a node takes no pods':
    'listed=$(kubectl --request-timeout=10s get nodes --no-headers) && ! echo "$listed" | grep -v " Ready "',
}

export class Honesty {
  /** How often `status` reported healthy. */
  healthy = 0
  /** Complaints that lasted for a minute while `status` reported healthy. */
  readonly lies = new Set<string>()
  readonly #loops: Promise<void>[]
  #isStopped = false

  constructor(nodes: readonly TestNode[], more: Readonly<Record<string, string>> = {}) {
    this.#loops = nodes.map((node) => this.#run(node, { ...PROBES, ...more }))
  }

  async #run(node: TestNode, probes: Readonly<Record<string, string>>): Promise<void> {
    const script = Object.entries(probes)
      .map(([complaint, probe]) => `(${probe}) >/dev/null 2>&1 || echo ${quoteWord(complaint)}`)
      .join('\n')
    let since = new Map<string, number>()
    while (!this.#isStopped) {
      const isHealthy = (await node.sh('cluster-os status')).stdout.startsWith('healthy')
      const nowMs = Date.now()
      const complaints = isHealthy ? (await node.sh(script)).stdout.split('\n').filter(Boolean) : []
      const before = since
      since = new Map(complaints.map((each) => [each, before.get(each) ?? nowMs]))
      for (const [complaint, atMs] of since) {
        if (nowMs - atMs < FALSE_FOR_MS) continue
        this.lies.add(`${node.name}: ${complaint}, since ${new Date(atMs).toISOString()}`)
      }
      if (isHealthy) this.healthy++
      await sleep(PAUSE_MS)
    }
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await Promise.all(this.#loops)
  }
}

/** The nodes on which a job or a pod does not start now. The queue must be empty. */
export async function idleNodes(nodes: readonly TestNode[]): Promise<string[]> {
  const idle = []
  for (const node of nodes) {
    const spec = JSON.stringify({ spec: { nodeSelector: { 'kubernetes.io/hostname': node.name } } })
    const pod = `kubectl run probe-${Date.now()} --rm -i --restart Never --pod-running-timeout 2m \\
      --image localhost/base:1 --image-pull-policy Never --overrides '${spec}' -- true`
    const job = asUser('demo', `srun --immediate=30 -w ${node.name} true`)
    if ((await node.sh(`${job} && ${pod}`)).exitCode !== 0) idle.push(node.name)
  }
  return idle
}
