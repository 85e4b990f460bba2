// Stores the configurations that were active on this node, so that the current one survives a
// restart and operators can see earlier ones.
import { join } from 'node:path'
import { writeInBackground } from '../../shared/sys/background-write.ts'
import { makePrivateFolder, readIfThere } from '../../shared/sys/durable-write.ts'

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
  /** The users of the document before it that it lacks. Earlier releases did not store them. */
  readonly dropped?: readonly (readonly [uid: number, name: string])[]
}

interface Written {
  /** A file from another cluster is ignored. */
  readonly cluster: string
  /** Oldest first; the last one is active. */
  readonly documents: readonly StoredDocument[]
}

const MAX_DOCUMENTS = 20

const fileIn = (folder: string): string => join(folder, 'desired')

/** Stores only the most recent documents, and returns those. */
export async function storeDocuments(
  folder: string,
  cluster: string,
  documents: readonly StoredDocument[],
): Promise<readonly StoredDocument[]> {
  const last = documents.slice(-MAX_DOCUMENTS)
  const written: Written = { cluster, documents: last }
  makePrivateFolder(folder)
  await writeInBackground(fileIn(folder), Buffer.from(`${JSON.stringify(written)}\n`), 0o600)
  return last
}

/** An unreadable file counts as empty: other members have the active configuration. */
export function storedDocuments(folder: string, cluster: string): readonly StoredDocument[] {
  try {
    const text = Buffer.from(readIfThere(fileIn(folder)) ?? []).toString('utf8')
    const written = JSON.parse(text) as Written
    return written.cluster === cluster ? written.documents : []
  } catch {
    return []
  }
}
