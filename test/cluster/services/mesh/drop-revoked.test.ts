// Goal: a revoked node has no tunnel a moment later, whatever the machine is busy with. Method:
// made-up members, and a table of tunnels that is a list.
import assert from 'node:assert/strict'
import type { Gossip } from '../../../../agent/src/cluster/gossip/core.ts'
import { CutOff } from '../../../../agent/src/cluster/services/mesh/drop-revoked.ts'
import { suite } from '../../../harness.ts'

const test = suite('cluster/services/mesh/drop-revoked')

test('who is revoked is cut off once, and nobody else is', () => {
  const keys = new Map(['a', 'b', 'c'].map((id) => [id, new Uint8Array(32).fill(id.charCodeAt(0))]))
  const members = new Map([...keys].slice(0, 2))
  const member = (id: string) => ({ id, record: { body: { wireguardKey: members.get(id) } } })
  const roster = {
    get: (id: string) => (members.has(id) ? member(id) : undefined),
    all: () => [...members.keys()].map(member),
  }
  const revoked = new Set<string>()
  const cut: string[] = []
  const cutOff = new CutOff({
    gossip: { roster } as unknown as Gossip,
    isRevoked: (id) => revoked.has(id),
    cut: async (key) => void cut.push(key),
    log: () => undefined,
  })
  const keyOf = (id: string): string => Buffer.from(keys.get(id) ?? []).toString('base64')
  cutOff.look()
  members.delete('a')
  members.set('c', keys.get('c') ?? new Uint8Array())
  cutOff.look(['a', 'c'])
  assert.deepEqual(cut, [])
  revoked.add('a')
  cutOff.look()
  cutOff.look()
  assert.deepEqual(cut, [keyOf('a')])
  // A check of named members does not cover the others.
  members.delete('c')
  revoked.add('c')
  cutOff.look(['b'])
  assert.deepEqual(cut, [keyOf('a')])
  cutOff.look()
  assert.deepEqual(cut, [keyOf('a'), keyOf('c')])
})

test.run()
