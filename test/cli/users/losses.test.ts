// What an earlier or partial configuration may not take away unasked, with an agent on loopback.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer, type Socket } from 'node:net'
import { createInterface } from 'node:readline'
import { gzipSync } from 'node:zlib'
import type { ConfigView } from '../../../agent/src/cluster/config/active-config.ts'
import { parseDesired } from '../../../agent/src/cluster/config/document.ts'
import { readSeed } from '../../../agent/src/cluster/identity/files/seed-file.ts'
import { pause, systemClock } from '../../../agent/src/shared/sys/clock.ts'
import { type Running, startAgent } from '../../cluster/agent/running.ts'
import { suite } from '../../harness.ts'
import { at, done, failed, lab, WITH, withHome } from '../operator.ts'

const test = suite('cli/users/losses', { timeoutMs: 300_000 })
withHome(test)

let agent: Running
test.before.each(async () => {
  agent = await startAgent({ seed: readSeed(at('first.yml')) })
})
test.after.each(() => agent.stop())

const signing = (words: string): string => `${words} --socket ${agent.socket} ${WITH}`
const refusal = async (words: string): Promise<string> => (await failed(signing(words))).message

/** Returns the configuration afterwards. */
async function change(words: string): Promise<string> {
  await done(signing(words))
  for (; ; await pause(systemClock, 5)) {
    const [{ version, signed, documents }] = (await agent.ask({ ask: 'config' })) as [ConfigView]
    if (version === signed) return documents.at(-1)?.text ?? ''
  }
}

function apply(text: string): string {
  writeFileSync(at('next.yml'), text)
  return 'config apply HOME/next.yml'
}

const INVITE = 'user add tom --link --url https://hub.example'
const SET_PASSWORD = 'user add tom --user-password-file HOME/pw'
const tomIn = (text: string) => parseDesired(text, 'active').users?.[0]

test('going back undoes no reset', async () => {
  await change(SET_PASSWORD)
  await change('user add tom --comment Tom')
  const reset = tomIn(await change(INVITE))
  assert.deepEqual(tomIn(await change('config revert 1 --no-wait')), { ...reset, comment: '' })
})

test("an old file keeps a user's present link, and needs --force to replace it by a password", async () => {
  const [withPassword, withLink] = [await change(SET_PASSWORD), await change(INVITE)]
  const reset = tomIn(await change(INVITE))
  for (const old of [withLink, 'users: {tom: {}}\n']) {
    assert.deepEqual(tomIn(await change(apply(old))), reset)
  }
  assert.match(await refusal(apply(withPassword)), /would replace the password of tom;/)
  await done(`${apply(withLink)} --replaces 9 --socket HOME/none ${WITH}`)
  assert.match(await refusal(`config apply ${lab('config', '10.yml')}`), /the password of tom;/)
  assert.deepEqual(tomIn(await change(`${apply(withPassword)} --force`)), tomIn(withPassword))
})

test('going back asks before it removes a user', async () => {
  await change('user add ann')
  await change('user add tom')
  assert.match(await refusal('config revert --no-wait'), /would remove the user tom;/)
  assert.doesNotMatch(await change('config revert --no-wait --force'), /tom:/)
})

const roles = (target: string, environments: string, more = ''): string => `roles:
  backup: {vars: {backup_target: "${target}"}}
  environments: {vars: {environments: {${environments}}${more}}}
`

test('a file or a revert asks before the backup target or an environment is lost', async () => {
  const [art, maths] = ['art: [{version: a}]', 'maths: [{version: b}]']
  await change(apply('vars: {a: 1}\n'))
  await change(apply(roles('n1:/a', art)))
  await change(apply(roles('n1:/a', `${art}, ${maths}`, ', environments_removed: {a/b: 1}')))
  const all = /would remove the settings environments\.art, environments\.maths, backup_target;/
  assert.match(await refusal(apply('vars: {a: 2}\n')), all)
  assert.match(await refusal('config revert 1 --no-wait'), all)
  assert.match(
    await refusal(apply(roles('n1:/old', art))),
    /remove the setting environments\.maths, and replace the setting backup_target;/,
  )
  await change(apply(roles('n1:/a', `${maths}, ${art}`)))
  await change('config unset roles.backup.vars.backup_target --no-wait')
  assert.doesNotMatch(await change(`${apply('vars: {a: 2}\n')} --force`), /maths/)
})

test("a file asks before a service's secret is lost", async () => {
  const sealed = (await done('config seal HOME/pw')).trim()
  await change(`config set roles.jupyterhub.secrets.tls_key ${sealed} --no-wait`)
  assert.match(await refusal(apply('{}')), /would remove the secret jupyterhub\.tls_key;/)
})

/** Passes requests on to the agent, whose node then reports these records of own environments. */
async function reporting(names: readonly string[]) {
  const record = { created: 1, versions: [{ version: '0123456789' }] }
  const own = Object.fromEntries(names.map((name) => [name, record]))
  writeFileSync(at('report'), gzipSync(JSON.stringify({ own })))
  const report = (await done(`artifact add HOME/report --socket ${agent.socket}`)).trim()
  const environments = { state: 'ready', values: JSON.stringify({ report }) }
  const answer = async (client: Socket): Promise<void> => {
    const [line] = await once(createInterface({ input: client }), 'line')
    const request = JSON.parse(line) as { ask: string }
    const more = request.ask === 'members' && { details: { cluster: { roles: { environments } } } }
    const answers = (await agent.ask(request)) as object[]
    client.end(answers.map((each) => `${JSON.stringify({ ...each, ...more })}\n`).join(''))
  }
  const server = createServer((client) => void answer(client))
  await once(server.listen(at('..', 'reporting')), 'listening')
  return server
}

test("a user's own environments and data sets are not deleted unasked", async () => {
  await change(apply('users: {ann: {}, bob: {}, tom: {}}'))
  await using server = await reporting(['tom/tools', 'tom/DATA-survey', 'ann/kept'])
  const there = (words: string): string => `${words} --socket ${server.address() as string} ${WITH}`
  for (const words of [
    'user remove tom',
    'config unset users.tom --no-wait',
    apply('users: {ann: {}, bob: {}}'),
  ]) {
    const { message } = await failed(there(words))
    assert.match(message, /delete the environment tom\/tools, and delete the data set tom\/survey;/)
  }
  await done(there('user remove bob'))
  await change('user add ann')
  await done(there('user remove tom --force'))
})

test.run()
