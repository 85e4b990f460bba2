// What the tests of the shared folder ask of a lab.
import { quoteWord } from '../../agent/src/engine/connection/quote.ts'
import type { Cluster } from './cluster.ts'
import type { TestNode } from './nodes.ts'

export const asUser = (user: string, script: string): string =>
  `cd / && runuser -u ${user} -- sh -c ${quoteWord(script)}`

/** Waits until `status` has such a line under the role. */
export async function untilSaid(cluster: Cluster, line: RegExp): Promise<void> {
  await cluster.untilService('shared', ({ notes = [] }) =>
    notes.some(({ reason }) => line.test(reason)),
  )
}

/** Waits until these three hold whole copies, and /shared is ready on all that are up. */
export async function untilSafe(cluster: Cluster, ...servers: readonly TestNode[]): Promise<void> {
  const names = `(?:${servers.map(({ name }) => name).join('|')})`
  const line = new RegExp(`^3 copies on ${names}, ${names}, ${names}: the files survive the death`)
  // A node that has just returned is shown with its line from before, until the new one arrives.
  await cluster.ready('shared', ({ notes = [] }) => {
    const copies = notes.filter(({ reason }) => /\bcop(?:y|ies) /.test(reason))
    return copies.length > 0 && copies.every(({ reason }) => line.test(reason))
  })
}

export const volumeIdOn = (node: TestNode): Promise<string> =>
  node.read('sed -n s/^volume-id=//p /var/lib/glusterd/vols/shared/info')

/** The folder in which a server keeps its copy. */
export const brickOf = (node: TestNode): Promise<string> =>
  node.read('ls -d /srv/cluster-os-shared/brick-* | tail -n 1')
