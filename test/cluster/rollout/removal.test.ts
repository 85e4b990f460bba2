// Roles that are switched off together are removed in the reverse of their `after` order.
import assert from 'node:assert/strict'
import { setImmediate } from 'node:timers/promises'
import { Removals } from '../../../agent/src/cluster/rollout/removal.ts'
import { suite } from '../../harness.ts'
import { handClock } from '../manual-clock.ts'

const test = suite('cluster/rollout/removal')

interface Node {
  /** Lets a minute pass, and returns the roles whose removal has started in it. */
  readonly started: () => Promise<string[]>
  readonly finish: (role: string, isOk?: boolean) => void
}

/** `after` has the roles that are off; `held` are those whose removal cannot start yet. */
function nodeWith(after: Readonly<Record<string, string[]>>, held = new Set<string>()): Node {
  const clock = handClock()
  const applied = new Set(Object.keys(after))
  const running = new Map<string, (isOk: boolean) => void>()
  const starts: string[] = []
  const removals = new Removals({
    clock,
    log: () => undefined,
    due: (role) => (applied.has(role) && !held.has(role) ? 'remove.yml' : undefined),
    after: (role) => after[role] ?? [],
    run: (role) => {
      starts.push(role)
      return new Promise((resolve) => running.set(role, resolve))
    },
  })
  return {
    started: async () => {
      await setImmediate()
      removals.look([...applied])
      await clock.pass(60_000)
      return starts.splice(0).toSorted()
    },
    finish: (role, isOk = true) => {
      if (isOk) applied.delete(role)
      running.get(role)?.(isOk)
    },
  }
}

test('a role is removed only after all that come after it; unrelated ones do not wait', async () => {
  const node = nodeWith({ shared: ['users'], slurm: ['shared'], accounting: ['slurm'], tools: [] })
  assert.deepEqual(await node.started(), ['accounting', 'tools'])
  assert.deepEqual(await node.started(), [])
  node.finish('accounting')
  assert.deepEqual(await node.started(), ['slurm'])
  node.finish('slurm')
  assert.deepEqual(await node.started(), ['shared'])
})

test('a failed removal is retried before the earlier role is removed', async () => {
  const node = nodeWith({ shared: [], slurm: ['shared'] })
  await node.started()
  node.finish('slurm', false)
  assert.deepEqual(await node.started(), ['slurm'])
  node.finish('slurm')
  assert.deepEqual(await node.started(), ['shared'])
})

test('a role whose controller is still stopping holds back the earlier role', async () => {
  const held = new Set(['slurm'])
  const node = nodeWith({ shared: [], slurm: ['shared'] }, held)
  assert.deepEqual(await node.started(), [])
  held.clear()
  assert.deepEqual(await node.started(), ['slurm'])
})

test('roles that name each other are removed together', async () => {
  const node = nodeWith({ a: ['b'], b: ['a', 'c'], c: [] })
  assert.deepEqual(await node.started(), ['a', 'b'])
})

test.run()
