// Stands in for the network cards of a lab's nodes: a container that has stopped is started when a
// magic packet with its card's address arrives on the lab's network.
import { createSocket, type Socket } from 'node:dgram'
import { once } from 'node:events'
import { $ } from '../../tooling/command.ts'
import type { TestNode } from './nodes.ts'

export const isRunning = async ({ container }: TestNode): Promise<boolean> =>
  (await $`docker inspect -f ${'{{.State.Running}}'} ${container}`).stdout.trim() === 'true'

export class Cards {
  /** The names of nodes whose card ignores packets. */
  readonly broken = new Set<string>()
  /** The nodes that were started, in order. */
  readonly woken: string[] = []
  readonly #socket: Socket = createSocket('udp4')
  readonly #addresses = new Map<TestNode, string>()
  #starting: Promise<void> = Promise.resolve()

  static async listen(nodes: readonly [TestNode, ...TestNode[]]): Promise<Cards> {
    const cards = new Cards()
    for (const node of nodes) await cards.#note(node)
    cards.#socket.on('message', (packet) => {
      cards.#starting = cards.#starting.then(() => cards.#receive(packet.toString('hex')))
    })
    cards.#socket.bind(9, nodes[0].ipv4.replace(/\d+$/, '255'))
    await once(cards.#socket, 'listening')
    return cards
  }

  /** Docker may give a container another address at each start. */
  async #note(node: TestNode): Promise<void> {
    const mac = await node.read('cat /sys/class/net/eth0/address')
    this.#addresses.set(node, mac.replaceAll(':', ''))
  }

  async #receive(packet: string): Promise<void> {
    for (const [node, mac] of this.#addresses) {
      if (packet !== `ffffffffffff${mac.repeat(16)}` || this.broken.has(node.name)) continue
      if (await isRunning(node)) continue
      this.woken.push(node.name)
      await $`docker start ${node.container}`
      await this.#note(node)
    }
  }

  async close(): Promise<void> {
    this.#socket.close()
    await this.#starting
  }
}
