// Goal: the last node to lack an update after a burst syncs soon, however slow its peers have been.
// Method: anti-entropy alone, among members whose replies took seconds.
import assert from 'node:assert/strict'
import { Suspicions } from '../../../agent/src/cluster/gossip/failure/suspicion.ts'
import { Tombstones } from '../../../agent/src/cluster/gossip/failure/tombstones.ts'
import { AntiEntropy } from '../../../agent/src/cluster/gossip/spread/anti-entropy.ts'
import { ReplyBudget } from '../../../agent/src/cluster/gossip/spread/reply-budget.ts'
import { BurstMode } from '../../../agent/src/cluster/gossip/state/burst-mode.ts'
import { LocalHealth } from '../../../agent/src/cluster/gossip/state/local-health.ts'
import { StatementStore } from '../../../agent/src/cluster/gossip/state/statement-store.ts'
import { suite } from '../../harness.ts'
import { Bench } from './bench.ts'
import { signerOf } from './forge.ts'

const test = suite('cluster/gossip/anti-entropy')

const nothing = (): void => undefined
const dateS = (): number => 1000

/** A newcomer among 100 new members whose replies take `answersMs`. */
function newcomer(answersMs: number): { readonly bench: Bench; readonly sync: AntiEntropy } {
  const bench = new Bench(100)
  const { runtime, memberTable } = bench
  const localHealth = new LocalHealth()
  for (const { id } of memberTable.living().slice(0, 16)) localHealth.answered(id, answersMs)
  const burst = new BurstMode(runtime, memberTable)
  for (let slot = 0; slot < 50; slot++) burst.note(`record ${slot}`)
  const nodeId = bench.member(0).id
  const signer = signerOf(bench.world, bench.world.node(0).machine.seed)
  const port = { dateS, confirm: nothing, died: nothing, changed: nothing }
  const suspicions = new Suspicions(runtime, memberTable, localHealth, burst, nodeId, port)
  const statementStore = new StatementStore()
  const answers = new ReplyBudget(runtime, memberTable, statementStore)
  const tombstones = new Tombstones(runtime, suspicions, { nodeId, ...signer }, dateS)
  const parts = {
    runtime,
    answers,
    memberTable,
    statementStore,
    suspicions,
    tombstones,
    burst,
    localHealth,
  }
  return { bench, sync: new AntiEntropy(parts) }
}

/** The seconds at which it syncs during 8 s of continuous updates. */
function asksAt({ bench, sync }: ReturnType<typeof newcomer>): number[] {
  const seconds: number[] = []
  for (let second = 0.5; second <= 8; second += 0.5) {
    sync.changed()
    bench.pass(500)
    if (bench.tell('buckets').length > 0) seconds.push(second)
  }
  return seconds
}

test('a node that lacks little syncs again soon, however slow its peers are', () => {
  const one = newcomer(8000)
  const other = one.bench.member(1)
  one.sync.begin(other)
  const ids = [{ short: '0000000000000001', version: 1 }]
  one.sync.ids(other, [{ type: 'ids', bucket: 0, hasBefore: false, hasMore: false, ids }])
  one.sync.gave(other)
  const [, again] = asksAt(one)
  assert.ok(again !== undefined && again <= 7, `asked again after ${again} s`)
})

test.run()
