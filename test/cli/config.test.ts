// Goal: an operator writes a configuration, sees what it changes, and a member activates it, even
// after earlier mistakes. Method: a real agent on loopback, alone in its cluster.
import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { cpSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { ConfigView } from '../../agent/src/cluster/config/active-config.ts'
import { readSeed } from '../../agent/src/cluster/identity/files/seed-file.ts'
import { pause, systemClock } from '../../agent/src/shared/sys/clock.ts'
import { type Running, startAgent } from '../cluster/agent/running.ts'
import { suite } from '../harness.ts'
import { at, call, done, failed, home, lab, WITH, withHome } from './operator.ts'

const test = suite('cli/config')
withHome(test)

let agent: Running
test.before.each(async () => {
  agent = await startAgent({ seed: readSeed(at('first.yml')) })
})
test.after.each(() => agent.stop())

const write = (name: string, text: string): void => writeFileSync(at(name), text)
const config = (words: string): Promise<string> => done(`config ${words} --socket ${agent.socket}`)

/** The document is read a moment after the statement is taken; the limit of the test ends this. */
async function untilInForce(version: number): Promise<ConfigView> {
  for (;;) {
    const [view] = (await agent.ask({ ask: 'config' })) as [ConfigView]
    if (view.version === version) return view
    await pause(systemClock, 5)
  }
}

test('what is applied is shown, in force, in the history, and different from what was', async () => {
  assert.match(await config('show'), /^# this cluster has no configuration/)
  write('one.yml', 'vars: {zone: north}\n')
  assert.match(
    await config(`apply HOME/one.yml ${WITH}`),
    /^\+vars: \{zone: north\}$[^]*version 1/m,
  )
  await untilInForce(1)
  assert.equal(await config('show'), 'vars: {zone: north}\n')
  assert.match(await config(`apply HOME/one.yml ${WITH}`), /already active, as version 1/)
  write('two.yml', 'vars: {zone: south}\n')
  assert.match(await config('diff HOME/two.yml'), /^-vars: \{zone: north\}\n\+vars: \{zone: south/m)
  await config(`apply HOME/two.yml ${WITH}`)
  await untilInForce(2)
  assert.match(await config('history'), /^2 .* operator .*\n1 .* operator /m)
  assert.match(await config('history 1'), /^VERSION.*\n1 .*\n$/)
  const second = await config('history 2 --diff')
  assert.match(second, /^version 2, [^]*^-vars: \{zone: north/m)
  assert.doesNotMatch(second, /version 1, signed|does not have/)
  assert.match((await failed(`config history 9 --socket ${agent.socket}`)).message, /no version 9/)
  assert.equal(await config('show 1'), 'vars: {zone: north}\n')
  assert.equal(await config('diff'), await config('diff 1'))
  const shown = JSON.parse(await config('show --json')) as { version: number }
  assert.equal(shown.version, 2)
})

test('what is applied while the disk takes nothing is in force, and said to be gone with a stop', async () => {
  write('one.yml', 'vars: {zone: north}\n')
  const identity = join(dirname(agent.socket), 'identity')
  renameSync(identity, `${identity}.away`)
  writeFileSync(identity, '')
  const applied = await call(`config apply HOME/one.yml ${WITH} --socket ${agent.socket}`)
  rmSync(identity)
  renameSync(`${identity}.away`, identity)
  assert.equal(applied.exitCode, 0, applied.stderr)
  assert.match(applied.stderr, /in force, and gone once this machine stops: .*papers/)
  await untilInForce(1)
})

test('on a member a node is revoked at once, and no file has to be carried anywhere', async () => {
  const id = `ed25519:${createHash('sha256').update('a node').digest('hex')}`
  const said = await done(`revoke ${id} ${WITH} --socket ${agent.socket}`)
  assert.match(said, /^accepted; propagating to all members$/m)
  const file = /^written: (.*)$/m.exec(said)?.[1] ?? ''
  assert.match(await done(`statement add ${file} --socket ${agent.socket}`), /: known$/m)
})

test('a document that is signed where no agent is needs no key on a member', async () => {
  write('one.yml', 'vars: {zone: north}\n')
  const none = `--socket ${home}/none`
  assert.match(
    (await failed(`config apply HOME/one.yml ${WITH} ${none}`)).message,
    /cannot read the active configuration version/,
  )
  await done(`config apply HOME/one.yml --replaces 4 ${WITH} ${none}`)
  const file = lab('config', '5.yml')
  assert.match((await failed(`config apply ${file} ${none}`)).message, /no local agent is running/)
  await config(`apply ${file}`)
  const { documents } = await untilInForce(5)
  assert.equal(documents.at(-1)?.text, 'vars: {zone: north}\n')
})

test('a signed document does not replace what is in force since', async () => {
  write('one.yml', 'vars: {zone: north}\n')
  write('two.yml', 'vars: {zone: south}\n')
  await done(`config apply HOME/two.yml --replaces 0 ${WITH} --socket ${home}/none`)
  await config(`apply HOME/one.yml ${WITH}`)
  await untilInForce(1)
  write('three.yml', 'vars: {}\n')
  await config(`apply HOME/three.yml ${WITH}`)
  await untilInForce(2)
  const { error } = await call(`config apply ${lab('config', '1.yml')} --socket ${agent.socket}`)
  assert.match(String(error), /version 1 is not applied: refused: the cluster has one of this/)
})

test('what cannot be applied is refused before a password is asked for', async () => {
  write('bad.yml', 'rolls: {}\n')
  write('good.yml', 'vars: {}\n')
  await done(`config apply HOME/good.yml --replaces 0 ${WITH} --socket ${home}/none`)
  const signed = lab('config', '1.yml')
  writeFileSync(at('changed.yml'), `${readFileSync(signed, 'utf8').trimEnd()}\nroles: {}\n`)
  for (const [words, said] of [
    ['', /config needs an action/],
    ['aply HOME/good.yml', /has no action aply/],
    ['apply', /needs a file/],
    ['apply HOME/none.yml', /none\.yml/],
    ['apply HOME/bad.yml', /cannot have "rolls"/],
    ['diff HOME/bad.yml', /cannot have "rolls"/],
    ['apply HOME/changed.yml', /was changed after it was signed/],
    ['show 7', /no version 7/],
    ['show --force', /show has no --force/],
  ] as const) {
    const error = await failed(`config ${words} --socket ${agent.socket}`.replace('  ', ' '))
    assert.match(error.message, said)
  }
})

/** A document with one role, whose bundle digest is that of `text`. */
function withRole(text: string, more = ''): string {
  const bundle = createHash('sha256').update(text).digest('hex')
  return `roles: {web: {bundle: ${bundle}${more}}}\n`
}

test('a role whose bundle no member has is not begun, and none is stopped for it', async () => {
  write('one.yml', 'vars: {zone: north}\n')
  write('two.yml', withRole('nobody has this'))
  write('three.yml', withRole('vars: {zone: north}\n'))
  const { message, hint } = await failed(`config apply HOME/two.yml --socket ${agent.socket}`)
  assert.match(message, /none of the members asked has the bundle of web/)
  assert.match(hint ?? '', /bundle push/)
  await config(`apply HOME/one.yml ${WITH}`)
  await untilInForce(1)
  // What was applied is a blob of this member too.
  await config(`apply HOME/three.yml ${WITH}`)
  await untilInForce(2)
})

test('above 15 roles, the default services are named in the document and stay on', async () => {
  const on = 'backup: {}, apps: {}, nbgrader: {}, nvidia: {}, netboot: {}'
  write('full.yml', `roles: {${on}}\n`)
  assert.match(await config('apply HOME/full.yml -C'), /^\+roles: \{users: \{\}, .*system: \{\}/m)
  write('room.yml', `roles: {${on}, tools: {state: off}, monitoring: {state: off}}\n`)
  assert.match(await config('apply HOME/room.yml -C'), /^\+roles: \{backup/m)
})

test('a floor that was set is neither lowered nor left out', async () => {
  const text = 'vars: {}\n'
  write('none.yml', text)
  write('floor.yml', withRole(text, ', floor: 1.2.0'))
  await config(`apply HOME/none.yml ${WITH}`)
  await untilInForce(1)
  await config(`apply HOME/floor.yml ${WITH}`)
  await untilInForce(2)
  for (const [more, has] of [
    ['', 'none'],
    [', floor: 1.1.9', '1.1.9'],
  ] as const) {
    write('lower.yml', withRole(text, more))
    const { message } = await failed(`config apply HOME/lower.yml --socket ${agent.socket}`)
    assert.equal(
      message,
      `the floor (minimum version) of web is 1.2.0, and the document has ${has}`,
    )
  }
  write('higher.yml', withRole(text, ', floor: 1.10.0'))
  await config(`apply HOME/higher.yml ${WITH}`)
})

test('desired state of an operator who was revoked stays in force, and status says so', async () => {
  write('one.yml', 'vars: {zone: north}\n')
  await done(`operator add ada -o HOME/for-ada ${WITH} --new-password-file HOME/pw`)
  cpSync(at('for-ada'), at('.cluster-os', 'ada'), { recursive: true })
  await done(`statement add ${lab('operators', 'ada.statement')} --socket ${agent.socket}`)
  await config(`apply HOME/one.yml --cluster ada ${WITH}`)
  const { documents } = await untilInForce(1)
  assert.equal(documents[0]?.operator, 'ada')
  await done(`operator revoke ada --cluster lab ${WITH}`)
  await done(
    `statement add ${lab('revocations', 'operator-ada.statement')} --socket ${agent.socket}`,
  )
  const { stdout, stderr } = await call(`config show --socket ${agent.socket}`)
  assert.equal(stdout, 'vars: {zone: north}\n')
  assert.match(stderr, /version 1, was revoked/)
  const [status] = (await agent.ask({ ask: 'status' })) as [{ warnings: string[] }]
  assert.match(status.warnings.join('\n'), /apply it again with another key/)
  await config(`apply HOME/one.yml --cluster lab ${WITH}`)
  assert.equal((await untilInForce(2)).warning, undefined)
})

test('status warns of an operator key that expires soon, until it is renewed', async () => {
  await agent.stop()
  await done(`cluster init --name lab --force --expires 20d ${WITH}`)
  await done(`seed create -o HOME/short.yml ${WITH}`)
  agent = await startAgent({ seed: readSeed(at('short.yml')) })
  const status = () => done(`status --socket ${agent.socket}`)
  assert.match(
    await status(),
    /^problem +the key of the operator .* expires on .*\n +.* operator renew$/m,
  )
  assert.match(await done(`operator renew ${WITH} --socket ${agent.socket}`), /^accepted/m)
  assert.doesNotMatch(await status(), /operator renew/)
  await done(`seed create -o HOME/long.yml --expires 100d ${WITH}`)
  write('one.yml', 'vars: {zone: north}\n')
  await config(`apply HOME/one.yml ${WITH}`)
  await untilInForce(1)
})

test.run()
