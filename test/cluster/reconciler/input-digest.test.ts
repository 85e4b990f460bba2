// Goal: two nodes compute the same input digest exactly when they have the same files, variables
// and members. Method: one cluster's inventory as each of its members sees it.
import assert from 'node:assert/strict'
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { readLive } from '../../../agent/src/cluster/node/live-inventory.ts'
import { isUpgrading, type MemberView } from '../../../agent/src/cluster/node/member-view.ts'
import {
  type DigestInputs,
  folderDigest,
  fromEverywhere,
  inputDigestOf,
  localInputDigestOf,
  packageDigest,
} from '../../../agent/src/cluster/reconciler/input-digest.ts'
import {
  type Inventory,
  LIVE,
  loadInventory,
} from '../../../agent/src/engine/inventory/inventory.ts'
import { serveUnix } from '../../../agent/src/shared/net/unix.ts'
import { suite } from '../../harness.ts'
import { member } from '../identity/cluster.ts'

const test = suite('cluster/reconciler/input-digest')

let folder: string
test.before.each(() => {
  folder = mkdtempSync(join(tmpdir(), 'cluster-os-basis-'))
})
test.after.each(() => rmSync(folder, { recursive: true }))

/** The inventory as the first of these members sees it, in the order of discovery. */
async function seenBy(names: readonly string[], change: object = {}): Promise<Inventory> {
  const socket = join(folder, 'agent.sock')
  const agent = await serveUnix(socket, (_line, answer) => {
    for (const name of names) {
      answer.write({
        id: member(name).id,
        isSelf: name === names[0],
        hostname: name,
        state: 'alive',
        addresses: ['10.0.0.1:1'],
        roles: [],
        wireguardKey: `key of ${name}`,
        overlayIpv6: 'fd00::1',
        ...(name === 'b' ? change : {}),
      })
    }
    answer.end()
  })
  try {
    return await loadInventory([LIVE], undefined, (draft) => readLive(draft, socket))
  } finally {
    await agent.close()
  }
}

const basisWith = (inventory: Inventory, change: Partial<DigestInputs> = {}): DigestInputs => ({
  bundle: 'b',
  vars: [],
  inventory,
  ...change,
})

test('all members come to one basis, whichever they heard of first', async () => {
  const digests: string[] = []
  for (const names of [
    ['a', 'b', 'c'],
    ['c', 'b', 'a'],
    ['b', 'a', 'c'],
  ]) {
    digests.push(inputDigestOf(basisWith(await seenBy(names))))
  }
  assert.equal(new Set(digests).size, 1)
  assert.match(digests[0] ?? '', /^[0-9a-f]{64}$/)
})

test('this_node is each member, so that a play that names it runs on all', async () => {
  const { groups, hosts } = fromEverywhere(await seenBy(['a', 'b']))
  assert.deepEqual(groups.get('this_node')?.hosts.toSorted(), ['a', 'b'])
  for (const host of hosts.values()) assert.ok(host.groups.includes('this_node'))
})

test('other files, variables or members make another basis', async () => {
  const seen = await seenBy(['a', 'b'])
  const others = [
    basisWith(seen),
    basisWith(seen, { bundle: 'c' }),
    basisWith(seen, { vars: ['{"a":1}'] }),
    basisWith(await seenBy(['a', 'b', 'c'])),
    basisWith(await seenBy(['a', 'b'], { roles: ['web'] })),
    basisWith(await seenBy(['a', 'b'], { addresses: ['10.0.0.2:1'] })),
    basisWith(await seenBy(['a', 'b'], { details: { labels: { rack: 'r1' } } })),
  ]
  assert.equal(new Set(others.map(inputDigestOf)).size, others.length)
})

test('what is about one host alone stays while others come and go', async () => {
  const [two, three] = [await seenBy(['a', 'b']), await seenBy(['a', 'b', 'c'])]
  const own = (inventory: Inventory): string => localInputDigestOf(basisWith(inventory), 'a')
  assert.equal(own(two), own(three))
  assert.notEqual(own(two), localInputDigestOf(basisWith(two, { vars: ['{"a":1}'] }), 'a'))
  assert.notEqual(own(two), localInputDigestOf(basisWith(two), 'b'))
})

function write(name: string, files: Readonly<Record<string, string>>): string {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(join(folder, name, path, '..'), { recursive: true })
    writeFileSync(join(folder, name, path), text)
  }
  return join(folder, name)
}

test('a folder is what its files are called and hold, and not when or how they came', () => {
  const digest = folderDigest(write('one', { b: '2', 'a/c': '1' }))
  const same = write('two', { 'a/c': '1', b: '2' })
  chmodSync(join(same, 'b'), 0o600)
  assert.equal(folderDigest(same), digest)
  assert.notEqual(folderDigest(write('three', { b: '1', 'a/c': '2' })), digest)
  assert.notEqual(folderDigest(write('four', { b: '2', 'a/d': '1' })), digest)
})

function nodeWith(name: string, program: string, task: string): MemberView {
  const roles = folderDigest(write(name, { 'tasks/web/site.yml': task }))
  const agentDigest = Buffer.from(packageDigest(program, roles)).toString('hex')
  return { state: 'alive', agentDigest } as MemberView
}

test('nodes are upgrading if their packages differ in the program, or only in a role', () => {
  const old = nodeWith('one', 'aa', 'old')
  assert.equal(isUpgrading([old, nodeWith('two', 'aa', 'old')]), false)
  assert.equal(isUpgrading([old, nodeWith('three', 'aa', 'new')]), true)
  assert.equal(isUpgrading([old, nodeWith('four', 'bb', 'old')]), true)
})

test.run()
