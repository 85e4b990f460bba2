// The trials that are mainly measurements. `make bench` runs them and the soak does not; the same
// files run as tests at a small size.
import type { Trial } from '../../lab/campaign.ts'

export interface Measurement extends Trial {
  /** What SUITE= of `make bench` chooses by. */
  readonly bench: 'loss' | 'sizes' | 'splits' | 'coordinators'
  /** What ROWS= chooses by. */
  readonly id: string
}

/** The suite `term` is this whole file. It writes its own table. */
export const TERM_FILE = 'test/lab/term.test.ts'

/** All members run in one process, and each stores all others. */
const members = (all: string) => (count: string) => ({
  NODES: count === 'all' ? all : count,
  NODE_OPTIONS: '--max-old-space-size=16000',
})

export const MEASUREMENTS: readonly Measurement[] = [
  ...[5, 10, 25, 40].map((percent): Measurement => {
    return {
      name: `false deaths at ${percent} % loss`,
      bench: 'loss',
      id: `${percent}`,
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
    bench: 'sizes',
    id: '300',
    suite: 'sim',
    file: 'test/cluster/sim/large.test.ts',
    environment: members('300'),
    row: ({ nodes, changeP99Ms, crashP50Ms, halfKilledMs, bytesPerSecond, joinedMs }) =>
      `${nodes} members: a change known by all after ${changeP99Ms} ms (p99), a crash after ` +
      `${crashP50Ms} ms (p50), half killed after ${halfKilledMs} ms, ${bytesPerSecond} bytes a ` +
      `second each; started within ${(nodes ?? 0) / 50} s, all knew all after ${joinedMs} ms`,
  },
  ...Object.entries({ 'a thousand members': '1000', 'ten thousand members': '10000' }).map(
    ([name, nodes]): Measurement => ({
      name,
      bench: 'sizes',
      id: nodes,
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
    bench: 'splits',
    id: 'splits',
    suite: 'members',
    file: 'test/lab/membership-faults.test.ts',
    environment: (count) => ({ COUNT: count === 'all' ? '10' : count, SECONDS: '120' }),
    row: ({ count, seconds, slowest }) =>
      `${count} splits into halves for ${seconds} s or more, the slowest healed in ${slowest} s`,
  },
  {
    name: 'coordinators lost',
    bench: 'coordinators',
    id: 'coordinators',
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
]
