// Goal: a revoked node has no tunnel a moment later, whatever the machine is busy with. Method:
// made-up members, and a table of tunnels that is a list.
import assert from 'node:assert/strict'
import type { Gossip } from '../../../../agent/src/cluster/gossip/core.ts'
import { RevokedTunnels } from '../../../../agent/src/cluster/services/mesh/drop-revoked.ts'
import { suite } from '../../../harness.ts'

const test = suite('cluster/services/mesh/drop-revoked')

test('who is revoked is cut off once, and nobody else is', () => {
  const keys = new Map(['a', 'b', 'c'].map((id) => [id, new Uint8Array(32).fill(id.charCodeAt(0))]))
  const members = new Map([...keys].slice(0, 2))
  const member = (id: string) => ({ id, record: { body: { wireguardKey: members.get(id) } } })
  const memberTable = {
    get: (id: string) => (members.has(id) ? member(id) : undefined),
    all: () => [...members.keys()].map(member),
  }
  const revoked = new Set<string>()
  const cut: string[] = []
  const tunnels = new RevokedTunnels({
    gossip: { memberTable } as unknown as Gossip,
    isRevoked: (id) => revoked.has(id),
    cut: async (key) => void cut.push(key),
    log: () => undefined,
  })
  const keyOf = (id: string): string => Buffer.from(keys.get(id) ?? []).toString('base64')
  tunnels.look()
  members.delete('a')
  members.set('c', keys.get('c') ?? new Uint8Array())
  tunnels.look(['a', 'c'])
  assert.deepEqual(cut, [])
  revoked.add('a')
  tunnels.look()
  tunnels.look()
  assert.deepEqual(cut, [keyOf('a')])
  // A check of named members does not cover the others.
  members.delete('c')
  revoked.add('c')
  tunnels.look(['b'])
  assert.deepEqual(cut, [keyOf('a')])
  tunnels.look()
  assert.deepEqual(cut, [keyOf('a'), keyOf('c')])
})

test.run()
