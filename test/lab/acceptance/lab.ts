// The lab that the acceptance tests of all services share: three nodes, as `make up` has them.
// LAB=NAME keeps it, and uses it again. LAB=up is the lab of `make up`, and LAB=PATH that of another
// checkout.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import { ensurePackage, Operator } from '../../../lab/agents.ts'
import { createCluster } from '../../../lab/create.ts'
import { completeFounding } from '../../../lab/founding.ts'
import { SERVICES_BASE } from '../../../lab/image.ts'
import { copyPacked, packedFile, packedFor, packedForLab } from '../../../lab/packed.ts'
import { PASSWORD_FILE, servicesOf } from '../../../lab/services.ts'
import { ROOT } from '../../../lab/site.ts'
import { $ } from '../../../tooling/command.ts'
import { put } from '../agents.ts'
import { Cluster, statusOn } from '../cluster.ts'
import { Environments } from '../environments.ts'
import { converge } from '../kubernetes.ts'
import { attachNodes, type Ran, startNodes, type TestNode } from '../nodes.ts'
import type { Release } from '../released.ts'
import { until, untilThere } from '../wait.ts'

const PASSWORD = 'correct horse'

/** Runs on each new machine before it joins. */
type Prepare = (node: TestNode) => Promise<void>

/** Its fields are set by `start`, so read them inside a test. Tests leave it as they found it. */
export class ServicesLab {
  cluster!: Cluster
  /** Runs the operator's commands on `node`. */
  operator!: Environments
  /** Of the user demo. The user `other` has none. */
  password = ''
  /** A hub without Kubernetes has another. */
  hubPort = 30_443
  readonly #count: number

  constructor(nodes = 3) {
    this.#count = nodes
  }

  get nodes(): readonly [TestNode, TestNode, TestNode] {
    return this.cluster.started.nodes as [TestNode, TestNode, TestNode]
  }

  /** node1. */
  get node(): TestNode {
    return this.nodes[0]
  }

  othersOf(node: TestNode): [TestNode, TestNode] {
    return this.nodes.filter((each) => each !== node) as [TestNode, TestNode]
  }

  get hubUrl(): string {
    return `https://${this.node.ipv4}:${this.hubPort}`
  }

  /** Uses the lab that LAB= names if it exists, and else creates one. */
  async start(services = 'all', prepare?: Prepare): Promise<void> {
    const attached = await attachNodes(this.#count)
    if (attached === undefined) return this.create(services, prepare)
    this.cluster = Cluster.of(attached)
    await this.#complete()
  }

  /** With `release`, its command makes the keys and the seed, and the nodes run its package. */
  async create(names: string, prepare?: Prepare, release?: Release): Promise<void> {
    const services = servicesOf(names)
    // An earlier release has no `science`.
    const packed = await packedForLab(services, release && (() => packedFile('demo')))
    const deb = release?.deb ?? (await ensurePackage())
    const started = await startNodes(this.#count, { base: SERVICES_BASE })
    const { lab, nodes } = started
    const operator = new Operator(lab, 'operator', names, release?.folder)
    this.cluster = Cluster.of(started)
    for (const node of nodes) await prepare?.(node)
    const first = release === undefined && { users: { password: PASSWORD, others: ['other'] } }
    await createCluster(nodes, { lab, operator, services, deb, packed, ...first })
    await this.cluster.ready('mesh')
    await completeFounding(this.node)
    await this.#complete()
  }

  /** Adds the users that the cluster lacks, and waits for its services. */
  async #complete(): Promise<void> {
    await untilThere(this.node, 'cluster-os config show >/dev/null')
    this.operator = await Environments.on(this.node, this.cluster)
    const config = await this.node.read('cluster-os config show')
    if (!/^ +demo:/m.test(config)) {
      await put(this.node, Buffer.from(PASSWORD), PASSWORD_FILE)
      await this.operate(`user add demo --user-password-file ${PASSWORD_FILE}`)
    }
    if (!/^ +other:/m.test(config)) await this.operate('user add other')
    this.password = await this.node.read(`cat ${PASSWORD_FILE}`)
    await converge(this.node)
  }

  /** Gives each node the service's environments, as the installer does. */
  async supply(service: string): Promise<void> {
    const packed = await packedFor([service])
    for (const node of this.nodes) await copyPacked(node, packed)
  }

  /** An operator's command that has to succeed. Gives its output. */
  async operate(words: string): Promise<string> {
    const { exitCode, stdout, stderr } = await this.operator.operate(words)
    assert.equal(exitCode, 0, `${words}\n${stdout}\n${stderr}`)
    return stdout
  }

  /** As `operate`, on this machine and through node1. */
  async fromOutside(...words: string[]): Promise<string> {
    const { folder } = this.cluster.started.lab
    const HOME = join(folder, 'operator')
    const ssh = `-i ${folder}/id_ed25519 -o UserKnownHostsFile=${folder}/known_hosts`
    const flags = ['--via', `root@${this.node.ipv4}`, `--via-options=${ssh}`]
    const env = { ...process.env, HOME, CLUSTER_OS_PASSWORD_FILE: join(HOME, 'password') }
    const main = join(ROOT, 'agent/src/bin/cli.ts')
    return (await $({ env })`${process.execPath} ${main} ${words} ${flags}`).stdout
  }

  /** Waits until the agent names such a risk, or without one until it names none. */
  async untilRisk(pattern?: RegExp): Promise<void> {
    const read = async () => JSON.stringify((await statusOn(this.cluster.first))?.risks)
    await until(
      `${pattern ?? 'no risk'}`,
      async () => (pattern ?? /^\[\]$/).test(await read()),
      read,
    )
  }

  /** Waits until no job and no notebook's pod is left. */
  untilNothingRuns(): Promise<void> {
    const left = 'squeue -h && kubectl -n jupyter get pods -o name -l app!=hub'
    return untilThere(this.node, `left=$(${left}) && test -z "$left" || ! sleep 1`)
  }

  /** Runs a bash script in the user's login shell, which starts in their home. */
  tryAs(user: string, script: string, node = this.node): Promise<Ran> {
    return node.sh(`runuser -l ${user} -c ${quoteWord(script)}`)
  }

  /** As `tryAs`, under `set -e`. It has to succeed, and gives its trimmed output. */
  async as(user: string, script: string, node = this.node): Promise<string> {
    const { exitCode, stdout, stderr } = await this.tryAs(user, `set -e\n${script}`, node)
    assert.equal(exitCode, 0, `${user} on ${node.name}: ${script}\n${stdout}\n${stderr}`)
    return stdout.trim()
  }
}
