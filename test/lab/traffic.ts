// Counts what users' programs send on each interface of the nodes, and keeps them inside the lab.
import { quoteWord } from '../../agent/src/engine/connection/quote.ts'
import type { TestNode } from './nodes.ts'

async function load(nodes: readonly TestNode[], name: string, rules: string): Promise<void> {
  const table = `table inet ${name}`
  const chain = `chain output { type filter hook output priority -300\n${rules}\n}`
  const text = `${table}\ndelete ${table}\n${table} {\n${chain}\n}`
  for (const node of nodes) await node.read(`echo ${quoteWord(text)} | nft -f -`)
}

/** Docker's resolver, 127.0.0.11, would pass names on. */
export function closeRoutesOut(nodes: readonly TestNode[]): Promise<void> {
  const rules = `ip daddr 127.0.0.11 reject
    ip daddr { ${nodes.map(({ ipv4 }) => ipv4).join(', ')} } accept
    ip6 daddr fdc0:1ab::/32 accept
    oifname eth0 meta skuid >= 1000 reject`
  return load(nodes, 'no_route', rules)
}

const rule = (link: string): string => `oifname ${link} meta l4proto tcp meta skuid >= 1000 counter`

/** Bytes of TCP, so the tunnels' own packets do not count. */
export async function trafficOf(
  nodes: readonly TestNode[],
  work: () => Promise<unknown>,
): Promise<{ mesh: number; lan: number }> {
  await load(nodes, 'traffic', ['cos0', 'eth0'].map(rule).join('\n'))
  await work()
  const lists = await Promise.all(nodes.map((node) => node.read('nft list table inet traffic')))
  const sent = (link: string): number =>
    lists.reduce(
      (sum, list) => sum + Number(new RegExp(`${link}.* bytes (\\d+)`).exec(list)?.[1]),
      0,
    )
  return { mesh: sent('cos0'), lan: sent('eth0') }
}
