// `strict_serial`: which hosts hold a play up, the order of its batches, and the wait for `ready`.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { MemberView } from '../../../../agent/src/cluster/node/member-view.ts'
import type { Work } from '../../../../agent/src/cluster/reconciler/assignment.ts'
import {
  addDownNodes,
  strictStages,
} from '../../../../agent/src/cluster/reconciler/coordinator/strict-serial.ts'
import { convergeUntilReady } from '../../../../agent/src/cluster/reconciler/member/await-ready.ts'
import type { ApplyEvent } from '../../../../agent/src/cluster/reconciler/reports/member-report.ts'
import { hostsOf, LIVE, loadInventory } from '../../../../agent/src/engine/inventory/inventory.ts'
import type { Stage } from '../../../../agent/src/engine/run/play-hosts.ts'
import { systemClock } from '../../../../agent/src/shared/sys/clock.ts'
import { suite } from '../../../harness.ts'

const test = suite('cluster/reconciler/coordinator/strict-serial')

const member = (name: string, state: string, details: object) =>
  ({ name, state, roles: [], details }) as unknown as MemberView
const reporting = (name: string, db: object) =>
  member(name, 'alive', { cluster: { roles: { db } } })
const stage = (hosts: string, keyword = 'serial') =>
  ({
    play: { keywords: new Map([[keyword, {}]]) },
    batches: hosts.split('').map((host) => [host]),
  }) as unknown as Stage

test('a node that is down is in its groups and label groups, also when gossip has forgotten it', async () => {
  const [b, c] = ['b', 'c'].map((name) => ({ name, state: 'down' }))
  const groups = { all: [{ name: 'a', state: 'up' }, b, c], servers: [c] }
  const work = { localData: { cluster_os_groups: groups } } as unknown as Work
  const members = [member('b', 'dead', { labels: { rack: 'r1' } })]
  const inventory = await loadInventory([LIVE], undefined, async (draft) =>
    addDownNodes(draft, work, members),
  )
  assert.deepEqual(
    ['all', 'servers', 'label_rack_r1'].map((group) => hostsOf(inventory, group).toSorted()),
    [['b', 'c'], ['c'], ['b']],
  )
})

test('only plays with serial are strict, and only their own hosts hold them up', () => {
  const stages = [stage('ab', 'become'), stage('a'), stage('b')]
  const withDown = [stage('abc', 'become'), stage('ac'), stage('b')]
  assert.deepEqual(
    strictStages(stages, withDown, 'db', []).map(({ strict }) => strict),
    [undefined, { down: ['c'] }, { down: [] }],
  )
})

test('hosts that have failed or are not ready go first', () => {
  const members = [
    reporting('a', { state: 'ok', isReady: true }),
    reporting('b', { state: 'ok', isReady: false }),
    reporting('c', {}),
    reporting('d', { state: 'failed' }),
  ]
  const [strict] = strictStages([stage('abcd')], [stage('abcd')], 'db', members)
  assert.deepEqual(strict?.batches, [['b'], ['d'], ['a'], ['c']])
})

const GOOD: ApplyEvent = { event: 'settled', did: 'ran', changed: 1, unknown: 0, ok: 0 }

async function endWith(script: string, end: ApplyEvent, limitMs: number): Promise<ApplyEvent[]> {
  const folder = mkdtempSync(join(tmpdir(), 'cluster-os-ready-'))
  const program = join(folder, 'ready')
  writeFileSync(program, `#!/bin/sh\n${script}\n`, { mode: 0o700 })
  const said: ApplyEvent[] = []
  const gate = { program, clock: systemClock, signal: new AbortController().signal, limitMs }
  await convergeUntilReady(
    async (say) => say(end),
    (event) => said.push(event),
    gate,
  )
  rmSync(folder, { recursive: true })
  return said
}

test('a member ends its play once it is ready', async () => {
  const second = 'test -e "$0.asked" || { touch "$0.asked"; exit 1; }'
  assert.deepEqual(await endWith(second, GOOD, 600_000), [GOOD])
})

test('a member that stays unready fails with the last line of its probe', async () => {
  assert.deepEqual(await endWith('echo asking; echo no quorum >&2; exit 1', GOOD, 0), [
    { ...GOOD, failure: 'not ready: no quorum' },
  ])
})

test('a failed play keeps its own reason', async () => {
  const failed = { ...GOOD, failure: 'no room' }
  assert.deepEqual(await endWith('exit 1', failed, 600_000), [failed])
})

test.run()
