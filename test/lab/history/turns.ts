// A client that reads and rewrites a counter in a home, on one node after the other.
import { setTimeout as sleep } from 'node:timers/promises'
import type { TestNode } from '../nodes.ts'
import { asUser } from '../shared.ts'

const PAUSE_MS = 500

let serial = 0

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
    let [file, last] = ['', '']
    for (let turn = 1; !this.#isStopped; turn++) {
      const node = nodes[turn % nodes.length] as TestNode
      const next = String(turn).padStart(8, '0')
      const read = file === '' ? '' : `cat ${file} && `
      file ||= `${folder}/turns-${++serial}`
      // In place and of the same length. The last read leaves the file in this node's cache.
      const write = `printf ${next} | dd of=${file} conv=notrunc status=none && cat ${file} >/dev/null`
      const { exitCode, stdout } = await node.sh(asUser('demo', read + write))
      if (stdout !== '' || (read !== '' && exitCode === 0)) {
        this.reads++
        if (stdout !== last) this.stale.push(`${node.name} read "${stdout}" after ${last}`)
      }
      // A write that has failed may still arrive.
      ;[file, last] = exitCode === 0 ? [file, next] : ['', '']
      await sleep(PAUSE_MS)
    }
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#loop
  }
}
