// Goal: a question at a terminal ends with its answer, or with an error that says so. Method: a
// program that asks, on the pseudo-terminal of script(1).
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { quoteWords } from '../../agent/src/host/quote.ts'
import { suite } from '../harness.ts'

const test = suite('sys/terminal')

const ASKING = `
import { askSecret } from '${new URL('../../agent/src/sys/terminal.ts', import.meta.url).href}'
console.log(await askSecret('Password: ').then((said) => said.length, (error) => error.message))`

/** What the terminal shows when these keys are pressed at the question. */
async function shownAfter(keys: string): Promise<string> {
  const command = quoteWords([process.execPath, '--input-type=module', '-e', ASKING])
  const child = spawn('script', ['-qc', command, '/dev/null'])
  let shown = ''
  child.stdout.on('data', (chunk: Buffer) => {
    const wasAsked = shown.includes('Password: ')
    shown += chunk.toString()
    if (!wasAsked && shown.includes('Password: ')) child.stdin.write(keys)
  })
  await once(child, 'close')
  return shown
}

test('a password is read, and not shown', async () => {
  assert.match(await shownAfter('secret\r'), /^Password: \s+\S*6\S*\s+$/)
})

for (const [name, key] of Object.entries({ 'Ctrl-D': '\x04', 'Ctrl-C': '\x03' })) {
  test(`${name} leaves the question unanswered, which is told`, async () => {
    assert.match(await shownAfter(key), /the question was not answered/)
  })
}

test.run()
