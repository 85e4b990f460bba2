// Goal: nodes with a seed and nothing else elect one coordinator and know it, and another when it
// is gone; clusters of one seed that began apart become one. Method: systemd nodes with the real
// package.
import assert from 'node:assert/strict'
import type { RolesView } from '../../agent/src/cluster/node/role-view.ts'
import { ensurePackage, installAgent, Operator } from '../../lab/agents.ts'
import { labSuite } from '../harness.ts'
import { lastSaid, rolesOn, split } from './agents.ts'
import { LAB_LIMIT_MS, type Started, startNodes, type TestNode } from './nodes.ts'
import { until } from './wait.ts'

const test = labSuite('lab/elections', { timeoutMs: LAB_LIMIT_MS })

const COUNT = 5

let lab: Started

test.before(async () => {
  const deb = await ensurePackage()
  lab = await startNodes(COUNT)
  const seed = new Operator(lab.lab).seed('nodes')
  await split(lab.nodes.slice(0, 2), lab.nodes.slice(2))
  await Promise.all(lab.nodes.map((one) => installAgent(one.container, deb, seed)))
})

test.after(async () => {
  await lab.remove()
})

const heal = (): Promise<unknown> =>
  Promise.all(lab.nodes.map((one) => one.read('nft flush ruleset')))

const votersRole = (view: RolesView | undefined) =>
  view?.roles.find(({ role }) => role === 'voters')

interface Agreed {
  readonly coordinator: TestNode
  readonly term: number
  /** Of the set of voters. */
  readonly version: number
}

/** Waits until all agree on a coordinator among them that holds a lease, and on the voters. */
async function untilAgreed(some: readonly TestNode[], voters: number | undefined): Promise<Agreed> {
  let views: (RolesView | undefined)[] = []
  const seen = () =>
    views.map((view) => {
      const { coordinator, term } = votersRole(view) ?? {}
      const names = view?.voters.map(({ hostname }) => hostname).toSorted()
      return `${coordinator?.hostname}.${term} of ${names?.join()}`
    })
  await until(
    `${some.map(({ name }) => name).join()} agree on a coordinator`,
    async () => {
      views = await Promise.all(some.map(rolesOn))
      const isHeld = views.some((view) => (votersRole(view)?.leaseMs ?? 0) > 0)
      const areAll = voters === undefined || views[0]?.voters.length === voters
      const named = votersRole(views[0])?.coordinator?.hostname
      const isTheirs = some.some(({ name }) => name === named)
      return isHeld && isTheirs && areAll && new Set(seen()).size === 1
    },
    () => Promise.resolve(seen().join('; ')),
  )
  const { coordinator, term = 0 } = votersRole(views[0]) ?? {}
  const node = lab.nodes.find(({ name }) => name === coordinator?.hostname)
  assert.ok(node !== undefined, 'the coordinator is a node of the lab')
  return { coordinator: node, term, version: views[0]?.version ?? 0 }
}

const without = (...others: readonly TestNode[]): TestNode[] =>
  lab.nodes.filter((one) => !others.includes(one))

test('two clusters of one seed that began apart become one, and say whose history is over', async () => {
  const [small, large] = [lab.nodes.slice(0, 2), lab.nodes.slice(2)]
  await untilAgreed(small, 1)
  await untilAgreed(large, 3)
  await heal()
  await untilAgreed(lab.nodes, undefined)
  const words = 'another cluster with this root key takes precedence'
  for (const one of large) assert.equal(await lastSaid(one, words), 0, one.name)
  for (const one of small) {
    const said = await one.read(`journalctl -u cluster-os -o cat | grep '${words}'`)
    const [, file = ''] = / is in (\S+) /.exec(said) ?? []
    const left = JSON.parse(await one.read(`cat '${file}'`)) as { voters?: string }
    assert.ok(left.voters !== undefined, `${one.name}: ${said}`)
  }
})

test('five nodes with a seed and nothing else have one coordinator and five voters', async () => {
  await untilAgreed(lab.nodes, COUNT)
})

test('a coordinator that dies is followed, and comes back as a member', async () => {
  const before = await untilAgreed(lab.nodes, COUNT)
  const dead = before.coordinator
  const others = without(dead)
  const killedS = Date.now() / 1000
  // Stopped before systemd starts it again.
  await dead.read('systemctl kill -s KILL cluster-os; systemctl stop cluster-os')
  await until('the others know another', async () => {
    const said = await Promise.all(others.map((one) => lastSaid(one, 'voters has a coordinator')))
    return said.every((atS) => atS > killedS)
  })
  const next = await untilAgreed(others, undefined)
  assert.notEqual(next.coordinator, dead)
  assert.ok(next.term > before.term, `term ${next.term} after ${before.term}`)
  await dead.read('systemctl start cluster-os')
  const after = await untilAgreed(lab.nodes, COUNT)
  assert.notEqual(after.coordinator, dead)
})

test('agents that all start again at once keep their voters and elect one coordinator', async () => {
  const before = await untilAgreed(lab.nodes, COUNT)
  await Promise.all(lab.nodes.map((one) => one.read('systemctl restart cluster-os')))
  const after = await untilAgreed(lab.nodes, COUNT)
  assert.ok(after.term > before.term, `term ${after.term} after ${before.term}`)
  // If the voter set had been lost, it would restart at version 1.
  assert.ok(after.version >= before.version, `version ${after.version} after ${before.version}`)
})

test.run()
