// The active configuration of this node. When an operator signs a newer version, its document is
// fetched from one member after another, validated and stored. The previous version stays active
// until then, and also if no valid signature remains.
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
  /** Where documents are stored. */
  readonly folder: string
  readonly cluster: string
  /** The built-in services that are on by default in this cluster. */
  readonly services?: readonly string[]
  readonly log: (line: string) => void
  readonly gate: ConfigView['gate']
  /** The newest valid configuration statement. */
  readonly signed: () => ConfigStatement | undefined
  /** A conflicting statement that is ignored in favour of `signed`. */
  readonly other: () => ConfigStatement | undefined
  /** The name of an operator. */
  readonly nameOf: (key: Uint8Array) => string
  /** Members that may have a document, in the order in which to ask them. */
  readonly others: () => readonly NodeId[]
  /** Reads a local blob; undefined if it is missing. */
  readonly read: (digest: string) => Promise<Uint8Array | undefined>
  /** Copies a member's blob into the local store; rejects if the member lacks it. */
  readonly fetchFrom: (from: NodeId, digest: string, bytes: number) => Promise<void>
  readonly keep: (digest: string, bytes: Uint8Array) => Promise<void>
}

/** The control socket's answer to `config`. */
export interface ConfigView {
  /** The active version; undefined before the first configuration. */
  readonly version: number | undefined
  /** The newest validly signed version. Its document may not have arrived yet. */
  readonly signed: number | undefined
  readonly warning: string | undefined
  /** Where to upload documents: this member's id and its gate folder. */
  readonly gate: { readonly self: NodeId; readonly folder: string }
  /** The built-in services that are on by default; left out where there are none. */
  readonly services?: readonly string[]
  /** Oldest first; the last one is active. */
  readonly documents: readonly StoredDocument[]
  /** The minimum bundle version of each role on this member. No configuration can lower it. */
  readonly floors: Readonly<Record<string, string>>
  /** Without it, the command of 1.1 refuses a sixteenth role and leaves out student numbers. */
  readonly olderNodes?: readonly []
}

/**
 * Members asked per attempt. If one member has the document and all ask three, about four have it
 * after the first attempt, and sixteen after the second.
 */
const ASKED_AT_ONCE = 3
/**
 * After this, ask the next member. A late transfer still completes, and the next attempt finds it.
 */
const FETCH_MS = 5000
const isSlow = (): Error => new Error('slow')
const RETRY_MS = 1000
const MAX_RETRY_MS = 30_000

function droppedUsers({ users = [] }: Desired, next: Desired): [uid: number, name: string][] {
  const names = new Map(next.users?.map(({ uid, name }) => [uid, name]))
  return users
    .filter(({ uid, name }) => names.get(uid) !== name)
    .map(({ uid, name }) => [uid, name])
}

export class DesiredState {
  readonly #port: DesiredPort
  readonly #callbacks: ((current: ActiveConfig) => void)[] = []
  #documents: readonly StoredDocument[]
  #current: ActiveConfig | undefined
  #withDefaults: readonly [written: Desired, effective: Desired] | undefined
  /** Why the newest version is not active. */
  #failure: string | undefined
  /** The digest of the statement whose document was last requested. */
  #sought: string | undefined
  #taking: Promise<unknown> = Promise.resolve()
  #retryMs = RETRY_MS
  #cancel: () => void = () => undefined
  #isClosed = false

  constructor(port: DesiredPort) {
    this.#port = port
    this.#documents = storedDocuments(port.folder, port.cluster)
    const last = this.#documents.at(-1)
    if (last !== undefined) this.#current = this.#understood(last)
  }

  /** Undefined before the first configuration. */
  get current(): ActiveConfig | undefined {
    return this.#current
  }

