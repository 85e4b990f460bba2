// The operator's folder on a node. It is made from what every member has: the key in the
// configuration, and the statements in the trust store. So no single node is needed for it.
import { join } from 'node:path'
import { entryAt, readIfThere } from '../../../shared/sys/durable-write.ts'
import { listFolder, removeFile } from '../../../shared/sys/files.ts'
import { suite } from '../../protocol/crypto/suite.ts'
import type { AdmissionStatement, OperatorStatement } from '../../protocol/statement.ts'
import { clusterText, isName } from './cluster-file.ts'
import type { Membership } from './node-store.ts'
import { OperatorFolder, putPrivate } from './operator-store.ts'

export interface NodeHolds {
  readonly membership: Membership
  readonly statements: readonly AdmissionStatement[]
  readonly key: { cluster: string; operator: OperatorStatement; file: string } | undefined
}

const MARKER = 'from-the-cluster'

const isSame = (a: Uint8Array, b: Uint8Array): boolean => Buffer.compare(a, b) === 0

export const isNodeFolder = (path: string): boolean => entryAt(join(path, MARKER)) !== undefined

function put(file: string, bytes: Uint8Array): void {
  const before = readIfThere(file)
  if (before === undefined || !isSame(before, bytes)) putPrivate(file, bytes)
}

/** Brings the folder in `home` up to date. One of that name that somebody else made is left alone. */
export function refreshNodeFolder(home: string, { membership, statements, key }: NodeHolds): void {
  for (const name of listFolder(home).filter((each) => each !== key?.cluster)) {
    if (entryAt(join(home, name))?.kind !== 'folder' || !isNodeFolder(join(home, name))) continue
    const { clusterFile, operatorKeyFile, path } = new OperatorFolder(join(home, name))
    for (const file of [clusterFile, operatorKeyFile, join(path, MARKER)]) removeFile(file)
  }
  if (key === undefined) return
  const folder = new OperatorFolder(join(home, key.cluster))
  if (!isNodeFolder(folder.path) && entryAt(folder.clusterFile) !== undefined) return
  put(join(folder.path, MARKER), Buffer.from('version 1\n'))
  const own = key.operator.body.operatorKey
  // A renewal comes last, and so wins.
  const operators = [key.operator, ...statements.filter((each) => each.kind === 'operator')]
    .filter(({ body }) => isName(body.name))
    .toSorted((a, b) => a.body.notAfter - b.body.notAfter)
  const isOwn = ({ body }: OperatorStatement): boolean => isSame(body.operatorKey, own)
  const others = new Map(operators.filter((each) => !isOwn(each)).map((e) => [e.body.name, e]))
  for (const [name, { bytes }] of others) put(folder.operatorFile(name), bytes)
  putOwnStatements(folder, statements, operators.filter(isOwn))
  put(folder.operatorKeyFile, Buffer.from(key.file))
  const rotations = statements
    .filter((each) => each.kind === 'rotation')
    .toSorted((a, b) => a.body.number - b.body.number)
  const operator = operators.findLast(isOwn) ?? key.operator
  const text = clusterText({ ...membership, name: key.cluster, operator, rotations })
  put(folder.clusterFile, Buffer.from(text))
}

function putOwnStatements(
  folder: OperatorFolder,
  statements: readonly AdmissionStatement[],
  own: readonly OperatorStatement[],
): void {
  const revocations = folder.revocations()
  for (const { kind, body, bytes } of statements) {
    if (kind === 'delegation' && own.some(({ digest }) => digest === body.operator)) {
      if (isName(body.name)) put(folder.seedFile(body.name), bytes)
    } else if (kind === 'revocation' && !revocations.some((each) => isSame(each.bytes, bytes))) {
      put(folder.revocationFile(Buffer.from(suite.digest(bytes)).toString('hex', 0, 8)), bytes)
    }
  }
}
