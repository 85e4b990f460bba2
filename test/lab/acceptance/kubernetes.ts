// Kubernetes beside SLURM.
import assert from 'node:assert/strict'
import type { Suite } from '../../harness.ts'
import type { ServicesLab } from './lab.ts'

export function kubernetesTests(test: Suite, lab: ServicesLab): void {
  test('three Kubernetes servers are Ready', async () => {
    const listed = await lab.node.read('kubectl get nodes --no-headers')
    assert.equal(listed.match(/ Ready +control-plane/g)?.length, 3, listed)
  })

  test('SLURM and Kubernetes do not promise the same cores or memory', async () => {
    const { node } = lab
    const shown = await node.read(`scontrol show node ${node.name}`)
    const slurm = (name: string): number => Number(new RegExp(`${name}=(\\d+)`).exec(shown)?.[1])
    const offer = '{.status.allocatable.cpu} {.status.allocatable.memory}'
    const offered = await node.read(`kubectl get node ${node.name} -o jsonpath='${offer}'`)
    const [cpus = 0, kib = 0] = offered.split(' ').map((word) => Number.parseInt(word, 10))
    assert.equal(cpus + slurm('CPUEfctv'), slurm('CPUTot'))
    const totalKib = Number(await node.read("awk '/^MemTotal/ { print $2 }' /proc/meminfo"))
    assert.ok(kib > 2 ** 20 && kib + slurm('RealMemory') * 1024 <= totalKib, `${offered} ${shown}`)
  })
}
