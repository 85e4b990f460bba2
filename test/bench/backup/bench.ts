// `make bench SUITE=backup`: `cluster-os backup now` on one node, against restic by hand.
//
//   node test/bench/backup/bench.ts ROUNDS ROWS [--write]
import assert from 'node:assert/strict'
import { Cluster } from '../../lab/cluster.ts'
import { addDisk } from '../../lab/disks.ts'
import { Environments } from '../../lab/environments.ts'
import type { TestNode } from '../../lab/nodes.ts'
import { brickOf } from '../../lab/shared.ts'
import { isChosen, type Row, runRows, timed } from '../ratios.ts'
import { removeSchools, VERSION_ROWS } from './versions.ts'

const NOW = 'cluster-os backup now'
const RESTIC = 'restic -q -r /srv/usb/peer -p /root/password'
const FILES = `for folder in $(seq 1000); do
  mkdir -p many/$folder; seq \${folder}000 \${folder}999 | split -l 10 - many/$folder/
done`
const PEAK = `${NOW} >&2 & while kill -0 $! 2>/dev/null; do
  for pid in $(pgrep -x restic); do grep -s VmHWM /proc/$pid/status; done; sleep 0.2
done | awk '$2 > most { most = $2 } END { print most / 1024 }'; wait $!`

const cluster = await Cluster.start(1, 'users,shared')
const [node] = cluster.started.nodes as [TestNode]

async function peakFor(megabytes: number): Promise<number> {
  await node.read(`head -c ${megabytes}MB /dev/urandom | dd of=/shared/large obs=1M`)
  return Number(await node.read(`${PEAK} && rm /shared/large`))
}

const ROWS: Row[] = [
  {
    id: 'unchanged',
    title: 'a backup of 100,000 unchanged files',
    peer: 'restic on a local copy',
    target: 2,
    unit: 's',
    measure: async () => [await timed(node, NOW), await timed(node, `${RESTIC} backup /root/many`)],
  },
  {
    id: 'memory',
    title: "restic's peak while 1 GB is added",
    peer: 'the same for 100 MB',
    target: 1.5,
    unit: 'MiB',
    measure: async () => [await peakFor(1000), await peakFor(100)],
  },
]

async function setUpBackups(): Promise<void> {
  await cluster.join(node)
  const operator = await Environments.on(node, cluster)
  await cluster.ready('shared')
  await addDisk(node, 'usb', 16_384)
  // The backup reads the brick. Creating the files through the mount would take most of the time.
  await node.read(`cd /root; ${FILES}; cp -a many ${await brickOf(node)}`)
  const { stdout, stderr } = await operator.operate('backup setup node1:/srv/usb/backup')
  assert.match(stdout, /backed up 100\d{3} files/, stderr)
  await node.read(`cluster-os backup check && ${RESTIC} init && ${RESTIC} backup /root/many`)
}

try {
  if (ROWS.some(({ id }) => isChosen(id))) await setUpBackups()
  await runRows('## Backups', [...ROWS, ...VERSION_ROWS])
} finally {
  await removeSchools()
  await cluster.started.remove()
}
