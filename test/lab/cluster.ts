// A lab with agents, and what the tests of services ask of it.
import assert from 'node:assert/strict'
import type { Status } from '../../agent/src/cluster/agent/control/server.ts'
import type { ServiceStatus } from '../../agent/src/cluster/rollout/summary.ts'
import { ensurePackage, Operator } from '../../lab/agents.ts'
import { joinNodes } from '../../lab/create.ts'
import { DEFAULT_BASE, SERVICES_BASE } from '../../lab/image.ts'
import { askOn, put, rolesOn } from './agents.ts'
import { Desired } from './desired.ts'
import { type NodesOptions, type Started, startNodes, type TestNode } from './nodes.ts'
import { until } from './wait.ts'

/** As DEADLINE_MS, for what involves services. */
export const CONVERGED_MS = 300_000

export class Cluster {
  readonly started: Started
  readonly desired: Desired
  /** Those with an agent that are up. */
  up: TestNode[] = []
  readonly #deb: string
  #workerSeed: string | undefined
  readonly #seed: string

  private constructor(started: Started, seed: string, deb: string) {
    this.started = started
    this.#seed = seed
    this.desired = new Desired(started)
    this.#deb = deb
  }

  /** `count` machines, none of which has joined yet. */
  static async start(
    count: number,
    services: string,
    options: NodesOptions = {},
  ): Promise<Cluster> {
    const deb = await ensurePackage()
    const base = services === 'none' ? DEFAULT_BASE : SERVICES_BASE
    const started = await startNodes(count, { base, ...options })
    return new Cluster(started, new Operator(started.lab, 'operator', services).seed('nodes'), deb)
  }

  /** Nodes that have all joined already. */
  static of(started: Started): Cluster {
    return Object.assign(new Cluster(started, '', ''), { up: [...started.nodes] })
  }

  get first(): TestNode {
    assert.ok(this.up[0])
    return this.up[0]
  }

  async join(...nodes: readonly TestNode[]): Promise<void> {
    await joinNodes(nodes, this.#deb, this.#seed)
    this.up.push(...nodes)
  }

  /** With a seed that lets them neither vote nor lead. */
  async joinAsWorkers(...nodes: readonly TestNode[]): Promise<void> {
    const seed = (this.#workerSeed ??= this.desired.operator.seed('workers', ['--no-coordinate']))
    await joinNodes(nodes, this.#deb, seed)
    this.up.push(...nodes)
  }

  async kill(node: TestNode): Promise<void> {
    await node.kill()
    this.lose(node)
  }

  lose(node: TestNode): void {
    this.up = this.up.filter((each) => each !== node)
  }

  async restart(...nodes: readonly TestNode[]): Promise<void> {
    await Promise.all(nodes.map((node) => node.start()))
    this.up.push(...nodes)
  }

  async revoke(id: string): Promise<void> {
    await put(this.first, this.desired.operator.revoke(['revoke', id]), '/root/revoked')
    await this.first.read('cluster-os statement add /root/revoked')
  }

  /** Waits until a role is ready on all nodes that are up, and `also` holds for it. */
  async ready(
    role: string,
    also: (service: ServiceStatus) => boolean = () => true,
  ): Promise<ServiceStatus> {
    const isReady = (service: ServiceStatus): boolean =>
      service.health === 'ok' && service.ready === this.up.length && also(service)
    return this.untilService(role, isReady)
  }

  async untilService(
    role: string,
    holds: (service: ServiceStatus) => boolean,
  ): Promise<ServiceStatus> {
    let service: ServiceStatus | undefined
    const look = async (): Promise<boolean> => {
      service = (await statusOn(this.first))?.services?.find((each) => each.role === role)
      return service !== undefined && holds(service)
    }
    await until(`the role ${role}`, look, async () => JSON.stringify(service))
    assert.ok(service)
    return service
  }

  async leaderOf(role: string): Promise<TestNode> {
    const { leader } = await this.ready(role)
    const found = this.up.find(({ name }) => name === leader)
    assert.ok(found, `the leader of ${role} is ${leader}`)
    return found
  }

  async coordinatorOf(role: string): Promise<TestNode | undefined> {
    const found = (await rolesOn(this.first))?.roles.find((each) => each.role === role)
    return this.up.find(({ name }) => name === found?.coordinator?.hostname)
  }

  /** Makes a node the role's coordinator. */
  async coordinate(role: string, to: TestNode): Promise<void> {
    await until(`${to.name} coordinates ${role}`, async () => {
      const from = await this.coordinatorOf(role)
      if (from !== to) await from?.sh(`cluster-os role ${role} move ${to.name}`)
      return from === to
    })
  }

  /** The names of the nodes that are up and run a unit. */
  async running(unit: string, nodes = this.up): Promise<string[]> {
    const asked = await Promise.all(nodes.map((node) => node.sh(`systemctl -q is-active ${unit}`)))
    return nodes.filter((_, at) => asked[at]?.exitCode === 0).map(({ name }) => name)
  }
}

export async function statusOn(node: Pick<TestNode, 'sh'>): Promise<Status | undefined> {
  return (await askOn<Status>(node, 'status'))[0]
}
