// The desired state of a lab's cluster, signed outside the cluster and applied on a member.
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Operator } from '../../lab/agents.ts'
import { ROOT } from '../../lab/site.ts'
import { put } from './agents.ts'
import type { Ran, Started, TestNode } from './nodes.ts'
import { until } from './wait.ts'

export class Desired {
  readonly operator: Operator
  readonly #folder: string
  #version = 0

  constructor({ lab }: Started) {
    this.operator = new Operator(lab)
    this.#folder = join(lab.folder, 'bundles')
  }

  /** Gives a member the bundle of a role in test/fixtures/bundles; its digest. */
  async push(role: string, to: TestNode, version = '1.0.0'): Promise<string> {
    const folder = join(this.#folder, version, role)
    cpSync(join(ROOT, 'test/fixtures/bundles', role), folder, { recursive: true })
    const about = join(folder, 'role.yml')
    writeFileSync(
      about,
      readFileSync(about, 'utf8').replace(/^version: .*/m, `version: ${version}`),
    )
    const { file, digest } = this.operator.bundle(folder)
    await put(to, readFileSync(file), `/root/${role}.bundle`)
    const push = () => to.sh(`cluster-os bundle push /root/${role}.bundle`)
    // Of members that have just started the gates follow the tunnels.
    await until(
      `${role}.bundle is kept`,
      async () => (await push()).exitCode === 0,
      async () => (await push()).stderr,
    )
    return digest
  }

  async apply(text: string, by: TestNode): Promise<void> {
    const { exitCode, stderr } = await this.applyWith(text, by, '')
    if (exitCode !== 0) throw new Error(`config apply ended ${exitCode}: ${stderr}`)
  }

  /** With flags for `config apply`; gives how it ended. */
  async applyWith(text: string, by: TestNode, flags: string): Promise<Ran> {
    await put(by, this.operator.config(text, this.#version++), '/root/desired.yml')
    return by.sh(`cluster-os config apply --force /root/desired.yml ${flags}`)
  }
}
