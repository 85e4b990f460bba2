// What a converged cluster does while nobody uses it. It needs a lab of its own: one that
// nothing has disturbed, with a worker that is no standby.
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { labSuite } from '../harness.ts'
import { Cluster } from './cluster.ts'
import { converge } from './kubernetes.ts'
import type { TestNode } from './nodes.ts'
import { until, untilThere } from './wait.ts'

const test = labSuite('lab/idle', { campaign: true, timeoutMs: 1_500_000 })

/** Longer than the minute after which programs and controllers check again. */
const QUIET_MS = 65_000
/** A process's count of its children's page faults rises with each child that ends. */
const COUNTERS = `for unit in cluster-os cluster-os-controller-users cluster-os-controller-shared; do
  pid=$(systemctl show -P MainPID $unit) && test -e /proc/$pid || exit
  echo $unit $(cut -d ' ' -f 11 /proc/$pid/stat) $(grep ^write_bytes /proc/$pid/io)
done`

let cluster: Cluster
/** A worker. A standby would store SLURM's state, which changes every minute. */
let node: TestNode

test.before(async () => {
  cluster = await Cluster.start(2, 'users,shared,slurm,accounting')
  const [first, second] = cluster.started.nodes as [TestNode, TestNode]
  node = second
  await cluster.join(first)
  await cluster.joinAsWorkers(node)
  await cluster.ready('accounting')
  await converge(node)
})
test.after(() => cluster.started.remove())

test('the agent and the controllers start no program and write nothing to disk', async () => {
  let [before, after] = ['', '']
  const isQuiet = async (): Promise<boolean> => {
    before = await node.read(COUNTERS)
    await sleep(QUIET_MS)
    after = await node.read(COUNTERS)
    return before === after
  }
  await until('a quiet minute', isQuiet, async () => `${before}\nand then\n${after}`, 900_000)
  assert.match(after, /^cluster-os \d+ write_bytes: \d+$/m)
})

test('they still notice a lost firewall table, and a new feature for SLURM', async () => {
  await node.read(`nft flush table inet cluster_os_shared
    mkdir -p /etc/slurm/features.d; echo new >/etc/slurm/features.d/test`)
  await untilThere(node, 'nft list table inet cluster_os_shared | grep -q skuid')
  await untilThere(node, `sinfo -h -n ${node.name} -o %f | grep -qw new`)
})

test('an accounting dump with the same content does not replace the last one', async () => {
  const dump =
    'runuser -u slurm -- /usr/share/cluster-os/tasks/accounting/cluster-os-accounting dump'
  const written = 'stat -c %y /var/lib/cluster-os-accounting/dump/slurm-v1.sql.gz'
  // Without its record of the last dump, the program makes a new one.
  const record = '/run/cluster-os-accounting/dumped'
  const isKept = `${dump} && before=$(${written}) && rm ${record} && ${dump} &&
    test -e ${record} && test "$(${written})" = "$before"`
  await untilThere(cluster.first, isKept)
})

test.run()
