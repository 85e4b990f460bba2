// Journals the items of a loop, so that finished ones are not repeated.

import type { Value } from '../../shared/value/value.ts'
import type { TaskPlace } from '../journal/entry.ts'
import type { Journal } from '../journal/journal.ts'
import type { TaskResult } from './events/result.ts'
import { readItem, readItems, writeItem, writeItems } from './journal-record.ts'
import type { Kept } from './task-vars.ts'

export interface LoopRecord {
  /** The items as they were when the loop began, if it had begun. */
  items(): Value[] | undefined
  begin(items: readonly Value[]): void
  /** The result of a finished item. */
  done(index: number): TaskResult | undefined
  finish(index: number, result: TaskResult): void
}

interface Keeper {
  readonly kept: readonly Kept[]
  keep(kept: Kept): unknown
}

const NOWHERE: LoopRecord = {
  items: () => undefined,
  begin: () => undefined,
  done: () => undefined,
  finish: () => undefined,
}

export function loopRecord(
  journal: Journal | undefined,
  place: TaskPlace,
  keeper: Keeper,
  signal: AbortSignal,
): LoopRecord {
  if (journal === undefined) return NOWHERE
  let keptBefore = 0
  let isWritten = false
  return {
    items: () => {
      const plain = journal.loop(place)
      return plain === undefined ? undefined : readItems(plain)
    },
    begin: (items) => {
      // A single item needs no entry of its own: it finishes with the task.
      isWritten = items.length > 1
      if (isWritten && journal.loop(place) === undefined) {
        journal.beginLoop(place, writeItems(items))
      }
      keptBefore = keeper.kept.length
    },
    done: (index) => {
      const plain = journal.item(place, index)
      if (plain === undefined) return undefined
      const { result, kept } = readItem(plain)
      for (const each of kept) keeper.keep(each)
      keptBefore = keeper.kept.length
      return result
    },
    finish: (index, result) => {
      // What a signal has ended is not through.
      if (!isWritten || signal.aborted) return
      const kept = keeper.kept.slice(keptBefore)
      keptBefore = keeper.kept.length
      journal.finishItem(place, index, writeItem({ result, kept }))
    },
  }
}
