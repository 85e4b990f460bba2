// The operator's environment `demo`, in a job and as a Jupyter kernel.
import assert from 'node:assert/strict'
import type { Suite } from '../../harness.ts'
import { batch, outputOf } from '../environments.ts'
import { asDemo, untilState } from '../jobs.ts'
import type { ServicesLab } from './lab.ts'

const ALLREDUCE = `#!/bin/bash
#SBATCH --nodes=3 --ntasks-per-node=1 --constraint=env_demo
module load demo
srun python -c '
import numpy, mpi4py
from mpi4py import MPI
world, total = MPI.COMM_WORLD, numpy.zeros(1)
world.Allreduce(numpy.array([world.rank + 1.0]), total)
names = world.gather(MPI.Get_processor_name())
if world.rank == 0: print(total[0], *sorted(names), numpy.__file__, mpi4py.__file__)'
`

export function environmentTests(test: Suite, lab: ServicesLab): void {
  test('a batch script loads demo, and runs its numpy and mpi4py on three nodes, and all read its output', async () => {
    const { prefix, nodes } = await lab.operator.newest('demo')
    assert.deepEqual(
      nodes.map(({ state, image }) => `${state} ${image}`),
      Array(3).fill(`mounted ${nodes[0]?.image}`),
    )
    const id = await batch(lab.node, ALLREDUCE, '--chdir /shared/home/demo --output sum.out')
    await untilState(lab.node, id, 'COMPLETED')
    const [output = '', ...others] = await Promise.all(
      lab.nodes.map((node) => asDemo(node, 'cat /shared/home/demo/sum.out')),
    )
    assert.deepEqual(others, [output, output])
    assert.match(output, new RegExp(`^6.0 node1 node2 node3 ${prefix}/\\S+ ${prefix}/\\S+$`))
    assert.notEqual((await lab.node.sh(`touch ${prefix}/new`)).exitCode, 0)
  })

  test('Jupyter finds its kernel and its lock can be read', async () => {
    const { node } = lab
    const cell = `from jupyter_client.manager import start_new_kernel
manager, client = start_new_kernel(kernel_name="cluster-os-demo", startup_timeout=200)
client.execute_interactive("import os; print(os.environ['CONDA_DEFAULT_ENV'])", timeout=200)
manager.shutdown_kernel(now=True)`
    const script = `#!/bin/bash\n/opt/cluster-os/envs/demo/*/bin/python - 2>/dev/null <<'END'\n${cell}\nEND\n`
    assert.equal(await outputOf(lab.cluster, await batch(node, script)), 'demo')
    const lock = await node.read('cluster-os env show demo --lock')
    assert.match(lock, /^@EXPLICIT$[^]*\/numpy-\S+#[0-9a-f]{64}$/m)
  })
}
