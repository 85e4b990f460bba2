// The desired state that is in force on this node. When an operator has signed a newer one its
// document is fetched from members, one after the other, looked at and kept; until then, and where
// nothing counts any more, what was in force stays so. Not here: who may sign one (identity/), how
// blobs travel (gate/), and what is done about it.
import { createHash } from 'node:crypto'
import { isDiskFull } from '../../shared/errors.ts'
import { type Clock, withLimit } from '../../shared/sys/clock.ts'
import { utcText } from '../identity/dates.ts'
import { type NodeId, nodeIdOf } from '../protocol/encoding/node-id.ts'
import type { ConfigStatement } from '../protocol/statement.ts'
import { type Desired, NOTHING_DESIRED, parseDesired, withServices } from './document.ts'
import { type StoredDocument, storeDocuments, storedDocuments } from './history.ts'

export interface ActiveConfig {
  readonly version: number
  /** SHA-256 of the text. */
  readonly digest: string
  /** When it was signed, in seconds since 1970. */
  readonly date: number
  readonly text: string
  readonly desired: Desired
}

export interface DesiredPort {
  readonly clock: Clock
  /** Where documents are kept. */
  readonly folder: string
  readonly cluster: string
  /** The built-in services that are on by default in this cluster. */
  readonly services?: readonly string[]
  readonly log: (line: string) => void
  readonly gate: ConfigView['gate']
  /** The newest that counts. */
  readonly signed: () => ConfigStatement | undefined
  /** One that was signed as well and does not count beside it. */
  readonly other: () => ConfigStatement | undefined
  /** The name of an operator. */
  readonly nameOf: (key: Uint8Array) => string
  /** Members that may have a document, in the order in which to ask them. */
  readonly others: () => readonly NodeId[]
  /** A blob that is here; undefined where it is not. */
  readonly read: (digest: string) => Promise<Uint8Array | undefined>
  /** Has a blob put among ours, from a member; fails where the member has it not. */
  readonly fetchFrom: (from: NodeId, digest: string, bytes: number) => Promise<void>
  readonly keep: (digest: string, bytes: Uint8Array) => Promise<void>
}

/** What the control socket tells. */
export interface ConfigView {
  /** Undefined while nobody has configured anything. */
  readonly version: number | undefined
  /** The newest that counts; its document may be on its way. */
  readonly signed: number | undefined
  readonly warning: string | undefined
  /** Where documents are handed in: the member, and the folder of its gate. */
  readonly gate: { readonly self: NodeId; readonly folder: string }
  /** The built-in services that are on by default; left out where there are none. */
  readonly services?: readonly string[]
  /** The last one is in force. */
  readonly documents: readonly StoredDocument[]
  /** By role, below which version this member activates no bundle, whatever documents say. */
  readonly floors: Readonly<Record<string, string>>
}

/**
 * Members asked before the next pause. Where one has it and all ask three, four have it after the
 * first round, sixteen after the second.
 */
const ASKED_AT_ONCE = 3
/** Another may have it sooner; what comes later is there at the next look. */
const FETCH_MS = 5000
const isSlow = (): Error => new Error('slow')
const AGAIN_MS = 1000
const AGAIN_MOST_MS = 30_000

export class DesiredState {
  readonly #port: DesiredPort
  readonly #callbacks: ((current: ActiveConfig) => void)[] = []
  #documents: readonly StoredDocument[]
  #current: ActiveConfig | undefined
  /** Of the newest, why it is not in force. */
  #failure: string | undefined
  /** The newest when it was last looked for. */
  #sought: string | undefined
  #againMs = AGAIN_MS
  #cancel: () => void = () => undefined
  #isClosed = false

  constructor(port: DesiredPort) {
    this.#port = port
    this.#documents = storedDocuments(port.folder, port.cluster)
    const last = this.#documents.at(-1)
    if (last !== undefined) this.#current = this.#understood(last)
  }

  /** Undefined while nobody has configured anything. */
  get current(): ActiveConfig | undefined {
    return this.#current
  }