  /**
   * The active configuration with the cluster's defaults; version 0 before the first. `desired` is
   * one object for each document, while two documents may have one version.
   */
  get effective(): Pick<ActiveConfig, 'version' | 'desired'> {
    const { version = 0, desired = NOTHING_DESIRED } = this.#current ?? {}
    if (this.#withDefaults?.[0] !== desired)
      this.#withDefaults = [desired, withServices(desired, this.#port.services ?? [])]
    return { version, desired: this.#withDefaults[1] }
  }

  /** Calls back whenever a version is activated, even if its text is unchanged. */
  onChange(callback: (current: ActiveConfig) => void): void {
    this.#callbacks.push(callback)
  }

  /** Whether a blob must not be evicted: the newest or the active document, or a role's bundle. */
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

  get warning(): string | undefined {
    const signed = this.#port.signed()
    if (signed !== undefined) {
      return this.#isActive(signed) ? this.#setAside() : this.#failure
    }
    if (this.#current === undefined) return undefined
    return (
      `the operator who signed the configuration, version ${this.#current.version}, was revoked, and new ` +
      'members do not get it: apply it again with another key, see cluster-os config'
    )
  }

  /**
   * Warns of two documents with one version. Versions are sequential, so the other document's
   * signer did not know of ours.
   */
  #setAside(): string | undefined {
    const other = this.#port.other()?.body
    const isTwice = this.#documents.some(
      ({ version, digest }) => version === other?.version && digest !== other.document,
    )
    if (other === undefined || !isTwice) return undefined
    return (
      `another document was signed as version ${other.version} of the configuration too, by ` +
      `${this.#port.nameOf(other.signer)} on ${utcText(other.date)}, and is ignored; a change was not confirmed, or two ` +
      'clusters have met: members that had it still show it, see cluster-os config history'
    )
  }

  /** Starts fetching a newly signed version, if there is one. Safe to call at any time. */
  look(): void {
    const signed = this.#port.signed()
    if (this.#isClosed || signed === undefined || signed.digest === this.#sought) return
    this.#sought = signed.digest
    this.#failure = undefined
    this.#retryMs = RETRY_MS
    this.#cancel()
    void this.#seek(signed)
  }

  close(): void {
    this.#isClosed = true
    this.#cancel()
  }

  /** Retries until the document has arrived or is superseded. */
  async #seek(signed: ConfigStatement): Promise<void> {
    const bytes = await this.#document(signed)
    if (bytes !== undefined) {
      // One at a time, so that the history keeps a version that is superseded while it is written.
      const taking = this.#taking.then(() => this.#take(signed, bytes))
      this.#taking = taking
      if (await taking) return
    }
    if (!this.#isSought(signed)) return
    this.#cancel = this.#port.clock.after(this.#retryMs, () => void this.#seek(signed))
    this.#retryMs = Math.min(2 * this.#retryMs, MAX_RETRY_MS)
  }

  #isSought({ digest }: ConfigStatement): boolean {
    return !this.#isClosed && this.#sought === digest
  }

  /** Undefined if none of the members that were asked has the document. */
  async #document({ body }: ConfigStatement): Promise<Uint8Array | undefined> {
    const { document, version, bytes } = body
    const { clock, read, fetchFrom, keep, others } = this.#port
    try {
      const here = await read(document)
      if (here !== undefined) return here
      // The blob was deleted. Restore it, because other members may request it.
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

  /** Validates and activates a document. Returns false if that must be retried. */
  async #take(signed: ConfigStatement, bytes: Uint8Array): Promise<boolean> {
    if (!this.#isSought(signed) || this.#isActive(signed)) return true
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
    const dropped = this.#current && {
      dropped: droppedUsers(this.#current.desired, current.desired),
    }
    const documents = [...this.#documents, { ...kept, ...dropped }]
    try {
      this.#documents = await storeDocuments(folder, cluster, documents)
    } catch (error) {
      this.#fail(version, error)
      return false
    }
    if (this.#isClosed) return true
    this.#current = current
    this.#failure = undefined
    log(`config: activated version=${version} operator=${kept.operator}`)
    for (const callback of this.#callbacks) callback(current)
    return true
  }

  /** Parsing may fail: another release may have signed keys that this one does not know. */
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
    // Log once, not on every retry.
    if (failure !== this.#failure) this.#port.log(`config: ${failure}`)
    this.#failure = failure
  }

  #isActive({ body }: ConfigStatement): boolean {
    return body.version === this.#current?.version && body.document === this.#current.digest
  }
}
