// Everyday work in a home: against the node's own disk, and against a mount without leases.
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import type { TestNode } from '../../lab/nodes.ts'
import { asUser } from '../../lab/shared.ts'
import { type Pair, type Row, seconds, timed } from '../ratios.ts'
import { AGAINST_LOCAL, AGAINST_UNLEASED, LOCAL, SOURCES, TOOLS, type Work } from './work.ts'

const HOME = '/shared/home/demo/bench'
const UNLEASED = '/mnt/unleased/home/demo/bench'

const MEMORY_FILES = 10_000

/** Mounts the volume again by the running mount's command line, with these variables alone. */
const mountAt = (folder: string, variables = ''): string => `mkdir -p ${folder}
tr '\\0' '\\n' </proc/$(systemctl show -P MainPID cluster-os-shared)/cmdline |
  grep -ve --no-daemon -e --log-file | sed 's,^/shared$,${folder},' | xargs -d '\\n' env ${variables}`
/** With a folder of its own, as the library reports its process to the controller there. */
const WITH_LIBRARY = `$(grep ^LD_PRELOAD= /var/lib/cluster-os-shared/mount.env) CLUSTER_OS_LEASES=${LOCAL}`
const APPEND = `import fcntl, sys, time
log = open(sys.argv[1], "ab", buffering=0)
for _ in range(100):
    if sys.argv[2] == "reopen": log = open(sys.argv[1], "ab", buffering=0)
    fcntl.flock(log, fcntl.LOCK_EX); log.write(b"line\\n"); fcntl.flock(log, fcntl.LOCK_UN)
    time.sleep(0.002)`

let folders = 0

async function packets(node: TestNode): Promise<number> {
  return Number(await node.read('cat /sys/class/net/cos0/statistics/tx_packets'))
}

/** Seconds, and the packets that the node has sent to the mesh. */
async function measure(node: TestNode, top: string, work: Work): Promise<[number, number]> {
  const folder = `${top}/${++folders}`
  const sooner = folder.replace(UNLEASED, HOME)
  await node.read(asUser('demo', `mkdir -p ${sooner} && cd ${sooner} && ${work.before ?? ':'}`))
  const sent = await packets(node)
  const took = await timed(node, asUser('demo', `cd ${folder} && ${work.command}`))
  return [took, (await packets(node)) - sent]
}

function rowOf(node: TestNode, work: Work, peer: string, top: string, target: number): Row {
  return {
    ...work,
    peer,
    target,
    unit: 's',
    prepare: async () => void (work.needsTools && (await node.read(asUser('demo', TOOLS)))),
    measure: async (): Promise<Pair> => {
      const [ours, theirs] = [await measure(node, HOME, work), await measure(node, top, work)]
      return [ours[0], theirs[0], [ours[1], theirs[1]]]
    },
  }
}

async function appendFrom(nodes: readonly TestNode[], how: string): Promise<number> {
  const script = `mkdir -p ${HOME}; python3 -c ${quoteWord(APPEND)} ${HOME}/log${++folders} ${how}`
  return seconds(() => Promise.all(nodes.map((node) => node.read(asUser('demo', script)))))
}

/** The resident MiB of a new mount, after it has looked up each of the files. */
async function mountMemory(node: TestNode, variables: string): Promise<number> {
  const kib = await node.read(`${mountAt('/mnt/new', variables)}
find /mnt/new/home/demo/bench/many -print0 | xargs -0P4 -n500 stat >/dev/null &&
  ps -o rss= -p $(pgrep -f '^/usr/sbin/glusterfs .* /mnt/new$'); umount /mnt/new`)
  return Number(kib) / 1024
}

function memoryRow(node: TestNode): Row {
  const fill = `mkdir -p ${HOME}/many/{1..10}; cd ${HOME}/many
printf '%s\\n' {1..10}/{1..${MEMORY_FILES / 10}} | xargs -P10 -n${MEMORY_FILES / 10} touch`
  return {
    id: 'memory',
    title: `the mount's memory after ${MEMORY_FILES.toLocaleString('en')} files`,
    peer: 'without leases',
    unit: 'MiB',
    target: 1.2,
    prepare: async () => {
      await node.read(`${asUser('demo', fill)} && echo ${2 ** 31} >${LOCAL}/lease-until`)
    },
    measure: async () => [await mountMemory(node, WITH_LIBRARY), await mountMemory(node, '')],
  }
}

export function homeRows(node: TestNode, other: TestNode): Row[] {
  return [
    ...AGAINST_LOCAL.map(([work, target]) => rowOf(node, work, 'the local disk', LOCAL, target)),
    ...AGAINST_UNLEASED.map((work) => rowOf(node, work, 'without leases', UNLEASED, 1)),
    {
      id: 'log',
      title: 'two nodes append 200 lines to one open file, under a lock',
      peer: 'reopening it',
      unit: 's',
      target: 2,
      measure: async () => [
        await appendFrom([node, other], 'keep'),
        await appendFrom([node, other], 'reopen'),
      ],
    },
    memoryRow(node),
  ]
}

/** Runs `work` with the sources and the second mount in place. */
export async function withHomes(node: TestNode, work: () => Promise<void>): Promise<void> {
  await node.read(`${asUser('demo', SOURCES)} && ${mountAt('/mnt/unleased')}`)
  try {
    await work()
  } finally {
    await node.read(`umount /mnt/unleased; rm -rf ${HOME} ${LOCAL}`)
  }
}
