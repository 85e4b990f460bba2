// The network of the guests: taps on the bridge of a lab, and a DHCP server that
// names no router and no name server, so that guests reach only each other and the lab.
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import { installAgent } from '../../../lab/agents.ts'
import { SERVICES_BASE } from '../../../lab/image.ts'
import { $ } from '../../../tooling/command.ts'
import { type Started, startNodes, type TestNode } from '../nodes.ts'
import { untilThere } from '../wait.ts'
import { device } from './machine.ts'
import { IMAGE, type Workshop } from './workshop.ts'

const NAME = `vm${process.pid}`

export const asDemo = (script: string): string => `su - demo -c ${quoteWord(`cd /tmp; ${script}`)}`

export class Room {
  readonly member: TestNode
  readonly members: readonly TestNode[]
  readonly #lab: Started
  readonly #links: string[] = []
  #bridge = ''
  #dhcp: ChildProcess | undefined

  private constructor(lab: Started) {
    this.#lab = lab
    this.members = lab.nodes
    this.member = lab.nodes[0] as TestNode
  }

  static async open(shop: Workshop, count = 1, deb = IMAGE.deb): Promise<Room> {
    const room = new Room(await startNodes(count, { base: SERVICES_BASE }))
    try {
      const seed = shop.operator.seed('lab')
      for (const { container } of room.members) await installAgent(container, deb, seed, true)
      await room.#serveDhcp(shop.at('leases'))
    } catch (error) {
      await room.close()
      throw error
    }
    return room
  }

  /** Around a lab that runs already. `close` removes it, unless LAB= keeps it. */
  static async around(lab: Started, shop: Workshop): Promise<Room> {
    const room = new Room(lab)
    await room.#serveDhcp(shop.at('leases'))
    return room
  }

  /** The flags that send an operator's command through the first member. */
  get via(): string[] {
    const { folder } = this.#lab.lab
    const ssh = `-i ${folder}/id_ed25519 -o UserKnownHostsFile=${folder}/known_hosts`
    return ['--via', `root@${this.member.ipv4}`, `--via-options=${ssh}`]
  }

  /** Waits until the command succeeds on the first member. */
  until(command: string): Promise<void> {
    return untilThere(this.member, `{ ${command}; } || ! sleep 3`)
  }

  /** In a namespace of its own, where it can answer nobody else. */
  async #serveDhcp(leases: string): Promise<void> {
    const { stdout } = await $`docker network inspect --format ${'{{.Id}}'} ${this.#lab.lab.name}`
    this.#bridge = `br-${stdout.slice(0, 12)}`
    await $`iptables -I ${this.#broadcastRule()}`
    const prefix = this.member.ipv4.replace(/\.\d+$/, '')
    await $`ip netns add ${NAME}`
    await $`ip link add ${NAME} type veth peer name eth0 netns ${NAME}`
    await this.#plug(NAME)
    await $`ip -n ${NAME} address add ${prefix}.199/24 dev eth0 && ip -n ${NAME} link set eth0 up`
    const options = [
      '--keep-in-foreground',
      '--conf-file=/dev/null',
      '--pid-file=',
      '--user=root',
      '--port=0',
      '--no-resolv',
      '--no-ping',
      '--dhcp-option=3',
      '--dhcp-option=6',
      `--dhcp-range=${prefix}.200,${prefix}.250`,
      `--dhcp-leasefile=${leases}`,
    ]
    this.#dhcp = spawn('ip', ['netns', 'exec', NAME, 'dnsmasq', ...options], { stdio: 'inherit' })
  }

  /** On an offline network, Docker drops what is not addressed to its subnet, and so DHCP. */
  #broadcastRule(): string[] {
    return ['DOCKER-USER', '-i', this.#bridge, '-o', this.#bridge, '-j', 'ACCEPT']
  }

  async #plug(link: string): Promise<void> {
    this.#links.push(link)
    await $`ip link set ${link} master ${this.#bridge} up`
  }

  /** The QEMU options of a NIC in this room. */
  async cable(): Promise<string[]> {
    return device.cable(...(await this.socket()))
  }

  async socket(): Promise<[tap: string, mac: string]> {
    const number = this.#links.length
    const tap = `${NAME}t${number}`
    await $`ip tuntap add ${tap} mode tap`
    await this.#plug(tap)
    return [tap, `52:54:00:00:00:${String(number).padStart(2, '0')}`]
  }

  async close(): Promise<void> {
    if (this.#dhcp?.kill() === true) await once(this.#dhcp, 'close')
    for (const link of this.#links) await $({ nothrow: true })`ip link del ${link}`
    await $({ nothrow: true })`ip netns del ${NAME}; iptables -D ${this.#broadcastRule()}`
    await this.#lab.remove()
  }
}
