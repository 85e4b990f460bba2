// Clients that make the same names in a home at the same moment, which has split a link before.
import { setTimeout as sleep } from 'node:timers/promises'
import type { TestNode } from '../nodes.ts'
import { asUser } from '../shared.ts'

const PAUSE_MS = 10_000
const NAMES = 5

/** The nodes share this machine's clock. Whoever loses a race gets an error, which is right. */
const race = (folder: string, atMs: number): string =>
  `perl -MTime::HiRes=time,sleep -e 'mkdir "${folder}"; chdir "${folder}" or die; $at = ${atMs / 1000};
  sleep $at - time if $at > time;
  for (1..${NAMES}) { symlink "to", "link$_"; mkdir "folder$_"; open F, ">>file$_"; print F "line\\n"; close F }'`

export class Races {
  rounds = 0
  readonly #loop: Promise<void>
  #isStopped = false

  constructor(nodes: readonly TestNode[], home: string) {
    this.#loop = this.#run(nodes, home)
  }

  async #run(nodes: readonly TestNode[], home: string): Promise<void> {
    for (; !this.#isStopped; this.rounds++) {
      const atMs = Date.now() + 1500
      const script = asUser('demo', `timeout 30 ${race(`${home}/op-race-${atMs}`, atMs)}`)
      await Promise.all(nodes.map((node) => node.sh(script)))
      await sleep(PAUSE_MS)
    }
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#loop
  }
}

/** What GlusterFS cannot heal, and what a node cannot open. */
export async function splitFiles(node: TestNode, home: string): Promise<string[]> {
  const listed = await node.read('gluster volume heal shared info split-brain')
  const { stderr } = await node.sh(`ls -lR ${home}/op-race-* >/dev/null`)
  const lines = [...(listed.match(/^(?:\/|<gfid).*/gm) ?? []), ...stderr.split('\n')]
  return [...new Set(lines.filter(Boolean))]
}
