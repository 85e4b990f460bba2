// What the tests of environments do as an operator, on a node that has the operator's key.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { withValue } from '../../agent/src/cluster/config/edit.ts'
import type { Operator } from '../../lab/agents.ts'
import { type KnownEnvironment, packedFile } from '../../lab/packed.ts'
import { ROOT } from '../../lab/site.ts'
import type { VersionState } from '../../tasks/environments/commands/state.ts'
import { $ } from '../../tooling/command.ts'
import { put } from './agents.ts'
import { type Cluster } from './cluster.ts'
import { asDemo } from './jobs.ts'
import type { Ran, TestNode } from './nodes.ts'
import { until } from './wait.ts'

export const example = (name: string): string =>
  readFileSync(join(ROOT, 'examples/environments', name), 'utf8')

/** What the scenarios of environments.test.ts share. */
export interface EnvironmentsLab {
  /** Five machines, of which the first three have joined at the start. */
  cluster: Cluster
  /** On node1. */
  operator: Environments
  /** A folder of this machine that every node has at /mnt/shared. */
  shared: string
}

export class Environments {
  readonly node: TestNode
  readonly #signing: string

  private constructor(node: TestNode, signing: string) {
    this.node = node
    this.#signing = signing
  }

  static async on(
    node: TestNode,
    { desired }: { desired: { operator: Operator } },
  ): Promise<Environments> {
    return new Environments(node, (await desired.operator.moveTo(node.container)).join(' '))
  }

  operate(words: string): Promise<Ran> {
    return this.node.sh(`cluster-os ${words} ${this.#signing}`)
  }

  async operated(words: string): Promise<void> {
    const { exitCode, stderr } = await this.operate(`${words} --wait --timeout 15m`)
    assert.equal(exitCode, 0, stderr)
  }

  /** Sets one key of the configuration to a YAML value, and waits for the nodes. */
  async configure(path: readonly string[], value: string): Promise<void> {
    const text = await this.node.read('cluster-os config show')
    await this.operated(
      `config apply --force ${await this.write(withValue(`${text}\n`, path, value))}`,
    )
  }

  /** As in a room without internet. */
  async addPacked(...names: readonly KnownEnvironment[]): Promise<void> {
    for (const name of names) {
      await $`docker cp ${await packedFile(name)} ${this.node.container}:/root/packed.env`
      const { exitCode, stderr } = await this.operate(`env add ${name} /root/packed.env`)
      assert.equal(exitCode, 0, stderr)
    }
  }

  async write(text: string): Promise<string> {
    await put(this.node, Buffer.from(text), '/root/environment.yml')
    return '/root/environment.yml'
  }

  async newest(name: string): Promise<VersionState> {
    const shown = await this.node.read(`cluster-os env show ${name} --json`)
    return (JSON.parse(shown) as { versions: [VersionState] }).versions[0]
  }

  /** Adds a version that fails, and gives what `env show` then prints. */
  async failing(name: string, text: string): Promise<string> {
    const { exitCode, stderr } = await this.operate(`env add ${name} ${await this.write(text)}`)
    assert.equal(exitCode, 0, stderr)
    const show = () => this.node.read(`cluster-os env show ${name}`)
    await until('it fails', async () => /^\S+: failed/.test(await show()), show)
    return show()
  }
}

/** Submits a bash script as the user demo, not from a login shell. Gives the job's id. */
export async function batch(node: TestNode, script: string, options = ''): Promise<string> {
  await put(node, Buffer.from(script), '/tmp/job.sh')
  await node.read('chmod 644 /tmp/job.sh')
  return asDemo(node, `sbatch --parsable --output /tmp/job-%j.out ${options} /tmp/job.sh`)
}

/** Waits for its end, and reads its output from whichever node it has run on. */
export async function outputOf(cluster: Cluster, id: string): Promise<string> {
  const read = async (): Promise<string> => {
    const all = await Promise.all(cluster.up.map((node) => node.sh(`cat /tmp/job-${id}.out`)))
    return all.map(({ stdout }) => stdout).join('')
  }
  const isOver = async (): Promise<boolean> => {
    const { exitCode, stdout } = await cluster.first.sh(`squeue --noheader --jobs ${id}`)
    return exitCode === 0 && stdout === ''
  }
  await until(`the job ${id} ends`, isOver, read)
  const state = await cluster.first.read(`squeue --noheader --states all --jobs ${id} --format %T`)
  assert.equal(state, 'COMPLETED', await read())
  return (await read()).trim()
}
