// The agent's side of a controller against the Python library, over the real socket.
import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { EventEmitter, once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Controller } from '../../../agent/src/cluster/controllers/controller.ts'
import {
  Controllers,
  type ControllersPort,
} from '../../../agent/src/cluster/controllers/controllers.ts'
import type { RoleWork } from '../../../agent/src/cluster/reconciler/assignment.ts'
import { ROOT } from '../../../lab/site.ts'
import { suite } from '../../harness.ts'
import { handClock } from '../manual-clock.ts'
import { written } from '../slow-disk.ts'

const top = mkdtempSync(join(tmpdir(), 'cluster-os-controller-'))
const children: ChildProcess[] = []
const test = suite('cluster/controllers/controller')

test.after(async () => {
  for (const child of children) child.kill()
  await written()
  rmSync(top, { recursive: true })
})

const PROGRAM = `from cluster_os.controller import *
class Web(Controller):
    def reconcile(self, view):
        if "fail" in view.vars: raise Failure(view.vars["fail"], is_final=True)
    def values(self, view):
        return {"name": view.me.name}
Web().run("web")`

const viewWith = (vars: object) => ({
  role: 'web',
  node: 'a',
  nodes: [{ id: 'a', name: 'node1', ipv4: '', state: 'up', later: 'field' }],
  published: { web: {} },
  servers: null,
  vars,
})

const launchOf = (files: string) => ({ role: 'web', name: 'web.service', program: '/web', files })

/** `starts`: for each start of the unit, whether it replaced a running one. */
function agent(folder = mkdtempSync(`${top}/`)) {
  const [clock, changes] = [handClock(), new EventEmitter()]
  const seen = { starts: [] as boolean[], values: '' }
  const controller = new Controller({
    clock,
    path: join(folder, 'web.sock'),
    file: join(folder, 'unit.json'),
    units: { start: async (_, isNew) => void seen.starts.push(isNew), stop: async () => undefined },
    log: () => undefined,
    onValues: (values) => void Object.assign(seen, { values }),
    onChange: () => void changes.emit('change'),
  })
  controller.run(launchOf('1'), true)
  controller.send(viewWith({}), 'first')
  const until = async (holds: () => boolean | undefined): Promise<void> => {
    while (!holds()) await once(changes, 'change')
  }
  return { folder, clock, seen, controller, until }
}

function startProgram(folder: string, program = PROGRAM): ChildProcess {
  const env = { PYTHONPATH: join(ROOT, 'tasks/lib'), CLUSTER_OS_CONTROLLERS: folder }
  const child = spawn('/usr/bin/python3', ['-Bc', program], { env, stdio: 'ignore' })
  children.push(child)
  return child
}

test('an answer to an earlier version does not count, and a large view arrives whole', async () => {
  const { folder, seen, controller, until } = agent()
  startProgram(folder)
  await until(() => controller.readiness.isReady)
  assert.equal(seen.values, '{"name":"node1"}')
  controller.send(viewWith({ large: 'x'.repeat(3_000_000) }), 'second')
  controller.send(viewWith({ fail: 'no disk' }), 'second')
  assert.equal(controller.readiness.isReady, false)
  await until(() => controller.readiness.isOverdue)
  assert.equal(controller.readiness.message, 'no disk')
  await controller.close()
})

test('a controller outlives the agent, and is replaced only after new files were applied', async () => {
  const first = agent()
  startProgram(first.folder)
  await first.until(() => first.controller.readiness.isReady)
  await first.controller.close()
  await written()
  const { seen, controller, until } = agent(first.folder)
  controller.run(launchOf('2'), false)
  await until(() => controller.readiness.isReady)
  assert.deepEqual(seen.starts, [false])
  controller.run(launchOf('2'), true)
  await until(() => seen.starts[1])
  await controller.close()
})

test('a controller that has died is not ready at once, and has failed after 90 s', async () => {
  const { folder, clock, controller, until } = agent()
  const child = startProgram(folder)
  await until(() => controller.readiness.isReady)
  child.kill()
  await until(() => !controller.readiness.isReady)
  assert.equal(controller.readiness.isOverdue, undefined)
  await clock.pass(90_000)
  assert.equal(controller.readiness.isOverdue, true)
  assert.match(controller.readiness.message ?? '', /not running; see: journalctl -u web.service/)
  await controller.close()
})

test('a controller that connects late is starting, unless it has left again without an answer', async () => {
  const { folder, clock, controller, until } = agent()
  await clock.pass(90_000)
  assert.equal(controller.readiness.isOverdue, true)
  const first = connect(join(folder, 'web.sock'))
  await once(first, 'data')
  assert.equal(controller.readiness.message, 'starting')
  first.destroy()
  await until(() => controller.readiness.isOverdue)
  const second = connect(join(folder, 'web.sock'))
  await once(second, 'data')
  assert.equal(controller.readiness.isOverdue, true)
  second.destroy()
  await controller.close()
})

test('a line that is not a status fails the role, and publishes nothing', async () => {
  const { folder, seen, controller, until } = agent()
  const client = connect(join(folder, 'web.sock')).resume()
  client.write('{"version": 2, "revision": 1, "state": "ready", "values": {}}\n')
  await until(() => controller.readiness.isOverdue)
  assert.match(controller.readiness.message ?? '', /not a status of version 1/)
  assert.equal(seen.values, '')
  client.destroy()
  await controller.close()
})

