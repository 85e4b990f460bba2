// The messages between a controller and a host's runner. Those from a host are validated.
import { ClusterError } from '../../shared/errors.ts'
import {
  Float,
  isDict,
  OMIT,
  Timestamp,
  Undefined,
  Unknown,
  type Value,
} from '../../shared/value/value.ts'
import type { HostLockRequest } from '../connection/host-lock.ts'
import type { SshRequest } from '../connection/ssh-options.ts'
import type { GroupEntry, VarLayer } from '../inventory/inventory.ts'
import type { Diff } from '../modules/common/module.ts'
import type { Item, Placed, Play, StaticLayer } from '../playbook/model.ts'
import type { Policy } from '../playbook/steps.ts'
import type { Attempt } from '../run/module-run.ts'
import type { RunOptions } from '../run/options.ts'
import type { Graph } from './serialize.ts'

/** Sent by the controller. `batch` counts the plays handed to the host. */
export type Order =
  /** Of a relay: what the session that it is in was started with, as `umask=` and `env NAME=`. */
  | { readonly session: string }
  | { readonly play: Graph }
  | { readonly begin: Graph; readonly batch: number }
  | { readonly go: number; readonly isStale: boolean }
  | { readonly finished: string; readonly batch: number; readonly what: Graph }
  | { readonly end: number }

/** Sent by a host. `task` is the path of a task, `index` an attempt within it. */
export type Report =
  | { readonly told: Graph; readonly batch: number }
  | {
      readonly wants: string
      readonly index: number
      readonly batch: number
    }
  /** The rest of the task is the controller's. */
  | { readonly yours: string; readonly batch: number }
  | { readonly unheld: true; readonly batch: number }
  /** The runner has come to its end before the play's. */
  | { readonly gone: string; readonly batch: number }

/** The options of a run that mean something on its hosts. */
export type SharedOptions = Pick<
  RunOptions,
  | 'inventorySources'
  | 'limit'
  | 'forks'
  | 'isDiff'
  | 'tags'
  | 'skipTags'
  | 'rolesPath'
  | 'connection'
  | 'managed'
  | 'configFile'
  | 'verbosity'
  | 'isForcingHandlers'
  | 'isMissingHandlerIgnored'
  | 'taskLimitMs'
>

/** A file of the author's, or the word that nothing is there. */
export interface SentFile {
  readonly path: string
  readonly kind: 'file' | 'folder' | 'other' | undefined
  readonly mode: number | undefined
  readonly stamp: { readonly owner: string; readonly modifiedMs: number } | undefined
  /** Of the controller's zone when the file was changed. */
  readonly offsetMinutes: number | undefined
  readonly content: Buffer | undefined
}

/** What all hosts of a batch are given. */
export interface SharedPlay {
  readonly folder: string
  readonly play: Play
  readonly items: readonly Item[]
  readonly policy: Omit<Policy, 'isOn' | 'namesOf'>
  readonly isAlone: boolean
  readonly batch: readonly string[]
  readonly hosts: readonly string[]
  readonly all: readonly string[]
  readonly id: string
  readonly options: SharedOptions
  readonly hostNames: ReadonlyMap<string, readonly string[]>
  readonly groups: readonly GroupEntry[]
  readonly factNames: readonly string[]
  readonly machine: string
  readonly files: readonly SentFile[]
  /** Of the controller's zone now. Its name is not sent: finding it takes longer than a play. */
  readonly offsetMinutes: number
}

/** What one host is given. */
export interface OwnPart {
  readonly host: string
  readonly layers: readonly VarLayer[]
  readonly extra: { readonly vars: ReadonlyMap<string, Placed> }
  readonly files: readonly StaticLayer[]
  readonly facts: ReadonlyMap<string, Value>
  readonly areFactsComplete: boolean
  readonly wereFactsGathered: boolean
  readonly made: ReadonlyMap<string, Value>
  /** Names in `made` that an author gave, and whether their values hold words of a host. */
  readonly authored: ReadonlyMap<string, boolean>
  readonly included: ReadonlyMap<string, Value>
  readonly owed: readonly string[]
  readonly lease: HostLockRequest | undefined
  readonly connection: 'ssh' | 'local'
  readonly ssh: SshRequest
  readonly nowMs: number
}

