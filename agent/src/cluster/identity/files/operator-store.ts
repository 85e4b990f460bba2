// The operator's folder, ~/.cluster-os/NAME: encrypted keys, the cluster file, and the statements
// signed with those keys. Files are overwritten only on request.
import { basename, dirname, join } from 'node:path'
import { ClusterError } from '../../../shared/errors.ts'
import {
  disk,
  entryAt,
  makePrivateFolder,
  ownUid,
  readIfThere,
  writeDurable,
} from '../../../shared/sys/durable-write.ts'
import { listFolder, readShortText } from '../../../shared/sys/files.ts'
import { suite } from '../../protocol/crypto/suite.ts'
import { isRefused } from '../../protocol/encoding/decode-error.ts'
import {
  type DelegationStatement,
  decodeStatement,
  type OperatorStatement,
  type RevocationStatement,
  type Statement,
  type StatementKind,
} from '../../protocol/statement.ts'
import { type SealedKind, sealedKeyOf } from '../encrypted-key.ts'
import { type Cluster, clusterText, readCluster } from './cluster-file.ts'

const FILE_MODE = 0o600
const ENDING = '.statement'
const RESET_PREFIX = 'voters-'
const MAX_KEY_FILE_BYTES = 4096

export class OperatorFolder {
  readonly path: string

  /** Throws ADMISSION unless the folder is private. The first write creates a missing folder. */
  constructor(path: string) {
    this.path = path
    const entry = entryAt(path)
    if (entry === undefined) return
    if (entry.kind === 'folder' && (entry.mode & 0o077) === 0 && entry.uid === ownUid()) return
    throw new ClusterError('ADMISSION', `${path} is not a private folder`, {
      hint: `it holds keys: chmod 700 ${path}`,
    })
  }

  get clusterFile(): string {
    return join(this.path, 'cluster.yml')
  }

  get operatorKeyFile(): string {
    return join(this.path, 'operator.key')
  }

  /** This operator's certificate, if another operator created this folder. */
  get operatorStatementFile(): string {
    return join(this.path, `operator${ENDING}`)
  }

  /** The file of the root key after the given number of rotations. */
  rootKeyFile(rotations: number): string {
    return join(this.path, rotations === 0 ? 'root.key' : `root-${rotations}.key`)
  }

  /** Renames an existing folder to a hidden name, which cannot be a cluster's name. */
  moveAway(dateS: number): void {
    if (entryAt(this.path) === undefined) return
    disk.rename(this.path, join(dirname(this.path), `.${basename(this.path)}-${dateS}`))
  }

  cluster(): Cluster {
    return readCluster(this.clusterFile)
  }

  keepCluster(cluster: Cluster): void {
    putPrivate(this.clusterFile, Buffer.from(clusterText(cluster)))
  }

  /** The delegations of the seeds created with the operator key, by name. */
  seeds(): DelegationStatement[] {
    return this.#all('seeds', 'delegation')
  }

  seedFile(name: string): string {
    return join(this.path, 'seeds', name + ENDING)
  }

  /** The other operators that were created with the root key. */
  operators(): OperatorStatement[] {
    return this.#all('operators', 'operator')
  }

  operatorFile(name: string): string {
    return join(this.path, 'operators', name + ENDING)
  }

  revocations(): RevocationStatement[] {
    return this.revocationFiles().map((file) => readStatement(file, 'revocation'))
  }

  /** Without the resets of voters, which are stored in the same folder. */
  revocationFiles(): string[] {
    return this.#files('revocations').filter((file) => !basename(file).startsWith(RESET_PREFIX))
  }

  resetFile(dateS: number): string {
    return this.revocationFile(RESET_PREFIX + dateS)
  }

  revocationFile(name: string): string {
    return join(this.path, 'revocations', name + ENDING)
  }

  rotationFile(number: number): string {
    return join(this.path, 'rotations', number + ENDING)
  }

  /** Stores a configuration document that was signed on a machine without an agent. */
  configFile(version: number): string {
    return join(this.path, 'config', `${version}.yml`)
  }

  #all<K extends StatementKind>(folder: string, kind: K): Extract<Statement, { kind: K }>[] {
    return this.#files(folder).map((file) => readStatement(file, kind))
  }

  #files(folder: string): string[] {
    return listFolder(join(this.path, folder))
      .filter((name) => name.endsWith(ENDING) && !name.startsWith('.'))
      .map((name) => join(this.path, folder, name))
  }
}

function readStatement<K extends StatementKind>(
  file: string,
  kind: K,
): Extract<Statement, { kind: K }> {
  const statement = decodeStatement(readIfThere(file) ?? new Uint8Array(), suite)
  if (!isRefused(statement) && statement.kind === kind) {
    return statement as Extract<Statement, { kind: K }>
  }
  throw new ClusterError('ADMISSION', `${file} is damaged: it is not a valid ${kind}`, {
    hint: 'restore it from a copy, or remove it',
  })
}

/** Reads a key file and checks its kind and public key, without decrypting it. */
export function readKeyFile(file: string, kind: SealedKind, publicKey: Uint8Array): string {
  const text = entryAt(file) === undefined ? undefined : readShortText(file, MAX_KEY_FILE_BYTES)
  if (text === undefined) {
    throw new ClusterError('ADMISSION', `there is no ${kind} key at ${file}`, {
      hint: kind === 'root' ? 'name its file: --root-key FILE' : 'restore it from a copy',
    })
  }
  if (Buffer.compare(sealedKeyOf(text, file, kind), publicKey) === 0) return text
  throw new ClusterError('ADMISSION', `${file} is not the ${kind} key of this cluster now`, {
    hint: kind === 'root' ? 'name the newest one: --root-key FILE' : 'restore it from a copy',
  })
}

/** Throws if any of the files exists, unless forced. Call it before changing anything. */
export function refuseOverwrite(
  files: readonly string[],
  isForced: boolean,
  instead = 'choose another name or place',
): void {
  const there = isForced ? undefined : files.find((file) => entryAt(file) !== undefined)
  if (there === undefined) return
  throw new ClusterError('USAGE', `${there} already exists`, {
    hint: `${instead}; --force replaces it`,
  })
}

/**
 * Renames a key file instead of overwriting it, because a lost root key can revoke nobody. Returns
 * the new name, or undefined if there was no file.
 */
export function setAside(file: string, dateS: number): string | undefined {
  if (entryAt(file) === undefined) return undefined
  let number = dateS
  while (entryAt(`${file}-${number}`) !== undefined) number++
  disk.rename(file, `${file}-${number}`)
  return `${file}-${number}`
}

/** Atomically writes a file that only its owner can read. */
export function putPrivate(file: string, bytes: Uint8Array): void {
  try {
    makePrivateFolder(dirname(file))
    writeDurable(file, bytes, FILE_MODE)
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error)
    throw new ClusterError('ADMISSION', `cannot write ${file}: ${reason}`, {
      hint: 'check the folder, its permissions and the space on its disk',
      cause: error,
    })
  }
}
