// The lab that the acceptance tests of all services share: three nodes, as `make up` has them.
// With LAB=up the tests use the running lab of `make up`, and with LAB=PATH that of another checkout.
import assert from 'node:assert/strict'
import { join, resolve } from 'node:path'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import { resolveInPods, trustLikeThisMachine } from '../../../lab/environment.ts'
import { copyPacked, packedFile, packedFor } from '../../../lab/packed.ts'
import { servicesOf } from '../../../lab/services.ts'
import { ROOT } from '../../../lab/site.ts'
import { $ } from '../../../tooling/command.ts'
import { put } from '../agents.ts'
import { Cluster, statusOn } from '../cluster.ts'
import { Environments } from '../environments.ts'
import { converge } from '../kubernetes.ts'
import { attachNodes, type Ran, type TestNode } from '../nodes.ts'
import { until, untilThere } from '../wait.ts'

const NODES = 3
const PASSWORD_FILE = '/root/demo-password'

/** Its fields are set by `start`, so read them inside a test. Tests leave it as they found it. */
export class ServicesLab {
  cluster!: Cluster
  /** Runs the operator's commands on `node`. */
  operator!: Environments
  /** Of the user demo. The user `other` has none. */
  password = ''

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
    return `https://${this.node.ipv4}:30443`
  }

  /** `prepare` runs on each new machine before it joins. */
  async start(services = 'all', prepare?: (node: TestNode) => Promise<void>): Promise<void> {
    const checkout = process.env['LAB']
    if (checkout) await this.#attach(checkout === 'up' ? ROOT : resolve(checkout))
    else await this.#create(services, prepare)
    this.password = await this.node.read(`cat ${PASSWORD_FILE}`)
  }

  async #attach(checkout: string): Promise<void> {
    this.cluster = Cluster.of(await attachNodes(NODES, checkout))
    this.operator = await Environments.on(this.node, this.cluster)
    if ((await this.node.sh('id other')).exitCode !== 0) {
      await this.operator.operated('user add other')
    }
  }

  async #create(services: string, prepare?: (node: TestNode) => Promise<void>): Promise<void> {
    const packed = await packedFor(servicesOf(services))
    if (services === 'all') await packedFile('demo')
    this.cluster = await Cluster.start(NODES, services)
    for (const node of this.nodes) await prepare?.(node)
    await Promise.all(this.nodes.map((node) => copyPacked(node, packed)))
    await trustLikeThisMachine(this.nodes)
    await resolveInPods(this.nodes)
    await this.cluster.join(...this.nodes)
    this.operator = await Environments.on(this.node, this.cluster)
    await this.cluster.ready('mesh')
    await put(this.node, Buffer.from('correct horse'), PASSWORD_FILE)
    for (const words of [`demo --user-password-file ${PASSWORD_FILE}`, 'other']) {
      const { exitCode, stderr } = await this.operator.operate(`user add ${words}`)
      assert.equal(exitCode, 0, stderr)
    }
    if (services === 'all') await this.operator.addPacked('demo')
    await converge(this.node)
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
