// Goal: a role goes from its folder to members that keep it, and nothing unsigned does. Method: the
// command line with the example role, a made-up agent, and real gates without an overlay.
import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { spread } from '../../agent/src/cli/config/bundle-push.ts'
import { answerRequest, type ControlPort } from '../../agent/src/cluster/agent/control/server.ts'
import { Blobs } from '../../agent/src/cluster/blobs/store.ts'
import { answerBlobs } from '../../agent/src/cluster/blobs/transfer.ts'
import { readBundle } from '../../agent/src/cluster/bundles/bundle.ts'
import { Store } from '../../agent/src/cluster/identity/files/node-store.ts'
import type { MemberView } from '../../agent/src/cluster/node/member-view.ts'
import { serveUnix } from '../../agent/src/shared/net/unix.ts'
import { systemClock } from '../../agent/src/shared/sys/clock.ts'
import { openRoom, type TestGate } from '../cluster/gate/gates.ts'
import { suite } from '../harness.ts'
import { callCli } from './call.ts'
import { at, call, done, failed, joined, lab, take, WITH, withHome } from './operator.ts'

const test = suite('cli/bundle')
withHome(test)

const MOTD = resolve(import.meta.dirname, '../fixtures/bundles/motd')
const BUILD = `bundle build ${MOTD} -o HOME/motd.bundle`

test('a role is built, and signed with what to write into the configuration', async () => {
  assert.match(await done(BUILD), /^motd 1\.0\.0: .*motd\.bundle, 4 files, \d+ bytes\n/)
  const said = await done(`bundle sign HOME/motd.bundle ${WITH}`)
  const { digest } = readBundle(readFileSync(at('motd.bundle')))
  assert.match(said, new RegExp(`\nroles:\n  motd:\n    bundle: ${digest}\n$`))
})

test('the example does by hand what its members will do', async () => {
  const words = [
    'run',
    `${MOTD}/site.yml`,
    '-i',
    'h,',
    '-c',
    'local',
    '-e',
    `motd_file=${at('motd')}`,
  ]
  const first = await callCli([...words, '--skip-tags', 'journal'])
  assert.deepEqual([first.error, first.exitCode], [undefined, 0])
  assert.match(readFileSync(at('motd'), 'utf8'), /\nIts name is h\.\n$/)
  assert.match((await callCli(words)).stdout, /changed=0 /)
})

test('a role that its members could not run is told where, and not written', async () => {
  mkdirSync(at('role'))
  writeFileSync(at('role', 'role.yml'), 'name: motd\nversion: 1.0.0\n')
  const playbook = '- hosts: all\n  tasks:\n    - ping:\n      run_once: true\n'
  writeFileSync(at('role', 'site.yml'), playbook)
  const { stderr, error } = await call('bundle build HOME/role -o HOME/motd.bundle')
  assert.match(String(error), /members cannot run motd/)
  assert.match(stderr, /role\/site\.yml:4:7: error: run_once is not allowed.*\n {2}hint: /)
  assert.equal(existsSync(at('motd.bundle')), false)
  writeFileSync(at('role', 'role.yml'), 'name: mesh\nversion: 1.0.0\n')
  assert.match((await failed('bundle build HOME/role')).message, /role mesh is built in/)
})

/** Arguments, the expected message, and answers to prompts. No case changes a file. */
const REFUSED: [words: string, said: RegExp, ...answers: string[]][] = [
  ['bundle', /bundle needs an action/],
  ['bundle biuld x', /bundle has no action biuld/],
  ['bundle build', /needs the folder of a role/],
  ['bundle build HOME/none', /none is not a folder/],
  ['bundle build HOME', /there is no .*role.yml/],
  [`bundle build ${MOTD} -o HOME/pw`, /pw already exists/],
  [`bundle build ${MOTD} --json`, /build has no --json/],
  ['bundle sign', /needs a file/],
  [`bundle sign HOME/none ${WITH}`, /cannot read .*none/],
  [`bundle sign HOME/pw ${WITH}`, /this is not a bundle/],
  ['bundle sign HOME/role.bundle', /password does not open/, 'wrong password'],
  [`bundle sign HOME/role.bundle --cluster x ${WITH}`, /is no cluster x/],
  ['bundle push HOME/pw', /this is not a bundle/],
  ['bundle push HOME/role.bundle --settings HOME/alone.yml', /in no cluster/],
  ['bundle push HOME/role.bundle --settings HOME/agent.yml', /not signed by an operator/],
  ['bundle list --settings HOME/alone.yml', /in no cluster/],
]

