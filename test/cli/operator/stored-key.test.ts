// The operator key in the configuration, and the folder that a node makes of it.
import assert from 'node:assert/strict'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { newSecret } from '../../../agent/src/cli/operator/cluster.ts'
import {
  refuseLockout,
  sealStoredKey,
  storedKeyIn,
  withKeyOf,
  withSealedKey,
} from '../../../agent/src/cluster/config/stored-key.ts'
import { refreshNodeFolder } from '../../../agent/src/cluster/identity/files/node-folder.ts'
import {
  OperatorFolder,
  putPrivate,
} from '../../../agent/src/cluster/identity/files/operator-store.ts'
import {
  makeDelegation,
  makeOperator,
  makeRevocation,
  makeRotation,
} from '../../../agent/src/cluster/identity/issue.ts'
import { publicKeyOf } from '../../../agent/src/cluster/identity/keys.ts'
import type { OperatorStatement } from '../../../agent/src/cluster/protocol/statement.ts'
import { suite } from '../../harness.ts'

const test = suite('cli/operator/stored-key')

const top = mkdtempSync(join(tmpdir(), 'stored-key-'))
test.after(() => rmSync(top, { recursive: true }))

const [secret, own, other, discoverySecret] = [newSecret(), newSecret(), newSecret(), newSecret()]
const root = { clusterId: publicKeyOf(secret), secret }
const membership = { clusterId: root.clusterId, discoverySecret, ipv4: 77, services: ['users'] }
const operatorOf = (key: Uint8Array, name: string, notAfter = 2000): OperatorStatement =>
  makeOperator(root, { operatorKey: publicKeyOf(key), name, notBefore: 1000, notAfter })
const key = { cluster: 'room', operator: operatorOf(own, 'nodes-1'), file: 'the encrypted key\n' }
const sealed = sealStoredKey(key, discoverySecret)

const seedOf = (by: Uint8Array, operator: OperatorStatement, name: string) =>
  makeDelegation({ ...root, secret: by }, operator, {
    admissionKey: publicKeyOf(newSecret()),
    notBefore: 1000,
    notAfter: 2000,
    mayCoordinate: true,
    mostJoins: 1,
    mostCoordinators: 0,
    expectedMembers: 0,
    roles: [],
    name,
  })

test('only the cluster itself opens the stored key', () => {
  const document = withSealedKey('vars: {a: 1}\n', sealed)
  assert.doesNotMatch(document, /encrypted|room/)
  assert.deepEqual(storedKeyIn(document, discoverySecret)?.file, key.file)
  assert.equal(storedKeyIn(document, newSecret()), undefined)
})

test("an earlier or hand-written document gets the active one's key, or none", () => {
  const active = withSealedKey('', sealed)
  const earlier = withSealedKey(
    'vars: {a: 1}\n',
    sealStoredKey({ ...key, file: 'old' }, discoverySecret),
  )
  for (const document of ['', '# operator_key\n', '{vars: {a: 1}}', earlier]) {
    assert.equal(storedKeyIn(withKeyOf(active, document), discoverySecret)?.file, key.file)
  }
  assert.equal(withKeyOf('', earlier), 'vars: {a: 1}\n')
})

test('while the nodes keep the key, the last user with sudo stays', () => {
  const [ada, bob] = ['ada', 'bob'].map(
    (name) => `users: {${name}: {uid: 20001, groups: [sudo]}}\n`,
  )
  const [active = '', replaced = '', nobody = ''] = [ada, bob, ''].map((text = '') =>
    withSealedKey(text, sealed),
  )
  assert.throws(() => refuseLockout(active, nobody), /no user would be left in the group sudo/)
  for (const document of [replaced, '']) assert.doesNotThrow(() => refuseLockout(active, document))
  assert.doesNotThrow(() => refuseLockout(nobody, nobody))
})

test("a node's folder has the renewal, the rotations, the key's own seeds and the revocations", () => {
  const [home, colleague] = [join(top, 'whole'), operatorOf(other, 'bob')]
  const renewed = operatorOf(own, 'nodes-1', 3000)
  const statements = [
    renewed,
    colleague,
    makeRotation(root, newSecret(), 1),
    seedOf(own, key.operator, 'before'),
    seedOf(own, renewed, 'renewed'),
    seedOf(other, colleague, 'of-bob'),
    makeRevocation(root, { kind: 'operator', key: publicKeyOf(other) }, 1500),
  ]
  for (const _ of [1, 2]) refreshNodeFolder(home, { membership, statements, key })
  const folder = new OperatorFolder(join(home, 'room'))
  const { operator, rotations, services } = folder.cluster()
  assert.deepEqual([operator.body.notAfter, rotations.length, services], [3000, 1, ['users']])
  assert.deepEqual(
    folder.seeds().map(({ body }) => body.name),
    ['before', 'renewed'],
  )
  assert.deepEqual(
    folder.operators().map(({ body }) => body.name),
    ['bob'],
  )
  assert.equal(folder.revocations().length, 1)
  assert.equal(readFileSync(folder.operatorKeyFile, 'utf8'), key.file)
})

test('a withdrawn key leaves the node, and the files that commands have written stay', () => {
  const home = join(top, 'withdrawn')
  refreshNodeFolder(home, { membership, statements: [], key })
  putPrivate(join(home, 'room/recovery.json'), Buffer.from('{}'))
  refreshNodeFolder(home, { membership, statements: [], key: undefined })
  assert.deepEqual(readdirSync(join(home, 'room')), ['recovery.json'])
})

test("an operator's own folder of that name is not touched", () => {
  const home = join(top, 'own')
  for (const name of ['cluster.yml', 'operator.key'])
    putPrivate(join(home, 'room', name), Buffer.from('mine'))
  for (const each of [key, undefined])
    refreshNodeFolder(home, { membership, statements: [], key: each })
  assert.equal(readFileSync(join(home, 'room/operator.key'), 'utf8'), 'mine')
})

test.run()
