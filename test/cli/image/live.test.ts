// `live prepare`, `usb --live` and `setup --method live`, with a stand-in for a release.
// test/lab/vm/live.test.ts boots a real stick.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync, writeFileSync } from 'node:fs'
import { NOTHING_DESIRED, parseDesired } from '../../../agent/src/cluster/config/document.ts'
import { openValue, sealValue } from '../../../agent/src/cluster/config/sealed.ts'
import { readSigned } from '../../../agent/src/cluster/config/signed-file.ts'
import { carriedOver } from '../../../tasks/backup/commands/other-cluster.ts'
import { ensurePrograms } from '../../../tooling/programs.ts'
import { suite } from '../../harness.ts'
import { at, done, failed, WITH, withHome } from '../operator.ts'
import { SMALL_RELEASE, STICK_TOOLS } from './small-release.ts'

const test = suite('cli/image/live')
withHome(test)

const USB = 'usb HOME/release/n.img.zst -o HOME/stick'
const PREPARE = `live prepare --cluster room --out HOME/first.cluster ${WITH}`
const PARTS = [
  { service: 'jupyterhub', title: 'the hub', files: ['hub.env'] },
  { service: 'kubernetes', title: 'Kubernetes', files: ['pods.env'] },
  { service: 'nbgrader', title: 'nbgrader', files: ['off.env'] },
]
const sh = (script: string): string =>
  execFileSync('sh', ['-c', script], { cwd: at(), encoding: 'utf8' })
const onStick = (name: string): string => sh(`mtype -i stick@@3M ::${name}`)

async function createRoom(): Promise<void> {
  await done(`cluster init --live --name room ${WITH}`)
  await done(`seed create --cluster room -o HOME/room.yml ${WITH}`)
}

test.before(() => ensurePrograms(STICK_TOOLS))
test.before.each(() => {
  sh(`${SMALL_RELEASE}; mkdir .ssh; echo ssh-ed25519 AAAA > .ssh/id_ed25519.pub`)
  writeFileSync(at('release/n.packed.json'), JSON.stringify({ format: 1, parts: PARTS }))
  sh(`cd release; cp n-installer.img n-live.img; echo root >n-live.squashfs
    touch hub.env pods.env off.env; sha256sum n* *.env >SHA256SUMS`)
})

test('a live stick has the root, its terms and the first configuration, and nothing to install', async () => {
  await createRoom()
  await done(`${PREPARE} --user ada --user-password-file HOME/pw --until 18:00 --timezone UTC`)
  await done(`${USB} --live --seed HOME/room.yml --config HOME/first.cluster`)
  const files = sh('mdir -b -/ -i stick@@3M ::').match(/[\w.]+$/gm)
  const expected = 'cluster.yml hub.env live.txt pods.env root.squashfs seed.yml'
  assert.equal(files?.toSorted().join(' '), expected)
  assert.match(
    onStick('live.txt').replaceAll('\r', ''),
    /^format 1\nmade \d+\nzone UTC\nuntil 18:00\nfile packed\/hub.env 1\nfile packed\/pods.env 1 pods\n$/,
  )
  const { signed, document } = readSigned(onStick('cluster.yml'), 'cluster.yml')
  assert.equal(signed?.body.version, 1)
  assert.match(parseDesired(document, 'it').users?.[0]?.password ?? '', /^sealed:/)
})

test('live PCs and installed machines are never in one cluster', async () => {
  await createRoom()
  const permanent = /permanent cluster can have no live stick: .*all homes and secrets/
  assert.match((await failed(`${USB} --live --seed HOME/first.yml`)).message, permanent)
  assert.match((await failed(PREPARE.replace('room', 'lab'))).message, permanent)
  for (const words of [`${USB} --seed HOME/room.yml`, 'join --cluster room root@localhost']) {
    assert.match((await failed(words)).message, /live cluster, which has no installed machines/)
  }
})

test('wrong terms are refused before anything is signed or written', async () => {
  await createRoom()
  writeFileSync(at('unsigned'), 'users: {}\n')
  const live = `${USB} --live --seed HOME/room.yml`
  for (const [words, message] of [
    [`${PREPARE} --until 6pm`, /is not an end time/],
    [`${PREPARE} --until 2027-02-30T18:00`, /is not an end time/],
    [`${PREPARE} --until 2020-01-01T18:00`, /has passed/],
    [`${PREPARE} --timezone Europe/Berln`, /no time zone/],
    [`${PREPARE} --user ada`, /could not log in/],
    [`${live} --config HOME/unsigned`, /is not signed by the operator/],
    [`${live} --erase-disk A`, /is not for a live stick/],
  ] as const) {
    assert.match((await failed(words)).message, message)
  }
})

