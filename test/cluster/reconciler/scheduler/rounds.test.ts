// Goal: a role's coordinator starts a round after each change, with a valid token, and stops when
// it is replaced. Repeated drift reports cause no extra rounds. Method: fake elections, members,
// units and gate, and a manual clock.
import assert from 'node:assert/strict'
import type { Election } from '../../../../agent/src/cluster/election/core.ts'
import type { Input } from '../../../../agent/src/cluster/election/types.ts'
import type { Peers } from '../../../../agent/src/cluster/gate/client.ts'
import type { Gate } from '../../../../agent/src/cluster/gate/gate.ts'
import type { Call, Handler } from '../../../../agent/src/cluster/gate/handlers.ts'
import { MAX_STREAMS } from '../../../../agent/src/cluster/gate/mux.ts'
import type { MemberView } from '../../../../agent/src/cluster/node/member-view.ts'
import type { NodeId } from '../../../../agent/src/cluster/protocol/encoding/node-id.ts'
import type { QuorumCertificateStatement } from '../../../../agent/src/cluster/protocol/statement.ts'
import type { RoleWork } from '../../../../agent/src/cluster/reconciler/assignment.ts'
import { Counters } from '../../../../agent/src/cluster/reconciler/counters.ts'
import { SYSTEMD_UNITS } from '../../../../agent/src/cluster/reconciler/scheduler/apply-handler.ts'
import { RoundScheduler } from '../../../../agent/src/cluster/reconciler/scheduler/rounds.ts'
import type { RoundEnd } from '../../../../agent/src/cluster/reconciler/scheduler/units.ts'
import { suite } from '../../../harness.ts'
import { openRoom } from '../../gate/gates.ts'
import { member } from '../../identity/cluster.ts'
import { handClock } from '../../manual-clock.ts'

const test = suite('cluster/reconciler/scheduler/rounds')
const [SELF, OTHER, THIRD] = ['a', 'b', 'c'].map((name) => member(name).id) as [
  NodeId,
  NodeId,
  NodeId,
]

const workOf = (role: string): RoleWork => ({
  role,
  playbook: `/${role}.yml`,
  scope: 'cluster',
  config: 1,
  vars: {},
  isStateful: false,
})

