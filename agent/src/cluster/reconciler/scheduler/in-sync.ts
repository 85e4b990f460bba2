// Plays that this machine has come through well, and of which nothing has changed since. Another
// look at them is no news for its journal, and one that follows soon is not needed: a node that
// joins starts several rounds, each of which visits all members.
import { createHash } from 'node:crypto'
import type { Work } from '../assignment.ts'

/** More than the last line of a unit has where all went well. */
const TAIL_BYTES = 200
const FRESH_MS = 5 * 60_000

export interface SyncCheck {
  /** The one before it went by the same, and ended well. */
  readonly isAgain: boolean
  /** The last line of that one, where it can stand for this one. */
  readonly answer?: string
  /** Takes what its unit writes. */
  readonly hear: (bytes: Buffer) => void
}

/** For a look that the last one may stand for. */
export interface Repeat {
  /** By `inputsOf`. */
  readonly inputs: string | undefined
  readonly isAllowed: boolean
  readonly nowMs: number
}

interface Last {
  readonly by: string
  readonly repeat: Repeat | undefined
  /** The end of what its unit has written. */
  tail: string
}

/** A digest of what this node gives the playbook, without what starts no round. */
export function inputsOf(work: Work | undefined): string | undefined {
  if (work === undefined || work.service?.isSerialStrict === true) return undefined
  const { token: _token, isMoreDue: _due, newcomers: _new, ...own } = work
  const unread = work.service?.isRerunOnPublish === false ? { cluster_os_published: null } : {}
  const text = JSON.stringify({ ...own, localData: { ...own.localData, ...unread } })
  return createHash('sha256').update(text).digest('hex')
}

export class InSyncPlays {
  /** The last look, by role and play. */
  readonly #roles = new Map<string, Map<number, Last>>()

  /** `by`: a name of all that the look rests on. */
  begin(role: string, play: number, by: string, repeat?: Repeat): SyncCheck {
    const plays = this.#roles.get(role) ?? new Map<number, Last>()
    const before = plays.get(play)
    const end = before?.by === by ? goodEnd(before.tail) : undefined
    if (end?.['changed'] === 0 && isCoveredBy(before?.repeat, repeat)) {
      const answer = `${JSON.stringify({ ...end, did: 'looked' })}\n`
      return { isAgain: true, answer, hear: () => undefined }
    }
    const look = { by, repeat, tail: '' }
    this.#roles.set(role, plays.set(play, look))
    return {
      isAgain: end !== undefined,
      hear: (bytes) => {
        look.tail = (look.tail + bytes.toString('latin1')).slice(-TAIL_BYTES)
      },
    }
  }

  /** The machine is not as the role has left it. */
  forget(role: string): void {
    this.#roles.delete(role)
  }
}

function isCoveredBy(last: Repeat | undefined, next: Repeat | undefined): boolean {
  if (last?.inputs === undefined || next?.isAllowed !== true) return false
  return last.inputs === next.inputs && next.nowMs - last.nowMs < FRESH_MS
}

/**
 * Undefined where it was refused, failed, rested or broke off; see ApplyEvent in
 * cluster/reconciler/reports/member-report.ts.
 */
function goodEnd(output: string): Record<string, unknown> | undefined {
  try {
    const last = JSON.parse(output.split('\n').at(-2) ?? '') as Record<string, unknown>
    return last['event'] === 'settled' && last['failure'] === undefined ? last : undefined
  } catch {
    return undefined
  }
}
