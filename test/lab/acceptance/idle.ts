// What a converged cluster does while nobody uses it.
import { setTimeout as sleep } from 'node:timers/promises'
import type { Suite } from '../../harness.ts'
import { until } from '../agents.ts'
import type { ServicesLab } from './lab.ts'

/** Longer than the minute after which programs and controllers look again. */
const QUIET_MS = 70_000
/** Monitoring's servers run programs for their samples. */
const UNITS = [
  'cluster-os',
  'cluster-os-controller-users',
  'cluster-os-controller-shared',
  'cluster-os-controller-system',
  'cluster-os-environments',
  'cluster-os-kubernetes',
  'cluster-os-jupyterhub',
]
/** The page faults of its children rise with each that ends. */
const COUNTERS = `for unit in ${UNITS.join(' ')}; do
  pid=$(systemctl show -P MainPID $unit)
  echo $unit $(cut -d ' ' -f 11 /proc/$pid/stat) $(grep ^write_bytes /proc/$pid/io) && test -e /proc/$pid || exit
done`

const countersOf = async ({ nodes }: ServicesLab): Promise<string> =>
  (await Promise.all(nodes.map((node) => node.read(COUNTERS)))).join('\n')

export function idleTests(test: Suite, lab: ServicesLab): void {
  test.campaign(
    'the agent and the controllers of an idle node start no program and write nothing to disk',
    async () => {
      let seen = ''
      const isQuiet = async (): Promise<boolean> => {
        const before = await countersOf(lab)
        await sleep(QUIET_MS)
        const after = await countersOf(lab)
        seen = `${before}\n\nand then\n\n${after}`
        return before === after
      }
      await until('a quiet minute', 600_000, isQuiet, async () => seen)
    },
  )
}
