// A node's identity on disk: its key seed, boot counter and cluster credentials. The seed is
// generated once, and never regenerated while any part of an identity exists.
import { join } from 'node:path'
import { ClusterError } from '../../../shared/errors.ts'
import { writeInBackground } from '../../../shared/sys/background-write.ts'
import {
  type Disk,
  disk,
  type Entry,
  entryAt,
  makePrivateFolder,
  ownUid,
  readIfThere,
  readOnlyHint,
  tryFolder,
  writeDurable,
} from '../../../shared/sys/durable-write.ts'
import { randomBuffer } from '../../../shared/sys/random.ts'
import { type Suite, suite } from '../../protocol/crypto/suite.ts'
import { isRefused } from '../../protocol/encoding/decode-error.ts'
import {
  type AdmissionStatement,
  decodeStatement,
  isAdmissionStatement,
} from '../../protocol/statement.ts'
import { SEED_BYTES } from '../keys.ts'

export const IDENTITY_FOLDER = '/var/lib/cluster-os/identity'
/** The default folder for the agent's cluster state. */
export const STATE_FOLDER = '/var/lib/cluster-os/state'

/** Omits the state folder: the agent moves that aside itself when it joins another cluster. */
export const howToLeaveCluster = (folder: string): string =>
  `to leave permanently, stop the agent and move ${folder} away`

/** The cluster parameters that a node needs before it can contact a peer. */
export interface Membership {
  readonly clusterId: Uint8Array
  readonly discoverySecret: Uint8Array
  /** The A in the mesh network 10.A.0.0/16. */
  readonly ipv4: number
  /** The choices of `cluster init`: services/first-choices.ts. */
  readonly services?: readonly string[]
}

const FOLDER_MODE = 0o700
const FILE_MODE = 0o600
/** Length of the checksum at the end of each file, which detects torn or corrupted writes. */
const SUM_BYTES = 8
const KEY_BYTES = 32
/** If one of these files exists without the seed, the seed has been lost. */
const REST = ['boot', 'cluster', 'papers']

const HINTS = {
  read: 'look at its disk: dmesg; where it is broken, restore the folder from a backup',
  write: 'free space on its disk; the previous file is intact',
  make: 'free space on its disk, or mount it for writing',
} as const

export function encodeCertificates(statements: Iterable<AdmissionStatement>): Buffer {
  const parts = [...statements].flatMap(({ bytes }) => [
    Buffer.from([bytes.length >>> 8, bytes.length & 0xff]),
    bytes,
  ])
  return Buffer.concat(parts)
}

/** Skips statements that fail to decode, because any member can supply them again. */
export function decodeCertificates(
  bytes: Uint8Array = new Uint8Array(),
  by: Suite,
): AdmissionStatement[] {
  const statements: AdmissionStatement[] = []
  let at = 0
  while (at + 2 <= bytes.length) {
    const length = (bytes[at] ?? 0) * 256 + (bytes[at + 1] ?? 0)
    const statement = decodeStatement(bytes.slice(at + 2, at + 2 + length), by)
    at += 2 + length
    if (isRefused(statement)) continue
    if (isAdmissionStatement(statement)) statements.push(statement)
  }
  return statements
}

const withSum = (bytes: Uint8Array): Buffer =>
  Buffer.concat([bytes, suite.digest(bytes).subarray(0, SUM_BYTES)])

function failure(what: keyof typeof HINTS, path: string, error: unknown): ClusterError {
  const reason = error instanceof Error ? error.message : String(error)
  const isDenied = ['EACCES', 'EPERM'].includes((error as { code?: string }).code ?? '')
  return new ClusterError('IDENTITY', `cannot ${what} ${path}: ${reason}`, {
    hint: isDenied
      ? 'run it as the owner of the folder, which is root: sudo'
      : (readOnlyHint(path, error) ?? HINTS[what]),
    cause: error,
  })
}

export class Store {
  readonly folder: string
  readonly #disk: Disk

  constructor(folder = IDENTITY_FOLDER, on: Disk = disk) {
    this.folder = folder
    this.#disk = on
    this.#check()
  }

