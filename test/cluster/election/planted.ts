// Deliberate bugs. Each removes a guard from the election code, the disk or the clock, and names
// the checker that must detect it within a limited number of seeds.
import { Campaign } from '../../../agent/src/cluster/election/candidate.ts'
import { Election } from '../../../agent/src/cluster/election/core.ts'
import { Fence } from '../../../agent/src/cluster/election/fencing.ts'
import { LeaderLeases } from '../../../agent/src/cluster/election/leases.ts'
import { QuorumCertificates } from '../../../agent/src/cluster/election/mandates.ts'
import { Tally } from '../../../agent/src/cluster/election/tally.ts'
import { Handover } from '../../../agent/src/cluster/election/transfer.ts'
import { VoteLog } from '../../../agent/src/cluster/election/vote-log.ts'
import { Voter } from '../../../agent/src/cluster/election/voter.ts'
import { VoterSets } from '../../../agent/src/cluster/election/voter-set.ts'
import type { WorldOptions } from './world.ts'

export interface Planted {
  readonly name: string
  readonly found: string
  /** Takes hundreds of seeds to find, so only `make campaign` looks for it. */
  readonly isRare?: boolean
  readonly options?: Partial<WorldOptions>
  /** Installs the bug, and returns a function that removes it. */
  readonly plant?: () => () => void
}

/** Replaces a method of a class. */
function replace<T extends object, K extends keyof T>(
  prototype: T,
  name: K,
  make: (own: T[K]) => T[K],
): () => void {
  const own = prototype[name]
  prototype[name] = make(own)
  return () => {
    prototype[name] = own
  }
}

/** Replaces a getter of a class. */
function replaceGetter<T extends object>(prototype: T, name: keyof T, value: (this: T) => unknown) {
  const own = Object.getOwnPropertyDescriptor(prototype, name) as PropertyDescriptor
  Object.defineProperty(prototype, name, { ...own, get: value })
  return () => void Object.defineProperty(prototype, name, own)
}

/** Makes the holder rely on its lease for longer than the voters reserve it. */
function longer(real: LeaderLeases['leaseUntilMs']): LeaderLeases['leaseUntilMs'] {
  const ends = new WeakMap<LeaderLeases, Map<string, number>>()
  return function (this: LeaderLeases, role) {
    const untilMs = real.call(this, role)
    const own = ends.get(this) ?? new Map<string, number>()
    ends.set(this, own)
    if (untilMs !== undefined) own.set(role, untilMs + 3000)
    return own.get(role)
  }
}

/** The coordinator ignores renewal replies after this many. */
const MAX_HEARD = 120

function deaf(real: LeaderLeases['renewed']): LeaderLeases['renewed'] {
  const heard = new WeakMap<LeaderLeases, number>()
  return function (this: LeaderLeases, from, message) {
    const count = (heard.get(this) ?? 0) + 1
    heard.set(this, count)
    return count <= MAX_HEARD && real.call(this, from, message)
  }
}

export const PLANTED: readonly Planted[] = [
  {
    name: 'a change of the voters needs the majority of one set alone',
    found: 'leases',
    plant: () =>
      replaceGetter(VoterSets.prototype, 'counted', function (this: VoterSets) {
        return [this.successor ?? this.current]
      }),
  },
  {
    name: 'a voter forgets which next set it has agreed to',
    found: 'successions',
    isRare: true,
    plant: () => replaceGetter(VoteLog.prototype, 'successor', () => undefined),
  },
  {
    name: 'a coordinator stops hearing its voters',
    found: 'stability',
    plant: () => replace(LeaderLeases.prototype, 'renewed', deaf),
  },
  {
    name: 'who knows a coordinator takes no other',
    found: 'views',
    plant: () =>
      replace(
        QuorumCertificates.prototype,
        'take',
        (own) =>
          function (this: QuorumCertificates, mandate) {
            return this.of(mandate.body.role) === undefined && own.call(this, mandate)
          },
      ),
  },
  {
    name: 'all is said ten times',
    found: 'bounds',
    plant: () =>
      replace(
        Election.prototype,
        'handle',
        (own) =>
          function (this: Election, input, moment) {
            const effects = own.call(this, input, moment)
            return effects.flatMap((one) => (one.kind === 'tell' ? Array(10).fill(one) : one))
          },
      ),
  },
  {
    name: 'votes are not on disk when they are given',
    found: 'terms',
    options: { forgets: (now, synced) => ({ ...now, ballots: synced.ballots }) },
  },
  {
    name: 'a member forgets whom it has obeyed',
    found: 'fences',
    options: { forgets: (now, synced) => ({ ...now, obeyed: synced.obeyed }) },
  },
  {
    name: 'what was promised gets its place before it is synced',
    found: 'terms',
    options: { unsynced: 'file' },
  },
  {
    name: 'the folder of what was promised is not synced',
    found: 'fences',
    options: { unsynced: 'folder' },
  },
  {
    name: 'leases run on a clock that stands still while the machine sleeps',
    found: 'leases',
    options: { isClockStoppedInSleep: true },
  },
  {
    name: 'a member obeys whoever has a mandate',
    found: 'fences',
    plant: () => replace(Fence.prototype, 'judge', () => () => ({ kind: 'accepted' })),
  },
  {
    name: 'a voter votes again as soon as it is back',
    found: 'leases',
    plant: () => replaceGetter(VoteLog.prototype, 'hasVoted', () => false),
  },
  {
    name: 'a voter votes while another holds the role',
    found: 'leases',
    plant: () => replace(Voter.prototype, 'leaseOf', () => () => undefined),
  },
  {
    name: 'a voter renews the lease of whoever asks',
    found: 'leases',
    plant: () => replace(Voter.prototype, 'renew', () => () => []),
  },
  {
    name: 'one voice is enough',
    found: 'leases',
    plant: () => replaceGetter(Tally.prototype, 'isEnough', () => true),
  },
  {
    name: 'nobody asks whether it would be elected before it asks for votes',
    found: 'thrift',
    plant: () =>
      replace(
        Campaign.prototype,
        'stand',
        () =>
          function (this: Campaign) {
            this.raise(0)
          },
      ),
  },
  {
    name: 'a coordinator acts on after its lease',
    found: 'leases',
    plant: () => replace(LeaderLeases.prototype, 'leaseUntilMs', longer),
  },
  {
    name: 'a coordinator that gives its role away goes on',
    found: 'leases',
    plant: () =>
      replace(
        LeaderLeases.prototype,
        'end',
        (own) =>
          function (this: LeaderLeases, role, reason) {
            if (reason !== 'moved') own.call(this, role, reason)
          },
      ),
  },
  {
    name: 'who has lost a role does not stand again',
    found: 'liveness',
    plant: () => replace(Campaign.prototype, 'look', () => () => undefined),
  },
  {
    name: 'who cannot do its role keeps it',
    found: 'liveness',
    plant: () => replace(Handover.prototype, 'rolesChanged', () => () => undefined),
  },
  {
    name: 'two clusters that meet stay two',
    found: 'liveness',
    plant: () =>
      replace(
        VoterSets.prototype,
        'take',
        (own) =>
          function (this: VoterSets, statement, from) {
            return this.current === undefined || from === undefined
              ? own.call(this, statement, from)
              : false
          },
      ),
  },
]
