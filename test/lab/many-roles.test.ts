// Goal: a cluster runs 30 roles. Method: three nodes without services, and roles that each write a
// file.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ensurePackage, installAgent } from '../../lab/agents.ts'
import { awaitPings } from '../../lab/pings.ts'
import { labSuite } from '../harness.ts'
import { areLed, DEADLINE_MS, put, rolesOn } from './agents.ts'
import { Desired } from './desired.ts'
import { LAB_LIMIT_MS, type Started, startNodes, type TestNode } from './nodes.ts'
import { until, untilThere } from './wait.ts'

const test = labSuite('lab/many-roles', { campaign: true, timeoutMs: 2 * LAB_LIMIT_MS })

/** With the mesh they are 30. Their names have the full length. */
const NAMES = Array.from({ length: 29 }, (_, at) => `role${at}-`.padEnd(32, 'x'))

let lab: Started
let first: TestNode
let second: TestNode

/** Gives the first node a bundle of the role. Returns its line in the configuration. */
async function push({ operator }: Desired, name: string): Promise<string> {
  const folder = join(lab.lab.folder, 'roles', name)
  const task = `{copy: {content: kept, dest: /etc/${name}, mode: "0644"}}`
  mkdirSync(folder, { recursive: true })
  writeFileSync(join(folder, 'role.yml'), `name: ${name}\nversion: 1.0.0\n`)
  writeFileSync(join(folder, 'site.yml'), `- {hosts: all, gather_facts: false, tasks: [${task}]}\n`)
  const { file, digest } = operator.bundle(folder)
  await put(first, readFileSync(file), '/root/role.bundle')
  await untilThere(first, 'cluster-os bundle push /root/role.bundle')
  return `  ${name}: {bundle: ${digest}}\n`
}

async function untilApplied(nodes: readonly TestNode[]): Promise<void> {
  for (const name of NAMES) for (const node of nodes) await untilThere(node, `test -e /etc/${name}`)
}

test.before(async () => {
  const deb = await ensurePackage()
  lab = await startNodes(3)
  ;[first, second] = lab.nodes as [TestNode, TestNode]
  const desired = new Desired(lab)
  const seed = desired.operator.seed('nodes')
  await Promise.all(lab.nodes.map((node) => installAgent(node.container, deb, seed, true)))
  await awaitPings(lab.nodes, DEADLINE_MS)
  let document = 'roles:\n'
  for (const name of NAMES) document += await push(desired, name)
  await put(first, desired.operator.config(document, 0), '/root/many.yml')
})

test.after(() => lab.remove())

test('a cluster runs 30 roles', async () => {
  await untilThere(first, 'cluster-os config apply /root/many.yml')
  await untilApplied(lab.nodes)
  await untilThere(first, 'cluster-os status | grep -q ^healthy')
})

test('one node coordinates them all, and repairs drift', async () => {
  await until('the first node coordinates every role', async () => {
    const roles = (await rolesOn(first))?.roles ?? []
    const others = roles.filter(({ coordinator }) => coordinator?.hostname !== first.name)
    for (const { role, coordinator } of others) {
      const holder = lab.nodes.find(({ name }) => name === coordinator?.hostname)
      await holder?.sh(`cluster-os role ${role} move ${first.name}`)
    }
    return roles.length === NAMES.length + 2 && others.length === 0
  })
  await second.read('rm /etc/role*x')
  await untilApplied([second])
  await until('each role has one coordinator', () => areLed(lab.nodes))
})

test.run()
