// Lists the bundles on a node by reading the first line of each blob. Any member may have stored
// them, so a header is trusted only if an operator signed it.
import { basename } from 'node:path'
import { ClusterError } from '../../shared/errors.ts'
import { filesBelow, openToRead } from '../../shared/sys/large-files.ts'
import { isOperator } from '../gate/operator-auth.ts'
import type { Membership, Store } from '../identity/files/node-store.ts'
import { compareVersions } from './bundle.ts'
import { type Header, isHeaderSigned, MAX_HEADER_BYTES, readHeader } from './header.ts'

export interface HeldBundle {
  readonly name: string
  readonly version: string
  readonly sha256: string
  readonly bytes: number
  readonly path: string
  /** The operator's name; undefined unless an operator of this cluster signed the bundle. */
  readonly signer: string | undefined
}

/** Sorted by name, then newest version first. `folder` is the blob store. */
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

/** Undefined for a blob that is not a bundle. */
async function headerAt(path: string): Promise<Header | undefined> {
  const file = await openToRead(path)
  try {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(MAX_HEADER_BYTES), { position: 0 })
    return readHeader(buffer.subarray(0, bytesRead)).header
  } catch (error) {
    if (error instanceof ClusterError) return undefined
    throw error
  } finally {
    await file.close()
  }
}
