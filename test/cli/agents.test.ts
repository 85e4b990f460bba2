// Goal: commands that ask the agent work with real ones: members and their changes, metrics, voters
// and coordinators. Method: two agents of one cluster in this process, on loopback.
import assert from 'node:assert/strict'
import { readSeed } from '../../agent/src/cluster/identity/files/seed-file.ts'
import type { RolesView } from '../../agent/src/cluster/node/role-view.ts'
import { makeAddress } from '../../agent/src/cluster/protocol/encoding/address.ts'
import type { NodeId } from '../../agent/src/cluster/protocol/encoding/node-id.ts'
import { pause, systemClock } from '../../agent/src/shared/sys/clock.ts'
import { type Running, type RunningOptions, startAgent } from '../cluster/agent/running.ts'
import { suite } from '../harness.ts'
import { callCli } from './call.ts'
import { at, done, failed, WITH, withHome } from './operator.ts'

const test = suite('cli/agents')
withHome(test)

interface Node {
  readonly agent: Running
  readonly id: NodeId
}

/** Those that run; the same one twice where it is alone. */
let nodes: readonly [Node, Node]
let reloads = 0
/** What a reload of the second one reads: another label each time. */
const reread = () => ({ labels: { rack: `a${(reloads += 1)}` } })

async function start(options: RunningOptions): Promise<Node> {
  const agent = await startAgent({ seed: readSeed(at('first.yml')), ...options })
  const [{ id }] = (await agent.ask({ ask: 'status' })) as [{ id: NodeId }]
  return { agent, id }
}

test.before(async () => {
  const first = await start({})
  const hint = makeAddress('127.0.0.1', first.agent.port)
  assert.ok(hint)
  nodes = [first, await start({ settings: { hints: [hint] }, reread })]
})
test.after(async () => {
  for (const { agent } of new Set(nodes)) await agent.stop()
})

const asked = (words: string, { agent }: Node = nodes[0]): Promise<string> =>
  done(`${words} --socket ${agent.socket}`)

/** Looks until it holds; the limit of the test ends this. */
async function untilRoles(holds: (view: RolesView) => boolean, on = nodes[0]): Promise<RolesView> {
  for (;;) {
    const [view] = (await on.agent.ask({ ask: 'roles' })) as [RolesView]
    if (holds(view)) return view
    await pause(systemClock, 20)
  }
}

/** Runs a command until its output matches, while the second node changes. */
async function follow(words: string, said: RegExp): Promise<void> {
  const abort = new AbortController()
  const following = callCli([...words.split(' '), '--socket', nodes[0].agent.socket], {
    signal: abort.signal,
    onWrite: (stdout) => {
      if (said.test(stdout)) abort.abort()
    },
  })
  while (!abort.signal.aborted) {
    await nodes[1].agent.ask({ ask: 'reload' })
    await pause(systemClock, 20)
  }
  assert.equal((await following).exitCode, 0)
}

test('events tell what happens to members, as it happens', async () => {
  await follow(
    'events',
    new RegExp(`^20\\S+Z .*\\(${nodes[1].id.slice(0, 20)}\\) has a new record$`, 'm'),
  )
})

test('members --watch shows them again whenever something has changed', async () => {
  await follow('members --watch --json', /"rack": "a\d+"[^]*"rack": "a\d+"/)
})

test('metrics are what Prometheus reads', async () => {
  assert.match(await asked('metrics'), /^cluster_os_members\{state="alive"\} 2$/m)
})

const coordinatorOf = ({ roles }: RolesView): NodeId | undefined =>
  roles.find(({ role }) => role === 'voters')?.coordinator?.id

const isLed = (view: RolesView): boolean => coordinatorOf(view) !== undefined

/** Each node may have elected itself before it discovered the other. */
async function untilAgreed(): Promise<RolesView> {
  for (;;) {
    const [one, other] = [await untilRoles(isLed), await untilRoles(isLed, nodes[1])]
    if (coordinatorOf(one) === coordinatorOf(other)) return one
    await pause(systemClock, 20)
  }
}

test('a role goes to the node that a person names, where it is coordinated', async () => {
  const before = coordinatorOf(await untilAgreed())
  const [here, there] = before === nodes[0].id ? nodes : [nodes[1], nodes[0]]
  const move = `role voters move ${there.id}`
  const { message } = await failed(`${move} --socket ${there.agent.socket}`)
  assert.match(message, /handed over on the node that coordinates it/)
  assert.match(await asked(move, here), /^voters moves to ed25519:/)
  await untilRoles((view) => coordinatorOf(view) === there.id)
  assert.match((await failed(`${move} --socket ${there.agent.socket}`)).message, /already/)
})

test('where the only voter is gone an operator names another, which is elected', async () => {
  const { voters } = await untilAgreed()
  const [gone, left] = voters[0]?.id === nodes[0].id ? nodes : [nodes[1], nodes[0]]
  await gone.agent.stop()
  nodes = [left, left]
  await untilRoles(({ areEnough }) => !areEnough)
  assert.match(
    await asked('status'),
    /switch on .*\n.*nobody can be elected; .* voters reset --to NODE/,
  )
  const said = await asked(`voters reset --to ${left.id} ${WITH}`)
  const [, file = ''] = /^written: (.*)$/m.exec(said) ?? []
  assert.match(await asked(`statement add ${file}`), /: accepted$/m)
  await untilRoles((view) => view.areEnough && coordinatorOf(view) === left.id)
  assert.match(await asked('voters'), new RegExp(`${left.id.slice(0, 20)}  here`))
})

test.run()
