// Users who fill /shared or the queue, and a node without /shared. The nodes need a data disk.
import assert from 'node:assert/strict'
import type { Suite } from '../../harness.ts'
import { DATA_DISK } from '../disks.ts'
import { untilState } from '../jobs.ts'
import { untilSafe, untilStatus } from '../shared.ts'
import { untilThere } from '../wait.ts'
import type { ServicesLab } from './lab.ts'
import { untilReason } from './power.ts'

export function fullDiskTests(test: Suite, lab: ServicesLab): void {
  test('full: demo fills /shared, the system goes on, and deleting is all that it takes', async () => {
    await untilSafe(lab.cluster, ...lab.nodes)
    await lab.operate(
      "config set roles.shared.vars '{shared_reserve: 600MB, shared_home_limit: 5MB}'",
    )
    // One server has less room than the others, which have a quorum without it.
    const [, , small] = lab.nodes
    const freeMib = `$(($(stat -f -c %f ${DATA_DISK}) / 256))`
    await small.read(`fallocate -l $((${freeMib} - 630))M ${DATA_DISK}/filler`)
    assert.match((await lab.tryAs('demo', 'fallocate -l 10G large')).stderr, /not supported/)
    const write = 'while head -c 4M /dev/urandom >>large; do sleep 0.5; done'
    assert.match((await lab.tryAs('demo', write)).stderr, /No space left/)
    await lab.untilRisk(/is full, and refuses writes \(the disk of node3\)[^}]*demo/)
    assert.match(await lab.node.read('cluster-os status'), /^degraded.*\/shared is full/s)
    assert.match((await lab.node.sh('cluster-os doctor')).stdout, /\/shared is full/)
    assert.match(await lab.node.read('cluster-os metrics'), /risks\{source="shared"\} [1-9]/)
    const job = 'cd /root; sbatch --parsable --wait -N3 --wrap "srun true"'
    assert.match(await lab.operate(`exec node3 -i cluster --operator -m shell -a '${job}'`), /rc=0/)
    await untilStatus(lab.cluster, /homes above 5MB \(1\): demo/)
    await untilThere(small, "su - demo -c 'bash -lic :' 2>&1 | grep -q 'limit of 5MB'")
    assert.ok(Number(await small.read(`echo ${freeMib}`)) > 100)
    await lab.as('demo', 'rm large')
    await untilThere(lab.node, "su - demo -c 'echo 1 >small && rm small'")
    await lab.node.read('cluster-os selftest --wait >&2')
    await small.read(`rm ${DATA_DISK}/filler`)
    await lab.untilRisk()
  })

  test('mount: a node without /shared loses no job, and takes jobs again by itself', async () => {
    const [, node] = lab.nodes
    const units = '$(systemctl show -P MainPID cluster-os-shared)'
    await node.read(`kill -STOP ${units}`)
    const job = await lab.as('demo', 'sbatch --parsable -w node2 -o out-%j --wrap hostname')
    await untilReason(lab, node, '/shared does not answer')
    await untilState(lab.node, job, 'PENDING')
    await node.read(`kill -CONT ${units}`)
    await untilReason(lab, node, 'none')
    await lab.node.sh(`scontrol update JobId=${job} StartTime=now`)
    await untilState(lab.node, job, 'COMPLETED')
    assert.equal(await lab.as('demo', `cat out-${job}`), 'node2')
  })

  test('queue: huge scripts are refused before the standbys would refuse the snapshot', async () => {
    const { stdout, stderr } = await lab.tryAs(
      'other',
      `cd /tmp
      { echo '#!/bin/sh'; head -c 2800K /dev/urandom | base64; } >huge
      for n in $(seq 100); do sbatch --hold huge || break; done`,
    )
    assert.match(stderr, /exceed 32 MiB/)
    assert.equal(stdout.trim().split('\n').length, 9)
    await lab.as('demo', 'sbatch --wait -o /dev/null --wrap true')
    await lab.node.read('scancel -u other')
  })
}
