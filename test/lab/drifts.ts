// Manual changes that cause drift, each on its own node, and the checks that they were repaired.
import { reportedSince, type ToldLine } from './agents.ts'
import type { TestNode } from './nodes.ts'
import { until } from './wait.ts'

interface Drift {
  readonly what: string
  readonly change: string
  readonly isMended: string
  /** Where a report has the difference: that of tunnels is what a command says. */
  readonly shown: 'diff' | 'message'
  /** Words that the line of this repair has, and no other. */
  readonly words: string
}

/** The drifts for a cluster of this size, whose last round of the role `steps` used `word`. */
export function driftsOf(nodes: number, word: string): readonly Drift[] {
  return [
    {
      what: 'a peer taken out of a tunnel',
      change: 'wg set cos0 peer $(wg show cos0 peers | head -1) remove',
      isMended: `test $(wg show cos0 peers | wc -l) = ${nodes - 1}`,
      words: 'Compare the tunnels',
      shown: 'message',
    },
    {
      what: 'a file that is gone',
      change: 'rm /etc/cluster-os/wireguard/cos0.conf',
      isMended: 'test -e /etc/cluster-os/wireguard/cos0.conf',
      words: 'Write the peers',
      shown: 'message',
    },
    {
      what: 'a unit that is stopped',
      change: 'systemctl stop cos0',
      isMended: 'systemctl is-active cos0',
      words: 'Bring cos0 up',
      shown: 'diff',
    },
    {
      what: 'the mode of a file',
      change: 'chmod 777 /usr/local/sbin/cos0-mesh',
      isMended: 'test "$(stat -c %a /usr/local/sbin/cos0-mesh)" = 755',
      words: 'Install cos0-mesh',
      shown: 'diff',
    },
    {
      what: 'a file of a role of the site',
      change: 'echo other > /var/lib/steps.begun',
      isMended: `grep -qx '${word}' /var/lib/steps.begun`,
      words: 'other',
      shown: 'diff',
    },
  ]
}

/** Waits until a member shows each repair since then, with its difference. */
export async function untilTold(
  drifts: readonly (Drift & { readonly one: TestNode })[],
  by: TestNode,
  sinceS: number,
): Promise<void> {
  let lines: readonly ToldLine[] = []
  const untold = () =>
    drifts.filter(({ one, shown, words }) => {
      const own = lines.filter((line) => line.host === one.name && line.status === 'changed')
      return !own.some((line) => shown in line && JSON.stringify(line).includes(words))
    })
  await until(
    'all of it is told, with what has changed',
    async () => {
      lines = await reportedSince(by, sinceS)
      return untold().length === 0
    },
    async () =>
      `not ${untold()
        .map(({ what }) => what)
        .join(', ')}: ${JSON.stringify(lines)}`,
  )
}