  /** The active configuration with the cluster's defaults; version 0 before the first. */
  get effective(): Pick<ActiveConfig, 'version' | 'desired'> {
    const { version = 0, desired = NOTHING_DESIRED } = this.#current ?? {}
    return { version, desired: withServices(desired, this.#port.services ?? []) }
  }

  /** Calls back whenever another document, or the same of another version, is in force. */
  onChange(callback: (current: ActiveConfig) => void): void {
    this.#callbacks.push(callback)
  }

  /** Of a blob: a document that others ask for, or a bundle of a role. */
  isNeeded(digest: string): boolean {
    if (digest === this.#port.signed()?.body.document) return true
    const { desired } = this.effective
    if (digest === this.#current?.digest) return true
    return [...desired.roles.values()].some(({ bundle }) => bundle === digest)
  }

  view(): Omit<ConfigView, 'floors'> {
    const { services = [] } = this.#port
    return {
      ...(services.length === 0 ? {} : { services }),
      version: this.#current?.version,
      signed: this.#port.signed()?.body.version,
      warning: this.warning,
      gate: this.#port.gate,
      documents: this.#documents,
    }
  }

  /** What a person should know. */
  get warning(): string | undefined {
    const signed = this.#port.signed()
    if (signed !== undefined) {
      return this.#isInForce(signed) ? this.#setAside() : this.#failure
    }
    if (this.#current === undefined) return undefined
    return (
      `the operator who signed the configuration, version ${this.#current.version}, was revoked, and new ` +
      'members do not get it: apply it again with another key, see cluster-os config'
    )
  }

  /**
   * Versions are given one after the other, so that only who did not know of ours has one twice.
   */
  #setAside(): string | undefined {
    const other = this.#port.other()?.body
    const isTwice = this.#documents.some(
      ({ version, digest }) => version === other?.version && digest !== other.document,
    )
    if (other === undefined || !isTwice) return undefined
    return (
      `another document was signed as version ${other.version} of the configuration too, by ` +
      `${this.#port.nameOf(other.signer)} on ${utcText(other.date)}, and is ignored; this happens when two ` +
      'clusters meet: members that had it still show it, see cluster-os config history'
    )
  }

  /** What members have signed may be another; called as often as one likes. */
  look(): void {
    const signed = this.#port.signed()
    if (this.#isClosed || signed === undefined || signed.digest === this.#sought) return
    this.#sought = signed.digest
    this.#failure = undefined
    this.#againMs = AGAIN_MS
    this.#cancel()
    void this.#seek(signed)
  }

  close(): void {
    this.#isClosed = true
    this.#cancel()
  }

  /** Until it is here, or another is wanted. */
  async #seek(signed: ConfigStatement): Promise<void> {
    const bytes = await this.#document(signed)
    if (this.#isClosed || this.#sought !== signed.digest) return
    if (bytes !== undefined && this.#take(signed, bytes)) return
    this.#cancel = this.#port.clock.after(this.#againMs, () => void this.#seek(signed))
    this.#againMs = Math.min(2 * this.#againMs, AGAIN_MOST_MS)
  }

  /** Undefined while no member has it that was asked. */
  async #document({ body }: ConfigStatement): Promise<Uint8Array | undefined> {
    const { document, version, bytes } = body
    const { clock, read, fetchFrom, keep, others } = this.#port
    try {
      const here = await read(document)
      if (here !== undefined) return here
      // Somebody has cleared the blobs, and others may want it from us.
      if (document === this.#current?.digest) {
        const own = Buffer.from(this.#current.text)
        await keep(document, own)
        return own
      }
    } catch (error) {
      this.#fail(version, error)
    }
    for (const id of others().slice(0, ASKED_AT_ONCE)) {
      try {
        await withLimit(clock, fetchFrom(id, document, bytes), FETCH_MS, isSlow)
        return await read(document)
      } catch (error) {
        // The next one may have it.
        const isFull = isDiskFull(error) || (error as { reason?: unknown }).reason === 'full'
        if (isFull) this.#fail(version, 'the disk is full')
      }
    }
    this.#failure ??= `could not fetch configuration version ${version} from any member`
    return undefined
  }

  /** False when it is to be tried again. */
  #take(signed: ConfigStatement, bytes: Uint8Array): boolean {
    if (this.#isInForce(signed)) return true
    const { version, document: digest, date, signer } = signed.body
    const text = Buffer.from(bytes).toString('utf8')
    if (createHash('sha256').update(text).digest('hex') !== digest) {
      this.#fail(version, 'its document is not what was signed')
      return true
    }
    const kept: StoredDocument = {
      version,
      digest,
      date,
      operator: this.#port.nameOf(signer),
      key: nodeIdOf(signer),
      text,
    }
    const current = this.#understood(kept)
    if (current === undefined) return true
    const { folder, cluster, log } = this.#port
    try {
      this.#documents = storeDocuments(folder, cluster, [...this.#documents, kept])
    } catch (error) {
      this.#fail(version, error)
      return false
    }
    this.#current = current
    this.#failure = undefined
    log(`config: activated version=${version} operator=${kept.operator}`)
    for (const callback of this.#callbacks) callback(current)
    return true
  }

  /** Another version of this program may have signed what this one does not know. */
  #understood({ version, digest, date, text }: StoredDocument): ActiveConfig | undefined {
    try {
      return { version, digest, date, text, desired: parseDesired(text, `version ${version}`) }
    } catch (error) {
      this.#fail(version, error)
      return undefined
    }
  }

  #fail(version: number, error: unknown): void {
    const reason = error instanceof Error ? error.message : String(error)
    const failure = `configuration version ${version} cannot be activated here: ${reason}`
    // It is tried again and again.
    if (failure !== this.#failure) this.#port.log(`config: ${failure}`)
    this.#failure = failure
  }

  #isInForce({ body }: ConfigStatement): boolean {
    return body.version === this.#current?.version && body.document === this.#current.digest
  }
}
