// Which bundles a node holds, by the first line of each blob. Anybody in the cluster may have put
// them there, so what a line says counts only with an operator's signature. Not here: showing them.
import { basename } from 'node:path'
import { ClusterError } from '../../shared/errors.ts'
import { filesBelow, openToRead } from '../../shared/sys/large-files.ts'
import { isOperator } from '../gate/operator-auth.ts'
import type { Membership, Store } from '../identity/files/node-store.ts'
import { compareVersions } from './bundle.ts'
import { HEADER_MOST_BYTES, type Header, isHeaderSigned, readHeader } from './header.ts'

export interface HeldBundle {
  readonly name: string
  readonly version: string
  readonly sha256: string
  readonly bytes: number
  readonly path: string
  /** The operator's name; undefined where it is signed by none of this cluster. */
  readonly signer: string | undefined
}

/** By name, the newest version first. `folder`: that of the blobs. */
export async function heldBundles(
  folder: string,
  store: Store,
  { clusterId }: Membership,
): Promise<HeldBundle[]> {
  const held: HeldBundle[] = []
  for (const { path, bytes } of filesBelow(folder)) {
    const sha256 = basename(path)
    const header = /^[0-9a-f]{64}$/.test(sha256) ? await headerAt(path) : undefined
    if (header === undefined) continue
    const { name, version } = header
    const signer = isHeaderSigned(header, clusterId) ? signerOf(header, store) : undefined
    held.push({ name, version, sha256, bytes, signer, path })
  }
  return held.toSorted(
    (a, b) => a.name.localeCompare(b.name) || compareVersions(b.version, a.version),
  )
}

function signerOf({ signature }: Header, store: Store): string | undefined {
  if (signature === undefined || !isOperator(signature.operator, store, signature.dateS)) return
  for (const { kind, body } of store.statements()) {
    if (kind === 'operator' && Buffer.compare(body.operatorKey, signature.operator) === 0) {
      return body.name
    }
  }
}

/** Undefined for a blob that is no bundle. */
async function headerAt(path: string): Promise<Header | undefined> {
  const file = await openToRead(path)
  try {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(HEADER_MOST_BYTES), { position: 0 })
    return readHeader(buffer.subarray(0, bytesRead)).header
  } catch (error) {
    if (error instanceof ClusterError) return undefined
    throw error
  } finally {
    await file.close()
  }
}
