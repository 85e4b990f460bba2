// Anti-entropy vectors (docs/reference/protocol/, sections 3 and 8): versions, the view, bucket
// checksums, id lists, and the ordering of records. The agent's own code computes them for
// generate.ts.

import type { Suspicions } from '../../../agent/src/cluster/gossip/failure/suspicion.ts'
import type { Tombstones } from '../../../agent/src/cluster/gossip/failure/tombstones.ts'
import { AntiEntropy } from '../../../agent/src/cluster/gossip/spread/anti-entropy.ts'
import { ReplyBudget } from '../../../agent/src/cluster/gossip/spread/reply-budget.ts'
import type { BurstMode } from '../../../agent/src/cluster/gossip/state/burst-mode.ts'
import type { LocalHealth } from '../../../agent/src/cluster/gossip/state/local-health.ts'
import {
  compareRecords,
  type Member,
  MemberTable,
} from '../../../agent/src/cluster/gossip/state/member-table.ts'
import type { Runtime } from '../../../agent/src/cluster/gossip/state/runtime.ts'
import { StatementStore } from '../../../agent/src/cluster/gossip/state/statement-store.ts'
import { suite } from '../../../agent/src/cluster/protocol/crypto/suite.ts'
import type { Message } from '../../../agent/src/cluster/protocol/message.ts'
import type { RecordBody } from '../../../agent/src/cluster/protocol/record.ts'
import {
  makeStatement,
  type RecordStatement,
  type Statement,
} from '../../../agent/src/cluster/protocol/statement.ts'
import { ada, adaRecord, fullBody, signerOf, statements } from './samples.ts'

const STATES = { good: 'alive', dead: 'dead', quarantined: 'quarantined' } as const

type Held = readonly (readonly [record: RecordStatement, agreed: Member['agreed']])[]

const all = statements.map(([statement]) => statement)
const isKept = ({ kind }: Statement): boolean => kind !== 'record' && kind !== 'accusation'
const [, bobRecord] = all.filter(({ kind }) => kind === 'record') as RecordStatement[]

/** The checksums and id lists of a member table. */
function tableVector(held: Held, kept: readonly Statement[]) {
  const memberTable = new MemberTable(ada.id, suite)
  const statementStore = new StatementStore()
  for (const [record, agreed] of held) {
    const { member } = memberTable.merge(record)
    if (member !== undefined) memberTable.setAgreed(member, agreed)
  }
  for (const statement of kept) statementStore.add(statement)
  const told: Message[] = []
  const runtime = {
    prng: { shuffled: (items: readonly number[]) => [...items] },
    timers: { set: () => undefined },
    moment: { nowMs: 0 },
    tell: (_to: Member, messages: readonly Message[]) => told.push(...messages),
  } as unknown as Runtime
  const sync = new AntiEntropy({
    runtime,
    answers: new ReplyBudget(runtime, memberTable, statementStore),
    memberTable,
    statementStore,
    suspicions: {} as Suspicions,
    tombstones: {} as Tombstones,
    burst: {} as BurstMode,
    localHealth: {} as LocalHealth,
  })
  const buckets = Array.from(
    { length: 16 },
    (_, bucket) => memberTable.sums.bucket(bucket) ^ statementStore.sums.bucket(bucket),
  )
  const [member] = memberTable.all()
  // Pose as a peer that differs in every bucket.
  if (member !== undefined) {
    sync.buckets(
      member,
      buckets.map((sum) => sum ^ 1n),
    )
  }
  return {
    members: [...memberTable.all()].map(({ record, agreed, part }) => ({
      record,
      state: STATES[agreed],
      version: part,
    })),
    statements: kept,
    view: sync.view(),
    buckets,
    ids: told.flatMap((message) => (message.type === 'ids' ? message.ids : [])),
  }
}

export function tables() {
  const kept = all.filter(isKept)
  const two: Held = [
    [adaRecord, 'good'],
    [bobRecord as RecordStatement, 'good'],
  ]
  return [
    tableVector(two.slice(0, 1), []),
    tableVector(two, kept),
    tableVector(
      two.map(([record], index) => [record, index === 0 ? 'quarantined' : 'dead']),
      kept.slice(0, 3),
    ),
  ]
}

function record(change: Partial<RecordBody>): RecordStatement {
  return makeStatement('record', { ...fullBody, ...change }, signerOf(ada.seed), suite)
}

const PAIRS: readonly (readonly [why: string, one: RecordStatement, other: RecordStatement])[] = [
  ['the higher incarnation', adaRecord, record({ incarnation: 301 })],
  ['the higher boot, whatever the incarnation', record({ boot: 4, incarnation: 0 }), adaRecord],
  [
    'the higher boot as a number, not as bytes of a varint',
    record({ boot: 127 }),
    record({ boot: 128 }),
  ],
  ['of one version the lower digest', adaRecord, record({ roles: ['spare'] })],
  ['of one version the lower digest, again', record({ status: 'left' }), adaRecord],
  ['of one version the lower digest, once more', adaRecord, record({ addresses: [] })],
]

/** For each pair of records of one node, the digest of the winner. */
export function newer() {
  return PAIRS.map(([why, one, other]) => {
    return { why, one, other, kept: compareRecords(one, other) > 0 ? 'one' : 'other' }
  })
}
