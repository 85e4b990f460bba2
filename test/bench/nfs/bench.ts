// `make bench SUITE=nfs`: small files in a home, beside an NFS export. One user-mode Linux on a
// worker mounts both, and another on a server of the homes exports the NFS.
//
//   node test/bench/nfs/bench.ts ROUNDS ROWS [--write]
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import { ServicesLab } from '../../lab/acceptance/lab.ts'
import { overlayOf } from '../../lab/agents.ts'
import type { TestNode } from '../../lab/nodes.ts'
import { asUser, untilLeasing, untilSafe } from '../../lab/shared.ts'
import { type Row, runRows, timed } from '../ratios.ts'
import { AGAINST_LOCAL, AGAINST_UNLEASED, SOURCES, TOOLS, type Work } from '../shared/work.ts'
import { Guest } from './guest.ts'

const [OURS, NFS] = ['/mnt/shared/home/demo/bench', '/mnt/nfs/bench']

const EXPORT = `set -e; mkfs.ext4 -q -E lazy_itable_init=0,lazy_journal_init=0 /dev/ubda; mount /dev/ubda /mnt; chmod 1777 /mnt
mount -t tmpfs tmpfs /var/lib/nfs; touch /var/lib/nfs/etab; mount -t nfsd nfsd /proc/fs/nfsd
exportfs -i -o rw,sync,root_squash,no_subtree_check,fsid=0 '*:/mnt'; rpc.mountd --no-nfs-version 3
rpc.nfsd --no-nfs-version 3 --grace-time 10 16`

/** By the command line and the library of the node's own mount. */
async function mountHomes(node: TestNode, guest: Guest): Promise<void> {
  const pid = '$(systemctl show -P MainPID cluster-os-shared)'
  const words = (await node.read(`tr '\\0' '\\n' </proc/${pid}/cmdline`))
    .split('\n')
    .filter((word) => !/^--(?:no-daemon|log-file)/.test(word))
    .map((word) => quoteWord(word.replace(/^\/shared$/, '/mnt/shared')))
  const library = await node.read('grep ^LD_PRELOAD= /var/lib/cluster-os-shared/mount.env')
  // The guest is no container: it has the node's rights.
  await node.read('nft flush chain inet cluster_os_shared containers')
  await guest.read(`set -e; mkdir /mnt/shared /run/leases; echo ${2 ** 31} >/run/leases/lease-until
    ${library} CLUSTER_OS_LEASES=/run/leases ${words.join(' ')} --log-file=/run/log
    ls /mnt/shared; test -s /run/leases/waits`)
}

function rowOf(guest: Guest, uid: string, work: Work): Row {
  const asDemo = (script: string): string =>
    `HOME=/tmp setpriv --reuid ${uid} --regid ${uid} --clear-groups sh -c ${quoteWord(script)}`
  const measure = async (top: string): Promise<[seconds: number, roundTrips: number]> => {
    const folder = `${top}/${crypto.randomUUID()}`
    await guest.read(asDemo(`mkdir -p ${folder} && cd ${folder} && ${work.before ?? ':'}`))
    await guest.roundTrips()
    return [await timed(guest, asDemo(`cd ${folder} && ${work.command}`)), await guest.roundTrips()]
  }
  return {
    ...work,
    peer: 'NFS',
    unit: 's',
    counted: 'round trips',
    target: 1,
    measure: async () => {
      const [ours, theirs] = [await measure(OURS), await measure(NFS)]
      return [ours[0], theirs[0], [ours[1], theirs[1]]]
    },
  }
}

const lab = new ServicesLab(4)
try {
  await lab.start('users,shared,tools')
  await untilSafe(lab.cluster, ...lab.nodes)
  await untilLeasing(lab.nodes)
  const info = await lab.node.read('cluster-os status')
  const isServer = ({ name }: TestNode) => new RegExp(`3 copies on [^:]*${name}`).test(info)
  const [server, worker] = [lab.nodes.find(isServer), lab.nodes.find((each) => !isServer(each))]
  if (server === undefined || worker === undefined) throw new Error(`no worker: ${info}`)
  await (await Guest.on(server)).read(EXPORT)
  const client = await Guest.on(worker)
  await client.read(
    `mkdir /mnt/nfs; mount -t nfs -o vers=4.2 ${await overlayOf(server)}:/ /mnt/nfs`,
  )
  await mountHomes(worker, client)
  await worker.read(`rm -rf /var/tmp/bench; ${asUser('demo', `${SOURCES}\n${TOOLS}`)}`)
  const uid = await worker.read('id -u demo')
  const all = [...AGAINST_LOCAL.map(([work]) => work), ...AGAINST_UNLEASED]
  const rows = all.filter(({ id }) => id !== 'conda').map((work) => rowOf(client, uid, work))
  await runRows('## Homes beside NFS', rows)
} finally {
  await lab.cluster.started.remove()
}