test('a controller that asks for a turn finds it in its view', async () => {
  const [folder, changes] = [mkdtempSync(`${top}/`), new EventEmitter()]
  const [own, roles] = [{ got: '' }, { web: {} }]
  const self = { id: 'a', state: 'alive', addresses: [], details: { cluster: { roles } } }
  const cluster = { self, nodes: viewWith({}).nodes, groups: {}, placement: { members: [self] } }
  const controllers = new Controllers({
    clock: handClock(),
    folders: { state: folder, run: folder },
    units: { start: async () => undefined },
    progress: { of: () => ({ hasSucceeded: true }) },
    values: {
      take: (_: string, json: string) => void Object.assign(own, JSON.parse(json)),
      byId: () => ({ a: own }),
      local: () => ({}),
    },
    view: () => ({ ...cluster, desired: { roles: new Map() }, secrets: { of: () => ({}) } }),
    token: () => ({ term: 1 }),
    isRevoked: () => false,
    isOn: () => true,
    onChange: () => changes.emit('change'),
  } as unknown as ControllersPort)
  const work = { role: 'web', vars: {}, service: { controller: '/web', secrets: {} } } as RoleWork
  startProgram(folder, PROGRAM.replace('"name"', '"turn_request": "x", "got": view.turn, "name"'))
  while (own.got !== 'x') {
    controllers.update([work], '1')
    roles.web = controllers.report('web', {})
    controllers.update([work], '1')
    await once(changes, 'change')
  }
  controllers.close()
})

test('a controller that follows the users gets their hashes, and later roles wait for its answer', async () => {
  const [folder, changes] = [mkdtempSync(`${top}/`), new EventEmitter()]
  const [own, entry] = [{ seen: '' }, { hasSucceeded: true, state: 'ok', version: '1' }]
  const desired = { roles: new Map(), users: [{ name: 'ann', groups: [], password: 'first' }] }
  const cluster = { self: { id: 'a' }, nodes: viewWith({}).nodes, groups: {}, desired }
  const more = { placement: { members: [] }, secrets: { of: () => ({}) }, open: String }
  const controllers = new Controllers({
    clock: handClock(),
    folders: { state: folder, run: folder },
    units: { start: async () => undefined },
    progress: { of: () => entry },
    values: {
      take: (_: string, json: string) => void Object.assign(own, JSON.parse(json)),
      byId: () => ({}),
      local: () => ({}),
    },
    view: () => ({ ...cluster, ...more }),
    token: () => undefined,
    isOn: () => true,
    onChange: () => changes.emit('change'),
  } as unknown as ControllersPort)
  const service = { controller: '/web', secrets: {}, hasUsers: true, followsUsers: true }
  const workOf = (version: string) => ({ role: 'web', vars: {}, service, version }) as RoleWork
  startProgram(folder, PROGRAM.replace('"name"', '"seen": view.users[0]["password"], "name"'))
  for (const [version, password] of Object.entries({ 1: 'first', 2: 'second' })) {
    cluster.desired = { ...desired, users: [{ name: 'ann', groups: [], password }] }
    entry.version = version
    assert.equal(controllers.hasFollowed(workOf(version)), false)
    controllers.update([workOf(version)], '1')
    while (!controllers.hasFollowed(workOf(version))) await once(changes, 'change')
    assert.equal(own.seen, password)
  }
  assert.equal(controllers.hasFollowed({ ...workOf('3'), pausedUntilMs: 1 }), true)
  Object.assign(entry, { state: 'failed', version: '3' })
  assert.equal(controllers.hasFollowed(workOf('3')), true)
  controllers.close()
})

test('the service that runs jobs gets the uids of removed users with no new version', async () => {
  const [folder, changes] = [mkdtempSync(`${top}/`), new EventEmitter()]
  const own = { seen: '' }
  const desired = { roles: new Map(), users: [{ uid: 2001 }], removedUsers: new Map() }
  const cluster = { self: { id: 'a' }, nodes: viewWith({}).nodes, groups: {}, desired }
  const controllers = new Controllers({
    clock: handClock(),
    folders: { state: folder, run: folder },
    units: { start: async () => undefined },
    progress: { of: () => ({ hasSucceeded: true, state: 'ok', version: '1' }) },
    values: {
      take: (_: string, json: string) => void Object.assign(own, JSON.parse(json)),
      byId: () => ({}),
      local: () => ({}),
    },
    view: () => ({ ...cluster, placement: { members: [] }, secrets: { of: () => ({}) } }),
    token: () => undefined,
    isOn: () => true,
    onChange: () => changes.emit('change'),
  } as unknown as ControllersPort)
  const service = { controller: '/slurm', secrets: {} }
  const work = { role: 'slurm', vars: {}, service, version: '1' } as RoleWork
  const program = PROGRAM.replace('"name"', '"seen": str(view.removed_uids), "name"')
  startProgram(folder, program.replace('"web"', '"slurm"'))
  const next = async (): Promise<string> => {
    const before = own.seen
    controllers.update([work], '1')
    while (own.seen === before) await once(changes, 'change')
    return own.seen
  }
  assert.equal(await next(), '[]')
  cluster.desired = { ...desired, removedUsers: new Map().set(2000, 'ann').set(2001, 'back') }
  assert.equal(await next(), '[2000]')
  controllers.close()
})

test.run()
