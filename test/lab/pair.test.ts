// Goal: if the deciding one of two machines dies, the other keeps its tunnels and node-scoped
// roles, runs no cluster-scoped role, and says what the operator can do. Method: two systemd nodes
// with the real package, and one role of each scope.
import assert from 'node:assert/strict'
import type { RolesView } from '../../agent/src/cluster/node/role-view.ts'
import { ensurePackage } from '../../lab/agents.ts'
import { joinNodes } from '../../lab/create.ts'
import { labSuite } from '../harness.ts'
import { Desired } from './desired.ts'
import { LAB_LIMIT_MS, type Started, startNodes, type TestNode } from './nodes.ts'
import { hasSteps, stepsEnded } from './steps.ts'
import { until, untilThere } from './wait.ts'

const test = labSuite('lab/pair', { campaign: true, timeoutMs: LAB_LIMIT_MS })

let lab: Started
let desired: Desired
let bundles: readonly string[]

test.before(async () => {
  const deb = await ensurePackage()
  lab = await startNodes(2)
  desired = new Desired(lab)
  const seed = desired.operator.seed('nodes')
  await joinNodes(lab.nodes, deb, seed)
  const first = lab.nodes[0] as TestNode
  await until('there is a voter', async () => (await voterIn(first)) !== undefined)
  bundles = [await desired.push('motd', first), await desired.push('steps', first)]
})

test.after(async () => {
  await lab.remove()
})

/** The one that decides, as this one knows it. */
async function voterIn(one: TestNode): Promise<TestNode | undefined> {
  const { exitCode, stdout } = await one.sh('cluster-os voters --json')
  if (exitCode !== 0) return undefined
  const { voters } = JSON.parse(stdout) as Pick<RolesView, 'voters'>
  return lab.nodes.find(({ name }) => name === voters[0]?.hostname)
}

/** `motd` is a role of each node, `steps` one of the cluster. */
async function setDesired(word: string, by: TestNode): Promise<void> {
  const [motd, steps] = bundles
  const roles = [
    `motd: {bundle: ${motd}, vars: {motd_text: ${word}}}`,
    `steps: {bundle: ${steps}, vars: {steps_round: ${word}, steps_seconds: "0"}}`,
  ]
  await desired.apply(`roles:\n  ${roles.join('\n  ')}\n`, by)
}

const greets = (word: string): string => `grep -qsx ${word} /etc/motd`

const untilBoth = (one: TestNode, word: string): Promise<void> =>
  untilThere(one, `${greets(word)} && ${stepsEnded(word)}`)

test('the death of who does not decide stops nothing', async () => {
  const voter = await voterIn(lab.nodes[0] as TestNode)
  const other = lab.nodes.find((one) => one !== voter)
  assert.ok(voter !== undefined && other !== undefined)
  await setDesired('both', voter)
  for (const one of lab.nodes) await untilBoth(one, 'both')
  await other.kill()
  await setDesired('alone', voter)
  await untilBoth(voter, 'alone')
  await other.start()
  await untilBoth(other, 'alone')
})

test('the death of who decides leaves the other its own, and a word of what to do', async () => {
  const voter = await voterIn(lab.nodes[0] as TestNode)
  const other = lab.nodes.find((one) => one !== voter)
  assert.ok(voter !== undefined && other !== undefined)
  await voter.kill()
  await until('it says so', async () => {
    const status = await other.read('cluster-os status')
    return /nobody can be elected.*voters reset --to/.test(status)
  })
  await setDesired('left', other)
  await untilThere(other, greets('left'))
  await untilThere(other, `cluster-os doctor | grep -q 'are dead: ${voter.name}'`)
  assert.equal(await hasSteps(other, 'left'), false)
  assert.notEqual(await other.read('wg show cos0 peers'), '')
  await voter.start()
  for (const one of lab.nodes) await untilBoth(one, 'left')
})

test.run()
