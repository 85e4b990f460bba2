// Fetches one artifact in chunks from several nodes. Chunks come in random order, and from nodes
// that are still fetching where they have them, so that the first holder sends little more than one
// copy. Memory: one buffer for each parallel stream.
import { createHash } from 'node:crypto'
import { type Clock, pause, withLimit } from '../../shared/sys/clock.ts'
import { randomBelow } from '../../shared/sys/random.ts'
import type { Peers } from '../gate/client.ts'
import type { Head } from '../gate/stream.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import { hashPaced, type Pacer } from './pacer.ts'
import {
  type ArtifactStore,
  CHUNK_BYTES,
  chunkCount,
  chunkLength,
  DIGEST_BYTES,
  MAX_ARTIFACT_BYTES,
  type OpenFile,
  readChunk,
} from './store.ts'

export interface Source {
  readonly id: NodeId
  readonly name: string
  /** It has all of the artifact; the others are fetching it. */
  readonly isWhole: boolean
}

export interface DownloadPort {
  readonly clock: Clock
  readonly peers: Pick<Peers, 'ask'>
  readonly store: ArtifactStore
  readonly pacer: Pick<Pacer, 'rest'>
  readonly sources: (sha256: string) => readonly Source[]
  readonly isWanted: (sha256: string) => boolean
  readonly log: (line: string) => void
  readonly onProgress: () => void
}

/** A partial download, whose chunks can already be served to other nodes. */
export interface Part {
  readonly bytes: number
  readonly list: Buffer
  readonly has: Set<number>
}

const LANES = 2
/** Each source costs an SSH connection. */
const MAX_SOURCES = 6
/** Timeout for one answer: enough for a chunk at about 0.5 Mbit/s. */
const ANSWER_MS = 60_000
const MAP_MS = 5000
const TAKEN_MS = 100

export function chunkMap({ bytes, has }: Part): string {
  const bits = Buffer.alloc(Math.ceil(chunkCount(bytes) / 8))
  for (const index of has) bits[index >> 3] = (bits[index >> 3] ?? 0) | (1 << (index & 7))
  return bits.toString('base64')
}

const oneOf = <T>(items: readonly T[]): T | undefined => items[randomBelow(items.length)]
const reasonOf = (error: unknown): string =>
  error instanceof Error ? error.message : String(error)

export class Download {
  part: Part | undefined
  readonly #port: DownloadPort
  readonly #sha256: string
  /** Sources that have failed in this attempt, with the reason. */
  readonly #failed = new Map<NodeId, string>()
  /** `ID INDEX` of chunks that were corrupt at a source. */
  readonly #corrupt = new Set<string>()
  readonly #taken = new Set<number>()
  readonly #ranks = new Map<NodeId, number>()

  constructor(sha256: string, port: DownloadPort) {
    this.#sha256 = sha256
    this.#port = port
  }

