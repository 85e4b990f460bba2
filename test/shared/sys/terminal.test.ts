// Goal: a question at a terminal ends with its answer, or with an error that says so. Method: the
// command line on the pseudo-terminal of script(1).
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { quoteWords } from '../../../agent/src/engine/connection/quote.ts'
import { suite } from '../../harness.ts'

const test = suite('shared/sys/terminal')

const CLI = resolve(import.meta.dirname, '../../../agent/src/bin/cli.ts')
const folder = mkdtempSync(join(tmpdir(), 'cluster-os-terminal-'))

test.after(() => {
  rmSync(folder, { recursive: true })
})

const PLAYBOOK = `
- hosts: localhost
  gather_facts: false
  tasks:
    - pause: {prompt: Password, echo: false}
      register: asked
      ignore_errors: true
    - debug: {msg: "{{ asked.user_input | default('') | length }} letters"}
`

/** What the terminal shows, and the exit code, after these keys or a SIGTERM at the question. */
async function pressing(keys: string, words: readonly string[]) {
  const command = `echo pid $$; exec ${quoteWords([process.execPath, CLI, ...words])}`
  const env = { PATH: process.env['PATH'], HOME: folder }
  const child = spawn('script', ['-qec', command, '/dev/null'], { env, cwd: folder })
  let shown = ''
  child.stdout.on('data', (chunk: Buffer) => {
    const wasAsked = /password/i.test(shown)
    shown += chunk.toString()
    if (wasAsked || !/password/i.test(shown)) return
    if (keys === 'SIGTERM') process.kill(Number(/pid (\d+)/.exec(shown)?.[1]), keys)
    else child.stdin.write(keys)
  })
  const [exitCode] = (await once(child, 'close')) as [number]
  return { shown, exitCode }
}

function atPause(keys: string) {
  writeFileSync(join(folder, 'play.yml'), PLAYBOOK)
  return pressing(keys, ['run', 'play.yml', '-i', 'localhost,', '-c', 'local'])
}

test('a hidden answer is read, and not shown', async () => {
  const { shown } = await atPause('secret\r')
  assert.match(shown, /6 letters/)
  assert.doesNotMatch(shown, /secret/)
})

test('Ctrl-C at a question ends the run, though its task may fail', async () => {
  const { shown, exitCode } = await atPause('\x03')
  assert.doesNotMatch(shown, /letters/)
  assert.equal(exitCode, 130)
})

test('Ctrl-D leaves a question unanswered, which is told', async () => {
  const { shown, exitCode } = await pressing('\x04', ['cluster', 'init', '--name', 'lab'])
  assert.match(shown, /the question was not answered/)
  assert.equal(exitCode, 1)
})

test('SIGTERM ends a question', async () => {
  const { shown, exitCode } = await pressing('SIGTERM', ['cluster', 'init', '--name', 'lab'])
  assert.match(shown, /the question was not answered/)
  assert.equal(exitCode, 143)
  assert.equal((await atPause('SIGTERM')).exitCode, 143)
})

test.run()
