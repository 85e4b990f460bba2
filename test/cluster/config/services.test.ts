// The configuration's services, groups, users and sealed values; and that documents and bundles of
// the first release mean what they meant.
import assert from 'node:assert/strict'
import { resolve } from 'node:path'
import { readBuiltIn } from '../../../agent/src/cluster/bundles/builtin.ts'
import { parseRoleFile } from '../../../agent/src/cluster/bundles/manifest.ts'
import { parseDesired, withServices } from '../../../agent/src/cluster/config/document.ts'
import { withoutKey, withValue } from '../../../agent/src/cluster/config/edit.ts'
import { withPause } from '../../../agent/src/cluster/config/pause.ts'
import { abridged, openValue, sealValue } from '../../../agent/src/cluster/config/sealed.ts'
import { roleWorks } from '../../../agent/src/cluster/reconciler/assignment.ts'
import { SERVICES } from '../../../agent/src/cluster/services/builtin-roles.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/config/services')

const DIGEST = 'ab'.repeat(32)
const parse = (text: string) => parseDesired(text, 'cluster.yml')
const rolesOn = (text: string, services: readonly string[]): string[] =>
  [...withServices(parse(text), services).roles.values()].flatMap(({ name, isOff }) =>
    isOff ? [] : [name],
  )

test('a cluster has the services that it was created with, unless the document says otherwise', () => {
  assert.deepEqual(rolesOn('', []), ['mesh'])
  const most = SERVICES.slice(0, 14)
  assert.deepEqual(rolesOn('', most), ['mesh', ...most])
  assert.deepEqual(rolesOn('roles: {slurm: {state: off}}', ['users', 'slurm']), ['mesh', 'users'])
  assert.deepEqual(rolesOn('roles: {slurm: {}}', []), ['mesh', 'slurm'])
  assert.match(withPause('', 'slurm', '2030-01-01T00:00:00Z'), /slurm: \{paused: 2030/)
})

test('a document with 14 site roles stays valid, and services take none of their room', () => {
  const names = Array.from({ length: 14 }, (_, at) => `site${at}`)
  const text = `roles:\n${names.map((name) => `  ${name}: {bundle: ${DIGEST}}\n`).join('')}`
  assert.deepEqual(rolesOn(text, []), ['mesh', ...names])
  assert.deepEqual(rolesOn(text, SERVICES), ['mesh', ...names])
})

test('services that a document with more than 15 roles does not name stay off', () => {
  const names = Array.from({ length: 16 }, (_, at) => `site${at}`)
  const text = `roles:\n${names.map((name) => `  ${name}: {bundle: ${DIGEST}}\n`).join('')}`
  assert.deepEqual(rolesOn(`${text}  users: {}\n`, SERVICES), ['mesh', ...names, 'users'])
})

test('a site role called slurm or users keeps its name, its floor and its bundle', () => {
  const builtIn = readBuiltIn(resolve(import.meta.dirname, '../../..'))
  assert.deepEqual([...builtIn.keys()], SERVICES)
  for (const name of SERVICES) {
    const desired = withServices(
      parse(`roles: {${name}: {bundle: ${DIGEST}, floor: 1.0.0}}`),
      SERVICES,
    )
    const own = {
      role: parseRoleFile(`name: ${name}\nversion: 1.0.0\n`, 'role.yml'),
      folder: '/site',
    }
    const works = roleWorks(
      { desired, version: 1 },
      {
        ready: (role) => (role.bundle === undefined ? builtIn.get(role.name) : own),
        isMeshed: true,
        nowMs: 0,
      },
    )
    const work = works.find(({ role }) => role === name)
    assert.deepEqual(
      [work?.bundle, work?.playbook, work?.service],
      [DIGEST, '/site/site.yml', undefined],
    )
  }
})

const uids = (text: string) => parse(text).users?.map(({ uid }) => uid)

test("a user's uid follows from the name alone, unless it is written", () => {
  const [alice] = uids('users: {alice: {}}') ?? []
  assert.ok(alice !== undefined && alice >= 20_000 && alice < 60_000)
  assert.deepEqual(uids('users: {bob: {uid: 1500}, alice: }'), [1500, alice])
})

for (const [text, message] of [
  ['users: {Alice: {}}', /name of a user must be a lowercase letter/],
  ['users: {a: {uid: 0}}', /uid must be a number from 1000/],
  ['users: {a: {uid: 1500}, b: {uid: 1500}}', /b and a have the same uid/],
  ['users: {a: {password: hunter2}}', /password must be a sealed value/],
  ['users: {a: {comment: "x:0:0"}}', /without a colon/],
  ['users: {a: {keys: ["ssh-ed25519 AAAA\\nssh-rsa BBBB"]}}', /one public SSH key/],
  ['users: {a: {groups: sudo}}', /groups must be a list/],
  ['groups: {all: {count: 1}}', /reserved/],
  ['groups: {a: {}}', /selects no nodes/],
  ['groups: {a: {nodes: [x], replace_after: 1m}}', /needs count/],
  ['roles: {slurm: {group: typo}}', /there is no group typo/],
  ['roles: {slurm: {failover_after: 1s}}', /from 5s to 60m/],
  ['roles: {slurm: {floor: 1.0.0}}', /has no floor/],
] as const) {
  test(`refused: ${text}`, () => assert.throws(() => parse(text), { code: 'DESIRED', message }))
}

for (const [text, message] of [
  ['state: [/var/lib/x]', /state needs leader_units/],
  ['leader_units: [x]\nstate: [/etc]', /belong to the service alone/],
  ['leader_units: [x]\nstate: [/var/lib]', /belong to the service alone/],
  ['leader_units: [x]\nstate: [/var/lib/../../etc]', /belong to the service alone/],
  ['leader_units: ["x y"]', /names of systemd units/],
  ['leader_units: [x]\nscope: node', /needs scope: cluster/],
  ['strict_serial: true\nscope: node', /strict_serial needs scope: cluster/],
  ['strict_serial: 1', /true or false/],
  ['after: [web]', /cannot come after itself/],
  ['secrets: {key: {rotate: daily}}', /on-revoke or never/],
  ['ready: ../outside', /not the path of a file/],
] as const) {
  test(`refused in role.yml: ${text.replace('\n', ', ')}`, () =>
    assert.throws(() => parseRoleFile(`name: web\nversion: 1.0.0\n${text}\n`, 'role.yml'), {
      code: 'BUNDLE',
      message,
    }))
}

test('a sealed value opens in its own cluster only', () => {
  const [own, other] = [new Uint8Array(32).fill(1), new Uint8Array(32).fill(2)]
  const sealed = sealValue('s3cret', own)
  assert.deepEqual([openValue(sealed, own), openValue(sealed, other)], ['s3cret', undefined])
  assert.equal(
    parse(`roles: {slurm: {secrets: {munge: "${sealed}"}}}`).roles.get('slurm')?.secrets?.['munge'],
    sealed,
  )
})

test('a diff shows only the start of a sealed value', () => {
  const sealed = sealValue('s3cret', new Uint8Array(32))
  assert.equal(abridged(`{a: "${sealed}", b: 1}`), `{a: "${sealed.slice(0, 15)}...", b: 1}`)
})

test('an edit changes one entry, in block or flow style, and keeps the comments', () => {
  const block =
    '# top\nusers:\n  a:\n    uid: 1500\n\n    groups:\n    - x\n  # about b\n  b: {comment: "}"} # end\nvars: {}\n'
  assert.equal(
    withoutKey(block, ['users', 'a']),
    '# top\nusers:\n  # about b\n  b: {comment: "}"} # end\nvars: {}\n',
  )
  assert.equal(withValue(block, ['users', 'b'], '{}'), block.replace('{comment: "}"}', '{}'))
  assert.match(withValue(block, ['users', 'a'], '{uid: 1}'), /^ {2}a: \{uid: 1\}\n {2}# about b$/m)
  assert.equal(withoutKey('users: {a: {groups: [x]}, b: {}}', ['users', 'a']), 'users: {b: {}}')
})

test.run()
