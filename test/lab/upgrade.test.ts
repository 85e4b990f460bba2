// A cluster of the first release, made with that release's own command, is upgraded from outside.
import assert from 'node:assert/strict'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Status } from '../../agent/src/cluster/agent/control/server.ts'
import { ensurePackage, installAgent } from '../../lab/agents.ts'
import { ROOT } from '../../lab/site.ts'
import { $ } from '../../tooling/command.ts'
import { labSuite } from '../harness.ts'
import { membersOn, put } from './agents.ts'
import { LAB_LIMIT_MS, type Started, startNodes, type TestNode } from './nodes.ts'
import { OperatorHome, releasedCheckout } from './released.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/upgrade', { campaign: true, timeoutMs: 2 * LAB_LIMIT_MS })

const FIRST_RELEASE = '309f40c'
const SIGNED = ['--password-file', 'password']

let started: Started
let first: TestNode
let operator: OperatorHome
let home: string
let deb: string

const onAll = (script: string): Promise<string[]> =>
  Promise.all(started.nodes.map((node) => node.read(script)))

const identities = async (): Promise<string[]> =>
  (await membersOn(first)).map((each) => `${each.id} ${each.overlayIpv4} ${each.overlayIpv6}`)

test.before(async () => {
  deb = await ensurePackage()
  started = await startNodes(3)
  first = started.nodes[0] as TestNode
  operator = new OperatorHome(started.lab)
  home = operator.folder
  const { folder: old, deb: oldDeb } = await releasedCheckout(FIRST_RELEASE)
  await operator.done(old, 'cluster', 'init', ...SIGNED)
  await operator.done(old, 'seed', 'create', '-o', 'seed.yml', ...SIGNED)
  const seed = readFileSync(join(home, 'seed.yml'), 'utf8')
  await Promise.all(started.nodes.map((node) => installAgent(node.container, oldDeb, seed, true)))
  mkdirSync(join(home, 'site'))
  writeFileSync(join(home, 'site/role.yml'), 'name: site\nversion: 1.0.0\n')
  const task = '{ copy: { content: kept, dest: /etc/site, mode: "0644" } }'
  writeFileSync(join(home, 'site/site.yml'), `- { hosts: all, tasks: [${task}] }\n`)
  await operator.done(old, 'bundle', 'build', 'site', '-o', 'site.bundle')
  const [digest] =
    /[0-9a-f]{64}/.exec(await operator.done(old, 'bundle', 'sign', 'site.bundle', ...SIGNED)) ?? []
  writeFileSync(join(home, 'c.yml'), `roles:\n  site:\n    bundle: ${digest}\n`)
  await operator.done(old, 'config', 'apply', 'c.yml', '--replaces', '0', ...SIGNED)
  await put(first, readFileSync(join(home, 'site.bundle')), '/root/site.bundle')
  await put(first, readFileSync(join(home, '.cluster-os/cluster/config/1.yml')), '/root/1.yml')
  const apply = 'cluster-os bundle push /root/site.bundle && cluster-os config apply /root/1.yml'
  await untilThere(first, apply)
  for (const node of started.nodes) await untilThere(node, 'test -e /etc/site')
  assert.match(await operator.contact(ROOT, first), /3 of 3 nodes up/)
})

test.after(() => started.remove())

test('a package that cannot be installed stops the upgrade at the first node', async () => {
  const [tree, broken] = [join(home, 'broken'), join(home, 'broken.deb')]
  await $`dpkg-deb -R ${deb} ${tree}`
  writeFileSync(join(tree, 'DEBIAN/preinst'), '#!/bin/sh\necho refused >&2; exit 1\n')
  await $`dpkg-deb --root-owner-group -Znone --build ${tree} ${broken}`
  const before = await onAll('cluster-os version --digest')
  const { exitCode, stderr } = await operator.call(ROOT, 'upgrade', broken, ...SIGNED)
  assert.equal(exitCode, 2, stderr)
  assert.match(stderr, /not touched: node\d, node\d\n[^]*the installation failed:[^]*refused/)
  assert.deepEqual(await onAll('cluster-os version --digest'), before)
})

test('the nodes keep identities, addresses and the site role, and gain no service', async () => {
  const before = await identities()
  const said = await operator.done(ROOT, 'upgrade', deb, ...SIGNED)
  assert.equal(said.match(/: upgraded and ready$/gm)?.length, 3, said)
  const digest = (await $`dpkg-deb --fsys-tarfile ${deb} | tar -xO ./usr/lib/cluster-os/digest`)
    .stdout
  assert.deepEqual(new Set(await onAll('cluster-os version --digest')), new Set([digest.trim()]))
  assert.deepEqual(await identities(), before)
  const { services = [] } = JSON.parse(await operator.done(ROOT, 'status', '--json')) as Status
  const roles = services.map(({ role, ready }) => `${role} ${ready}`)
  assert.deepEqual(roles, ['mesh 3', 'site 3'])
  await first.read('rm /etc/site')
  await untilThere(first, 'grep -qx kept /etc/site')
})

test('a second upgrade finds nothing to do', async () => {
  const said = await operator.done(ROOT, 'upgrade', deb, ...SIGNED)
  assert.equal(said.match(/: has this package already$/gm)?.length, 3, said)
})

test.run()
