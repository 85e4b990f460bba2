// Deliberate bugs, which show that the checkers work. Each removes a guard from the gossip code,
// and names the checker that must detect it within a few seeds.

import { Prober } from '../../../agent/src/cluster/gossip/failure/probe.ts'
import { Suspicions } from '../../../agent/src/cluster/gossip/failure/suspicion.ts'
import { Reconnector } from '../../../agent/src/cluster/gossip/join/reconnect.ts'
import { AntiEntropy } from '../../../agent/src/cluster/gossip/spread/anti-entropy.ts'
import { Broadcasts } from '../../../agent/src/cluster/gossip/spread/broadcast.ts'
import { LocalRecord } from '../../../agent/src/cluster/gossip/state/local-record.ts'
import { MemberTable } from '../../../agent/src/cluster/gossip/state/member-table.ts'
import type { WorldOptions } from './world.ts'

export interface Planted {
  readonly name: string
  readonly found: string
  readonly options?: Partial<WorldOptions>
  /** Installs the bug, and returns a function that removes it. */
  readonly plant: () => () => void
}

/** Replaces a method of a class. */
function replace<T extends object, K extends keyof T>(
  prototype: T,
  name: K,
  make: (own: T[K]) => T[K],
): () => void {
  const own = prototype[name]
  prototype[name] = make(own)
  return () => {
    prototype[name] = own
  }
}

const all =
  (...undo: (() => void)[]) =>
  (): void => {
    for (const one of undo) one()
  }

const nothing = (): void => undefined

export const PLANTED: readonly Planted[] = [
  {
    name: 'a table takes older records',
    found: 'monotonic',
    plant: () =>
      replace(
        MemberTable.prototype,
        'merge',
        (own) =>
          function (this: MemberTable, record) {
            const result = own.call(this, record)
            if (result.merge === 'older' && result.member !== undefined) {
              result.member.record = record
            }
            return result
          },
      ),
  },
  {
    name: 'acks are not heard after a while, and nobody refutes',
    found: 'accuracy',
    plant: () => {
      let heard = 0
      return all(
        replace(
          Prober.prototype,
          'answered',
          (own) =>
            function (this: Prober, member, sequence) {
              if (heard++ < 200) own.call(this, member, sequence)
            },
        ),
        replace(LocalRecord.prototype, 'refute', () => () => false),
      )
    },
  },
  {
    name: 'views that differ are not compared',
    found: 'convergence',
    plant: () => replace(AntiEntropy.prototype, 'begin', () => nothing),
  },
  {
    name: 'nobody contacts the dead',
    found: 'convergence',
    options: { hasNoBeacons: true },
    plant: () => replace(Reconnector.prototype, 'start', () => nothing),
  },
  {
    name: 'nobody refutes',
    found: 'refutation',
    plant: () => replace(LocalRecord.prototype, 'refute', () => () => false),
  },
  {
    name: 'an accusation outlives the record that answers it',
    found: 'convergence',
    plant: () => replace(Suspicions.prototype, 'clear', () => () => false),
  },
  {
    name: 'nobody is accused',
    found: 'completeness',
    plant: () => replace(Suspicions.prototype, 'add', () => () => false),
  },
  {
    name: 'old news are told as new',
    found: 'bounds',
    plant: () => {
      let heard = 0
      return replace(
        Broadcasts.prototype,
        'heard',
        () =>
          function (this: Broadcasts, statement) {
            // Requeue only one in four, so that broadcasts never end but do not grow without limit.
            if (heard++ % 4 === 0) this.add(statement)
          },
      )
    },
  },
  {
    name: 'a start draws no new salt',
    found: 'nonces',
    options: { keepsSalts: true },
    plant: () => nothing,
  },
  {
    name: 'the folder of the count of starts is not synced',
    found: 'boots',
    options: { unsynced: 'folder' },
    plant: () => nothing,
  },
  {
    name: 'credentials are not synced',
    found: 'convergence',
    options: { unsynced: { name: 'papers' } },
    plant: () => nothing,
  },
]
