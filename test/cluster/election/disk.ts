// A simulated voter's vote log, in the agent's file format, on a disk that loses unsynced data.
import { decodeVotes, encodeVotes } from '../../../agent/src/cluster/election/driver/vote-file.ts'
import type { PersistedVotes } from '../../../agent/src/cluster/election/types.ts'
import { PowerCut, SimDisk } from '../sim/disk.ts'
import { simSuite } from '../sim/suite.ts'

const FILE = 'promises'

/** A planted bug: given the new log and the synced one, returns what reaches the disk. */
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
   * Flushes the vote log in one write before anything is sent, as the agent does. Returns false if
   * the power failed during the write.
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
