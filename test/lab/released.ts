// Earlier releases, built from this repository's history, and an operator who uses their commands.
import assert from 'node:assert/strict'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Lab, ROOT } from '../../lab/site.ts'
import { cached, contentOf } from '../../tooling/cache.ts'
import { $ } from '../../tooling/command.ts'
import type { Ran, TestNode } from './nodes.ts'

/** The commits of 1.1 and 1.0. */
export const LAST_RELEASE = 'c7f7fdbb'
export const BEFORE_LAST_RELEASE = '1ce03684'

export interface Release {
  /** Its source. */
  readonly folder: string
  readonly deb: string
}

const commandOf = (checkout: string): string => join(checkout, 'agent/cluster-os.mjs')

/** Built once, in the shared cache, with this checkout's node_modules. */
export async function releasedCheckout(commit: string): Promise<Release> {
  const hash = (await $`git -C ${ROOT} rev-parse --verify ${`${commit}^{commit}`}`).stdout.trim()
  const inputs = [hash, contentOf(join(ROOT, 'package-lock.json'))]
  const folder = await cached(`releases/${hash.slice(0, 8)}`, inputs, async (to) => {
    await $`git -C ${ROOT} archive ${hash} | tar -x -C ${to}`
    // A copy, as this checkout may be deleted. Hard links need one file system.
    const modules = `${join(ROOT, 'node_modules')}/.`
    const copy = join(to, 'node_modules')
    await $`cp -al ${modules} ${copy} || { rm -rf ${copy} && cp -a ${modules} ${copy}; }`
    await $`${process.execPath} ${join(to, 'agent/package.ts')}`
  })
  const { version } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as {
    version: string
  }
  return { folder, deb: join(folder, `dist/cluster-os_${version}_amd64.deb`) }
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

  /** The flags that reach the cluster through this node. Later commands remember them. */
  via(node: TestNode): string[] {
    const options = `-i ${this.#lab.privateKey} -o UserKnownHostsFile=${this.#lab.knownHosts}`
    return ['--via', `root@${node.ipv4}`, '--via-options', options]
  }

  /** Reaches the cluster through this node from now on. Gives the status. */
  contact(checkout: string, node: TestNode): Promise<string> {
    return this.done(checkout, 'status', ...this.via(node))
  }
}
