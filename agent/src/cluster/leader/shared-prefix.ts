// A commit is the last snapshot with the changed files appended, so a standby has most of it.
import { fileChunks } from '../../shared/sys/large-files.ts'

const STEP_BYTES = 4096

/** How many bytes both files begin with, rounded down. 0 if one is missing. */
export function sharedPrefix(one: string, other: string): number {
  const others = fileChunks(other)
  let bytes = 0
  try {
    for (const chunk of fileChunks(one)) {
      const beside: Buffer = others.next().value ?? Buffer.alloc(0)
      for (let at = 0; at < chunk.length; at += STEP_BYTES, bytes += STEP_BYTES) {
        const step = chunk.subarray(at, at + STEP_BYTES)
        if (step.length < STEP_BYTES || !step.equals(beside.subarray(at, at + STEP_BYTES)))
          return bytes
      }
    }
    return bytes
  } catch {
    return 0
  } finally {
    others.return(undefined)
  }
}
