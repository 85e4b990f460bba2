// Goal: a member runs a role only from the bundle in the desired state, signed by a current
// operator, and never below the minimum version. Method: bundles built and signed as operators do
// it, credentials of a test cluster, and functions in place of members.
import assert from 'node:assert/strict'
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  buildBundle,
  isSignedFor,
  readBundle,
  signBundle,
} from '../../../agent/src/cluster/bundles/bundle.ts'
import { RoleBundles } from '../../../agent/src/cluster/bundles/installed.ts'
import { type Desired, parseDesired } from '../../../agent/src/cluster/config/document.ts'
import { isOperator } from '../../../agent/src/cluster/gate/operator-auth.ts'
import { makeRevocation } from '../../../agent/src/cluster/identity/issue.ts'
import { publicKeyOf } from '../../../agent/src/cluster/identity/keys.ts'
import type { AdmissionStatement } from '../../../agent/src/cluster/protocol/statement.ts'
import { suite } from '../../harness.ts'
import {
  CLUSTER_ID,
  DAY,
  hand,
  member,
  NOW,
  OPERATOR,
  operator,
  ROOT,
  secret,
} from '../identity/cluster.ts'
import { handClock } from '../manual-clock.ts'
import { written } from '../slow-disk.ts'

const test = suite('cluster/bundles/installed')

interface Made {
  readonly name?: string
  readonly version?: string
  readonly by?: Uint8Array | undefined
  readonly clusterId?: Uint8Array
  readonly dateS?: number
}

class Node {
  readonly folder = mkdtempSync(join(tmpdir(), 'cluster-os-roles-'))
  readonly clock = handClock()
  /** What each member has, by digest; the first one is this node. */
  readonly blobs = new Map<string, Uint8Array>()
  readonly away = new Map<string, Uint8Array>()
  readonly trusted: AdmissionStatement[] = [operator]
  readonly logged: string[] = []
  ready = 0
  read = (digest: string) => Promise.resolve(this.blobs.get(digest))
  desired: Desired = parseDesired('', 'it')
  bundles = this.start()

  start(): RoleBundles {
    return new RoleBundles({
      clock: this.clock,
      folder: join(this.folder, 'roles'),
      log: (line) => void this.logged.push(line),
      desired: () => this.desired,
      isSigned: (bundle) =>
        isSignedFor(bundle, CLUSTER_ID, (key, dateS) =>
          isOperator(key, { statements: () => this.trusted }, dateS),
        ),
      read: (digest) => this.read(digest),
      fetchFrom: (_from, digest) => {
        const bytes = this.away.get(digest)
        if (bytes === undefined) return Promise.reject(new Error('missing'))
        this.blobs.set(digest, bytes)
        return Promise.resolve()
      },
      others: () => [member('b').id],
      onReady: () => void (this.ready += 1),
    })
  }

  /** Puts a bundle among the blobs; gives its digest. */
  has({ name = 'web', version = '1.0.0', by = OPERATOR, clusterId, dateS = NOW }: Made): string {
    const folder = join(this.folder, `${name}-${version}`)
    mkdirSync(folder, { recursive: true })
    writeFileSync(join(folder, 'role.yml'), `name: ${name}\nversion: ${version}\n`)
    writeFileSync(join(folder, 'site.yml'), '- hosts: all\n')
    const bytes = signBundle(buildBundle(folder), hand(by, clusterId), dateS)
    const { digest } = readBundle(bytes)
    this.blobs.set(digest, bytes)
    return digest
  }

  /** An operator wants this; gives whether the role can be run. */
  async wants(bundle: string, floor?: string, role = 'web'): Promise<boolean> {
    const more = floor === undefined ? '' : `, floor: ${floor}`
    this.desired = parseDesired(`roles: {${role}: {bundle: ${bundle}${more}}}`, 'it')
    this.bundles.look()
    await written()
    return this.isReady(role)
  }

  isReady(role = 'web'): boolean {
    const said = this.desired.roles.get(role)
    assert.ok(said !== undefined)
    return this.bundles.ready(said) !== undefined
  }

  get warning(): string {
    return this.bundles.warnings.join('\n')
  }
}

let node: Node
test.before.each(() => {
  node = new Node()
})
test.after.each(() => {
  node.bundles.close()
  rmSync(node.folder, { recursive: true })
})

test('a bundle that an operator has signed is unpacked, and told of once', async () => {
  assert.equal(await node.wants(node.has({})), true)
  assert.equal(await node.wants(node.has({})), true)
  assert.deepEqual([node.ready, node.warning], [1, ''])
  assert.deepEqual(node.logged, ['role: is ready name=web version=1.0.0'])
})