  /** The seed of this node, made at the first call on a machine. */
  seed(): Uint8Array {
    const held = this.#read('seed')
    if (held !== undefined) return this.#sized('seed', held, SEED_BYTES)
    if (REST.some((name) => this.#entry(name) !== undefined)) {
      throw this.#broken('seed', 'is missing, and this machine had an identity')
    }
    this.#try('make', this.folder, () => makePrivateFolder(this.folder))
    const seed = new Uint8Array(randomBuffer(SEED_BYTES))
    this.#write('seed', seed)
    return seed
  }

  /** Throws IDENTITY if this user cannot write to the folder. */
  checkWritable(): void {
    this.#try('make', this.folder, () => tryFolder(this.folder))
  }

  hasIdentity(): boolean {
    return this.#read('seed') !== undefined
  }

  /** Increments the boot counter, and persists it before returning. */
  incrementBoot(): number {
    const boot = this.boot() + 1
    this.keepBoot(boot)
    return boot
  }

  /** The number of starts so far. */
  boot(): number {
    const held = this.#read('boot')
    if (held === undefined) return 0
    return Buffer.from(this.#sized('boot', held, 6)).readUIntBE(0, 6)
  }

  keepBoot(boot: number): void {
    const bytes = Buffer.alloc(6)
    bytes.writeUIntBE(boot, 0, 6)
    this.#write('boot', bytes)
  }

  membership(): Membership | undefined {
    const held = this.#read('cluster')
    if (held === undefined) return undefined
    const bytes = this.#sized('cluster', held, 2 * KEY_BYTES + 1)
    const services = this.#read('services')
    return {
      ...(services === undefined ? {} : { services: Buffer.from(services).toString().split(',') }),
      clusterId: bytes.slice(0, KEY_BYTES),
      discoverySecret: bytes.slice(KEY_BYTES, 2 * KEY_BYTES),
      ipv4: bytes[2 * KEY_BYTES] ?? 0,
    }
  }

  /** Writes the `cluster` file last, so that an interrupted join starts over. */
  keepMembership(membership: Membership, statements: Iterable<AdmissionStatement>): void {
    this.keepStatements(statements)
    const { clusterId, discoverySecret, ipv4, services = [] } = membership
    if (services.length > 0) this.#write('services', Buffer.from(services.join()))
    this.#write('cluster', Buffer.concat([clusterId, discoverySecret, Buffer.from([ipv4])]))
  }

  /** The paths on this machine to which the cluster's root keys were written. */
  rootKeyPlaces(): string[] {
    const held = this.#read('root-key-place')
    return held === undefined ? [] : Buffer.from(held).toString('utf8').split('\0')
  }

  addRootKeyPlace(path: string): void {
    const places = new Set([...this.rootKeyPlaces(), path])
    this.#write('root-key-place', Buffer.from([...places].join('\0')))
  }

  statements(): AdmissionStatement[] {
    return decodeCertificates(this.#read('papers'), suite)
  }

  keepStatements(statements: Iterable<AdmissionStatement>): void {
    this.#write('papers', encodeCertificates(statements))
  }

  /** Like `keepStatements`, for a running agent. Resolves once they are on disk. */
  async keepStatementsInBackground(statements: Iterable<AdmissionStatement>): Promise<void> {
    const path = join(this.folder, 'papers')
    try {
      await writeInBackground(path, withSum(encodeCertificates(statements)), FILE_MODE)
    } catch (error) {
      throw failure('write', path, error)
    }
  }

  #write(name: string, bytes: Uint8Array): void {
    const path = join(this.folder, name)
    this.#try('write', path, () => writeDurable(path, withSum(bytes), FILE_MODE, this.#disk))
  }

  #entry(name: string): Entry | undefined {
    const path = join(this.folder, name)
    return this.#try('read', path, () => entryAt(path))
  }

  #try<T>(what: keyof typeof HINTS, path: string, act: () => T): T {
    try {
      return act()
    } catch (error) {
      throw failure(what, path, error)
    }
  }

  #read(name: string): Uint8Array | undefined {
    const path = join(this.folder, name)
    const entry = this.#entry(name)
    if (entry === undefined) return undefined
    if (entry.kind !== 'file' || (entry.mode & 0o077) !== 0 || entry.uid !== ownUid()) {
      throw this.#broken(name, 'is not a file that only its owner may read')
    }
    const bytes = this.#try('read', path, () => readIfThere(path)) ?? new Uint8Array()
    const end = bytes.length - SUM_BYTES
    const sum = suite.digest(bytes.slice(0, Math.max(end, 0))).subarray(0, SUM_BYTES)
    if (end < 0 || Buffer.compare(sum, bytes.subarray(end)) !== 0) {
      throw this.#broken(name, 'is damaged')
    }
    return bytes.slice(0, end)
  }

  #sized(name: string, bytes: Uint8Array, length: number): Uint8Array {
    if (bytes.length !== length) throw this.#broken(name, 'is damaged')
    return bytes
  }

  #check(): void {
    const entry = this.#try('read', this.folder, () => entryAt(this.folder))
    if (entry === undefined) return
    const isOurs = entry.kind === 'folder' && entry.uid === ownUid()
    if (isOurs && (entry.mode & 0o077) === 0) return
    throw new ClusterError('IDENTITY', `${this.folder} is not a private folder`, {
      hint: `it holds the secret of this node: chmod ${FOLDER_MODE.toString(8)} ${this.folder}`,
    })
  }

  #broken(name: string, what: string): ClusterError {
    return new ClusterError('IDENTITY', `${join(this.folder, name)} ${what}`, {
      hint:
        'restore the folder from a backup, or, to be a new node, move it away, install a seed and revoke ' +
        'the old one',
    })
  }
}
