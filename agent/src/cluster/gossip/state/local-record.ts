// This node's own record, signed again whenever a field changes or a suspicion must be refuted. The
// boot counter is persisted before a record that uses it is sent.

import type { Suite } from '../../protocol/crypto/suite.ts'
import { type Address, isUnicast, MAX_ADDRESSES } from '../../protocol/encoding/address.ts'
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import type { RecordBody } from '../../protocol/record.ts'
import { isRoomFor, makeStatement, type RecordStatement } from '../../protocol/statement.ts'
import { compareRecords } from './member-table.ts'
import type { LocalFields } from './types.ts'
import { PROTOCOL } from './version.ts'

export interface SelfOptions {
  readonly clusterId: Uint8Array
  readonly nodeId: NodeId
  readonly gossipKey: Uint8Array
  /** 16 random bytes, new for each process. */
  readonly salt: Uint8Array
  /** The boot counter, already incremented and persisted. */
  readonly boot: number
  readonly localFields: LocalFields
  sign(message: Uint8Array): Uint8Array
}

/** The outcome of seeing another process's record with our id. `raised`: a higher boot counter. */
export type Contradiction = 'none' | 'raised' | 'conflict'

/** A stolen key can claim any boot counter, so half the range is reserved for later starts. */
const MAX_BOOT_RAISED = 2 ** 47

export class LocalRecord {
  readonly #options: SelfOptions
  readonly #suite: Suite
  #boot: number
  #incarnation = -1
  #status: RecordBody['status'] = 'here'
  #leftAt: number | undefined
  #addresses: readonly Address[] = []
  #localFields: LocalFields
  #record: RecordStatement
  /**
   * Salts of the processes whose boot counter we have overtaken. A second time means a conflict.
   */
  readonly #overtaken = new Set<string>()

  constructor(options: SelfOptions, suite: Suite) {
    this.#options = options
    this.#suite = suite
    this.#boot = options.boot
    this.#localFields = options.localFields
    this.#record = this.#make()
  }

  get id(): NodeId {
    return this.#options.nodeId
  }

  get record(): RecordStatement {
    return this.#record
  }

  get boot(): number {
    return this.#boot
  }

  get salt(): Uint8Array {
    return this.#options.salt
  }

  get status(): RecordBody['status'] {
    return this.#status
  }

  get localFields(): LocalFields {
    return this.#localFields
  }

  get addresses(): readonly Address[] {
    return this.#addresses
  }

  /**
   * Returns true if the record changed. When the list is truncated, its last address is retained:
   * it is the link-local one, from which peers without a routed address receive our beacons.
   */
  setAddresses(addresses: readonly Address[]): boolean {
    const places = addresses.filter(isUnicast)
    const last = places.slice(MAX_ADDRESSES - 1).at(-1)
    this.#addresses = [...places.slice(0, MAX_ADDRESSES - 1), ...(last === undefined ? [] : [last])]
    return this.#remake()
  }

  setParticulars(localFields: LocalFields): boolean {
    this.#localFields = localFields
    return this.#remake()
  }

  /** `dateS`: seconds since 1970. */
  leave(dateS: number): void {
    this.#status = 'left'
    this.#leftAt = dateS
    this.#remake()
  }

  /**
   * Refutes an accusation with a higher incarnation. Returns false if it is about an old record.
   */
  refute(boot: number, incarnation: number): boolean {
    if (this.#status !== 'here' || boot !== this.#boot) return false
    if (incarnation < this.#incarnation) return false
    this.#incarnation = incarnation
    this.#record = this.#make()
    return true
  }

  /** Handles a record with our id that this process may not have signed. */
  contradicted(other: RecordStatement): Contradiction {
    const { salt, boot, status } = other.body
    const isOurs = Buffer.compare(salt, this.#options.salt) === 0
    if (isOurs || compareRecords(other, this.#record) < 0 || this.#status === 'conflict') {
      return 'none'
    }
    const name = Buffer.from(salt).toString('hex')
    // A conflict record with our starting boot counter predates this start, so it is stale.
    const isOver = boot === this.#options.boot && boot === this.#boot
    const isSpent = boot >= MAX_BOOT_RAISED
    const isAgain = this.#overtaken.has(name) || (status === 'conflict' && !isOver) || isSpent
    this.#overtaken.add(name)
    if (!isSpent) {
      this.#boot = Math.max(this.#boot, boot) + 1
      this.#incarnation = -1
    }
    if (isAgain) this.#status = 'conflict'
    this.#record = this.#make()
    return isAgain ? 'conflict' : 'raised'
  }

  #remake(): boolean {
    const before = JSON.stringify(contents(this.#body()))
    const now = JSON.stringify(contents(this.#record.body))
    if (before === now) return false
    this.#record = this.#make()
    return true
  }

  #make(): RecordStatement {
    this.#incarnation++
    return makeStatement('record', this.#body(), this.#options, this.#suite)
  }

  /** Drops the least preferred addresses if the record would exceed its size limit. */
  #body(): RecordBody {
    const { nodeId, gossipKey, salt } = this.#options
    const body: RecordBody = {
      ...this.#localFields,
      nodeId,
      boot: this.#boot,
      incarnation: Math.max(this.#incarnation, 0),
      status: this.#status,
      protocol: PROTOCOL,
      salt,
      gossipKey,
      addresses: [...this.#addresses],
      ...(this.#leftAt === undefined ? {} : { leftAt: this.#leftAt }),
    }
    let { addresses } = body
    while (addresses.length > 0 && !isRoomFor('record', { ...body, addresses })) {
      addresses = addresses.slice(0, -1)
    }
    return { ...body, addresses }
  }
}

/** A record's mutable fields without its version, in a canonical form for comparison. */
function contents(body: Partial<RecordBody>): unknown {
  const {
    boot: _b,
    incarnation: _i,
    salt: _s,
    gossipKey: _g,
    nodeId: _n,
    protocol: _p,
    ...rest
  } = body
  return Object.entries(rest)
    .filter(([, value]) => value !== undefined)
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, value]) => [name, value instanceof Uint8Array ? [...value] : value])
}
