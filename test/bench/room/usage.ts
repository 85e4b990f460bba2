// What a lab's nodes have used so far, by Docker's counters.
import { request } from 'node:http'
import { json } from 'node:stream/consumers'
import type { TestNode } from '../../lab/nodes.ts'

export interface Usage {
  readonly cpuS: number
  readonly sentBytes: number
  readonly memoryBytes: number
}

interface Stats {
  readonly cpu_stats: { readonly cpu_usage: { readonly total_usage: number } }
  readonly memory_stats: { readonly stats: { readonly anon?: number; readonly total_rss?: number } }
  readonly networks: Readonly<Record<string, { readonly tx_bytes: number }>>
}

function statsOf({ container }: TestNode): Promise<Stats> {
  const path = `/containers/${container}/stats?stream=false&one-shot=true`
  return new Promise((resolve, reject) => {
    request({ socketPath: '/var/run/docker.sock', path }, (answer) =>
      resolve(json(answer) as Promise<Stats>),
    )
      .on('error', reject)
      .end()
  })
}

/** Of all together. */
export async function usageOf(nodes: readonly TestNode[]): Promise<Usage> {
  const all = await Promise.all(nodes.map(statsOf))
  const sum = (of: (stats: Stats) => number | undefined): number =>
    all.reduce((total, each) => total + (of(each) ?? 0), 0)
  return {
    cpuS: sum((each) => each.cpu_stats.cpu_usage.total_usage) / 1e9,
    sentBytes: sum((each) => each.networks['eth0']?.tx_bytes),
    memoryBytes: sum(({ memory_stats: { stats } }) => stats.anon ?? stats.total_rss),
  }
}
