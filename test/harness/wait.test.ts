import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { suite } from '../harness.ts'
import { addProgressSource, until, untilThere } from '../lab/wait.ts'

const test = suite('lab/wait')

const STALL_MS = 60
/** Five times as many as fit into the stall limit. */
const POLLS = 30

let journal = (): string => ''
addProgressSource(async () => journal())

function afterPolls(): () => Promise<boolean> {
  let polls = 0
  return async () => ++polls > POLLS
}

function counting(text: (count: number) => string): () => string {
  let count = 0
  return () => text(++count)
}

const waitWith = (state: () => string) => until('x', afterPolls(), async () => state(), STALL_MS)

test.before.each(() => {
  journal = () => ''
})

test('a wait without progress fails, and shows the state', async () => {
  await assert.rejects(
    waitWith(() => '2 of 3 ready'),
    /^Error: no progress for 0\.06 s: x; 2 of 3 ready$/,
  )
})

test('a changing state keeps a wait alive beyond the limit', async () => {
  assert.ok((await waitWith(counting((count) => `${count} of 900 ready`))) > STALL_MS)
})

test('new lines in the journal keep a wait alive', async () => {
  journal = counting((count) => `applied role${count}`)
  assert.ok((await waitWith(() => '')) > STALL_MS)
})

test('passing time, and a failure that repeats, are no progress', async () => {
  journal = counting((count) => (count % 2 === 0 ? 'role failed' : 'role started'))
  const state = counting((count) => `since 10:00:${10 + count}, ${count} s old {"atMs":${count}}`)
  await assert.rejects(waitWith(state), /no progress/)
})

test('a command is repeated on the node until it succeeds', async () => {
  let output = ''
  const sh = async (script: string) => {
    const { status, stdout, stderr } = spawnSync('sh', ['-c', script], { encoding: 'utf8' })
    output += stdout
    return { exitCode: status ?? -1, stderr }
  }
  await untilThere({ name: 'here', sh }, 'n=$((n + 1)); echo $n; test $n = 2')
  assert.equal(output, '1\n2\n')
})

test.run()
