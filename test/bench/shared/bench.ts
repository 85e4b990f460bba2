// `make bench SUITE=shared`: small files in a home, with and without the volume's metadata cache.
// FILES sets their number. LAB=up uses the running lab of `make up`, and LAB=PATH another checkout's.
//
//   node test/bench/shared/bench.ts ROUNDS ROWS [--write]
import assert from 'node:assert/strict'
import { resolve } from 'node:path'
import { ROOT } from '../../../lab/site.ts'
import { put, untilThere } from '../../lab/agents.ts'
import { Cluster, CONVERGED_MS } from '../../lab/cluster.ts'
import { Environments } from '../../lab/environments.ts'
import { attachNodes, type TestNode } from '../../lab/nodes.ts'
import { asUser, untilSafe } from '../../lab/shared.ts'
import { type Pair, type Row, runRows, timed } from '../ratios.ts'

const FILES = Number(process.env['FILES'] || 2000)
const FOLDER = '/shared/home/demo/bench'
const ARCHIVE = '/tmp/small-files.tar'
const VOLUME_INFO = '/var/lib/glusterd/vols/shared/info'
/** GlusterFS' defaults of the options that tasks/shared/controller/gluster.py sets for the cache. */
const WITHOUT_CACHE = {
  'features.cache-invalidation': 'off',
  'features.cache-invalidation-timeout': '60',
  'performance.cache-invalidation': 'off',
  'performance.md-cache-timeout': '1',
  'network.inode-lru-limit': '16384',
}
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
tar -cf ${ARCHIVE} -C tree .
rm -rf "$PWD"`

const checkout = process.env['LAB']
const cluster = checkout
  ? Cluster.of(await attachNodes(3, checkout === 'up' ? ROOT : resolve(checkout)))
  : await Cluster.start(3, 'users,shared')
const { nodes } = cluster.started
const [node] = nodes as [TestNode]
let withCache = ''
let copies = 0

/** The pause lets the mounts load the settings, and the kernel's own cache of 1 s expire. */
const setOptions = (options: string) => node.read(`gluster volume set shared ${options}; sleep 3`)

async function inTurns(once: () => Promise<number>): Promise<Pair> {
  await setOptions(Object.entries(WITHOUT_CACHE).flat().join(' '))
  const without = await once()
  assert.match(await node.read(`cat ${VOLUME_INFO}`), /md-cache-timeout=1$/m, 'the role ran')
  await setOptions(withCache)
  return [await once(), without]
}

function unpack(): Promise<number> {
  const folder = `${FOLDER}/${++copies}`
  return timed(node, asUser('demo', `mkdir -p ${folder} && tar -xf ${ARCHIVE} -C ${folder}`))
}

/** A command that the user repeats: it has run once, a few seconds earlier. */
async function again(command: string): Promise<number> {
  if (copies === 0) await unpack()
  const script = asUser('demo', `cd ${FOLDER}/1 && ${command}`)
  await node.read(`${script} >/dev/null && sleep 3`)
  return timed(node, script)
}

const row = (id: string, title: string, target: number, once: () => Promise<number>): Row => ({
  id,
  title,
  target,
  peer: 'without the cache',
  unit: 's',
  measure: () => inTurns(once),
})

const ROWS = [
  row('unpack', `unpack ${FILES.toLocaleString('en')} files`, 1 / 1.5, unpack),
  row('status', '`git status` in them', 1 / 3, () => again('git status --short')),
  row('list', '`ls -lR` of them', 1 / 3, () => again('ls -lR')),
]

async function measure(operator: Environments): Promise<void> {
  const keys = Object.keys(WITHOUT_CACHE).join('|')
  withCache = await node.read(`grep -E '^(${keys})=' ${VOLUME_INFO} | tr = ' ' | xargs`)
  await node.read(`rm -rf ${FOLDER} ${ARCHIVE}`)
  await put(node, Buffer.from(PACK), '/tmp/small-files.sh')
  await node.read(`chmod 644 /tmp/small-files.sh; ${asUser('demo', 'sh /tmp/small-files.sh')}`)
  // The role would put its options back.
  const paused = await operator.operate('pause shared --for 1h')
  assert.equal(paused.exitCode, 0, paused.stderr)
  try {
    await runRows('## Small files', ROWS)
  } finally {
    await setOptions(withCache)
    await operator.operate('unpause shared')
    if (checkout) await node.read(`rm -rf ${FOLDER} ${ARCHIVE}`)
  }
}

try {
  if (!checkout) await cluster.join(...nodes)
  const operator = await Environments.on(node, cluster)
  if (!checkout) {
    await cluster.ready('mesh')
    await operator.operated('user add demo')
    await untilSafe(cluster, ...nodes)
    await untilThere(node, CONVERGED_MS, 'test ~demo = /shared/home/demo')
  }
  await measure(operator)
} finally {
  await cluster.started.remove()
}
