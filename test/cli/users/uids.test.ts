// Names that return, and going back to an earlier configuration, with an agent on loopback.
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import type { ConfigView } from '../../../agent/src/cluster/config/active-config.ts'
import { parseDesired } from '../../../agent/src/cluster/config/document.ts'
import { uidFor } from '../../../agent/src/cluster/config/users.ts'
import { readSeed } from '../../../agent/src/cluster/identity/files/seed-file.ts'
import { pause, systemClock } from '../../../agent/src/shared/sys/clock.ts'
import { type Running, startAgent } from '../../cluster/agent/running.ts'
import { suite } from '../../harness.ts'
import { at, call, done, failed, lab, WITH, withHome } from '../operator.ts'

const test = suite('cli/users/uids', { timeoutMs: 300_000 })
withHome(test)

let agent: Running
test.before.each(async () => {
  agent = await startAgent({ seed: readSeed(at('first.yml')) })
})
test.after.each(() => agent.stop())

const signing = (words: string): string => `${words} --socket ${agent.socket} ${WITH}`
const refusal = async (words: string): Promise<string> => (await failed(signing(words))).message
const config = (words: string): Promise<string> => done(`config ${words} --socket ${agent.socket}`)

/** Returns the uid that this user has afterwards. */
async function change(words: string, user = 'tom'): Promise<number | undefined> {
  await done(signing(words))
  for (; ; await pause(systemClock, 5)) {
    const [{ version, signed, documents }] = (await agent.ask({ ask: 'config' })) as [ConfigView]
    const { users = [] } = parseDesired(documents.at(-1)?.text ?? '', 'active')
    if (version === signed) return users.find(({ name }) => name === user)?.uid
  }
}

function apply(text: string): string {
  writeFileSync(at('next.yml'), text)
  return 'config apply HOME/next.yml'
}

test('a name that returns gets a new uid by every command, unless it is the same person', async () => {
  writeFileSync(at('class.csv'), 'Login\ntom')
  const used: unknown[] = []
  for (const add of [
    apply('users:\n  tom:\n'),
    'config set users.tom {} --no-wait',
    'user add tom',
    'user import HOME/class.csv --no-invite',
  ]) {
    const uid = await change(add)
    assert.ok(uid !== undefined && !used.includes(uid), add)
    used.push(uid)
    await change('user remove tom')
    assert.equal(await change(`${add} --same-person`), uid)
    await change('config unset users --no-wait')
  }
  const record = used.map((uid) => `tom=${String(uid)}`).join(' ')
  await change(apply('vars: {admins: [tom]}'))
  assert.equal(await config('show'), `vars: {admins: [tom]}\n# removed-users-v1: ${record}\n`)
  assert.match(await done(signing('config apply HOME/next.yml')), /already active/)
  const { stderr } = await call(signing('user add tom --check'))
  assert.match(stderr, /starts empty\nwarning: variables that name tom/)
})

test("another name does not get a removed user's uid, by chance or by number", async () => {
  const uid = uidFor('ann')
  await change(apply(`# removed-users-v1: tom=${uid} 1500\r\n`))
  assert.match(await refusal(`user add bob --uid ${uid}`), /of the removed user tom/)
  assert.match(await refusal(apply('users: {bob: {uid: 1500}}')), /purged/)
  assert.match(await refusal('user add bob --same-person'), /no record/)
  assert.notEqual(await change(`${apply('users: {ann: {}}')} --same-person`, 'ann'), uid)
})

test('a user whose removal was not recorded keeps the uid too', async () => {
  const signedElsewhere = async (text: string, version: number): Promise<string> => {
    await done(`${apply(text)} --replaces ${version - 1} --socket HOME/none ${WITH}`)
    return `config apply ${lab('config', `${version}.yml`)}`
  }
  await change(await signedElsewhere('users: {ann: {}}', 1))
  await change(`${await signedElsewhere('{}', 2)} --force`)
  assert.match(await refusal(await signedElsewhere('users: {ann: {}}', 3)), /removed user ann/)
  // No stored document has tom.
  const uid = await change('user add tom')
  assert.notEqual(uid, uidFor('tom'))
  assert.match(await config('show'), /^# removed-users-v1: ann=\d+$/m)
  assert.equal(await change(apply('users: {tom: {comment: Tom}}')), uid)
})

test('going back hands out no uid twice, and the history says who changed what', async () => {
  await change(apply('vars: {zone: north}\n'))
  const first = await change(apply('users: {tom: {}}\n'))
  assert.equal(await change('config revert 1 --no-wait --force'), undefined)
  assert.match(await refusal('config revert 2'), /of the removed user tom/)
  assert.notEqual(await change('user add tom'), first)
  assert.match(await refusal('config revert 2 --same-person'), /now another account/)
  assert.match(await refusal(apply('users: {tom: {}}\n')), /now another account/)
  await change('user remove tom')
  assert.equal(await change('config revert 2 --same-person --no-wait'), first)
  assert.match(await refusal('config revert 99'), /no version 99/)
  assert.match(await config('revert --check'), /^\+\+\+ .*version 5$/m)
  assert.match(await config('history'), /^6 .* operator .* ed25519:\w{12}$/m)
  const second = (await config('history --diff')).split(/^version /m).at(-2) ?? ''
  assert.match(second, /^2, signed .* by operator, key ed25519:\w{64}\n[^]*^-vars.*\n\+users/m)
})

test.run()