test('setup makes the cluster and its live stick in one run, and another stick later', async () => {
  const setup = `setup --name room --image HOME/release/n.img.zst -o HOME/stick --user ada ${WITH}`
  const first = `${setup} --method live --until 7:00 --user-password-file HOME/pw`
  await assert.rejects(done(first), /setup needs --keep/)
  await assert.rejects(done(`${first} --keep sftp://me:secret@nas/room`), /no place to keep/)
  assert.ok(!existsSync(at('stick')))
  const said = await done(`${first} --keep nothing`)
  assert.match(said, /Nothing is kept when the PCs restart/)
  assert.match(said, /cluster init --name room .*--live/)
  assert.match(said, /log in as ada/)
  assert.match(onStick('live.txt'), /^until 7:00\r$/m)
  assert.match(onStick('cluster.yml'), /ada: .*ssh-ed25519 AAAA.*sealed:/)
  assert.ok(!existsSync(at('.cluster-os/setup.json')))
  await done(`${setup} --until 18:00 --keep nothing --force`)
  assert.match(onStick('live.txt'), /^until 18:00\r$/m)
  await assert.rejects(done(`${setup} --force`), /this is a live cluster/)
  await assert.rejects(done(`${setup} --name lab --method live`), /permanent cluster/)
})

test('with a place for the work, setup is not finished before a PC has backed up to it', async () => {
  const setup = `setup --name room --image HOME/release/n.img.zst -o HOME/stick --user none ${WITH}`
  await assert.rejects(done(`${setup} --keep sftp://me@nas/room`), /setup needs --keep-with/)
  assert.match(await done(`${setup} --keep usb`), /Plug the disk COS-BACKUP into one PC/)
  await assert.rejects(done(`setup ${WITH}`), /setup needs --node/)
  await done(`setup --keep nothing ${WITH}`)
  assert.ok(!existsSync(at('.cluster-os/setup.json')))
})

test("a live cluster's saved configuration is sealed again for another cluster", () => {
  const from = { discoverySecret: new Uint8Array(32).fill(1) }
  const to = { discoverySecret: new Uint8Array(32).fill(2) }
  const saved = `roles:
  live: {vars: {live_until: "18:00"}}
  motd: {bundle: ${'a'.repeat(64)}}
users:
  ada: {password: "${sealValue('hash', from.discoverySecret)}"}
`
  const installed = carriedOver(saved, NOTHING_DESIRED, from, to)
  const { roles, users = [] } = parseDesired(installed.text, 'it')
  assert.deepEqual([[...roles.keys()], installed.leftOut], [['mesh'], ['motd']])
  assert.equal(openValue(users[0]?.password ?? '', to.discoverySecret), 'hash')
  const active = parseDesired('roles: {live: {vars: {live_until: "07:00"}}}', 'it')
  const next = parseDesired(carriedOver(saved, active, from, from).text, 'it')
  assert.deepEqual(next.roles.get('live')?.vars, { live_until: '07:00' })
  assert.ok(next.roles.has('motd'))
})

test('an operator who works on a node keeps the login in which a recovery runs', () => {
  const [from, to] = [1, 2].map((byte) => ({ discoverySecret: new Uint8Array(32).fill(byte) }))
  assert.ok(from && to)
  const [old, own] = [from, to].map(({ discoverySecret }) => sealValue('hash', discoverySecret))
  const saved = `users:\n  ada: {uid: 20001, groups: [physics], password: "${old}"}\n`
  const admins = ['ada', 'bob'].map(
    (name, at) => `  ${name}: {uid: ${20001 + at}, groups: [sudo], password: "${own}"}\n`,
  )
  const active = parseDesired(`operator_key: "${own}"\nusers:\n${admins.join('')}`, 'it')
  const { users = [] } = parseDesired(carriedOver(saved, active, from, to).text, 'it')
  assert.deepEqual(
    Object.fromEntries(users.map((each) => [each.name, [each.groups.join(), each.password]])),
    { ada: ['physics,sudo', own], bob: ['sudo', own] },
  )
})

test.run()
