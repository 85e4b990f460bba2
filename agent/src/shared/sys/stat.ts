// Reads the state of local files directly from the kernel, for the local host.
import { lstatSync, readFileSync, readlinkSync, statSync } from 'node:fs'

export interface Look {
  /** File type and permission bits, as st_mode has them. */
  readonly mode: number
  readonly uid: number
  readonly gid: number
  readonly sizeBytes: number
  /** Seconds since 1970, with a fraction. */
  readonly accessTime: number
  readonly modifyTime: number
  readonly changeTime: number
  readonly inode: number
  readonly links: number
  readonly device: number
  /** Where a link points; set for links and for what was reached by one. */
  readonly target: string | undefined
}

/** Larger contents are better read by another process than this one. */
const CONTENT_BYTES_MAX = 1024 * 1024

const NS = 1_000_000_000n

/** Null if the path does not exist; undefined if the caller must fall back to the shell. */
export function lookAt(path: string, isFollowed: boolean): Look | null | undefined {
  try {
    const own = lstatSync(path, { bigint: true })
    const target = own.isSymbolicLink() ? readlinkSync(path) : undefined
    const state = target !== undefined && isFollowed ? statSync(path, { bigint: true }) : own
    return {
      mode: Number(state.mode),
      uid: Number(state.uid),
      gid: Number(state.gid),
      sizeBytes: Number(state.size),
      accessTime: secondsOf(state.atimeNs),
      modifyTime: secondsOf(state.mtimeNs),
      changeTime: secondsOf(state.ctimeNs),
      inode: Number(state.ino),
      links: Number(state.nlink),
      device: Number(state.dev),
      target,
    }
  } catch (error) {
    return isAbsence(error) ? null : undefined
  }
}

/** In two parts, as a number cannot hold the count of nanoseconds. */
function secondsOf(timeNs: bigint): number {
  return Number(timeNs / NS) + Number(timeNs % NS) / 1e9
}

/** The content of a file that is not long; null and undefined as above. */
export function contentAt(path: string): Buffer | null | undefined {
  try {
    const state = statSync(path)
    // A pipe would block this process, and files in /proc report no size.
    if (!state.isFile() || state.size > CONTENT_BYTES_MAX) return undefined
    return readFileSync(path)
  } catch (error) {
    return isAbsence(error) ? null : undefined
  }
}

function isAbsence(error: unknown): boolean {
  return ['ENOENT', 'ENOTDIR'].includes((error as { code?: string }).code ?? '')
}
