// `make bench SUITE=shared`: small files in a home, against a mount with all of GlusterFS' caches.
// FILES sets their number. LAB=up uses the running lab of `make up`, and LAB=PATH another checkout's.
//
//   node test/bench/shared/bench.ts ROUNDS ROWS [--write]
import { put } from '../../lab/agents.ts'
import { Cluster } from '../../lab/cluster.ts'
import { Environments } from '../../lab/environments.ts'
import { attachNodes, type TestNode } from '../../lab/nodes.ts'
import { asUser, untilSafe } from '../../lab/shared.ts'
import { untilThere } from '../../lab/wait.ts'
import { type Pair, type Row, runRows, timed } from '../ratios.ts'
import { dataSetRows } from './data-sets.ts'

const FILES = Number(process.env['FILES'] || 2000)
const FOLDER = 'home/demo/bench'
const [OURS, CACHED] = ['/shared', '/mnt/cached']
const ARCHIVE = '/tmp/small-files.tar'
const BUNDLE = '/tmp/small-files.bundle'
/** As release 6eadeac7 mounted the volume, which is not coherent. */
const MOUNT_CACHED = `mkdir -p ${CACHED}
glusterfs --volfile-id shared $(sed -n s/^SERVERS=//p /var/lib/cluster-os-shared/mount.env) \\
  '--xlator-option=*-md-cache.md-cache-timeout=600' ${CACHED}`
/** A repository with packed objects, and 20 files of 2 KB in each folder. */
const PACK = `set -e
cd "$(mktemp -d)"
for number in $(seq 0 ${FILES - 1}); do
  mkdir -p tree/$((number / 20))
  seq $number 100000 | head -c 2000 > tree/$((number / 20))/$number.txt
done
git init -q --template= tree
git -C tree add .
git -C tree -c user.name=demo -c user.email=demo@localhost commit -qm files
git -C tree gc -q
git -C tree bundle create -q ${BUNDLE} --all
tar -cf ${ARCHIVE} -C tree .
rm -rf "$PWD"`

const attached = await attachNodes(3)
const cluster = attached ? Cluster.of(attached) : await Cluster.start(3, 'users,shared')
const { nodes } = cluster.started
const [node] = nodes as [TestNode]
/** By mount: the folder that it has last unpacked. */
const unpacked = new Map<string, string>()
let copies = 0

const newFolder = (mount: string): string => `${mount}/${FOLDER}/${++copies}`

const timedIn = (folder: string, command: string): Promise<number> =>
  timed(node, asUser('demo', `mkdir -p ${folder} && cd ${folder} && ${command}`))

function unpack(mount: string): Promise<number> {
  const folder = newFolder(mount)
  unpacked.set(mount, folder)
  return timedIn(folder, `tar -xf ${ARCHIVE}`)
}

/** A command that the user repeats: it has run once, a few seconds earlier. */
async function again(mount: string, command: string): Promise<number> {
  if (!unpacked.has(mount)) await unpack(mount)
  const script = asUser('demo', `cd ${unpacked.get(mount)} && ${command}`)
  await node.read(`${script} >/dev/null && sleep 3`)
  return timed(node, script)
}

type Once = (mount: string) => Promise<number>

const row = (id: string, title: string, target: number, once: Once): Row => ({
  id,
  title,
  target,
  peer: 'with all caches',
  unit: 's',
  measure: async (): Promise<Pair> => [await once(OURS), await once(CACHED)],
})

const ROWS = [
  row('unpack', `unpack ${FILES.toLocaleString('en')} files`, 1 / 1.5, unpack),
  row('status', '`git status` in them', 2, (mount) => again(mount, 'git status --short')),
  row('list', '`ls -lR` of them', 2, (mount) => again(mount, 'ls -lR')),
  row('clone', '`git clone` of them', 1 / 1.5, (mount) =>
    timedIn(newFolder(mount), `git clone -q ${BUNDLE}`),
  ),
  row('venv', '`python3 -m venv`, in which pip installs itself', 1 / 1.5, (mount) =>
    timedIn(newFolder(mount), 'python3 -m venv venv'),
  ),
  ...dataSetRows(cluster),
]

async function measure(): Promise<void> {
  await put(node, Buffer.from(PACK), '/tmp/small-files.sh')
  await node.read(`chmod 644 /tmp/small-files.sh; ${asUser('demo', 'sh /tmp/small-files.sh')}`)
  await node.read(MOUNT_CACHED)
  try {
    await runRows('## Small files', ROWS)
  } finally {
    if (attached)
      await node.read(`rm -rf ${CACHED}/${FOLDER} ${ARCHIVE} ${BUNDLE}; umount ${CACHED}`)
  }
}

try {
  if (!attached) {
    await cluster.join(...nodes)
    const operator = await Environments.on(node, cluster)
    await cluster.ready('mesh')
    await operator.operated('user add demo')
    await untilSafe(cluster, ...nodes)
    await untilThere(node, 'test ~demo = /shared/home/demo')
  }
  await measure()
} finally {
  await cluster.started.remove()
}
