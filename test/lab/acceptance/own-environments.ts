// An ordinary user's own environment, from conda-forge: in a job, as a kernel, and safe from others.
import assert from 'node:assert/strict'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import type { Suite } from '../../harness.ts'
import { runCell } from '../kubernetes.ts'
import { until } from '../wait.ts'
import type { ServicesLab } from './lab.ts'

const FILE = 'dependencies: [python=3.12, ipykernel, humanize]'
const CODE = 'import humanize; print(humanize.intcomma(1234567), humanize.__file__)'
const PRINTED = '1,234,567 /opt/cluster-os/envs/user.demo.mine/[0-9a-f]{10}/\\S+'
const KERNEL = 'cluster-os-demo.mine'
const IN_KERNEL = `from jupyter_client.manager import start_new_kernel
manager, client = start_new_kernel(kernel_name="${KERNEL}", startup_timeout=200)
client.execute_interactive("${CODE}", timeout=200)
manager.shutdown_kernel(now=True)`

export function ownEnvironmentTests(test: Suite, lab: ServicesLab): void {
  test('an own environment with a package that demo lacks is built by its user, and runs on three nodes', async () => {
    const lacking = await lab.tryAs('demo', `module load demo && python -c '${CODE}'`)
    assert.match(lacking.stderr, /No module named 'humanize'/)
    const add = `echo '${FILE}' >mine.yml && cluster-os env add mine mine.yml`
    const added = await lab.tryAs('demo', add, lab.nodes[1])
    assert.equal(added.exitCode, 0, added.stderr)
    assert.match(added.stderr, /^installing \d+ packages$[^]*^packing$/m)
    assert.match(added.stdout, /module load demo\/mine, .*--constraint=env_demo\.mine$/m)
    const job = `module load demo/mine; srun -N3 --constraint=env_demo.mine python -c '${CODE}'`
    assert.match(await lab.as('demo', job), new RegExp(`^(?:${PRINTED}\n?){3}$`))
    for (const node of lab.nodes) {
      const mounts = await node.read('findmnt -rn -o TARGET,OPTIONS -t squashfs')
      assert.match(mounts, /user\.demo\.mine\/\w+ ro,nosuid,nodev/)
    }
    const loaded = await lab.as('demo', 'module load demo; echo $CONDA_DEFAULT_ENV')
    assert.equal(loaded, 'demo')
    assert.match(await lab.as('demo', 'cluster-os env list'), /^demo\/mine +\w+ +in use +3\/3$/m)
  })

  test('an own environment is a kernel for its user alone', async () => {
    const run = `module load demo; python -c ${quoteWord(IN_KERNEL)}`
    assert.match(await lab.as('demo', run), new RegExp(`^${PRINTED}$`))
    const listed = await lab.as('other', 'module load demo; jupyter kernelspec list')
    assert.match(listed, /cluster-os-demo /)
    assert.doesNotMatch(listed, /mine/)
  })

  test.campaign(
    "an own environment is a kernel of the hub's notebooks, in a pod and in a job",
    async () => {
      const cell = `import subprocess, sys
command = [sys.executable, "-c", ${JSON.stringify(IN_KERNEL)}]
print(subprocess.check_output(command, text=True, stderr=subprocess.DEVNULL).strip())`
      for (const where of ['kubernetes', 'slurm']) {
        assert.match(await runCell(lab.node, where, cell, false), new RegExp(`^${PRINTED}$`))
      }
    },
  )

  test('another user can load a shared environment, but neither change nor remove it; its user can', async () => {
    await lab.as('demo', 'cluster-os env share mine --public')
    const shown = await lab.as('demo', 'cluster-os env show mine --json')
    await lab.as('other', `echo '${FILE}' >theirs.yml`)
    for (const words of ['remove demo/mine', 'rollback demo/mine', 'add demo/mine theirs.yml']) {
      const refused = await lab.tryAs('other', `cluster-os env ${words}`)
      assert.notEqual(refused.exitCode, 0)
      assert.match(refused.stderr, /demo\/mine belongs to demo/)
    }
    const ofOperator = await lab.tryAs('other', 'cluster-os env remove demo')
    assert.match(ofOperator.stderr, /demo belongs to the operator/)
    const write = `module load demo/mine; python -c '${CODE}'; touch $CONDA_PREFIX/new`
    const { stdout, stderr } = await lab.tryAs('other', write)
    assert.match(stdout, new RegExp(PRINTED))
    assert.match(stderr, /Read-only file system/)
    assert.match(await lab.as('other', 'rm theirs.yml; cluster-os env list'), /^demo\/mine /m)
    assert.equal(await lab.as('demo', 'cluster-os env show mine --json'), shown)
    await lab.as('demo', 'cluster-os env remove mine; rm mine.yml')
    for (const node of lab.nodes) {
      assert.notEqual((await lab.tryAs('demo', 'module load demo/mine', node)).exitCode, 0)
      const isGone = 'test ! -e /opt/cluster-os/envs/user.demo.mine'
      await until('it is unmounted', async () => (await node.sh(isGone)).exitCode === 0)
    }
  })
}
