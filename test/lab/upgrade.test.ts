// Goal: which packages `upgrade` and dpkg accept, and how a node that missed two releases comes back.
// Method: two nodes without services. The second has the release before the last.
import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ensurePackage, installAgent, nodesWithout } from '../../lab/agents.ts'
import { awaitPings } from '../../lab/pings.ts'
import { ROOT } from '../../lab/site.ts'
import { $ } from '../../tooling/command.ts'
import { labSuite } from '../harness.ts'
import { DEADLINE_MS, membersOn } from './agents.ts'
import { LAB_LIMIT_MS, type Started, startNodes, type TestNode } from './nodes.ts'
import { BEFORE_LAST_RELEASE, LAST_RELEASE, OperatorHome, releasedCheckout } from './released.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/upgrade', { campaign: true, timeoutMs: 2 * LAB_LIMIT_MS })

const INSTALLED = `dpkg-query -Wf '\${Version} \${db:Status-Status} ' cluster-os; dpkg --verify cluster-os
  cluster-os version --digest; systemctl show -P MainPID cluster-os`

let started: Started
let current: TestNode
let behind: TestNode
let operator: OperatorHome
let deb: string
let lastDeb: string
let identities: string[]

const installed = (): Promise<string[]> =>
  Promise.all(started.nodes.map((node) => node.read(INSTALLED)))

const identitiesNow = async (): Promise<string[]> =>
  (await membersOn(current)).map((each) => `${each.id} ${each.overlayIpv4} ${each.overlayIpv6}`)

/** Runs an upgrade that has to fail, and to leave both nodes as they are. Gives its errors. */
async function failing(code: number, ...words: readonly string[]): Promise<string> {
  const before = await installed()
  const ran = await operator.call(ROOT, 'upgrade', ...words, '--password-file', 'password')
  assert.equal(ran.exitCode, code, ran.stderr)
  assert.deepEqual(await installed(), before)
  return ran.stderr
}

/** A copy of this checkout's package in which one control file is changed. */
async function changed(file: string, edit: (text: string) => string): Promise<string> {
  const tree = join(operator.folder, file)
  await $`dpkg-deb -R ${deb} ${tree}`
  const path = join(tree, 'DEBIAN', file)
  writeFileSync(path, edit(readFileSync(path, 'utf8')))
  await $`dpkg-deb --root-owner-group -Znone --build ${tree} ${tree}.deb`
  return `${tree}.deb`
}

test.before(async () => {
  deb = await ensurePackage()
  lastDeb = (await releasedCheckout(LAST_RELEASE)).deb
  const old = await releasedCheckout(BEFORE_LAST_RELEASE)
  started = await startNodes(2)
  ;[current, behind] = started.nodes as [TestNode, TestNode]
  operator = new OperatorHome(started.lab)
  await operator.signed(old.folder, 'cluster', 'init', '--services', 'none')
  await operator.signed(old.folder, 'seed', 'create', '-o', 'seed.yml')
  const seed = readFileSync(join(operator.folder, 'seed.yml'), 'utf8')
  await installAgent(current.container, deb, seed, true)
  await installAgent(behind.container, old.deb, seed, true)
  await awaitPings(started.nodes, DEADLINE_MS)
  await untilThere(current, 'cluster-os status | grep "node2: too old for release"')
  await operator.call(ROOT, 'status', ...operator.via(current))
  identities = await identitiesNow()
})

test.after(() => started.remove())

test('upgrade refuses a node that has missed a release, and touches no node', async () => {
  for (const check of [['--check'], []]) {
    const said = await failing(1, deb, ...check)
    assert.match(said, /node2: too old for release[^]*install \d+\.\d+ there first/)
  }
  for (const node of started.nodes) await node.read('test ! -e /var/log/cluster-os-upgrade.log')
})

test('the package itself refuses that node, which stays as it is', async () => {
  const before = await installed()
  await $`docker cp ${deb} ${behind.container}:/root/new.deb`
  const { exitCode, stderr } = await behind.sh('dpkg -i /root/new.deb')
  assert.equal(exitCode, 1)
  assert.match(stderr, /is too old for release \S+: install \d+\.\d+ first/)
  assert.deepEqual(await installed(), before)
})

test("the last release's package goes to that node alone", async () => {
  const [before] = await installed()
  const said = await operator.signed(ROOT, 'upgrade', lastDeb)
  assert.match(said, /^order: node2\n[^]*^node2: upgraded and ready\n.*upgrade again/m)
  assert.equal((await installed())[0], before)
  assert.deepEqual(await nodesWithout(lastDeb, [behind]), [])
})

test('a package that cannot be installed stops the upgrade at the first node that needs it', async () => {
  const broken = await changed('preinst', () => '#!/bin/sh\necho refused >&2; exit 1\n')
  assert.match(
    await failing(2, broken),
    /not touched: [^]*node2: the installation failed:[^]*refused/,
  )
})

test('going back after that is refused', async () => {
  assert.match(await failing(1, lastDeb), /node1: cannot go back to release/)
})

test('the upgrade is finished, and the nodes keep their identities and addresses', async () => {
  const said = await operator.signed(ROOT, 'upgrade', deb)
  assert.match(said, /^node1: has this package already$/m)
  assert.match(said, /^node2: upgraded and ready$/m)
  assert.deepEqual(await nodesWithout(deb, started.nodes), [])
  assert.deepEqual(await identitiesNow(), identities)
  await untilThere(behind, 'cluster-os status | grep ^healthy')
})

test('the package itself does not replace a later release', async () => {
  const later = await changed('control', (text) => text.replace(/^Version: .*/m, 'Version: 99.1.0'))
  await $`docker cp ${later} ${behind.container}:/root/later.deb`
  await behind.read('dpkg -i /root/later.deb')
  const { exitCode, stderr } = await behind.sh('dpkg -i /root/new.deb')
  assert.equal(exitCode, 1)
  assert.match(stderr, /99\.1\.0 cannot go back to release/)
})

test.run()