/** A try that a host has made. */
export interface Told {
  readonly task: string
  readonly index: number
  readonly what: 'try' | 'gather'
  readonly attempt: Attempt | undefined
  readonly error: ClusterError | undefined
  readonly tookMs: number
  readonly facts: readonly { readonly values: ReadonlyMap<string, Value>; isComplete: boolean }[]
}

const STATUSES = ['ok', 'changed', 'skipped', 'failed'] as const

/** Deeper than any fact. Whatever works with values calls itself for each level. */
const MAX_DEPTH = 200
/** Of all values of a message, with what stands in several places counted at each. */
const MAX_SIZE = 64 * 1024 * 1024
/** What a value costs beside its text. */
const VALUE_SIZE = 16

/** Throws for what a runner of ours would not say. */
export function readTold(value: unknown): Told {
  const { task, index, what, attempt, error, tookMs, facts } = fieldsOf(value)
  const room = { left: MAX_SIZE }
  if (attempt !== undefined) checkValue(fieldsOf(attempt).fields, room)
  for (const each of listOf(facts)) checkValue(fieldsOf(each).values, room)
  return {
    task: String(task),
    index: Number(index),
    what: what === 'gather' ? 'gather' : 'try',
    attempt: attempt === undefined ? undefined : readAttempt(attempt),
    error: error instanceof ClusterError ? error : undefined,
    tookMs: Math.max(0, Number(tookMs)) || 0,
    facts: listOf(facts).map((each) => {
      const { values, isComplete } = fieldsOf(each)
      return { values: namesOf(values), isComplete: isComplete === true }
    }),
  }
}

/** Throws for what is no value, and for one that holds itself, however it does so. */
function checkValue(value: unknown, room: { left: number }, depth = 0): void {
  room.left -= VALUE_SIZE + (typeof value === 'string' ? value.length : 0)
  if (room.left < 0 || depth > MAX_DEPTH) throw new Error('a value without end')
  if (value === null || ['boolean', 'number', 'bigint', 'string'].includes(typeof value)) return
  if (Array.isArray(value)) {
    for (const item of value) checkValue(item, room, depth + 1)
  } else if (value instanceof Map) {
    for (const pair of value) checkValue(pair, room, depth + 1)
  } else if (value !== OMIT && !DATA.some((kind) => value instanceof kind)) {
    throw new Error('no value')
  }
}

const DATA = [Float, Timestamp, Undefined, Unknown]

function readAttempt(value: unknown): Attempt {
  const { status, fields, diffs } = fieldsOf(value)
  const known = STATUSES.find((word) => word === status)
  if (known === undefined || !isDict(fields as Value)) throw new Error('no result')
  return {
    kind: 'known',
    status: known,
    fields: fields as Map<Value, Value>,
    diffs: listOf(diffs).map(readDiff),
  }
}

function readDiff(value: unknown): Diff {
  const { before, after, beforeHeader, afterHeader } = fieldsOf(value)
  return {
    before: sideOf(before),
    after: sideOf(after),
    beforeHeader: String(beforeHeader),
    afterHeader: String(afterHeader),
  }
}

function sideOf(side: unknown): string | Unknown {
  return side instanceof Unknown ? side : typeof side === 'string' ? side : ''
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null) throw new Error('no object')
  return value as Readonly<Record<string, unknown>>
}

function listOf(value: unknown): readonly unknown[] {
  if (!Array.isArray(value)) throw new Error('no list')
  return value
}

function namesOf(value: unknown): ReadonlyMap<string, Value> {
  if (!(value instanceof Map)) throw new Error('no variables')
  for (const name of value.keys()) if (typeof name !== 'string') throw new Error('no name')
  return value as ReadonlyMap<string, Value>
}
