// Documents of desired state that were in force on this node, as a file: what is in force outlives
// the agent, and people see what was before. Not here: which is to be in force (active-config.ts).
import { join } from 'node:path'
import { makePrivateFolder, readIfThere, writeDurable } from '../../shared/sys/durable-write.ts'

export interface StoredDocument {
  readonly version: number
  /** SHA-256 of the text. */
  readonly digest: string
  /** When it was signed, in seconds since 1970. */
  readonly date: number
  /** The name of the operator. */
  readonly operator: string
  /** The id of the operator's key. Earlier releases did not store it. */
  readonly key?: string
  readonly text: string
}

interface Written {
  /** Another cluster's are not ours. */
  readonly cluster: string
  /** The last one is in force. */
  readonly documents: readonly StoredDocument[]
}

const DOCUMENTS_MOST = 20

const fileIn = (folder: string): string => join(folder, 'desired')

/** Gives those that are kept: the last ones. */
export function storeDocuments(
  folder: string,
  cluster: string,
  documents: readonly StoredDocument[],
): readonly StoredDocument[] {
  const last = documents.slice(-DOCUMENTS_MOST)
  const written: Written = { cluster, documents: last }
  makePrivateFolder(folder)
  writeDurable(fileIn(folder), Buffer.from(`${JSON.stringify(written)}\n`), 0o600)
  return last
}

/** Of a file that does not read nothing: members have what is in force. */
export function storedDocuments(folder: string, cluster: string): readonly StoredDocument[] {
  try {
    const text = Buffer.from(readIfThere(fileIn(folder)) ?? []).toString('utf8')
    const written = JSON.parse(text) as Written
    return written.cluster === cluster ? written.documents : []
  } catch {
    return []
  }
}