for (const [words, said, ...answers] of REFUSED) {
  test(`${words} is refused: ${said.source}`, async () => {
    joined()
    await done(`bundle build ${MOTD} -o HOME/role.bundle`)
    writeFileSync(at('agent.yml'), `identity: ${at('member')}\n`)
    writeFileSync(at('alone.yml'), `identity: ${at('nobody')}\n`)
    assert.match((await failed(words, ...answers)).message, said)
  })
}

function blobsAt(gate: TestGate, name: string, maxBytes = 2 ** 20): Blobs {
  const bounds = { maxBytes, maxBytesEach: maxBytes }
  const blobs = new Blobs({
    folder: at(name),
    clock: systemClock,
    isNeeded: () => false,
    ...bounds,
  })
  answerBlobs(gate.gate.calls, blobs, systemClock)
  return blobs
}

test('a signed role is pushed to this member, which lists it with its signer', async () => {
  joined()
  await done(BUILD)
  await done(`bundle sign HOME/motd.bundle ${WITH}`)
  const room = await openRoom(61)
  const gate = await room.gate(61)
  blobsAt(gate, 'blobs')
  const self = { id: gate.member.id, isSelf: true, hostname: 'here', state: 'alive' } as MemberView
  const port = { overview: { members: () => [self] } } as unknown as ControlPort
  const socket = at('agent.sock')
  const agent = await serveUnix(socket, (line, answer) => answerRequest(line, answer, port))
  const settings = { identity: at('member'), gate: gate.folder, socket, blobs: at('blobs') }
  const lines = Object.entries(settings).map(([name, value]) => `${name}: ${value}\n`)
  writeFileSync(at('agent.yml'), lines.join(''))
  try {
    const pushed = await call('bundle push HOME/motd.bundle --settings HOME/agent.yml')
    assert.deepEqual([pushed.exitCode, pushed.stdout, pushed.stderr], [0, 'stored on here\n', ''])
  } finally {
    await agent.close()
    await room.close()
  }
  const bytes = readFileSync(at('motd.bundle'))
  const { digest } = readBundle(bytes)
  const listed = await done('bundle list --json --settings HOME/agent.yml')
  const row = { name: 'motd', version: '1.0.0', sha256: digest, bytes: bytes.length }
  const [{ path }] = JSON.parse(listed) as [{ path: string }]
  assert.deepEqual(JSON.parse(listed), [{ ...row, signer: 'operator', path }])
  assert.deepEqual(readFileSync(path), bytes)
})

test('what an operator has signed counts no more once the operator is taken back', async () => {
  const { trustStore } = joined()
  await done(BUILD)
  await done(`bundle sign HOME/motd.bundle ${WITH}`)
  writeFileSync(at('agent.yml'), `identity: ${at('member')}\n`)
  await done(`operator revoke operator ${WITH}`)
  assert.equal(take(trustStore, lab('revocations', 'operator-operator.statement')), 'new')
  new Store(at('member')).keepStatements(trustStore.statements())
  const { message } = await failed('bundle push HOME/motd.bundle --settings HOME/agent.yml')
  assert.match(message, /not signed by an operator/)
})

test('where one member has no room for a bundle the next one keeps it', async () => {
  const room = await openRoom(62, 63, 64, 65)
  const gates = [62, 63, 64, 65].map((place) => room.gate(place))
  const [near, full, ...far] = (await Promise.all(gates)) as [TestGate, TestGate, ...TestGate[]]
  const [first, ...others] = far.map((gate, index) => blobsAt(gate, `far${index}`))
  blobsAt(full, 'full', 100)
  const file = `${MOTD}/site.yml`
  const digest = createHash('sha256').update(readFileSync(file)).digest('hex')
  const members = [full, ...far].map(({ member }) => member)
  const told: unknown[] = []
  try {
    for await (const { member, failure } of spread({ file, digest }, near.gate.peers, members, 1)) {
      told.push([member.id, failure])
    }
  } finally {
    await room.close()
  }
  assert.deepEqual(told, [
    [full.member.id, 'there is no room for it'],
    [far[0]?.member.id, undefined],
  ])
  assert.deepEqual([first?.has(digest), others[0]?.has(digest)], [true, false])
})

test.run()
