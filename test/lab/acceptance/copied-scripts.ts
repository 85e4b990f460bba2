// What scripts and lessons from other clusters expect: nodes' names, ssh, and the usual commands.
import assert from 'node:assert/strict'
import type { Suite } from '../../harness.ts'
import { overlayOf } from '../agents.ts'
import { untilThere } from '../wait.ts'
import type { ServicesLab } from './lab.ts'

export function copiedScriptTests(test: Suite, lab: ServicesLab): void {
  test("scripts: a node's name has one address, the mesh's", async () => {
    for (const node of lab.nodes) {
      const mesh = await overlayOf(node)
      assert.equal(await node.read('hostname --ip-address'), mesh)
      const lookUp = `getent ahosts ${node.name} | cut -d ' ' -f 1 | sort -u`
      assert.equal(await lab.node.read(lookUp), mesh)
    }
    // No interface is up in this namespace.
    assert.equal(await lab.node.read('unshare --net sudo echo works 2>&1'), 'works')
  })

  test('scripts: a user has ssh to the other nodes, but not as somebody else', async () => {
    const ssh = 'ssh -n -o BatchMode=yes'
    const each = `for n in node1 node2 node3; do ${ssh} $n hostname 2>&1; done`
    assert.equal(await lab.as('other', `srun -w node2 sh -c '${each}'`), 'node1\nnode2\nnode3')
    const byLan = `-o HostbasedAuthentication=yes -o HostKeyAlias=node2 ${lab.nodes[1].ipv4}`
    const refused = [
      ['other', 'demo@node2'],
      ['other', 'root@node2'],
      ['other', byLan],
      ['ops', 'node2'],
    ] as const
    for (const [user, target] of refused) {
      assert.match((await lab.tryAs(user, `${ssh} ${target} true`)).stderr, /Permission denied/)
    }
  })

  test('scripts: the usual commands and modules work in a job', async () => {
    const script = `set -e; module load python; module load gcc openmpi
      python -c "print(6 * 7)"; for name in wget zip dos2unix mamba; do $name --version >/dev/null; done
      source activate demo; python -c "import numpy; print(numpy.int64(7))"
      source deactivate; command -v python; ! source activate none 2>/dev/null`
    assert.equal(await lab.as('demo', `srun bash -c '${script}'`), '42\n7\n/usr/local/bin/python')
    const { stderr } = await lab.tryAs('demo', 'module load python/3.10')
    assert.match(stderr, /try the name without a version/)
  })

  test("scripts: a job's Python output appears while it runs", async () => {
    const program = `python -c 'import time; print(42); time.sleep(900)'`
    const job = await lab.as('demo', `sbatch --parsable -o live.out --wrap "${program}"`)
    await untilThere(lab.node, 'grep -qx 42 ~demo/live.out')
    assert.equal(
      await lab.as('demo', `squeue -h -j ${job} -o %T; scancel ${job}; rm live.out`),
      'RUNNING',
    )
  })
}
