// Plays that this machine has come through well, and of which nothing has changed since: another
// look at them is no news for its journal. Not here: whether anything is to be done, which each
// look finds out by itself (cluster/reconciler/member/converge.ts).

/** More than the last line of a unit has where all went well. */
const TAIL_BYTES = 200

export interface SyncCheck {
  /** The one before it went by the same, and ended well. */
  readonly isAgain: boolean
  /** Takes what its unit writes. */
  readonly hear: (bytes: Buffer) => void
}

interface Last {
  readonly by: string
  /** The end of what its unit has written. */
  tail: string
}

export class InSyncPlays {
  /** The last look, by role and play. */
  readonly #roles = new Map<string, Map<number, Last>>()

  /** `by`: a name of all that the look rests on. */
  begin(role: string, play: number, by: string): SyncCheck {
    const plays = this.#roles.get(role) ?? new Map<number, Last>()
    const before = plays.get(play)
    const look = { by, tail: '' }
    this.#roles.set(role, plays.set(play, look))
    return {
      isAgain: before?.by === by && endsWell(before.tail),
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

/**
 * Neither refused, failed, rested nor broken off; see ApplyEvent in
 * cluster/reconciler/reports/member-report.ts.
 */
function endsWell(output: string): boolean {
  try {
    const last = JSON.parse(output.split('\n').at(-2) ?? '') as Record<string, unknown>
    return last['event'] === 'settled' && last['failure'] === undefined
  } catch {
    return false
  }
}
