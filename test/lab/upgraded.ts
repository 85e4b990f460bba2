// What the tests of upgrades put into a cluster, and compare afterwards.
import { quoteWord } from '../../agent/src/engine/connection/quote.ts'
import type { Cluster } from './cluster.ts'
import { serversOf } from './kubernetes.ts'
import type { TestNode } from './nodes.ts'

/** Until it is released. It fails if its open file, or the home, goes away for a moment. */
export const WRITE_ON = `set -e; exec 3>~demo/open
until test -e /tmp/upgraded; do date >&3; date >~demo/reopened; sleep 1; done`

const asDemo = (script: string, on: TestNode): Promise<string> =>
  on.read(`runuser -l demo -c ${quoteWord(`set -e; ${script}`)}`)

/** What an upgrade must leave as it is. */
export async function contents(cluster: Cluster): Promise<Record<string, unknown>> {
  const node = cluster.first
  const onAll = (read: (each: TestNode) => Promise<string>) => Promise.all(cluster.up.map(read))
  return {
    accounts: await onAll((each) => each.read('getent passwd demo; getent shadow demo; id demo')),
    files: await onAll((each) =>
      asDemo('find thesis -type f | sort | xargs sha256sum; stat -c "%a %U %N" thesis/*', each),
    ),
    environment: await onAll((each) =>
      asDemo('module load demo; python -c "import numpy; print(numpy.__file__)"', each),
    ),
    object: await node.read('kubectl get configmap kept -o jsonpath={.metadata.uid}{.data}'),
    bricks: await node.read("gluster volume info | grep -E '^(Brick[0-9]|Volume ID)'"),
    servers: (await serversOf(cluster)).map(({ name }) => name),
    // An etcd member that was removed and added again has a new log.
    etcd: await onAll((each) =>
      each.read('stat -c "%i %W" /var/lib/cluster-os-kubernetes/etcd/member'),
    ),
  }
}

export async function writeThesis(node: TestNode): Promise<void> {
  await asDemo(
    `mkdir -p thesis/data; head -c 5M /dev/urandom > thesis/data/large; ln -s data thesis/link
    for n in $(seq 20); do echo "chapter $n" > thesis/$n.tex; done; chmod 600 thesis/1.tex`,
    node,
  )
}