  /** Makes one attempt, and throws if it gets stuck. The next attempt reuses the fetched chunks. */
  async run(): Promise<void> {
    const { store } = this.#port
    const part = await this.#describe()
    const file = await store.openPart(this.#sha256)
    try {
      await this.#resume(part, file)
      store.makeRoom(Math.max(0, part.bytes - part.has.size * CHUNK_BYTES))
      this.part = part
      this.#port.onProgress()
      const lanes = Array.from({ length: LANES }, () => this.#lane(part, file))
      const ended = await Promise.allSettled(lanes)
      for (const end of ended) if (end.status === 'rejected') throw end.reason
      if (await store.finish(this.#sha256, file, part.bytes)) return
      throw new Error('what arrived has a different SHA-256')
    } finally {
      await file.close()
    }
  }

  /** A small, stable, random subset of the sources: up to half complete, up to half partial. */
  #sources(): Source[] {
    const all = this.#port.sources(this.#sha256).filter(({ id }) => !this.#failed.has(id))
    for (const { id } of all) if (!this.#ranks.has(id)) this.#ranks.set(id, randomBelow(2 ** 30))
    const rank = ({ id }: Source): number => this.#ranks.get(id) ?? 0
    const some = (isWhole: boolean): Source[] =>
      all
        .filter((each) => each.isWhole === isWhole)
        .toSorted((a, b) => rank(a) - rank(b))
        .slice(0, MAX_SOURCES / 2)
    return [...some(true), ...some(false)]
  }

  #stuck(): Error {
    const [reason = 'no node that is up has it'] = this.#failed.values()
    return new Error(reason)
  }

  /** The size and the chunk list. A wrong list is noticed at the end, by the whole SHA-256. */
  async #describe(): Promise<Part> {
    for (let [source] = this.#sources(); source !== undefined; [source] = this.#sources()) {
      try {
        const room = Buffer.allocUnsafe(chunkCount(MAX_ARTIFACT_BYTES) * DIGEST_BYTES)
        const { head, body } = await this.#ask(source, { kind: 'artifact-list' }, room)
        const bytes = Number(head['bytes'])
        const isSize = Number.isSafeInteger(bytes) && bytes >= 0
        if (isSize && body.length === chunkCount(bytes) * DIGEST_BYTES) {
          return { bytes, list: Buffer.from(body), has: new Set() }
        }
        throw new Error('its chunk list is damaged')
      } catch (error) {
        this.#failed.set(source.id, `${source.name}: ${reasonOf(error)}`)
      }
    }
    throw this.#stuck()
  }

  async #resume(part: Part, file: OpenFile): Promise<void> {
    const buffer = Buffer.allocUnsafe(CHUNK_BYTES)
    const { size } = await file.stat()
    for (let index = 0; index < chunkCount(Math.min(size, part.bytes)); index++) {
      const chunk = await readChunk(file, index, buffer)
      if (await this.#isIntact(part, index, chunk)) part.has.add(index)
    }
    if (part.has.size === 0) return
    this.#port.log(`artifacts: resuming ${this.#sha256.slice(0, 12)} chunks=${part.has.size}`)
  }

  async #lane(part: Part, file: OpenFile): Promise<void> {
    const buffer = Buffer.allocUnsafe(CHUNK_BYTES)
    while (part.has.size < chunkCount(part.bytes)) {
      if (!this.#port.isWanted(this.#sha256)) throw new Error('it is no longer needed')
      const next = await this.#next(part)
      if (next === undefined) {
        if (part.has.size === chunkCount(part.bytes)) return
        if (this.#taken.size === 0) throw this.#stuck()
        await pause(this.#port.clock, TAKEN_MS)
        continue
      }
      try {
        await this.#fetch(next.source, next.index, part, file, buffer)
      } finally {
        this.#taken.delete(next.index)
      }
    }
  }

  async #next(part: Part): Promise<{ source: Source; index: number } | undefined> {
    const sources = this.#sources()
    const maps = await Promise.all(sources.map((each) => this.#mapOf(each)))
    const missing = Array.from({ length: chunkCount(part.bytes) }, (_, index) => index).filter(
      (index) => !part.has.has(index) && !this.#taken.has(index),
    )
    const offers = sources.flatMap((source, at) => {
      const isGood = (index: number): boolean => !this.#corrupt.has(`${source.id} ${index}`)
      const index = oneOf(missing.filter((each) => maps[at]?.(each) && isGood(each)))
      return index === undefined ? [] : [{ source, index }]
    })
    const next = oneOf(offers.filter(({ source }) => !source.isWhole)) ?? oneOf(offers)
    if (next !== undefined) this.#taken.add(next.index)
    // A source outside the current subset may have an intact copy of the corrupt chunk.
    else if (this.#taken.size === 0 && this.#dropCorrupt(sources)) return this.#next(part)
    return next
  }

  #dropCorrupt(sources: readonly Source[]): boolean {
    const bad = sources.filter(({ id }) => [...this.#corrupt].some((key) => key.startsWith(id)))
    for (const { id, name } of bad) this.#failed.set(id, `${name}: its copy is corrupt`)
    return bad.length > 0
  }

  async #mapOf(source: Source): Promise<(index: number) => boolean> {
    if (source.isWhole) return () => true
    const asking = this.#ask(source, { kind: 'artifact-map' }, Buffer.alloc(0), MAP_MS)
    const head: Head = (await asking.catch(() => undefined))?.head ?? {}
    const bits = Buffer.from(typeof head['map'] === 'string' ? head['map'] : '', 'base64')
    return (index) => head['isWhole'] === true || ((bits[index >> 3] ?? 0) & (1 << (index & 7))) > 0
  }

  async #fetch(source: Source, index: number, part: Part, file: OpenFile, buffer: Buffer) {
    let chunk: Buffer
    try {
      chunk = (await this.#ask(source, { kind: 'artifact-chunk', index }, buffer)).body
    } catch (error) {
      return void this.#failed.set(source.id, `${source.name}: ${reasonOf(error)}`)
    }
    if (!(await this.#isIntact(part, index, chunk))) {
      this.#corrupt.add(`${source.id} ${index}`)
      const what = `${this.#sha256.slice(0, 12)} chunk=${index} from=${source.name}`
      return this.#port.log(`artifacts: rejected a corrupt chunk of ${what}`)
    }
    await this.#port.store.write(file, chunk, index * CHUNK_BYTES)
    part.has.add(index)
    this.#port.onProgress()
  }

  async #isIntact({ bytes, list }: Part, index: number, chunk: Buffer): Promise<boolean> {
    if (chunk.length !== chunkLength(bytes, index)) return false
    const hash = createHash('sha256')
    await hashPaced(this.#port.pacer, chunk, hash)
    return hash.digest().equals(list.subarray(index * DIGEST_BYTES, (index + 1) * DIGEST_BYTES))
  }

  /** The answer's body must fit into `room`. */
  async #ask({ id }: Source, ask: Head, room: Buffer, limitMs = ANSWER_MS) {
    const { peers, clock } = this.#port
    const asking = peers.ask(id, { ...ask, sha256: this.#sha256 })
    const read = async (): Promise<{ head: Head; body: Buffer }> => {
      const { head, lane } = await asking
      lane.end()
      let length = 0
      for await (const piece of lane as AsyncIterable<Buffer>) {
        if (length + piece.length > room.length) throw new Error('its answer is too long')
        length += piece.copy(room, length)
      }
      return { head, body: room.subarray(0, length) }
    }
    try {
      return await withLimit(clock, read(), limitMs, () => new Error('it does not answer'))
    } finally {
      asking.then(({ lane }) => lane.destroy()).catch(() => undefined)
    }
  }
}
