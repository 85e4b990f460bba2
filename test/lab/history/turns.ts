// A client that reads and rewrites a counter in a home under a lock, on one node after the other.
// In every other burst, each turn also renames the counter's folder away and makes it again.
// Caches last a second at most, so the turns come in quick bursts, from programs that keep running.
import { spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import type { TestNode } from '../nodes.ts'

const PAUSE_MS = 4000
const TURNS = 6

/**
 * For each line "FOLDER VALUE RENAMES": answers with the old value once the file is closed. An error
 * ends it.
 */
const SWAP = `$| = 1; use Fcntl qw(:DEFAULT :flock);
while (<STDIN>) {
  my ($folder, $next, $renames) = split;
  -d $folder or mkdir $folder or die;
  sysopen F, "$folder/n", O_RDWR | O_CREAT and flock F, LOCK_EX and defined sysread F, $old, 99 or die;
  if ($renames) {
    close F and rename $folder, "$folder.$next" and mkdir $folder or die;
    sysopen F, "$folder/n", O_RDWR | O_CREAT or die;
  }
  sysseek F, 0, 0 and syswrite F, $next and close F or die;
  print "read $old\\n";
}`

let serial = 0

function swapperOn({ container }: Pick<TestNode, 'container'>) {
  const child = spawn('docker', ['exec', '-i', '-u', 'demo', container, 'perl', '-e', SWAP], {
    stdio: ['pipe', 'pipe', 'ignore'],
  })
  child.stdin.on('error', () => undefined)
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]()
  return {
    /** Undefined if the node or the file has failed. */
    swap: async (folder: string, next: string, renames: boolean): Promise<string | undefined> => {
      child.stdin.write(`${folder} ${next} ${Number(renames)}\n`)
      return /^read (.*)/.exec(String((await lines.next()).value))?.[1]
    },
    end: () => child.stdin.end(),
  }
}

export class Turns {
  reads = 0
  /** Reads that did not give the last write, which had been closed by then. */
  readonly stale: string[] = []
  readonly #loop: Promise<void>
  #isStopped = false

  constructor(nodes: readonly TestNode[], folder: string) {
    this.#loop = this.#run(nodes, folder)
  }

  async #run(nodes: readonly TestNode[], folder: string): Promise<void> {
    const newCounter = (): string => `${folder}/turns-${process.pid}-${++serial}`
    let [counter, last] = [newCounter(), '']
    for (let burst = 0; !this.#isStopped; burst++) {
      const pair = [burst, burst + 1]
        .map((at) => nodes[at % nodes.length] as TestNode)
        .map((node) => ({ name: node.name, ...swapperOn(node) }))
      for (const { name, swap } of Array.from({ length: TURNS / 2 }, () => pair).flat()) {
        const next = String(++serial).padStart(8, '0')
        const old = await swap(counter, next, burst % 2 === 1)
        if (old === undefined) {
          // A write that has failed may still arrive.
          ;[counter, last] = [newCounter(), '']
          break
        }
        this.reads++
        if (old !== last) this.stale.push(`${name} read "${old}" after "${last}" in ${counter}`)
        last = next
      }
      for (const { end } of pair) end()
      await sleep(PAUSE_MS)
    }
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#loop
  }
}
