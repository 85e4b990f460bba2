// Kubernetes beside SLURM.
import assert from 'node:assert/strict'
import type { Suite } from '../../harness.ts'
import { podNodes } from '../kubernetes.ts'
import type { ServicesLab } from './lab.ts'

const REFUSE_EVERY_SECOND = `table ip dead { chain output { type filter hook output priority 0;
  ip daddr 10.43.0.1 tcp flags syn numgen inc mod 2 == 0 reject with tcp reset; }; }`
/** Each event loop makes a new connection. */
const COUNT_HUBS = `import asyncio, pod_spawner
from kubespawner.clients import load_config, shared_client
async def count():
    load_config()
    found = await shared_client("CoreV1Api").list_namespaced_pod("jupyter", label_selector="app=hub")
    return len(found.items)
print({asyncio.run(count()) for _ in range(6)})`

export function kubernetesTests(test: Suite, lab: ServicesLab): void {
  test('three Kubernetes servers are Ready', async () => {
    const listed = await lab.node.read('kubectl get nodes --no-headers')
    assert.equal(listed.match(/ Ready +control-plane/g)?.length, 3, listed)
  })

  test('a server keeps one core from jobs, and pods may borrow the others', async () => {
    const { node } = lab
    const shown = await node.read(`scontrol show node ${node.name}`)
    const slurm = (name: string): number => Number(new RegExp(`${name}=(\\d+)`).exec(shown)?.[1])
    const offer = '{.status.allocatable.cpu} {.status.allocatable.memory}'
    const offered = await node.read(`kubectl get node ${node.name} -o jsonpath='${offer}'`)
    const [cpus = 0, kib = 0] = offered.split(' ').map((word) => Number.parseInt(word, 10))
    assert.deepEqual([cpus, slurm('CoreSpecCount')], [slurm('CPUTot'), 1])
    assert.ok(kib > 2 ** 20 + slurm('RealMemory') * 1024, `${offered} ${shown}`)
  })

  test('the hub reaches the API while its Service still leads to a dead server', async () => {
    const [name] = await podNodes(lab.node, 'app=hub')
    const node = lab.nodes.find((each) => each.name === name) ?? assert.fail(name)
    const nft = 'nsenter --net --target $(pgrep -of /config/keeper[.]py) nft'
    await node.read(`${nft} '${REFUSE_EVERY_SECOND}'`)
    try {
      const inHub = 'kubectl -n jupyter exec deployment/hub -- python -B -c'
      assert.equal(await node.read(`${inHub} '${COUNT_HUBS}'`), '{1}')
    } finally {
      await node.read(`${nft} delete table ip dead`)
    }
  })
}
