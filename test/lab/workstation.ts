// An operator's machine for tests: a container of the plain image, given nothing but this machine's
// Node and npm, and the lab's SSH key. It shares this machine's network, for the lab and for npm.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { DEFAULT_BASE, ensureImage } from '../../lab/image.ts'
import { LABEL_PROJECT, LABEL_RUN, type Lab, PROJECT, ROOT } from '../../lab/site.ts'
import { $ } from '../../tooling/command.ts'
import type { Ran } from './nodes.ts'

const SET_UP = `set -e
ln -s /opt/npm/bin/npm-cli.js /usr/local/bin/npm
umask 077; mkdir -p /root/.ssh
cp /mnt/lab/id_ed25519 /mnt/lab/known_hosts /root/.ssh
echo 'correct horse' > /root/password`

/** When the output since the last reply matches, these keys are typed. */
export type Reply = readonly [seen: RegExp, keys: string | (() => Promise<string>)]

export const CTRL_C = '\x03'

export const reply = (question: string, text = ''): Reply => [
  new RegExp(`${question}.*: \\n?$`),
  `${text}\r`,
]

export class Workstation {
  readonly container: string
  readonly #lab: Lab

  private constructor(container: string, lab: Lab) {
    this.container = container
    this.#lab = lab
  }

  static async start(lab: Lab): Promise<Workstation> {
    const container = `${lab.name}-workstation`
    // The machine's own Node, not the pinned one that runs the tests.
    const PATH = process.env['PATH']?.split(':').filter((path) => !path.includes('node_modules'))
    const here = $({ env: { ...process.env, PATH: PATH?.join(':') } })
    const found = async (name: string): Promise<string> =>
      realpathSync((await here`command -v ${name}`).stdout.trim())
    const certificates = process.env['NODE_EXTRA_CA_CERTS']
    const mounts = [
      `${await found('node')}:/usr/local/bin/node`,
      `${join(await found('npm'), '../..')}:/opt/npm`,
      `${lab.folder}:/mnt/lab`,
      ...(certificates ? [`${certificates}:/opt/ca.pem`] : []),
    ].flatMap((mount) => ['-v', `${mount}:ro`])
    const settings = [
      `npm_config_registry=${(await here`npm config get registry`).stdout.trim()}`,
      'npm_config_update_notifier=false',
      'npm_config_audit=false',
      ...(certificates ? ['NODE_EXTRA_CA_CERTS=/opt/ca.pem'] : []),
    ].flatMap((setting) => ['-e', setting])
    const labels = [`${LABEL_PROJECT}=${PROJECT}`, `${LABEL_RUN}=${lab.run}`]
    const options = [...mounts, ...settings, ...labels.flatMap((label) => ['--label', label])]
    const image = await ensureImage(DEFAULT_BASE)
    await $`docker run -d --network host -w /root --name ${container} ${options} --entrypoint sleep ${image} infinity`
    const workstation = new Workstation(container, lab)
    await workstation.read(SET_UP)
    return workstation
  }

  async sh(script: string): Promise<Ran> {
    const ran = await $({ nothrow: true })`docker exec ${this.container} sh -c ${script}`
    return { exitCode: ran.exitCode ?? -1, stdout: ran.stdout, stderr: ran.stderr }
  }

  /** The output of a script that has to succeed. */
  async read(script: string): Promise<string> {
    const { exitCode, stdout, stderr } = await this.sh(script)
    assert.equal(exitCode, 0, `${script}\n${stdout}\n${stderr}`)
    return stdout
  }

  /** Runs a command on a pseudo-terminal. A question that no reply expects gets Ctrl-C, and throws. */
  async converse(command: string, replies: readonly Reply[], exitCode = 0): Promise<string> {
    const script = ['script', '-qec', `stty cols 200 rows 50; exec ${command}`, '/dev/null']
    const child = spawn('docker', ['exec', '-i', '-e', 'TERM=xterm', this.container, ...script])
    const closed = once(child, 'close')
    child.stdin.on('error', () => undefined)
    const left = [...replies]
    let [raw, output, from, isLost] = ['', '', 0, false]
    for await (const chunk of child.stdout.setEncoding('utf8')) {
      raw += String(chunk)
      output = stripVTControlCharacters(raw).replaceAll('\r', '')
      // readline prints a space on the line of the answer.
      const news = output.slice(from).replace(/\n $/, '\n')
      const keys = left[0]?.[0].test(news) ? left.shift()?.[1] : undefined
      if (keys === undefined && !/: \n$|assword.*: $/.test(news.slice(-200))) continue
      isLost ||= keys === undefined
      from = output.length
      child.stdin.write(typeof keys === 'function' ? await keys() : (keys ?? CTRL_C))
    }
    const [code] = (await closed) as [number]
    const isAsExpected = code === exitCode && left.length === 0 && !isLost
    assert.ok(isAsExpected, `${command}: exit code ${code}, waiting for ${left[0]?.[0]}\n${output}`)
    return output
  }

  async installTarball(): Promise<void> {
    const { folder } = this.#lab
    const packed = await $({ cwd: ROOT })`npm pack --silent --pack-destination ${folder}`
    await this.read(`npm install -g /mnt/lab/${packed.stdout.trim()}`)
  }

  /** Of the last commit, in place of any earlier installation. */
  async installFromGit(): Promise<void> {
    const clone = join(this.#lab.folder, 'clone')
    mkdirSync(clone)
    await $`git clone -q --depth 1 ${`file://${ROOT}`} ${clone}`
    await this.read(`set -e; npm uninstall -g cluster-os
      apt-get -q update; apt-get -qy --no-install-recommends install git
      git config --global safe.directory '*'
      npm install -g git+file:///mnt/lab/clone`)
  }

  async remove(): Promise<void> {
    await $`docker rm -f ${this.container}`
  }
}
