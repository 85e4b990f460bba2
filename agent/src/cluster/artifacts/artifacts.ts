// Artifacts are large files that roles need on their nodes. This keeps the wanted ones here: it
// fetches them one at a time, serves them to other members, and removes those no longer wanted.

import { type Clock, withLimit } from '../../shared/sys/clock.ts'
import { openToRead } from '../../shared/sys/large-files.ts'
import { sizeText } from '../../shared/text/size.ts'
import type { Call, Calls } from '../gate/handlers.ts'
import { GateRefusal } from '../gate/stream.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import { chunkMap, Download, type DownloadPort } from './download.ts'
import { Pacer, SLICE_BYTES } from './pacer.ts'
import {
  ArtifactStore,
  CHUNK_BYTES,
  chunkCount,
  DiskError,
  MAX_ARTIFACT_BYTES,
  SHA256,
  type StoreOptions,
} from './store.ts'

export interface ArtifactsPort
  extends Pick<DownloadPort, 'peers' | 'sources' | 'log'>,
    Pick<StoreOptions, 'folder' | 'freeBytes'> {
  readonly clock: Clock
  readonly self: NodeId
  readonly calls: Pick<Calls, 'add'>
  readonly onChange: () => void
  readonly largeBytes?: number
  readonly pacer?: Pick<Pacer, 'rest'>
}

/** Why an artifact is not here yet. */
export interface Pending {
  readonly message: string
  /** Waiting will not help. */
  readonly isFault: boolean
}

/** The short digest by which nodes publish their artifacts. */
export const briefOfArtifact = (sha256: string): string => sha256.slice(0, 16)

const RETRY_MS = 1000
const MAX_RETRY_MS = 30_000
const COLLECT_MS = 5 * 60_000
const IDLE_TIMEOUT_MS = 60_000
/** Progress is gossiped, so it is reported in coarse steps. */
const STEP_PERCENT = 10
/** Limit on the artifacts listed in the node's details, which hold 16 KiB. */
const MAX_LISTED = 128
const MAX_FETCHING_LISTED = 32

/** A background artifact above this size, such as a data set, does not hold up the others. */
const LARGE_BYTES = 2 ** 30
const MAX_LARGE = 4

const missing = (): GateRefusal => new GateRefusal({ refused: 'missing' })
const isStill = (): Error => new GateRefusal({ refused: 'slow', message: 'the transfer stalled' })

export class Artifacts {
  readonly store: ArtifactStore
  readonly #port: ArtifactsPort & Pick<DownloadPort, 'pacer'>
  #wanted: ReadonlySet<string> = new Set()
  #needed: readonly string[] = []
  #held: ReadonlyMap<string, number>
  readonly #downloads = new Map<string, Download>()
  readonly #receiving = new Set<string>()
  readonly #failures = new Map<string, Pending>()
  #isFetching = false
  #delayMs = RETRY_MS
  #cancel: () => void = () => undefined
  #cancelCollect: () => void = () => undefined

