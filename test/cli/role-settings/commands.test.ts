// Goal: the commands check, list and complete settings, also those of a site's role. Method: a real
// agent on loopback.
import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import type { ConfigView } from '../../../agent/src/cluster/config/active-config.ts'
import { readSeed } from '../../../agent/src/cluster/identity/files/seed-file.ts'
import { pause, systemClock } from '../../../agent/src/shared/sys/clock.ts'
import { type Running, startAgent } from '../../cluster/agent/running.ts'
import { suite } from '../../harness.ts'
import { callCli } from '../call.ts'
import { at, call, done, failed, lab, WITH, withHome } from '../operator.ts'

const test = suite('cli/role-settings/commands')
withHome(test)

let agent: Running
test.before.each(async () => {
  agent = await startAgent({ seed: readSeed(at('first.yml')) })
})
test.after.each(() => agent.stop())

const SPECS = `argument_specs:
  main:
    options:
      web_timeout: {description: Of a request., type: int, default: 30, context: {unit: seconds}}
      web_mode: {choices: [fast, safe]}
`
const there = (words: string): string => `${words} --socket ${agent.socket}`
/** No password is given, so the refusal comes before any signing. */
const refusal = async (words: string): Promise<string> => (await failed(there(words))).message
const version = async (): Promise<number | undefined> =>
  ((await agent.ask({ ask: 'config' })) as [ConfigView])[0].version

function write(path: string, text: string): void {
  mkdirSync(dirname(at(path)), { recursive: true })
  writeFileSync(at(path), text)
}

/** Returns the warnings, once the change is active. */
async function change(words: string): Promise<string> {
  const before = await version()
  const { error, stderr } = await call(there(`${words} ${WITH} --no-wait`))
  assert.equal(error, undefined)
  while ((await version()) === before) await pause(systemClock, 5)
  return stderr
}

const environment = (name: string) => (name === 'CLUSTER_OS_SOCKET' ? agent.socket : undefined)

async function complete(words: string): Promise<string> {
  return (await callCli(['complete', '--', ...words.split(' ')], { environment })).stdout
}

test('set and apply refuse a wrong value; without the cluster, the member does', async () => {
  assert.equal(
    await refusal('config set vars.user_ports all'),
    'vars.user_ports takes one of members, lan, not "all"',
  )
  write('next.yml', 'roles: {shared: {vars: {shared_reserve: 20h}}}\n')
  assert.match(await refusal('config apply HOME/next.yml'), /such as 20GB, not "20h"/)
  const { stderr } = await call(`config apply HOME/next.yml --replaces 0 ${WITH}`)
  assert.match(stderr, /^warning: .*not "20h"/)
  assert.match(await refusal(`config apply ${lab('config/1.yml')}`), /not "20h"/)
  assert.equal(await version(), undefined)
})

for (const [file, text] of [
  ['tasks/main.yml', '- debug: {msg: "{{ web_motto }}"}\n'],
  ['site.yml', '- hosts: all\n  tasks: [debug: {msg: "{{ web_motto }}"}]\n'],
] as const) {
  test(`the settings of a site's role with ${file} are checked, listed and completed`, async () => {
    write(`web/${file}`, text)
    write('web/meta/argument_specs.yml', SPECS)
    assert.equal(await change('deploy HOME/web -e web_timeout=5 -e web_motto=hi'), '')
    const set = 'config set roles.web.vars'
    assert.match(await refusal(`${set}.web_timeout [1]`), /takes a whole number/)
    assert.match(await refusal(`${set}.web_timeout 2m`), /in seconds, not "2m"/)
    assert.match(await change(`${set}.web_timout 9`), /^warning: .* did you mean web_timeout\?\n$/)
    assert.match((await call(there('doctor'))).stdout, /^note: .* did you mean web_timeout\?$/m)
    assert.match(
      await done(there('config settings web')),
      /^roles.web.vars.web_timeout = 5\n +Of a request.\n.* seconds\n +default: 30\n/,
    )
    assert.equal(await complete(`${set}.web_t`), 'roles.web.vars.web_timeout\n')
    assert.equal(await complete(`${set}.web_mode `), 'fast\nsafe\n')
  })
}

test('setting or unsetting a value prints its side effect', async () => {
  write('web/site.yml', '- hosts: all\n')
  write('web/meta/argument_specs.yml', SPECS.replace('unit: seconds', 'on_change: it restarts'))
  assert.equal(await change('deploy HOME/web -e web_timeout=5'), '')
  assert.equal(await change('config set roles.web.vars.web_mode safe'), '')
  for (const words of ['set roles.web.vars.web_timeout 6', 'unset roles.web.vars.web_timeout']) {
    assert.match(await change(`config ${words}`), /web_timeout: it restarts/)
  }
})

test('neither a broken declaration nor a stored mistake blocks a change', async () => {
  write('web/site.yml', '- hosts: all\n')
  write('web/meta/argument_specs.yml', SPECS.replace('unit: seconds', 'pattern: "("'))
  assert.match(await change('deploy HOME/web -e web_timeout=2m'), /not a regular expression/)
  write('web/meta/argument_specs.yml', SPECS)
  assert.equal(await change('deploy HOME/web'), '')
  assert.equal(await change('config set roles.web.vars.web_mode safe'), '')
  assert.match((await call(there('doctor'))).stdout, /^note: .* not "2m"$/m)
  await change('config unset roles.web.vars.web_timeout')
  await change('config revert 3')
})

test('an unlikely value is signed with a warning, and so is the removal of its group', async () => {
  write('web/site.yml', '- hosts: all\n')
  write(
    'web/meta/argument_specs.yml',
    SPECS.replace('unit: seconds', 'unit: seconds, usual_min: 5'),
  )
  assert.match(await change('deploy HOME/web -e web_timeout=2'), /^warning: .* unusually little/)
  const timetable = 'slurm_timetable: [{nodes: room, hours: tue 10-12}]'
  write('next.yml', `groups: {room: {nodes: [a]}}\nroles: {slurm: {vars: {${timetable}}}}\n`)
  assert.equal((await call(there(`config apply HOME/next.yml --check`))).stderr, '')
  const before = await version()
  await done(there(`config apply HOME/next.yml ${WITH}`))
  while ((await version()) === before) await pause(systemClock, 5)
  assert.match(await change('config unset groups.room'), /^warning: .* room is not a group/)
})

test('the listing refuses a role that does not exist', async () => {
  assert.equal((await failed(there('config settings slrum'))).hint, 'did you mean slurm?')
})

test.run()
