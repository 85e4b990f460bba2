// The long trials of `make campaign`. A trial runs a test file at a large size, and the file reports
// its figures through tried.ts. test/ledger/runs.ts runs them.

export interface Trial {
  readonly name: string
  /** What SUITE= chooses by. */
  readonly suite: 'engine' | 'sim' | 'members' | 'fuzz' | 'history'
  readonly file: string
  /** Extra environment variables for the test; `count` is COUNT, or `all`. */
  readonly environment?: (count: string) => Readonly<Record<string, string>>
  /** What the test's figures mean, in words. */
  readonly row: (figures: Readonly<Record<string, number>>) => string
}

export const TRIALS: readonly Trial[] = [
  {
    name: 'resume after SIGKILL',
    suite: 'engine',
    file: 'test/lab/resume.test.ts',
    row: ({ kills, steps, again }) =>
      `${kills} kills at ${steps} steps of a run on 5 hosts; ${again} tasks were interrupted`,
  },
  {
    name: 'random plays',
    suite: 'engine',
    file: 'test/lab/random.test.ts',
    environment: (count) => ({ COUNT: count === 'all' ? '500' : count, SHARE: '0.99' }),
    row: ({ count = 0, earlier = 0, failures = 0 }) =>
      `${count} plays run by ansible-core and by us: ${count - earlier - failures} equal to 2.19, ` +
      `and ${earlier} more to 2.14`,
  },
  {
    name: 'simulated clusters',
    suite: 'sim',
    file: 'test/cluster/sim/sim.test.ts',
    environment: (count) => ({ COUNT: count === 'all' ? '4096' : count, TICKS: '5000' }),
    row: ({ count, ticks, faults, seconds }) =>
      `${count} seeds of ${ticks} ticks with ${faults} faults, in ${seconds} s of processor time`,
  },
  {
    name: 'simulated elections',
    suite: 'sim',
    file: 'test/cluster/election/sim.test.ts',
    environment: (count) => ({ COUNT: count === 'all' ? '4096' : count, TICKS: '2000' }),
    row: ({ count, ticks, faults, elections, accepted, seconds }) =>
      `${count} seeds of ${ticks} ticks with ${faults} faults, ${elections} elections and ${accepted} ` +
      `actions accepted, in ${seconds} s of processor time`,
  },
  {
    name: 'from one machine to five and back',
    suite: 'members',
    file: 'test/lab/growth.test.ts',
    environment: () => ({ COUNT: '5' }),
    row: ({ nodes }) =>
      `${nodes} machines joined one by one, then left, each time a voter; a role was applied ` +
      'after each',
  },
  {
    name: 'members under pressure',
    suite: 'members',
    file: 'test/lab/pressure.test.ts',
    environment: () => ({ SECONDS: '600' }),
    row: ({ nodes, seconds }) =>
      `${nodes} nodes for ${seconds} s with all cores spinning and memory short; failures are deaths`,
  },
  {
    name: 'agents killed at their writes',
    suite: 'members',
    file: 'test/cluster/agent/process/kills.test.ts',
    environment: (count) => ({ COUNT: count }),
    row: ({ kills, working, steps, missed }) =>
      `${working} of ${kills} were working members at the next start, as the same nodes; killed by ` +
      `SIGKILL before, in or after ${steps} steps of a first and a later start; ${missed} more ` +
      'kill points were not reached, as starts differ',
  },
  {
    name: 'fuzz of the decoders',
    suite: 'fuzz',
    file: 'test/cluster/protocol/fuzz.test.ts',
    environment: (count) => ({ COUNT: count === 'all' ? '1000000' : count }),
    row: ({ spellings }) => `${spellings} changed datagrams, messages and statements`,
  },
  {
    name: 'history checker',
    suite: 'history',
    file: 'test/lab/history.test.ts',
    environment: (minutes) => ({ SECONDS: String(60 * (Number(minutes) || 30)) }),
    row: ({ minutes, kill, freeze, cut, fill, crash, blackout, file, job, object, ...more }) =>
      `${minutes} minutes on three nodes with ${kill} kills, ${freeze} freezes, ${cut} partitions, ` +
      `${fill} full disks, ${crash} crashes of slurmctld and ${blackout} stops of all nodes, ` +
      `and during repairs ${more['cutInRepair']} more partitions and ${more['blackoutInRepair']} more stops; ` +
      `acknowledged: ${file} files, ${job} jobs, ${more['cancellation']} cancellations, ` +
      `${more['hold']} holds and ${object} objects; ` +
      `${more['reads']} reads in turns, and ${more['runs']} jobs that ran`,
  },
  {
    name: 'fuzz of a member',
    suite: 'fuzz',
    file: 'test/cluster/gossip/fuzz.test.ts',
    environment: (count) => ({ COUNT: count === 'all' ? '1000000' : count }),
    row: ({ datagrams }) =>
      `${datagrams} datagrams of strangers, invited nodes and members at the socket, no byte sent ` +
      'to a stranger',
  },
]
