// The member table: each member's newest record and state, and the checksums by which tables are
// compared. Merging is a lattice join, so order and repetition do not matter.

import type { Suite } from '../../protocol/crypto/suite.ts'
import { type Address, isAmong } from '../../protocol/encoding/address.ts'
import { type NodeId, type ShortId, shortOf } from '../../protocol/encoding/node-id.ts'
import type { RecordStatement } from '../../protocol/statement.ts'
import { Checksums, type Part } from './checksums.ts'
import { MAX_MEMBERS } from './config.ts'

/** The state on which all members converge. Checksums encode `dead` as 1 and `quarantined` as 2. */
type AgreedState = 'good' | 'dead' | 'quarantined'
const AGREED_STATES: readonly AgreedState[] = ['good', 'dead', 'quarantined']

export interface Member {
  readonly id: NodeId
  readonly short: ShortId
  /** The first 32 bits of its id. */
  readonly point: number
  readonly isSelf: boolean
  record: RecordStatement
  agreed: AgreedState
  /** This member's contribution to the view checksum. */
  part: Part
  /** Where its last datagram came from; it wins over addresses of the record. */
  via: Address | undefined
  /** The addresses of another process with this id: the previous one, or a cloned machine's. */
  before: readonly Address[]
  /** The boot in which it was last reported for signing two records with the same version. */
  equivocalBoot: number | undefined
  /** Declared dead by this node alone, without a second accuser. */
  isLocallyDead: boolean
  diedAtMs: number | undefined
  /** When its first record arrived. */
  metMs: number | undefined
  /** When we last received a datagram from it, or a newer record of it. */
  heardMs: number | undefined
}

export type Merge = 'new' | 'newer' | 'same' | 'older' | 'bound'

export class MemberTable {
  readonly sums = new Checksums()
  readonly #suite: Suite
  readonly #self: NodeId
  readonly #members = new Map<NodeId, Member>()
  readonly #byShort = new Map<ShortId, Member>()
  /** The targets of probes and broadcasts. An array, because it is sampled constantly. */
  #living: Member[] = []

  constructor(self: NodeId, suite: Suite) {
    this.#self = self
    this.#suite = suite
  }

  get size(): number {
    return this.#members.size
  }

  get(id: NodeId): Member | undefined {
    return this.#members.get(id)
  }

  byShort(short: ShortId): Member | undefined {
    return this.#byShort.get(short)
  }

  all(): Iterable<Member> {
    return this.#members.values()
  }

  /** The alive and suspect members, excluding this node. */
  living(): readonly Member[] {
    return this.#living
  }

  /** The number of live members including this node: the N in all formulas. */
  count(): number {
    return this.#living.length + 1
  }

  /** Stores a record if it is newer than the stored one. */
  merge(record: RecordStatement): { readonly merge: Merge; readonly member?: Member } {
    const held = this.#members.get(record.body.nodeId)
    if (held === undefined) return this.#add(record)
    const order = compareRecords(record, held.record)
    if (order === 0) return { merge: 'same', member: held }
    const other = order < 0 ? record.body : held.record.body
    const isProcess = Buffer.compare(record.body.salt, held.record.body.salt) === 0
    if (!isProcess) held.before = other.addresses
    if (order < 0) return { merge: 'older', member: held }
    if (held.via !== undefined && !isAmong(held.via, record.body.addresses)) held.via = undefined
    held.record = record
    this.#refresh(held, held.agreed === 'dead' ? 'good' : held.agreed)
    return { merge: 'newer', member: held }
  }

  setAgreed(member: Member, agreed: AgreedState): void {
    if (member.agreed !== agreed) this.#refresh(member, agreed)
  }

  /** Marks a member dead locally, without the cluster's agreement. */
  setLoneDead(member: Member, isDead: boolean): void {
    if (member.isLocallyDead === isDead) return
    member.isLocallyDead = isDead
    this.#placeLiving(member)
  }

  forget(member: Member): void {
    this.sums.remove(member.short, member.part)
    this.#members.delete(member.id)
    this.#byShort.delete(member.short)
    this.#living = this.#living.filter((other) => other !== member)
  }

  #add(record: RecordStatement): { merge: Merge; member?: Member } {
    const id = record.body.nodeId
    const short = shortOf(id)
    if (this.#members.size >= MAX_MEMBERS || this.#byShort.has(short)) return { merge: 'bound' }
    const agreed = record.body.status === 'conflict' ? 'quarantined' : 'good'
    const part = this.#partOf(record, agreed)
    const member: Member = {
      id,
      short,
      point: pointOf(short),
      isSelf: id === this.#self,
      record,
      agreed,
      part,
      via: undefined,
      before: [],
      equivocalBoot: undefined,
      isLocallyDead: false,
      diedAtMs: undefined,
      metMs: undefined,
      heardMs: undefined,
    }
    this.#members.set(id, member)
    this.#byShort.set(short, member)
    this.sums.add(short, part)
    this.#placeLiving(member)
    return { merge: 'new', member }
  }

  #refresh(member: Member, agreed: AgreedState): void {
    this.sums.remove(member.short, member.part)
    member.agreed = agreed
    member.part = this.#partOf(member.record, agreed)
    if (agreed === 'good') member.isLocallyDead = false
    this.sums.add(member.short, member.part)
    this.#placeLiving(member)
  }

  #placeLiving(member: Member): void {
    const isLiving = isHere(member) && !member.isSelf
    const at = this.#living.indexOf(member)
    if (isLiving && at < 0) this.#living = [...this.#living, member]
    if (!isLiving && at >= 0) this.#living = this.#living.filter((other) => other !== member)
  }

  #partOf(record: RecordStatement, agreed: AgreedState): Part {
    const state = Buffer.from([AGREED_STATES.indexOf(agreed)])
    const digest = Buffer.from(record.digest, 'hex')
    return this.#suite.digest(Buffer.concat([MEMBER, digest, state])).subarray(0, 8)
  }
}

const MEMBER = Buffer.from('member')

/** The first 32 bits of an id, from which all members compute the same distances. */
export function pointOf(short: ShortId): number {
  return Number.parseInt(short.slice(0, 8), 16)
}

/** Whether the member is alive or suspect. */
export function isHere(member: Member): boolean {
  return member.agreed === 'good' && !member.isLocallyDead && member.record.body.status === 'here'
}

/** Positive when `a` is newer. Two records of one boot and incarnation: the lower digest wins. */
export function compareRecords(a: RecordStatement, b: RecordStatement): number {
  if (a.body.boot !== b.body.boot) return a.body.boot - b.body.boot
  if (a.body.incarnation !== b.body.incarnation) return a.body.incarnation - b.body.incarnation
  if (a.digest === b.digest) return 0
  return a.digest < b.digest ? 1 : -1
}

/** During an identity conflict, the addresses of the other machine. */
export function twinAddresses({ record, before }: Member): readonly Address[] {
  if (record.body.status !== 'conflict') return []
  return before.filter((address) => !isAmong(address, record.body.addresses))
}

/** Whether two different records have the same version. */
export function isEquivocal(a: RecordStatement, b: RecordStatement): boolean {
  const isSameVersion = a.body.boot === b.body.boot && a.body.incarnation === b.body.incarnation
  return isSameVersion && a.digest !== b.digest
}

/** The address for attempt `turn`. Cycles through the last source address, then the record's. */
export function addressOf(member: Member, turn: number): Address | undefined {
  const { addresses } = member.record.body
  const places = member.via === undefined ? addresses : [member.via, ...addresses]
  return places[turn % places.length]
}
