// The long trials of `make campaign`. A trial runs a test file at a large size, and the file reports
// its figures through tried.ts. test/campaign.ts runs them.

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

/** So many in one process, where each holds all others. */
const members = (all: string) => (count: string) => ({
  NODES: count === 'all' ? all : count,
  NODE_OPTIONS: '--max-old-space-size=16000',
})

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
  ...[5, 10, 25, 40].map((percent): Trial => {
    return {
      name: `false deaths at ${percent} % loss`,
      suite: 'sim',
      file: 'test/cluster/sim/loss.test.ts',
      environment: (count) => ({ LOSS: `${percent}`, SHARE: count === 'all' ? '1' : count }),
      row: ({ hours, deaths, bytesPerSecond }) =>
        `20 members, for ${hours} node-hours in all: ${deaths} false deaths, ${bytesPerSecond} bytes ` +
        'a second each',
    }
  }),
  {
    name: 'three hundred members',
    suite: 'sim',
    file: 'test/cluster/sim/large.test.ts',
    environment: members('300'),
    row: ({ nodes, changeP99Ms, crashP50Ms, halfKilledMs, bytesPerSecond, joinedMs }) =>
      `${nodes} members: a change known by all after ${changeP99Ms} ms (p99), a crash after ` +
      `${crashP50Ms} ms (p50), half killed after ${halfKilledMs} ms, ${bytesPerSecond} bytes a ` +
      `second each; started within ${(nodes ?? 0) / 50} s, all knew all after ${joinedMs} ms`,
  },
  ...Object.entries({ 'a thousand members': '1000', 'ten thousand members': '10000' }).map(
    ([name, nodes]): Trial => ({
      name,
      suite: 'sim',
      file: 'test/cluster/sim/shared.test.ts',
      environment: members(nodes),
      row: ({ nodes, changeP99Ms, crashP50Ms, bytesPerSecond }) =>
        `${nodes} members that share one table: a change known by all after ${changeP99Ms} ms (p99), ` +
        `a crash after ${crashP50Ms} ms (p50), ${bytesPerSecond} bytes a second each`,
    }),
  ),
  {
    name: 'splits of ten members',
    suite: 'members',
    file: 'test/lab/membership-faults.test.ts',
    environment: (count) => ({ COUNT: count === 'all' ? '10' : count, SECONDS: '120' }),
    row: ({ count, seconds, slowest }) =>
      `${count} splits into halves for ${seconds} s or more, the slowest healed in ${slowest} s`,
  },
  {
    name: 'coordinators lost',
    suite: 'members',
    file: 'test/lab/coordinators.test.ts',
    environment: (count) => ({
      COUNT: count === 'all' ? '100' : count,
      RESTARTS: '10',
      SECONDS: '60',
    }),
    row: ({ count, through, middle, slowest, meshSeconds, idlePercent }) =>
      `${count} coordinators lost in the middle of a run, in four ways: the next one acted after ` +
      `${middle} s, the slowest after ${slowest} s; ${through} runs finished with no ping ` +
      `between the others lost; the five had their mesh ${meshSeconds} s after the last start; with ` +
      `nothing to do an agent and its checks took ${idlePercent} % of a core`,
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
    row: ({ minutes, kill, freeze, cut, fill, blackout, file, job, object, inWindow, ...more }) =>
      `${minutes} minutes on three nodes with ${kill} kills, ${freeze} freezes, ${cut} partitions, ` +
      `${fill} full disks and ${blackout} stops of all nodes; acknowledged: ${file} files, ${job} jobs ` +
      `and ${object} objects; ${inWindow} jobs were lost in the documented window; ` +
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
