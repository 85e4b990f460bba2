// The workstation of a story: a new home on this machine, with a copy of the checkout in
// ~/cluster-os and an empty ~/work, in which each step starts. Steps run on a real terminal.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { copyFileSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { quoteWord, quoteWords } from '../../agent/src/engine/connection/quote.ts'
import type { NodeDescription } from '../../lab/node.ts'
import { type Lab, ROOT } from '../../lab/site.ts'
import { $ } from '../../tooling/command.ts'
import type { Scene, Step } from './story.ts'

/** Only ends a step that hangs, so that its output is shown. */
const STEP_LIMIT_MS = 900_000
/** Settings of the user who runs the tests, and of the make that started them. */
const NOT_INHERITED = /^(?:CLUSTER_OS_|ANSIBLE_|XDG_|MAKE|SSH_|KUBECONFIG$|NODES?$|LAB$|VISUAL$)/

const ERASE_LINE = '\r\u001b[2K'
const NPM_ERASE_LINE = '\u001b[1G\u001b[0K'

/** Without colours, and without the progress line that a slow run draws and erases. */
function onScreen(raw: string): string {
  const lines = raw
    .replaceAll(NPM_ERASE_LINE, ERASE_LINE)
    .split('\n')
    .map((line) => line.split(ERASE_LINE).at(-1))
  return stripVTControlCharacters(lines.join('\n')).replaceAll('\r', '')
}

export class Desk {
  readonly home: string
  /** Typed wherever one is asked for. Steps have it as $password. */
  password = 'correct horse'
  #nodes: readonly NodeDescription[] = []

  /** The path is fixed, so that a lab which `make up` has left in the copy is found again. */
  constructor(name: string) {
    this.home = join(ROOT, '.cache/desks', name)
  }

  async open(): Promise<void> {
    this.remove()
    for (const folder of ['bin', 'work', 'cluster-os', '.ssh']) {
      mkdirSync(join(this.home, folder), { recursive: true, mode: 0o700 })
    }
    const copy = join(this.home, 'cluster-os')
    await $({ cwd: ROOT })`git ls-files -coz --exclude-standard -- . ':!test' |
      tar --null --ignore-failed-read -T - -c | tar -C ${copy} -x`
    symlinkSync(join(ROOT, 'node_modules'), join(copy, 'node_modules'))
    symlinkSync(join(copy, 'agent/cluster-os.mjs'), join(this.home, 'bin/cluster-os'))
  }

  /** Gives it the lab's SSH key. Steps have $node1 for an address, $container1 for a container. */
  connect(lab: Lab, nodes: readonly NodeDescription[]): void {
    this.#nodes = nodes
    const ssh = join(this.home, '.ssh')
    copyFileSync(lab.privateKey, join(ssh, 'id_ed25519'))
    copyFileSync(`${lab.privateKey}.pub`, join(ssh, 'id_ed25519.pub'))
    copyFileSync(lab.knownHosts, join(ssh, 'known_hosts'))
    // OpenSSH ignores $HOME.
    const options = '-F none -i ~/.ssh/id_ed25519 -o UserKnownHostsFile="$HOME/.ssh/known_hosts"'
    const script = `#!/bin/sh\nexec /usr/bin/ssh ${options} "$@"\n`
    writeFileSync(join(this.home, 'bin/ssh'), script, { mode: 0o755 })
  }

  remove(): void {
    rmSync(this.home, { recursive: true, force: true })
  }

  async play({ steps }: Scene): Promise<void> {
    for (const step of steps) await this.run(step)
  }

  /** Returns the output, and throws if it or the exit code is not the expected one. */
  async run(step: Step): Promise<string> {
    const { exitCode, output } = await this.#type(step)
    const shown = `${step.where}: ${step.lines.join('\n')}\n${output.slice(-6000)}`
    const expected = step.isInterrupted ? [0, 130] : [step.exitCode]
    assert.ok(expected.includes(exitCode), `exit code ${exitCode} at ${shown}`)
    for (const pattern of step.patterns) {
      assert.ok(pattern.test(output), `no match for ${pattern} at ${shown}`)
    }
    return output
  }

  async #type(step: Step): Promise<{ exitCode: number; output: string }> {
    const command = `stty cols 200 rows 50; exec ${quoteWords(this.#argv(step))}`
    const child = spawn('script', ['-qec', command, '/dev/null'], {
      cwd: join(this.home, 'work'),
      env: this.environment(),
      timeout: STEP_LIMIT_MS,
    })
    const answers = step.answers.map((text) => (text === '$password' ? this.password : text))
    let [raw, answered, isRunning] = ['', 0, true]
    child.stdin.on('error', () => undefined)
    child.stdout.setEncoding('utf8').on('data', (chunk: string) => {
      raw += chunk
      const output = onScreen(raw)
      const prompt = /[^\n]*[:$#] (?:\n ?)?$/.exec(output.slice(answered).slice(-200))?.[0]
      const usual = /password/i.test(prompt ?? '') ? this.password : undefined
      const answer = prompt === undefined ? undefined : (answers.shift() ?? usual)
      if (answer !== undefined) {
        answered = output.length
        child.stdin.write(`${answer}\r`)
      } else if (step.isInterrupted && isRunning && step.patterns.every((p) => p.test(output))) {
        isRunning = false
        child.stdin.write('\x03')
      }
    })
    const [code] = (await once(child, 'close')) as [number | null]
    return { exitCode: child.killed ? -1 : (code ?? -1), output: onScreen(raw) }
  }

  #argv(step: Step): string[] {
    const variables = this.#nodes.flatMap(({ index, ipv4, container }) => [
      `node${index}=${ipv4}`,
      `container${index}=${container}`,
    ])
    const script = [
      `set -eo pipefail; password=${quoteWord(this.password)} checkout=${quoteWord(ROOT)} ${variables.join(' ')}`,
      ...step.lines.map((line) => this.#forThisLab(line, step)),
    ].join('\n')
    if (step.node === undefined) return ['bash', '-c', script]
    const node = this.#nodes.find(({ name }) => name === step.node)
    assert.ok(node, `${step.where}: there is no ${step.node}`)
    const terminal = step.answers.length > 0 ? ['-it'] : []
    return ['docker', 'exec', ...terminal, node.container, 'runuser', '-l', step.user, '-c', script]
  }

  /** The hosts of the examples become nodes, so that no step connects to anything else. */
  #forThisLab(line: string, { words, where }: Step): string {
    const own = Object.entries(words).reduce((text, [from, to]) => text.replace(from, to), line)
    return own.replaceAll(/\b(?:(?:10\.0\.0\.1|host)(\d)|ADDRESS)\b/g, (word, index = '1') => {
      const node = this.#nodes[Number(index) - 1]
      assert.ok(node, `${where}: no node stands for ${word}`)
      return node.ipv4
    })
  }

  environment(): NodeJS.ProcessEnv {
    const { home } = this
    const inherited = Object.entries(process.env).filter(([name]) => !NOT_INHERITED.test(name))
    return {
      // The registry and the downloads of this machine.
      npm_config_userconfig: join(homedir(), '.npmrc'),
      npm_config_cache: join(homedir(), '.npm'),
      ...Object.fromEntries(inherited),
      npm_config_prefix: join(home, '.local'),
      npm_config_update_notifier: 'false',
      npm_config_audit: 'false',
      HOME: home,
      PATH: `${home}/.local/bin:${home}/bin:${process.env['PATH']}`,
      SHELL: '/bin/sh',
      TERM: 'xterm',
    }
  }
}
