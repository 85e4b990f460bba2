// A node's part in keeping a service's state for others: it stores the leader's snapshots, records
// who holds them, and answers the next leader. Every request carries the role's election token, so
// a deposed leader can write nothing here after its successor's first request.
import { join } from 'node:path'
import { makePrivateFolder } from '../../shared/sys/durable-write.ts'
import { freeBytes } from '../../shared/sys/large-files.ts'
import type { Calls, ElectedCall } from '../gate/handlers.ts'
import { GateRefusal, type GateStream } from '../gate/stream.ts'
import { Stored } from '../placement/stored.ts'
import { type NodeId, parseNodeId } from '../protocol/encoding/node-id.ts'
import {
  compare,
  MAX_SNAPSHOT_BYTES,
  nameOf,
  type Position,
  Snapshots,
  snapshotNamed,
  TOO_LARGE,
} from './snapshots.ts'

/** From this position on, these nodes hold the state. The voters store this record. */
export interface Holders extends Position {
  readonly nodes: readonly NodeId[]
}

/** Validates input from another node; undefined if it is malformed. */
export function readHolders(said: unknown): Holders | undefined {
  const { term, sequence, nodes } = (said ?? {}) as Record<string, unknown>
  if (!Number.isSafeInteger(term) || !Number.isSafeInteger(sequence)) return undefined
  if (!Array.isArray(nodes) || nodes.length > 8) return undefined
  const ids = nodes.flatMap((node) => (typeof node === 'string' && parseNodeId(node)) || [])
  return { term: term as number, sequence: sequence as number, nodes: ids }
}

/** A small snapshot is always tried: on a full disk it may fit into the blocks reserved for root. */
const SMALL_BYTES = 16 * 2 ** 20

export class Standby {
  readonly snapshots: Snapshots
  readonly #holders: Stored<Holders | undefined>
  readonly #freeBytes: typeof freeBytes

  constructor(folder: string, free: typeof freeBytes = freeBytes) {
    this.#freeBytes = free
    this.snapshots = new Snapshots(folder)
    this.#holders = new Stored(join(folder, 'holders.json'), undefined)
  }

  get holders(): Holders | undefined {
    return this.#holders.value
  }

  requireSpace(bytes: number): void {
    if (bytes <= SMALL_BYTES) return
    makePrivateFolder(this.snapshots.folder)
    if (bytes <= this.#freeBytes(this.snapshots.folder)) return
    const message = `it needs ${Math.ceil(bytes / 2 ** 20)} MiB of free space`
    throw new GateRefusal({ refused: 'no-space', message })
  }

  record(holders: Holders): void {
    const isOlder = this.holders !== undefined && compare(holders, this.holders) < 0
    if (!isOlder && !this.#holders.set(holders)) throw new Error('cannot record the holders')
  }
}

/** Writes a file's content to a stream, at the pace of its reader. */
export async function send(content: AsyncIterable<Buffer>, lane: GateStream): Promise<void> {
  for await (const piece of content) {
    if (lane.destroyed) throw new GateRefusal({ refused: 'gone' })
    if (!lane.write(piece)) await lane.drained()
  }
}

const malformed = (): Error => new GateRefusal({ refused: 'unknown', message: 'malformed request' })

/** `standbyOf`: undefined for a role that has no state here. `onStored`: a snapshot has arrived. */
export function answerState(
  calls: Calls,
  standbyOf: (role: string) => Standby | undefined,
  onStored: () => void,
): void {
  const add = (
    kind: string,
    answer: (call: ElectedCall, standby: Standby) => Promise<void>,
  ): void =>
    calls.add(kind, {
      for: 'elected',
      answer: async (call) => {
        const standby = standbyOf(call.token.role)
        if (standby === undefined) throw new GateRefusal({ refused: 'starting' })
        await answer(call, standby)
      },
    })
  add('state', async ({ ask, lane }, standby) => {
    const holders = readHolders(ask['holders'])
    if (holders !== undefined) standby.record(holders)
    const { newest } = standby.snapshots
    lane.begin({ snapshot: newest && nameOf(newest), holders: standby.holders })
  })
  add('state-put', async ({ ask, lane }, standby) => {
    const snapshot = snapshotNamed(ask['snapshot'])
    if (snapshot === undefined || typeof ask['bytes'] !== 'number') throw malformed()
    standby.requireSpace(ask['bytes'])
    // The leader names an earlier snapshot, and how many of its bytes this one begins with.
    const [like, shared] = [snapshotNamed(ask['like']), Number(ask['shared'])]
    const has = like !== undefined && shared > 0 && standby.snapshots.bytesOf(like) >= shared
    const own = has ? [await standby.snapshots.read(like, { end: shared - 1 })] : []
    lane.begin({ has })
    await standby.snapshots.receive(snapshot, ...own, lane.iterator({ destroyOnReturn: false }))
    lane.write('stored')
    onStored()
  })
  add('state-get', async ({ ask, lane }, { snapshots }) => {
    const snapshot = snapshotNamed(ask['snapshot'])
    if (snapshot === undefined) throw malformed()
    if (snapshots.bytesOf(snapshot) > MAX_SNAPSHOT_BYTES)
      throw new GateRefusal({ refused: 'too-large', message: TOO_LARGE })
    if (!(await snapshots.isIntact(snapshot))) throw new GateRefusal({ refused: 'damaged' })
    lane.begin({})
    await send(await snapshots.read(snapshot), lane)
  })
}
