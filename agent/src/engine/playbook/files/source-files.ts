// The author's files as a run reads them: from the disk of the controller, or, for a runner on a
// host, out of what the controller has sent.

import { accountName, hostName } from '../../../shared/sys/env.ts'
import {
  fileKind,
  fileMode,
  fileStamp,
  listFolder,
  readFile,
  realPath,
} from '../../../shared/sys/files.ts'
import { fileBytes } from '../../../shared/sys/large-files.ts'

export interface AuthorFiles {
  /** What a path is, following links; undefined when nothing is there. */
  kind(path: string): 'file' | 'folder' | 'other' | undefined
  mode(path: string): number | undefined
  list(path: string): readonly string[]
  read(path: string): Buffer
  size(path: string): number
  /** The path with every link followed. */
  real(path: string): string
  /** Whose it is, and when it was last written. */
  stamp(path: string): FileStamp | undefined
  /** The name of the machine where they lie. */
  machine(): string
}

export interface FileStamp {
  readonly owner: string
  readonly modifiedMs: number
}

export const DISK: AuthorFiles = {
  kind: fileKind,
  mode: fileMode,
  list: listFolder,
  read: readFile,
  size: fileBytes,
  real: realPath,
  stamp: (path) => {
    const found = fileStamp(path)
    return found && { owner: accountName(found.uid), modifiedMs: found.modifiedMs }
  },
  machine: hostName,
}