test('a bundle that a member has comes from there, and until then the role rests', async () => {
  const digest = node.has({})
  const bytes = node.blobs.get(digest)
  node.blobs.clear()
  assert.equal(await node.wants(digest), false)
  assert.match(node.warning, /the role web is blocked here: no member has its bundle/)
  node.away.set(digest, bytes ?? new Uint8Array())
  await node.clock.pass(5000)
  await written()
  assert.deepEqual([node.isReady(), node.warning], [true, ''])
})

test('a bundle requested during another download is fetched right after it', async () => {
  const slow = node.has({})
  const next = node.has({ version: '2.0.0' })
  const bytes = node.blobs.get(slow)
  const arrival = Promise.withResolvers<Uint8Array | undefined>()
  node.read = (digest) =>
    digest === slow ? arrival.promise : Promise.resolve(node.blobs.get(digest))
  assert.equal(await node.wants(slow), false)
  assert.equal(await node.wants(next), false)
  arrival.resolve(bytes)
  await written()
  assert.equal(node.isReady(), true)
})

/** Bundles that somebody would like to be run. */
const REFUSED: readonly [string, Made, RegExp][] = [
  ['signed by a member', { by: secret('b') }, /no operator/],
  ['signed by the root, which signs no roles', { by: ROOT }, /no operator/],
  ['signed for another cluster', { clusterId: secret('other') }, /no operator/],
  ['signed when its operator was none yet', { dateS: NOW - 2 * DAY }, /no operator/],
  ['signed when its operator was none any more', { dateS: NOW + 400 * DAY }, /no operator/],
  ['of another role', { name: 'db' }, /its bundle is that of db/],
]

for (const [what, made, said] of REFUSED) {
  test(`a role is not run from a bundle ${what}`, async () => {
    const digest = node.has(made)
    assert.equal(await node.wants(digest), false)
    assert.match(node.warning, said)
    assert.equal(existsSync(join(node.folder, 'roles', digest)), false)
  })
}

test('a role is not run from a bundle without a signature', async () => {
  node.has({})
  const bytes = buildBundle(join(node.folder, 'web-1.0.0'))
  const { digest } = readBundle(bytes)
  node.blobs.set(digest, bytes)
  assert.equal(await node.wants(digest), false)
  assert.match(node.warning, /no operator/)
})

test('what a member sends for a bundle that is none leaves the agent and other roles as they are', async () => {
  const digest = node.has({})
  for (const bytes of [Buffer.alloc(0), Buffer.from('{}\n'), Buffer.alloc(2 ** 20, '[')]) {
    node.blobs.set('b'.repeat(64), bytes)
    assert.equal(await node.wants('b'.repeat(64)), false)
    assert.match(node.warning, /is blocked here/)
  }
  assert.equal(await node.wants(digest), true)
})

test('once its operator is taken back a role rests, also where it was run before', async () => {
  assert.equal(await node.wants(node.has({})), true)
  const target = { kind: 'operator', key: publicKeyOf(OPERATOR) } as const
  node.trusted.push(makeRevocation(hand(ROOT), target, NOW))
  assert.equal(node.isReady(), false)
  assert.match(node.warning, /no operator/)
})

test('below its floor no bundle is run: a new one, one that was run before, after a start', async () => {
  const [older, newer] = [node.has({}), node.has({ version: '1.10.0' })]
  assert.equal(await node.wants(older), true)
  assert.equal(await node.wants(newer, '1.9.0'), true)
  assert.equal(await node.wants(older), false)
  assert.match(node.warning, /1\.0\.0 is below 1\.9\.0/)
  assert.equal(await node.wants(older, '0.1.0'), false)
  assert.equal(await node.wants(node.has({ version: '1.8.9' })), false)
  node.bundles.close()
  node.bundles = node.start()
  assert.equal(await node.wants(older), false)
  assert.equal(await node.wants(newer), true)
})

test('a bundle that one role has is not lent to another', async () => {
  const digest = node.has({})
  assert.equal(await node.wants(digest), true)
  assert.equal(await node.wants(digest, undefined, 'db'), false)
  assert.equal(await node.wants(digest), true)
})

test('a floor that cannot be kept lets no role begin, and the agent goes on', async () => {
  const digest = node.has({})
  const floors = join(node.folder, 'roles', 'floors')
  mkdirSync(join(floors, 'full'), { recursive: true })
  assert.equal(await node.wants(digest, '1.0.0'), false)
  rmSync(floors, { recursive: true })
  await node.clock.pass(5000)
  await written()
  assert.equal(node.isReady(), true)
})

test('what is in force no more is cleared away by the next start', async () => {
  const [older, newer] = [node.has({}), node.has({ version: '2.0.0' })]
  await node.wants(older)
  await node.wants(newer)
  node.bundles.close()
  node.bundles = node.start()
  const isThere = (digest: string): boolean => existsSync(join(node.folder, 'roles', digest))
  assert.deepEqual([isThere(older), isThere(newer)], [false, true])
})

test.run()
