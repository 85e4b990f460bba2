// Goal: help lists each command once, hides the internal ones, and its examples are valid.
import assert from 'node:assert/strict'
import { ACTIONS, INTERNAL } from '../../agent/src/cli/tools/help-topics.ts'
import { suite } from '../harness.ts'
import { callCli } from './call.ts'

const test = suite('cli/help')

const said = async (...words: string[]): Promise<string> => (await callCli(words)).stdout
const offered = async (...words: string[]): Promise<string[]> =>
  (await said('complete', '--', ...words, '')).split('\n').filter(Boolean)

test('each command is listed once, and no alias or internal command', async () => {
  const help = await said('help')
  const listed = [...help.matchAll(/^ {2}([a-z-]+) {2}/gm)].map(([, name = '']) => name)
  assert.deepEqual(
    listed.toSorted(),
    (await offered()).filter((name) => name !== 'nodes'),
  )
  assert.deepEqual(
    listed.filter((name) => INTERNAL.includes(name)),
    [],
  )
  assert.equal(await said('--help'), help)
  assert.deepEqual(await callCli([]), { exitCode: 1, error: undefined, stdout: help, stderr: '' })
})

test('internal commands have help, and an unknown command has a hint', async () => {
  for (const name of INTERNAL) assert.match(await said(name, '--help'), /^Usage: cluster-os /m)
  assert.equal(
    ((await callCli(['help', 'deplo'])).error as { hint: string }).hint,
    'did you mean deploy?',
  )
})

test('the help of a command has each flag once, and examples with its own flags', async () => {
  for (const name of await offered()) {
    const help = await said('help', name)
    const flags = (help.match(/^ {2}-[\w-]+(?:, -[\w-]+)*/gm) ?? []).flatMap((row) =>
      row.trim().split(', '),
    )
    assert.deepEqual(flags, [...new Set(flags)], name)
    const used = (help.match(/^ {2}cluster-os .*/gm) ?? []).flatMap(
      (words) => words.match(/(?<=^| )-[\w-]+/g) ?? [],
    )
    assert.deepEqual(
      used.filter((flag) => !flags.includes(flag)),
      [],
      name,
    )
  }
})

test('the actions in help are those that completion offers', async () => {
  for (const [name, actions] of Object.entries(ACTIONS)) {
    const words = name === 'role' ? [] : await offered(name)
    const shown = Object.keys(actions).map((form) => form.replace(/ .*/, ''))
    if (words.length > 0) assert.deepEqual(shown.toSorted(), words, name)
  }
})

test.run()
