// Goal: an operator has a role left alone for a time with one command, and all members know.
// Method: the agent itself on loopback, alone in its cluster.
import assert from 'node:assert/strict'
import type { ConfigView } from '../../agent/src/cluster/config/active-config.ts'
import { readSeed } from '../../agent/src/cluster/identity/files/seed-file.ts'
import { pause, systemClock } from '../../agent/src/shared/sys/clock.ts'
import { type Running, startAgent } from '../cluster/agent/running.ts'
import { suite } from '../harness.ts'
import { at, done, failed, WITH, withHome } from './operator.ts'

const test = suite('cli/pause')
withHome(test)

let agent: Running
test.before.each(async () => {
  agent = await startAgent({ seed: readSeed(at('first.yml')) })
})
test.after.each(() => agent.stop())

const asked = (words: string): Promise<string> => done(`${words} --socket ${agent.socket}`)

/** The document is read a moment after the statement is taken; the limit of the test ends this. */
async function untilInForce(version: number): Promise<string | undefined> {
  for (;;) {
    const [view] = (await agent.ask({ ask: 'config' })) as [ConfigView]
    if (view.version === version) return view.documents.at(-1)?.text
    await pause(systemClock, 5)
  }
}

test('a role is paused for a time, and goes on when it is told to', async () => {
  assert.match(await asked(`unpause mesh ${WITH}`), /mesh is not paused/)
  assert.match(await asked(`pause mesh --for 2h ${WITH}`), /until .* UTC; .* unpause mesh/)
  const [, until = ''] =
    /^roles: \{mesh: \{paused: (.*)\}\}$/m.exec((await untilInForce(1)) ?? '') ?? []
  const hours = (Date.parse(until) - Date.now()) / 3_600_000
  assert.ok(hours > 1.9 && hours <= 2, until)
  await asked(`unpause mesh ${WITH}`)
  assert.equal(await untilInForce(2), 'roles: {mesh: {}}\n')
})

test('what cannot be paused is refused before a password is asked for', async () => {
  for (const [words, said] of [
    ['pause mesh', /needs a role and a time/],
    ['pause mesh --for ever', /ever is not a duration/],
    ['pause mehs --for 2h', /no role mehs/],
    ['unpause', /needs a role/],
  ] as const) {
    assert.match((await failed(`${words} --socket ${agent.socket}`)).message, said)
  }
})

test.run()
