// A person at the keyboard of a PC from the ready stick, or of a laptop that has only ssh and scp.
import assert from 'node:assert/strict'
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { once } from 'node:events'
import { quoteWords } from '../../../agent/src/engine/connection/quote.ts'
import { inBrowser, logIn, runCell, startNotebook } from '../browser.ts'
import type { TestNode } from '../nodes.ts'
import { VM_LIMIT_MS } from './machine.ts'
import { Screen } from './screen.ts'

export const [USER, USER_PASSWORD, KEYS_PASSWORD] = [
  'ada',
  "ada's own pässword",
  'keys of the room',
]
/** sshd closes its port for a moment when it reads a new list of users. */
const SSH = '-o ConnectionAttempts=30 -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null'

type Console = Pick<Screen, 'expect'> & { type(line: string): void }

/** A program in a container, on a terminal. */
export class Terminal extends Screen {
  readonly exitCode: Promise<number>
  readonly #child: ChildProcessWithoutNullStreams

  constructor({ container, name }: TestNode, script: string) {
    super(`terminal-${name}`)
    const argv = ['docker', 'exec', '-it', container, 'sh', '-c', script]
    this.#child = spawn('script', ['-qec', `stty cols 200; ${quoteWords(argv)}`, '/dev/null'])
    this.#child.stdin.on('error', () => undefined)
    this.show(this.#child)
    this.exitCode = once(this.#child, 'close').then(([code]) => Number(code))
  }

  type(line: string): void {
    this.#child.stdin.write(`${line}\r`)
  }
}

/** Returns what was shown before the question. */
export async function answer(at: Console, question: RegExp, line: string): Promise<string> {
  const shown = await at.expect(question)
  at.type(line)
  return shown
}

export async function choose(at: Console, choice: '1' | '2'): Promise<void> {
  await answer(at, /Layout of the keyboard.*: /, '')
  await answer(at, /Your choice: /, choice)
}

export async function typePasswords(at: Console): Promise<void> {
  await answer(at, /New password of the keys of room: /, KEYS_PASSWORD)
  await answer(at, /Confirm password: /, KEYS_PASSWORD)
  await answer(at, /New password of the user ada: /, USER_PASSWORD)
  await answer(at, /Confirm password: /, USER_PASSWORD)
}

export async function answerSetup(at: Console, isLive: boolean): Promise<void> {
  await answer(at, /Name of the cluster[^\n]*\n/, 'room')
  await answer(at, /Login name of the first user[^\n]*\n/, USER)
  await answer(at, /Time zone[^\n]*\n/, 'Europe/Berlin')
  if (isLive) {
    await answer(at, /Time at which all PCs restart[^\n]*\n/, '')
    await answer(at, /Where to keep the work[^\n]*\n/, 'nothing')
  } else if (/What your/.test(await at.expect(/What your site[^\n]*\n|The keys' password/))) {
    // It is not asked without the service.
    at.type('')
  }
}

export class Laptop {
  readonly node: TestNode

  constructor(node: TestNode) {
    this.node = node
  }

  /** Answers each prompt for a password. */
  async try(script: string, keys = KEYS_PASSWORD): Promise<{ exitCode: number; output: string }> {
    const terminal = new Terminal(this.node, `cd; ${script}; echo "ended with $?"`)
    for (let output = ''; ;) {
      const shown = await terminal.expect(/password[^\n]*: $|ended with \d+\r/i)
      output += shown
      const ended = /ended with (\d+)\r$/.exec(shown)
      if (ended) return { exitCode: Number(ended[1]), output: output.replaceAll('\r', '') }
      terminal.type(shown.endsWith(' key: ') ? keys : USER_PASSWORD)
    }
  }

  async run(script: string, keys?: string): Promise<string> {
    const { exitCode, output } = await this.try(script, keys)
    assert.equal(exitCode, 0, output)
    return output
  }

  ssh = (address: string, script: string): string =>
    `ssh -t ${SSH} ${quoteWords([`${USER}@${address}`, script])}`

  operate(address: string, words: string, keys?: string): Promise<string> {
    return this.run(this.ssh(address, `sudo cluster-os ${words}`), keys)
  }

  scp(words: string): Promise<string> {
    return this.run(`scp ${SSH} ${words}`)
  }

  /** Follows the screen to the end of the setup. Returns the PC's address, and the last lines. */
  async takeKeys(at: Console): Promise<{ address: string; shown: string }> {
    const before = await at.expect(/The code in the file[^\n]*\n|The setup is not finished/)
    const [, words = '', address = ''] = /scp (-r ada@([\d.]+):\S+ \.)/.exec(before) ?? []
    assert.ok(address, before)
    await this.scp(words)
    at.type('123456')
    await at.expect(/that is not the code/)
    await answer(
      at,
      /The code in the file[^\n]*\n/,
      (await this.node.read('cat ~/room/code.txt')).trim(),
    )
    return { address, shown: await answer(at, /Enter shows the state of this PC: /, '') }
  }
}

/** Returns the fingerprint with which the PC waits. */
export async function askToJoin(at: Console): Promise<string> {
  await choose(at, '2')
  await answer(at, /Address of the node to ask \[[\d.]+\]: /, '')
  return /Fingerprint: (\S+)/.exec(await at.expect(/netboot accept/))?.[1] ?? ''
}

export const runFirstCell = (address: string): Promise<void> =>
  inBrowser(async (browser) => {
    const page = await logIn(browser, `https://${address}:30443`, USER, USER_PASSWORD)
    page.setDefaultTimeout(VM_LIMIT_MS)
    await startNotebook(page, 'Kubernetes', 'science')
    assert.equal(await runCell(page, 'import numpy; int(numpy.arange(4).sum())'), '6')
  })
