// Pings between all pairs of nodes through their tunnels, five a second, while a test runs.
import { assertNoneLost, overlayOf } from './agents.ts'
import type { TestNode } from './nodes.ts'

/** On each node: a file for each address, and the processes that write them. */
const FOLDER = '/run/pinging'

const CLEAR = `mkdir -p ${FOLDER}; cd ${FOLDER}; kill $(cat pids) 2> /dev/null; rm -f *`
const END =
  'kill -INT $(cat pids); for pid in $(cat pids); do ' +
  'while [ -e /proc/$pid ]; do sleep 0.05; done; done; rm pids'

export async function beginPings(nodes: readonly TestNode[]): Promise<void> {
  const addresses = await Promise.all(nodes.map(overlayOf))
  const begin = (one: TestNode, at: number): Promise<string> => {
    const others = addresses.filter((_, other) => other !== at).join(' ')
    const ping = 'ping -i 0.2 $to > $to 2>&1 & echo $! >> pids'
    return one.read(`${CLEAR}; for to in ${others}; do ${ping}; done`)
  }
  await Promise.all(nodes.map(begin))
}

/** Of a node that was lost meanwhile, and may have started again. */
export const clearPings = (one: TestNode): Promise<string> => one.read(CLEAR)

/** Ends those of these nodes: none that one of them has sent to another was lost. */
export async function endPings(nodes: readonly TestNode[]): Promise<void> {
  const addresses = await Promise.all(nodes.map(overlayOf))
  await Promise.all(nodes.map((one) => one.read(`cd ${FOLDER}; ${END}`)))
  for (const from of nodes) {
    for (const [at, to] of nodes.entries()) {
      if (to === from) continue
      const printed = await from.read(`cat ${FOLDER}/${addresses[at]}`)
      try {
        assertNoneLost(printed)
      } catch (cause) {
        throw new Error(`from ${from.name} to ${to.name}: ${String(cause)}`, { cause })
      }
    }
  }
}