class Bench {
  readonly clock = handClock()
  /** The calls to units, in order. */
  readonly units: string[] = []
  readonly inputs: Input[] = []
  readonly logged: string[] = []
  readonly members = [{ id: SELF, state: 'alive', hostname: 'a' }] as unknown as MemberView[]
  readonly work = ['web', 'db'].map(workOf)
  revoked = 'nobody'
  coordinator: NodeId = SELF
  hasLease = true
  canElect = true
  /** Ends each round; unless a test takes it away they end at once. */
  round = (): Promise<RoundEnd> => Promise.resolve('done')
  peers: Peers | undefined
  #drifted: Handler | undefined
  readonly #running = new Set<string>()
  readonly coordinating = new RoundScheduler({
    clock: this.clock,
    self: SELF,
    gate: {
      peers: { ask: (id, ask) => this.peers?.ask(id, ask) } as Peers,
      calls: {
        add: (kind: string, handler: Handler) => {
          if (kind === 'drifted') this.#drifted = handler
        },
      },
    } as unknown as Gate,
    elections: () => ({
      core: {
        mandates: {
          of: () => ({
            body: { term: 3, coordinator: this.coordinator },
            bytes: new Uint8Array(3),
          }),
        },
        leaseUntilMs: () => (this.hasLease ? 1 : undefined),
      } as unknown as Election,
      input: (input) => void this.inputs.push(input),
      newcomers: () => [],
    }),
    members: () => this.members,
    work: () => this.work,
    roles: () => [],
    secrecy: () => ({ without: this.revoked, earlier: [] }),
    canElect: () => this.canElect,
    onUnpaused: () => undefined,
    counters: new Counters(),
    services: { local: (work) => work, roundInputs: () => [] },
    dryRunUnits: SYSTEMD_UNITS,
    log: (line) => void this.logged.push(line),
    units: {
      run: (role) => {
        this.units.push(`${role} runs`)
        this.#running.add(role)
        return this.round().finally(() => this.#running.delete(role))
      },
      runHere: (role) => {
        this.units.push(`${role} runs here`)
        return this.round().then((end) => end === 'done')
      },
      stop: (role) => {
        if (this.#running.delete(role)) this.units.push(`${role} is stopped`)
        return Promise.resolve()
      },
    },
  })

  async elected(...roles: readonly string[]): Promise<void> {
    for (const role of roles) {
      this.coordinating.event({ kind: 'elected', role, mandate: {} as QuorumCertificateStatement })
    }
    await this.clock.pass(1000)
  }

  /** A member reports drift. Returns the reason if the report is refused. */
  async reportDrift(from: NodeId, role: unknown, isLate?: true): Promise<string> {
    assert.ok(this.#drifted?.for === 'members')
    const call = { from, nonce: '', ask: { role, isLate }, lane: { begin: () => undefined } }
    try {
      await this.#drifted.answer(call as unknown as Call)
      await this.clock.pass(500)
      return 'heard'
    } catch (error) {
      return (error as { reason: string }).reason
    }
  }
}

let bench: Bench
test.before.each(() => {
  bench = new Bench()
})

test('a round begins with the election, and the election knows of it', async () => {
  await bench.elected('web')
  assert.deepEqual(bench.units, ['web runs'])
  const busy = bench.inputs.map((input) => input.kind === 'busy' && input.isBusy)
  assert.deepEqual(busy, [true, false])
})

test('the mesh, which members make by themselves, is gone round after all else', async () => {
  bench.work.push(workOf('mesh'))
  const details = { cluster: { roles: { mesh: { isDue: true } } } }
  Object.assign(bench.members[0] ?? {}, { details })
  await bench.elected('mesh', 'web')
  assert.deepEqual(bench.units, ['web runs'])
  await bench.clock.pass(8000)
  assert.deepEqual(bench.units, ['web runs', 'mesh runs'])
})

const CHANGES: readonly [string, () => void][] = [
  ['a member comes', () => void bench.members.push({ id: OTHER, state: 'alive' } as MemberView)],
  ['a member is gone', () => void (bench.members[0] = { id: SELF, state: 'dead' } as MemberView)],
  [
    'the desired state says something else',
    () => void (bench.work[0] = { ...workOf('web'), config: 2, vars: { port: 80 } }),
  ],
]

test('another version of it that says the same of a role is no reason for a round', async () => {
  await bench.elected('web')
  bench.work[0] = { ...workOf('web'), config: 2 }
  bench.coordinating.desiredChanged()
  await bench.clock.pass(10_000)
  assert.deepEqual(bench.units, ['web runs'])
})

for (const [what, change] of CHANGES) {
  test(`once ${what} there is another round, and no third`, async () => {
    await bench.elected('web')
    change()
    bench.coordinating.membersChanged()
    bench.coordinating.membersChanged()
    await bench.clock.pass(5000)
    assert.deepEqual(bench.units, ['web runs', 'web runs'])
  })
}

test('without a change nothing is done, until all is looked at again', async () => {
  bench.coordinating.start()
  await bench.elected('web')
  bench.coordinating.membersChanged()
  await bench.clock.pass(14 * 60_000)
  assert.equal(bench.units.length, 1)
  await bench.clock.pass(60_000)
  assert.equal(bench.units.length, 2)
})

test('a round that fails is told of once, and tried again', async () => {
  bench.round = () => Promise.resolve('failed')
  await bench.elected('web')
  await bench.clock.pass(10_000)
  assert.deepEqual(bench.units, ['web runs', 'web runs', 'web runs'])
  assert.equal(bench.logged.length, 1)
})

test('why a round broke off is told each time, as no report has it', async () => {
  bench.round = () => Promise.reject(new Error('no room'))
  await bench.elected('web')
  await bench.clock.pass(3000)
  const reason = 'web: the round was aborted error=Error: no room'
  assert.deepEqual(
    bench.logged.filter((line) => line === reason),
    [reason, reason],
  )
})

test('a round that another coordinator or a pause has ended is no failure', async () => {
  bench.round = () => Promise.resolve('off')
  await bench.elected('web')
  await bench.clock.pass(10_000)
  assert.deepEqual(bench.logged, [])
  bench.round = () => Promise.resolve('failed')
  await bench.clock.pass(10_000)
  assert.equal(bench.logged.length, 1)
})

test('a round knows when the next one is due', async () => {
  const ending = Promise.withResolvers<RoundEnd>()
  bench.round = () => ending.promise
  await bench.elected('web')
  assert.equal(bench.coordinating.work('web')?.isMoreDue, false)
  await bench.reportDrift(OTHER, 'web')
  assert.equal(bench.coordinating.work('web')?.isMoreDue, true)
})

test('a member that finishes late gets another round, but does not hurry the running one', async () => {
  const ending = Promise.withResolvers<RoundEnd>()
  bench.round = () => ending.promise
  await bench.elected('web')
  assert.equal(await bench.reportDrift(OTHER, 'web', true), 'heard')
  assert.equal(bench.coordinating.work('web')?.isMoreDue, false)
  ending.resolve('done')
  await bench.clock.pass(60_000)
  assert.deepEqual(bench.units, ['web runs', 'web runs'])
  await bench.reportDrift(THIRD, 'web', true)
  assert.equal(bench.units.length, 3)
})

test('when a node is revoked there is a round for roles with a secret, though it was long gone', async () => {
  bench.work[0] = { ...workOf('web'), hasSecret: true }
  await bench.elected('web', 'db')
  const before = bench.units.length
  bench.revoked = 'one'
  bench.coordinating.membersChanged()
  await bench.clock.pass(1000)
  assert.deepEqual(bench.units.slice(before), ['web runs'])
})

test('who has the role no more ends its round, and begins no other', async () => {
  bench.round = () => new Promise(() => undefined)
  await bench.elected('web')
  bench.coordinating.event({ kind: 'ended', role: 'web', reason: 'lost' })
  bench.members.push({ id: OTHER, state: 'alive' } as MemberView)
  bench.coordinating.membersChanged()
  await bench.clock.pass(60_000)
  assert.deepEqual(bench.units, ['web runs', 'web is stopped'])
})

test('an agent that ends stops what it coordinates', async () => {
  bench.round = () => new Promise(() => undefined)
  await bench.elected('web')
  bench.coordinating.close()
  await bench.elected('db')
  assert.deepEqual(bench.units, ['web runs', 'web is stopped'])
})

test('there is no token without a lease, nor for the role of another, and no round', async () => {
  const term = (): number | undefined => bench.coordinating.work('web')?.token?.term
  assert.equal(term(), 3)
  bench.hasLease = false
  assert.equal(term(), undefined)
  await bench.elected('web')
  assert.deepEqual(bench.units, [])
  bench.hasLease = true
  bench.coordinator = OTHER
  assert.equal(term(), undefined)
  assert.equal(bench.coordinating.work('mail'), undefined)
})

test('a role that cannot be run here any more is not, neither for others nor by itself', async () => {
  bench.work[1] = { ...workOf('db'), scope: 'node' }
  bench.round = () => Promise.resolve('failed')
  bench.canElect = false
  await bench.elected('web')
  bench.coordinating.membersChanged()
  await bench.clock.pass(20_000)
  bench.work.length = 0
  bench.units.length = 0
  bench.coordinating.membersChanged()
  await bench.clock.pass(3_600_000)
  assert.deepEqual(bench.units, [])
})

test('while nobody can be elected a machine does its own part of roles of single nodes', async () => {
  bench.work[1] = { ...workOf('db'), scope: 'node' }
  bench.coordinating.membersChanged()
  await bench.clock.pass(60_000)
  assert.deepEqual(bench.units, [])
  bench.canElect = false
  bench.coordinating.membersChanged()
  await bench.clock.pass(60_000)
  assert.deepEqual(bench.units, ['db runs here'])
})

test('a member that cries drift all the time is heard once in ten seconds', async () => {
  await bench.elected('web')
  const said: string[] = []
  for (let second = 0; second < 20; second++) {
    said.push(await bench.reportDrift(OTHER, 'web'))
    await bench.clock.pass(500)
  }
  assert.equal(said.filter((word) => word === 'heard').length, 2)
  assert.equal(bench.units.length, 3)
})

test('who cries keeps nobody else from being heard, nor itself for another role', async () => {
  await bench.elected('web', 'db')
  bench.units.length = 0
  assert.equal(await bench.reportDrift(OTHER, 'web'), 'heard')
  assert.equal(await bench.reportDrift(OTHER, 'db'), 'heard')
  assert.equal(await bench.reportDrift(THIRD, 'web'), 'heard')
  assert.deepEqual(bench.units, ['web runs', 'db runs', 'web runs'])
})

test('nobody has a round of a role that this node does not coordinate', async () => {
  await bench.elected('web')
  for (const role of ['db', '__proto__', ['web'], undefined]) {
    assert.equal(await bench.reportDrift(OTHER, role), 'fenced')
  }
  assert.equal(bench.units.length, 1)
})

test("a change of a node's roles starts no round of a role that does not read them", async () => {
  Object.assign(bench.work[1] ?? {}, { service: { isRerunOnRoles: false } })
  await bench.elected('web', 'db')
  bench.units.length = 0
  Object.assign(bench.members[0] ?? {}, { roles: ['k8s-node'] })
  bench.coordinating.membersChanged()
  await bench.clock.pass(5000)
  assert.deepEqual(bench.units, ['web runs'])
})

test("during an upgrade, a change of roles starts rounds of sites' roles only", async () => {
  const service = { hasReceipts: true }
  Object.assign(bench.work[0] ?? {}, { service, bundle: 'site' })
  Object.assign(bench.work[1] ?? {}, { service })
  bench.members.push({ id: OTHER, state: 'alive', agentDigest: 'old' } as unknown as MemberView)
  await bench.elected('web', 'db')
  bench.units.length = 0
  Object.assign(bench.members[0] ?? {}, { roles: ['k8s-node'] })
  bench.coordinating.membersChanged()
  await bench.clock.pass(5000)
  assert.deepEqual(bench.units, ['web runs'])
})

test('reports of drift do not use up the connection to the coordinator', async () => {
  const room = await openRoom(1)
  try {
    const { gate, member: own } = await room.gate(1)
    gate.calls.add('drifted', { for: 'members', answer: async ({ lane }) => lane.begin({}) })
    bench.peers = gate.peers
    bench.coordinator = own.id
    for (let count = 0; count < 3 * MAX_STREAMS; count++) {
      assert.equal(await bench.coordinating.tell('drifted', 'web'), undefined)
    }
  } finally {
    await room.close()
  }
})

test.run()
