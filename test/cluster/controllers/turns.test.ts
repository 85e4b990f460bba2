// Turns: three agents that exchange their records through the parser of members' details.
import assert from 'node:assert/strict'
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Observed } from '../../../agent/src/cluster/controllers/servers.ts'
import { Turns } from '../../../agent/src/cluster/controllers/turns.ts'
import { readDetails } from '../../../agent/src/cluster/node/parse-details.ts'
import type { RoleWork } from '../../../agent/src/cluster/reconciler/assignment.ts'
import { suite } from '../../harness.ts'

const root = mkdtempSync(join(tmpdir(), 'cluster-os-turns-'))
process.on('exit', () => rmSync(root, { recursive: true }))
const test = suite('cluster/controllers/turns')

const IDS = ['a', 'b', 'c']

class Room {
  readonly folder = mkdtempSync(`${root}/`)
  requests: Record<string, unknown> = { b: '1', c: '1' }
  states: Record<string, string> = {}
  lease = { node: 'a', term: 1 }
  work = { role: 'db' } as RoleWork

  /** A new object each time, as if the agent had restarted. */
  agent(id: string): Turns {
    const token = () => (this.lease.node === id ? this.lease : undefined)
    return new Turns({ file: join(this.folder, id), token, isRevoked: () => false })
  }

  /** Lets these agents converge, and returns the nodes that may act. */
  holders(running = IDS.filter((id) => !this.states[id])): string {
    const pass = (): string[] =>
      running.filter((id) => {
        const turn = this.agent(id).update(this.work, this.#seen())
        return turn?.node === id && turn.request === this.requests[id]
      })
    for (const _ of IDS) assert.ok(pass().length <= 1)
    return pass().join('')
  }

  #seen(): Observed {
    const members = IDS.map((id) => {
      const json = JSON.stringify({ cluster: { roles: { db: { turn: this.agent(id).current } } } })
      return {
        id,
        state: this.states[id] ? 'dead' : 'alive',
        details: readDetails(Buffer.from(json)),
      }
    })
    const nodes = IDS.map((id) => ({ id, state: this.states[id] ?? 'up' }))
    const values = Object.fromEntries(IDS.map((id) => [id, { turn_request: this.requests[id] }]))
    return { members, nodes, values } as unknown as Observed
  }
}

test('nodes get their turns by name, and each keeps its own until it withdraws', () => {
  const room = new Room()
  assert.equal(room.holders(), 'b')
  room.requests['a'] = '1'
  for (const id of ['b', 'a', 'c']) {
    assert.equal(room.holders(), id)
    room.requests[id] = ''
  }
  assert.equal(room.holders(), '')
  assert.equal(room.agent('c').current?.node, undefined)
})

test('a holder that is down keeps its turn under a new coordinator, until it is removed', () => {
  const room = new Room()
  room.lease.node = 'b'
  assert.equal(room.holders(), 'b')
  Object.assign(room, { lease: { node: 'c', term: 2 }, states: { b: 'down' } })
  assert.equal(room.holders(), '')
  room.states = {}
  assert.equal(room.holders(), 'b')
  room.states = { b: 'revoked' }
  assert.equal(room.holders(), 'c')
})

test('no turn starts until every member that is up has published it', () => {
  const room = new Room()
  assert.equal(room.holders(['a', 'b']), '')
  assert.equal(room.holders(), 'b')
})

test('a grant that no other member saw loses to that of the next coordinator', () => {
  const room = new Room()
  room.requests['a'] = '1'
  assert.equal(room.holders(['a']), '')
  Object.assign(room, { lease: { node: 'c', term: 2 }, states: { a: 'down' } })
  assert.equal(room.holders(), 'b')
  room.states = {}
  assert.equal(room.holders(), 'b')
})

test('outdated values of the holder do not end its turn', () => {
  const room = new Room()
  room.holders(['a'])
  room.requests['b'] = ''
  room.holders(['a', 'c'])
  assert.equal(room.agent('a').current?.node, 'b')
})

test('nothing is granted or stored without a lease, in a pause, or for invalid requests', () => {
  for (const change of [
    { lease: { node: '', term: 1 } },
    { work: { role: 'db', pausedUntilMs: 1 } },
    { requests: { a: true, b: 'x'.repeat(65) } },
  ]) {
    const room: Room = Object.assign(new Room(), change)
    assert.equal(room.holders(), '')
    assert.deepEqual(readdirSync(room.folder), [])
  }
})

test.run()
