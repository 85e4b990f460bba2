// What a voter has promised, in the file that the agent has for it, on a disk that loses what was
// not synced. Not here: that disk (test/cluster/sim/disk.ts), and what is promised
// (agent/src/election).
import { decodeVotes, encodeVotes } from '../../../agent/src/cluster/election/driver/vote-file.ts'
import type { PersistedVotes } from '../../../agent/src/cluster/election/types.ts'
import { PowerCut, SimDisk } from '../sim/disk.ts'
import { simSuite } from '../sim/suite.ts'

const FILE = 'promises'

/** What of new promises gets to the disk, where others lie. */
export type Forgets = (promises: PersistedVotes, synced: PersistedVotes) => PersistedVotes

export class VoterDisk extends SimDisk {
  #unkept: PersistedVotes | undefined

  get promises(): PersistedVotes {
    return decodeVotes(this.read(FILE), simSuite)
  }

  set promises(promises: PersistedVotes) {
    this.write(FILE, encodeVotes(promises))
  }

  promise(promises: PersistedVotes, forgets?: Forgets): void {
    this.#unkept = forgets?.(promises, this.promises) ?? promises
  }

  /**
   * One write for all that is promised before anything is said, as in the agent; false when the
   * power has gone with it.
   */
  isKept(): boolean {
    const promises = this.#unkept
    this.#unkept = undefined
    try {
      if (promises !== undefined) this.promises = promises
      return true
    } catch (error) {
      if (error instanceof PowerCut) return false
      throw error
    }
  }
}
