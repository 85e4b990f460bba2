// Fetches members' details, which are too large for a record. A record gives their digest, and they
// are fetched from their owner in chunks. One request is outstanding at a time, so that joining
// nodes do not flood a member.

import type { Suite } from '../../protocol/crypto/suite.ts'
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import { type BlobPartMessage, MAX_BLOB_PART_BYTES } from '../../protocol/message.ts'
import { type BlobRef, MAX_DETAILS_BYTES } from '../../protocol/record.ts'
import { isHere, type Member, type MemberTable } from '../state/member-table.ts'
import type { Runtime } from '../state/runtime.ts'
import type { ReplyBudget } from './reply-budget.ts'

/** Multiplied by the slowness, because a repeated request adds to an overloaded member's queue. */
const TRY_MS = 500
const MAX_TRIES = 5
/**
 * A blob's deadline allows MAX_TRIES attempts plus this many per chunk. At 25 % loss a chunk needs
 * 1.8. A deliberately slow member can block the queue for at most 37 tries.
 */
const TRIES_OF_PART = 2
/** The delay before a failed fetch is retried. */
const RETRY_MS = 30_000

interface Fetching {
  readonly member: Member
  readonly digest: string
  readonly size: number
  readonly parts: Uint8Array[]
  readonly untilMs: number
  offset: number
  tries: number
}

export class DetailsFetcher {
  readonly #runtime: Runtime
  readonly #answers: ReplyBudget
  readonly #memberTable: MemberTable
  readonly #onBlob: (id: NodeId) => void
  readonly #slowness: () => number
  /** The latest details of each member, including this node. */
  readonly #held = new Map<NodeId, { digest: string; bytes: Uint8Array }>()
  readonly #wanted = new Set<NodeId>()
  #fetching: Fetching | undefined

  constructor(
    runtime: Runtime,
    answers: ReplyBudget,
    memberTable: MemberTable,
    onBlob: (id: NodeId) => void,
    slowness: () => number,
  ) {
    this.#slowness = slowness
    this.#runtime = runtime
    this.#answers = answers
    this.#memberTable = memberTable
    this.#onBlob = onBlob
  }

  /** Stores our own details, and returns the reference to put in our record. */
  setOwn(self: NodeId, bytes: Uint8Array): BlobRef {
    if (bytes.length > MAX_DETAILS_BYTES) throw new Error(`a blob has ${bytes.length} bytes`)
    const digest = blobDigest(bytes, this.#runtime.suite)
    this.#held.set(self, { digest, bytes })
    return { digest, size: bytes.length }
  }

  /** The details that the member's record refers to, if they have been fetched. */
  of(member: Member): Uint8Array | undefined {
    const held = this.#held.get(member.id)
    return held?.digest === member.record.body.details?.digest ? held?.bytes : undefined
  }

  /** Like `of`, but returns the previous details while new ones are being fetched. */
  latestOf(member: Member): Uint8Array | undefined {
    return member.record.body.details === undefined ? undefined : this.#held.get(member.id)?.bytes
  }

  /** Queues a fetch if the member's record refers to details that we lack. */
  noticed(member: Member): void {
    const { details } = member.record.body
    if (member.isSelf || details === undefined) return
    if (this.#held.get(member.id)?.digest !== details.digest) this.#wanted.add(member.id)
    // Abort an outdated fetch: the member no longer serves it, and it would block the queue.
    const fetching = this.#fetching
    if (fetching?.member === member && fetching.digest !== details.digest) this.#end(fetching)
    else this.#next()
  }

  /** Reuses another member's details with the same digest, as identical machines may have. */
  #takeFromOther(id: NodeId, wanted: string): boolean {
    const same = [...this.#held.values()].find(({ digest }) => digest === wanted)
    if (same === undefined) return false
    this.#held.set(id, same)
    return true
  }

  forget(id: NodeId): void {
    this.#held.delete(id)
    this.#wanted.delete(id)
  }

  /** Serves one chunk. */
  get(from: Member, digest: string, offset: number): void {
    for (const held of this.#held.values()) {
      if (held.digest !== digest || offset >= Math.max(held.bytes.length, 1)) continue
      const bytes = held.bytes.subarray(offset, offset + MAX_BLOB_PART_BYTES)
      this.#answers.give(from, () => [[{ type: 'blob-part', digest, offset, bytes }]])
      return
    }
  }

  part(from: Member, { digest, offset, bytes }: BlobPartMessage): void {
    const fetching = this.#fetching
    if (fetching?.member !== from || fetching.digest !== digest) return
    if (fetching.offset !== offset) return
    // Require full chunks, or a member could block the queue by sending one byte at a time.
    const wanted = Math.min(MAX_BLOB_PART_BYTES, fetching.size - offset)
    if (bytes.length !== wanted) return this.#runtime.ignore('malformed')
    fetching.parts.push(bytes)
    fetching.offset += bytes.length
    fetching.tries = 0
    if (fetching.offset < fetching.size) this.#ask(fetching)
    else this.#complete(fetching)
  }

  #next(): void {
    if (this.#fetching !== undefined) return
    for (const id of this.#wanted) {
      const member = this.#memberTable.get(id)
      const details = member?.record.body.details
      this.#wanted.delete(id)
      if (member === undefined || details === undefined || !isHere(member)) continue
      if (this.#takeFromOther(id, details.digest)) continue
      const maxTries = MAX_TRIES + TRIES_OF_PART * Math.ceil(details.size / MAX_BLOB_PART_BYTES)
      const untilMs = this.#runtime.moment.nowMs + maxTries * TRY_MS * this.#slowness()
      this.#fetching = { member, ...details, parts: [], untilMs, offset: 0, tries: 0 }
      this.#ask(this.#fetching)
      return
    }
  }

  #ask(fetching: Fetching): void {
    const { member, digest, offset, tries } = fetching
    const { timers, moment } = this.#runtime
    if (tries >= MAX_TRIES || moment.nowMs >= fetching.untilMs) {
      this.#end(fetching)
      const atMs = moment.nowMs + RETRY_MS
      timers.set(`blob ${member.id}`, atMs, () => this.noticed(member))
      return
    }
    fetching.tries++
    this.#runtime.tell(member, [{ type: 'blob-get', digest, offset }], tries)
    timers.set('blob', moment.nowMs + TRY_MS * this.#slowness(), () => this.#ask(fetching))
  }

  #complete(fetching: Fetching): void {
    const { member, digest, parts } = fetching
    const bytes = new Uint8Array(Buffer.concat(parts))
    if (blobDigest(bytes, this.#runtime.suite) === digest) {
      this.#held.set(member.id, { digest, bytes })
      this.#onBlob(member.id)
    } else this.#runtime.ignore('signature')
    this.#end(fetching)
  }

  #end(fetching: Fetching): void {
    if (this.#fetching === fetching) this.#fetching = undefined
    this.#runtime.timers.cancel('blob')
    this.#next()
  }
}

/** The first 16 bytes of the digest, in hexadecimal digits. */
function blobDigest(bytes: Uint8Array, suite: Suite): string {
  return Buffer.from(suite.digest(bytes)).toString('hex', 0, 16)
}
