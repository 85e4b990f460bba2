// The hourly versions: 1,000 homes of 200 files on one node, and 100 on another cluster's.
import { Cluster } from '../../lab/cluster.ts'
import { Environments } from '../../lab/environments.ts'
import type { TestNode } from '../../lab/nodes.ts'
import { brickOf } from '../../lab/shared.ts'
import { untilThere } from '../../lab/wait.ts'
import { type Row, timed } from '../ratios.ts'

const PASS = 'cluster-os backup now --versions'
const RESTIC = 'restic -q -r /root/peer -p /root/password'
const homes = (count: number): string => `import os
for home in range(${count}):
    for folder in range(10):
        os.makedirs(path := f"/root/home/user{home}/{folder}")
        for file in range(20):
            open(f"{path}/{file}", "w").write(os.urandom(500).hex())`
const change = (top: string): string =>
  `for home in $(seq 0 10 999); do date +%N >>${top}/user$home/3/7; done`
const REPOSITORY = `git init -q code; cd code; seq 300 | split -l 1; git add .
  git -c user.name=a -c user.email=a@example.org commit -qm a`
const STATUS = "runuser -l demo -c 'cd code; for n in 1 2 3; do git status; done'"
/** As the hub's gate asks. */
const PAGE = `python3 -c 'import json, socket, sys
peer = socket.socket(socket.AF_UNIX)
peer.connect("/run/cluster-os-backup/user.sock")
request = {"version": 1, "ask": "page", "versions": True, "for": int(sys.argv[1])}
peer.sendall(json.dumps(request).encode() + b"\\n")
assert json.loads(peer.makefile().readline())["done"]["entries"]' $(id -u demo)`

const clusters: Cluster[] = []
const nodes = new Map<number, TestNode>()

export async function removeSchools(): Promise<void> {
  for (const { started } of clusters) await started.remove()
}

/** The files are put on the brick: creating them through the mount would take most of the time. */
async function school(count: number): Promise<TestNode> {
  const known = nodes.get(count)
  if (known !== undefined) return known
  const cluster = await Cluster.start(1, 'users,shared')
  const [node] = cluster.started.nodes as [TestNode]
  clusters.push(cluster)
  await cluster.join(node)
  const operator = await Environments.on(node, cluster)
  await cluster.ready('shared')
  await operator.operated('user add demo')
  await node.read('command -v git || (apt-get update && apt-get install -y git)')
  await untilThere(node, `runuser -l demo -c 'cd ~demo && ${REPOSITORY}'`)
  await node.read(`python3 -c '${homes(count)}' && cp -a /root/home ${await brickOf(node)}`)
  await untilThere(node, PASS)
  nodes.set(count, node)
  return node
}

export const VERSION_ROWS: Row[] = [
  {
    id: 'pass',
    title: 'an hourly pass over 200,000 files in 1,000 homes, of which 100 have changed',
    peer: 'restic on a local copy',
    target: 2,
    unit: 's',
    prepare: async () => {
      await (await school(1000)).read(`${RESTIC} init && ${RESTIC} backup /root/home`)
    },
    measure: async () => {
      const node = await school(1000)
      await node.read(`${change('/root/home')}; ${change(`${await brickOf(node)}/home`)}`)
      return [await timed(node, PASS), await timed(node, `${RESTIC} backup /root/home`)]
    },
  },
  {
    id: 'pass-git',
    title: '`git status` of 300 files in a home, three times, during such a pass',
    peer: 'the same with no pass',
    target: 1.3,
    unit: 's',
    measure: async () => {
      const node = await school(1000)
      const alone = await timed(node, STATUS)
      await node.read(`touch /run/passes
        systemd-run -qG -u passes sh -c 'while test -e /run/passes; do ${PASS}; done'
        until pgrep -f '^restic .* backup --json'; do sleep 0.1; done`)
      const during = await timed(node, STATUS)
      await node.read('rm /run/passes; while systemctl -q is-active passes; do sleep 0.5; done')
      return [during, alone]
    },
  },
  {
    id: 'restore-page',
    title: 'the node\'s answer for the page "Restore", with 1,000 homes',
    peer: 'the same with 100',
    target: 1.5,
    unit: 's',
    measure: async () => [
      await timed(await school(1000), PAGE),
      await timed(await school(100), PAGE),
    ],
  },
]
