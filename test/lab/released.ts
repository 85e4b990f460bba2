// Earlier releases, built from this repository's history, and an operator who uses their commands.
import assert from 'node:assert/strict'
import { existsSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Lab, ROOT } from '../../lab/site.ts'
import { $ } from '../../tooling/command.ts'
import { ensurePrograms } from '../../tooling/programs.ts'
import type { Ran, TestNode } from './nodes.ts'

export interface Release {
  /** Its source. */
  readonly folder: string
  readonly deb: string
}

const commandOf = (checkout: string): string => join(checkout, 'agent/cluster-os.mjs')

/** Built once, below .cache. */
export async function releasedCheckout(commit: string): Promise<Release> {
  const folder = join(ROOT, '.cache/releases', commit)
  const deb = join(folder, 'dist/cluster-os_0.1.0_amd64.deb')
  if (existsSync(deb)) return { folder, deb }
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })
  await $`git -C ${ROOT} archive ${commit} | tar -x -C ${folder}`
  symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'))
  await $`${process.execPath} ${join(folder, 'agent/package.ts')}`
  return { folder, deb }
}

/** An environment that the release has built from one of its own files. Gives the packed file. */
export async function packedBy({ folder }: Release, name: string, file: string): Promise<string> {
  const out = join(folder, 'dist', `${name}.env`)
  if (existsSync(out)) return out
  await ensurePrograms({ mksquashfs: 'squashfs-tools', '/usr/bin/pip3': 'python3-pip' })
  const env = { ...process.env, XDG_CACHE_HOME: join(ROOT, '.cache') }
  await $({ env })`${commandOf(folder)} env build ${name} ${join(folder, file)} --out ${out}`
  return out
}

/** The home of an operator, who runs the command of any checkout in it. */
export class OperatorHome {
  readonly folder: string
  readonly #lab: Lab

  constructor(lab: Lab) {
    this.#lab = lab
    this.folder = join(lab.folder, 'home')
    mkdirSync(this.folder)
    writeFileSync(join(this.folder, 'password'), 'correct horse\n', { mode: 0o600 })
  }

  async call(checkout: string, ...words: readonly string[]): Promise<Ran> {
    const options = { cwd: this.folder, env: { ...process.env, HOME: this.folder }, nothrow: true }
    const ran = await $(options)`${commandOf(checkout)} ${words}`
    return { exitCode: ran.exitCode ?? -1, stdout: ran.stdout, stderr: ran.stderr }
  }

  /** The output of a command that has to succeed. */
  async done(checkout: string, ...words: readonly string[]): Promise<string> {
    const { exitCode, stdout, stderr } = await this.call(checkout, ...words)
    assert.equal(exitCode, 0, `${words.join(' ')}\n${stdout}\n${stderr}`)
    return stdout
  }

  /** As `done`, with the password of the operator key. */
  signed(checkout: string, ...words: readonly string[]): Promise<string> {
    return this.done(checkout, ...words, '--password-file', 'password')
  }

  /** Reaches the cluster through this node from now on. Gives the status. */
  contact(checkout: string, node: TestNode): Promise<string> {
    const options = `-i ${this.#lab.privateKey} -o UserKnownHostsFile=${this.#lab.knownHosts}`
    return this.done(checkout, 'status', '--via', `root@${node.ipv4}`, '--via-options', options)
  }
}
