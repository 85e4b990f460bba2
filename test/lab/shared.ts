// What the tests of the shared folder ask of a lab.
import { quoteWord } from '../../agent/src/engine/connection/quote.ts'
import type { Cluster } from './cluster.ts'
import type { TestNode } from './nodes.ts'
import { untilThere } from './wait.ts'

export const asUser = (user: string, script: string): string =>
  `cd / && runuser -u ${user} -- sh -c ${quoteWord(script)}`

/** Waits until `status` has such a line under the role. */
export async function untilStatus(cluster: Cluster, line: RegExp): Promise<void> {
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

/** Waits until each mount has its library, and the permission to cache folders. */
export async function untilLeasing(nodes: readonly TestNode[]): Promise<void> {
  for (const node of nodes) await untilThere(node, 'cat /run/cluster-os-shared/lease-until')
}

export const volumeIdOn = (node: TestNode): Promise<string> =>
  node.read('sed -n s/^volume-id=//p /var/lib/glusterd/vols/shared/info')

/** The folder in which a server keeps its copy. */
export const brickOf = (node: TestNode): Promise<string> =>
  node.read('ls -d /srv/cluster-os-shared/brick-* | tail -n 1')

/**
 * `start` runs a script as demo on `writer`, with its output in a file of `folder`. `reader` must see
 * each new line, by `tail -f` and by the file's size, though it has cached the file's attributes.
 * `midway` happens between two lines.
 */
export async function followOutput(
  reader: TestNode,
  writer: TestNode,
  folder: string,
  start: (script: string, output: string) => Promise<unknown>,
  midway?: () => Promise<unknown>,
): Promise<void> {
  const output = `${folder}/output`
  const local = await writer.read('mktemp -u -p /run')
  const until = (script: string) => untilThere(reader, script)
  const wait = `until test -e ${local}.$line; do sleep 0.2; done`
  await start(`for line in 1 2 3 4; do echo $line; ${wait}; done`, output)
  try {
    await until(`test -s ${output}`)
    const tail = `-p StandardOutput=file:${local} tail -f ${output}`
    await reader.read(`systemd-run --collect --unit follow-output --uid demo ${tail}`)
    for (const line of [1, 2, 3, 4]) {
      await until(`seq ${line} | cmp - ${local} && test $(stat -c %s ${output}) = ${2 * line}`)
      if (line === 2) await midway?.()
      await writer.read(`touch ${local}.${line}`)
    }
  } finally {
    await writer.sh(`touch ${local}.1 ${local}.2 ${local}.3 ${local}.4`)
    await reader.sh('systemctl stop follow-output')
  }
}
