// Goal: help lists each command once, hides the internal ones, and its examples are valid.
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { userOverview } from '../../agent/src/cli/tools/help.ts'
import { isUserOnNode } from '../../agent/src/cli/tools/help-reader.ts'
import { ACTIONS, DAILY, FOR_USERS, INTERNAL } from '../../agent/src/cli/tools/help-topics.ts'
import { suite } from '../harness.ts'
import { callCli, surround } from './call.ts'

const test = suite('cli/help')

const said = async (...words: string[]): Promise<string> => (await callCli(words)).stdout
const offered = async (...words: string[]): Promise<string[]> =>
  (await said('complete', '--', ...words, '')).split('\n').filter(Boolean)

const namesIn = (help: string): string[] =>
  [...help.matchAll(/^ {2}([a-z-]+) {2}/gm)].map(([, name = '']) => name)

test('--all lists each command once, and no alias or internal command', async () => {
  const help = await said('help', '--all')
  const listed = namesIn(help)
  assert.deepEqual(
    listed.toSorted(),
    (await offered()).filter((name) => name !== 'nodes'),
  )
  assert.deepEqual(
    listed.filter((name) => INTERNAL.includes(name)),
    [],
  )
  assert.equal(await said('--help', '--all'), help)
  assert.equal(await said('complete', '--', 'help', '--a'), '--all\n')
})

test('the overview has about 20 daily commands, and points to the rest', async () => {
  const help = await said('help')
  assert.deepEqual(namesIn(help), Object.values(DAILY).flat())
  assert.ok(namesIn(help).length <= 22)
  assert.match(help, /cluster-os help --all/)
  assert.equal(await said('--help'), help)
  assert.deepEqual(await callCli([]), { exitCode: 1, error: undefined, stdout: help, stderr: '' })
})

test('help for an action is the help of its command', async () => {
  assert.equal(await said('help', 'course', 'add'), await said('help', 'course'))
  assert.equal(await said('help', 'backup', 'setup'), await said('help', 'backup'))
})

test("a user's overview has existing actions, and no command of root or the operator", async () => {
  for (const [form] of FOR_USERS) {
    const [name = '', ...action] = form.split(' ')
    assert.ok((await said('help', name)).includes(`\n  ${action.join(' ')}`), form)
    assert.ok(userOverview().includes(form), form)
  }
  assert.doesNotMatch(userOverview(), /status|deploy|setup|recover|--via/)
})

test('it is for an account on a node that is not root and has no operator key', () => {
  const home = mkdtempSync(join(tmpdir(), 'help-'))
  const gate = join(home, 'gate')
  const { context } = surround({ environment: (name) => (name === 'HOME' ? home : undefined) })
  try {
    assert.equal(isUserOnNode(context, 20_000, gate), false, 'a workstation')
    mkdirSync(gate)
    assert.equal(isUserOnNode(context, 20_000, gate), true)
    assert.equal(isUserOnNode(context, 0, gate), false, 'root')
    mkdirSync(join(home, '.cluster-os/lab'), { recursive: true })
    writeFileSync(join(home, '.cluster-os/lab/cluster.yml'), '')
    assert.equal(isUserOnNode(context, 20_000, gate), false, 'an operator')
  } finally {
    rmSync(home, { recursive: true })
  }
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
