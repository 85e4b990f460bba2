// Goal: a cluster grows from one machine, one at a time, and shrinks again, applying its roles
// throughout. Method: COUNT systemd nodes with the real package; after each join or leave, the
// members run the steps of a role. The node that leaves is always one that decides.
import assert from 'node:assert/strict'
import { ensurePackage } from '../../lab/agents.ts'
import { joinNodes } from '../../lab/create.ts'
import { labSuite } from '../harness.ts'
import { reportCounts } from '../tried.ts'
import { rolesOn } from './agents.ts'
import { Desired } from './desired.ts'
import { LAB_LIMIT_MS, type Started, startNodes, type TestNode } from './nodes.ts'
import { untilThrough } from './steps.ts'
import { until } from './wait.ts'

const COUNT = Number(process.env['COUNT'] ?? 2)

const test = labSuite('lab/growth', { campaign: true, timeoutMs: LAB_LIMIT_MS + COUNT * 120_000 })

let lab: Started
let desired: Desired
let bundle: string

test.before(async () => {
  lab = await startNodes(COUNT)
  desired = new Desired(lab)
})

test.after(async () => {
  await lab.remove()
})

/** Applies a configuration on one node, and waits until all have run it. */
async function untilDone(some: readonly TestNode[], word: string): Promise<void> {
  const [by] = some
  assert.ok(by !== undefined)
  const vars = `{steps_round: ${word}, steps_seconds: "0"}`
  await desired.apply(`roles: {steps: {bundle: ${bundle}, vars: ${vars}}}\n`, by)
  await untilThrough(word, some)
}

async function votersIn(one: TestNode): Promise<readonly string[]> {
  return (await rolesOn(one))?.voters.map(({ hostname }) => hostname) ?? []
}

test(`from one machine to ${COUNT} and back nothing stops`, async () => {
  const deb = await ensurePackage()
  const seed = desired.operator.seed('nodes')
  const here: TestNode[] = []
  for (const one of lab.nodes) {
    await joinNodes([one], deb, seed)
    if (here.length === 0) {
      await until('it decides', async () => (await votersIn(one)).length === 1)
      bundle = await desired.push('steps', one)
    }
    here.push(one)
    await untilDone(here, `with${here.length}`)
  }
  while (here.length > 1) {
    const voters = await votersIn(here[0] as TestNode)
    const at = here.findIndex(({ name }) => voters.includes(name))
    const leaving = here[at]
    assert.ok(leaving !== undefined, `none of them decides: ${voters.join()}`)
    here.splice(at, 1)
    await leaving.read('cluster-os leave')
    await untilDone(here, `left${here.length}`)
  }
  reportCounts({ nodes: COUNT, failures: 0 })
})

test.run()
