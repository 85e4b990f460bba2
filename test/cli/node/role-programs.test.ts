// The program that empties a node before it leaves.
import assert from 'node:assert/strict'
import { drainCommand } from '../../../agent/src/cli/node/role-programs.ts'
import { suite } from '../../harness.ts'

const test = suite('cli/node/role-programs')

test('a node leaves by the maintenance hook, unless the role has the older key drain', () => {
  const hooks = { maintenance: '/hook' }
  assert.equal(drainCommand('db', { hooks })?.join(' '), 'env CLUSTER_OS_ROLE=db /hook leave node')
  assert.deepEqual(drainCommand('db', { hooks, drain: '/drain' }), ['/drain'])
  assert.equal(drainCommand('db', { hooks: { sleep: '/hook' } }), undefined)
})

test.run()