  constructor(port: ArtifactsPort) {
    this.#port = { pacer: new Pacer(port.clock), ...port }
    this.store = new ArtifactStore({ ...this.#port, isWanted: (each) => this.#wanted.has(each) })
    this.#held = this.store.sizes()
    const answers = {
      'artifact-list': (call: Call) => this.#answerList(call),
      'artifact-map': async (call: Call) => this.#answerMap(call),
      'artifact-chunk': (call: Call) => this.#answerChunk(call),
      'artifact-add': (call: Call) => this.#answerAdd(call),
      'artifact-index': async ({ lane }: Call) => {
        lane.begin({ freeBytes: this.store.freeBytes() })
        lane.write(JSON.stringify(this.index()))
      },
    }
    for (const [kind, answer] of Object.entries(answers)) {
      port.calls.add(kind, { for: 'members', answer })
    }
    this.#collectLater()
  }

  has(sha256: string): boolean {
    return this.#held.has(sha256)
  }

  /** For `cluster-os artifact list`. */
  index(): { sha256: string; bytes?: number; isWanted: boolean; pending?: string }[] {
    return [...new Set([...this.#held.keys(), ...this.#wanted])].toSorted().map((sha256) => {
      const bytes = this.#held.get(sha256)
      const own = bytes === undefined ? { pending: this.pending(sha256).message } : { bytes }
      return { sha256, isWanted: this.#wanted.has(sha256), ...own }
    })
  }

  /** What this node publishes, so that others know whom to ask: the needed ones, then the newest. */
  published(): { artifacts?: string[]; hasMoreArtifacts?: boolean; fetching?: string[] } {
    const all = [
      ...new Set([...this.#needed.filter((each) => this.has(each)), ...this.#held.keys()]),
    ]
    const held = all.slice(0, MAX_LISTED).toSorted().map(briefOfArtifact)
    const fetching = this.#missing().slice(0, MAX_FETCHING_LISTED).map(briefOfArtifact)
    return {
      ...(held.length === 0 ? {} : { artifacts: held }),
      ...(all.length > held.length ? { hasMoreArtifacts: true } : {}),
      ...(fetching.length === 0 ? {} : { fetching }),
    }
  }

  pending(sha256: string): Pending {
    const part = this.#downloads.get(sha256)?.part
    if (part === undefined) return this.#failures.get(sha256) ?? { message: '0 %', isFault: false }
    const steps = Math.floor((100 * part.has.size) / (chunkCount(part.bytes) || 1) / STEP_PERCENT)
    return { message: `${steps * STEP_PERCENT} % of ${sizeText(part.bytes)}`, isFault: false }
  }

  /** Sets the artifacts to hold. `needed` ones are fetched before `background` ones. */
  want(needed: readonly string[], background: readonly string[] = []): void {
    const wanted = [...needed, ...background]
    const isNew = wanted.some((each) => !this.#wanted.has(each))
    this.#needed = needed
    this.#wanted = new Set(wanted)
    if (!isNew) return
    this.#delayMs = RETRY_MS
    void this.#fetchAll()
  }

  close(): void {
    this.#wanted = new Set()
    this.#cancel()
    this.#cancelCollect()
  }

  #missing(): string[] {
    return [...this.#wanted].filter((each) => !this.has(each))
  }

  #changed(): void {
    this.#held = this.store.sizes()
    this.#port.onChange()
  }

  #collectLater(): void {
    this.#cancelCollect = this.#port.clock.after(COLLECT_MS, () => {
      this.#collectLater()
      try {
        this.store.collect()
        // Somebody may have deleted one by hand.
        if (this.store.sizes().size !== this.#held.size) this.#changed()
      } catch (error) {
        this.#port.log(`artifacts: cannot remove unused files error=${String(error)}`)
      }
      void this.#fetchAll()
    })
  }

  async #fetchAll(): Promise<void> {
    if (this.#isFetching) return
    this.#isFetching = true
    this.#cancel()
    const tried = new Set<string>(this.#receiving)
    for (;;) {
      const sha256 = this.#missing().find(
        (each) => !tried.has(each) && !this.#receiving.has(each) && !this.#downloads.has(each),
      )
      if (sha256 === undefined) break
      tried.add(sha256)
      await new Promise<void>((next) => void this.#fetch(sha256, next).finally(next))
    }
    this.#isFetching = false
    if (this.#missing().length === 0) return
    this.#cancel = this.#port.clock.after(this.#delayMs, () => void this.#fetchAll())
    this.#delayMs = Math.min(1.5 * this.#delayMs, MAX_RETRY_MS)
  }

  /** `next` starts the next download while this one goes on. */
  async #fetch(sha256: string, next: () => void): Promise<void> {
    let shown = ''
    const download: Download = new Download(sha256, {
      ...this.#port,
      store: this.store,
      isWanted: (each) => this.#wanted.has(each),
      onProgress: () => {
        const isLarge = (download.part?.bytes ?? 0) > (this.#port.largeBytes ?? LARGE_BYTES)
        if (isLarge && !this.#needed.includes(sha256) && this.#downloads.size <= MAX_LARGE) next()
        const { message } = this.pending(sha256)
        if (message !== shown) this.#port.onChange()
        shown = message
      },
    })
    this.#downloads.set(sha256, download)
    try {
      await download.run()
      this.#failures.delete(sha256)
      this.#port.log(`artifacts: fetched ${sha256.slice(0, 12)} bytes=${download.part?.bytes}`)
    } catch (error) {
      const message = error instanceof Error ? error.message : String(error)
      this.#failures.set(sha256, { message, isFault: error instanceof DiskError })
    }
    this.#downloads.delete(sha256)
    this.#changed()
  }

  async #answerList({ ask, lane }: Call): Promise<void> {
    const sha256 = nameIn(ask)
    const part = this.#downloads.get(sha256)?.part
    const list = this.store.chunkList(sha256) ?? part?.list
    if (list === undefined) throw missing()
    lane.begin({ bytes: this.#held.get(sha256) ?? part?.bytes })
    lane.write(list)
  }

  #answerMap({ ask, lane }: Call): void {
    const part = this.#downloads.get(nameIn(ask))?.part
    lane.begin({ isWhole: this.has(nameIn(ask)), map: part && chunkMap(part) })
  }

  async #answerChunk({ ask, lane }: Call): Promise<void> {
    const [sha256, index] = [nameIn(ask), Number(ask['index'])]
    const isHere = this.has(sha256) || this.#downloads.get(sha256)?.part?.has.has(index) === true
    if (!isHere || !Number.isSafeInteger(index) || index < 0) throw missing()
    // The partial file may be renamed to its final name at any moment.
    const file = await openToRead(this.store.partPath(sha256))
      .catch(() => openToRead(this.store.path(sha256)))
      .catch(() => Promise.reject(missing()))
    try {
      lane.begin({})
      for (let at = 0; at < CHUNK_BYTES && !lane.destroyed; at += SLICE_BYTES) {
        const position = index * CHUNK_BYTES + at
        const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(SLICE_BYTES), { position })
        if (bytesRead === 0) return
        const sent = new Promise((resolve) => lane.write(buffer.subarray(0, bytesRead), resolve))
        await withLimit(this.#port.clock, sent, IDLE_TIMEOUT_MS, isStill)
        await this.#port.pacer.rest()
      }
    } finally {
      await file.close()
    }
  }

  /** From `cluster-os artifact add` on this node only, so that no member fills another's disk. */
  async #answerAdd({ from, ask, lane }: Call): Promise<void> {
    const [sha256, bytes] = [nameIn(ask), Number(ask['bytes'])]
    if (from !== this.#port.self) throw new GateRefusal({ refused: 'rights' })
    if (!(Number.isSafeInteger(bytes) && bytes >= 0 && bytes <= MAX_ARTIFACT_BYTES)) {
      const message = `an artifact has at most ${sizeText(MAX_ARTIFACT_BYTES)}`
      throw new GateRefusal({ refused: 'size', message })
    }
    if (this.has(sha256)) return lane.begin({ isHere: true })
    if (this.#receiving.has(sha256) || this.#downloads.get(sha256)?.part !== undefined) {
      throw new GateRefusal({ refused: 'busy', message: 'it is already on its way to this node' })
    }
    this.#receiving.add(sha256)
    try {
      await this.#receive(sha256, bytes, lane)
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
      throw new GateRefusal({ refused: 'full', message: error.message })
    } finally {
      this.#receiving.delete(sha256)
      this.#changed()
    }
  }

  async #receive(sha256: string, bytes: number, lane: Call['lane']): Promise<void> {
    const file = await this.store.openPart(sha256)
    try {
      this.store.makeRoom(bytes)
      lane.begin({ isHere: false })
      let position = 0
      for await (const piece of lane.iterator({
        destroyOnReturn: false,
      }) as AsyncIterable<Buffer>) {
        if (position + piece.length > bytes) break
        await this.store.write(file, piece, position)
        if ((position % SLICE_BYTES) + piece.length >= SLICE_BYTES) await this.#port.pacer.rest()
        position += piece.length
      }
      if (await this.store.finish(sha256, file, bytes)) return
      throw new GateRefusal({ refused: 'digest', message: 'the file changed while it was read' })
    } finally {
      await file.close()
    }
  }
}

function nameIn(ask: Call['ask']): string {
  const { sha256 } = ask
  if (typeof sha256 === 'string' && SHA256.test(sha256)) return sha256
  throw new GateRefusal({ refused: 'unknown', message: 'that is not a SHA-256' })
}
