// Taking one node out of service, and switching all of them off and on.
import assert from 'node:assert/strict'
import { $ } from '../../../tooling/command.ts'
import type { Suite } from '../../harness.ts'
import { heldBy, release, submit, untilState } from '../jobs.ts'
import { converge } from '../kubernetes.ts'
import type { TestNode } from '../nodes.ts'
import { until, untilThere } from '../wait.ts'
import type { ServicesLab } from './lab.ts'

export const untilReason = (lab: ServicesLab, { name }: TestNode, reason: string): Promise<void> =>
  untilThere(lab.node, `sinfo -h -p all -n ${name} -o %E | grep -q '${reason}'`)

export function powerTests(test: Suite, lab: ServicesLab): void {
  test('power: maintenance waits for a job, moves the leaders, and outlasts a reboot', async () => {
    const node = await lab.cluster.leaderOf('slurm')
    const job = await submit(lab.node, heldBy('repair'), `--nodelist ${node.name}`)
    await untilState(lab.node, job, 'RUNNING')
    const going = lab.operate(`maintenance ${node.name}`)
    await Promise.race([going, untilReason(lab, node, 'maintenance')])
    await release([node], 'repair')
    assert.match(await going, /may be switched off/)
    await untilState(lab.node, job, 'COMPLETED')
    assert.notEqual(await lab.cluster.leaderOf('slurm'), node)
    const other = lab.nodes.find((each) => each !== node)
    assert.match(
      (await lab.operator.operate(`maintenance ${other?.name}`)).stderr,
      /too few voters/,
    )
    await node.restart()
    await lab.cluster.ready('slurm')
    assert.match(await lab.node.read('cluster-os status'), /: in maintenance\n.*--end/)
    assert.match(await lab.node.read('sinfo -h -o %E'), /maintenance/)
    await lab.operate(`maintenance ${node.name} --end`)
    assert.equal(await lab.as('demo', `srun -I200 -w ${node.name} hostname`), node.name)
  })

  test('power: maintenance waits for a controller that is being moved', async () => {
    const [node] = lab.othersOf(await lab.cluster.leaderOf('slurm'))
    await node.read(`nft 'table ip outage { chain output {
      type filter hook output priority 0; tcp dport 6817 reject with tcp reset; }; }'`)
    const holding = node.sh('cluster-os hook maintenance hold node >/root/hold.log 2>&1')
    try {
      await untilThere(node, 'grep "waiting for SLURM" /root/hold.log')
    } finally {
      await node.read('nft delete table ip outage')
    }
    assert.equal((await holding).exitCode, 0)
    await untilReason(lab, node, 'maintenance')
    await node.read('cluster-os hook maintenance release node')
  })

  shutdownTests(test, lab)
}

export function shutdownTests(test: Suite, lab: ServicesLab): void {
  test('power: a running and a queued job finish after a shutdown and a start in any order', async () => {
    await converge(lab.node)
    const running = await submit(lab.node, `${heldBy('monday')}; echo one >~/after-shutdown`)
    const queued = await submit(lab.node, 'echo two >>~/after-shutdown', `-d afterok:${running}`)
    await untilState(lab.node, running, 'RUNNING')
    // Without --requeue it waits, and Ctrl-C undoes it.
    await lab.node.read(`systemd-run -qG -u off -p KillMode=mixed -p KillSignal=INT -E HOME=/root \
      cluster-os shutdown --password-file /root/password`)
    await untilThere(lab.node, `journalctl -u off | grep -q 'the jobs ${running}'`)
    assert.equal(await lab.node.read('sinfo -h -p all -o %a'), 'down')
    assert.equal(await lab.node.read('systemctl stop off; sinfo -h -o %E'), 'none')
    assert.equal(await lab.node.read('sinfo -h -p all -o %a'), 'up')
    assert.doesNotMatch(await lab.node.read('journalctl -u off'), /error/)
    assert.match(await lab.operate('shutdown --requeue'), new RegExp(`requeued the job ${running}`))
    const containers = lab.nodes.map(({ container }) => container)
    const states = async () =>
      (await $`docker inspect -f ${'{{.State.Status}}'} ${containers}`).stdout
    await until('all are off', async () => !(await states()).includes('running'), states)
    for (const node of lab.nodes.toReversed()) {
      await $`docker start ${node.container}`
      await untilThere(node, 'test -S /run/cluster-os/agent.sock')
    }
    await release(lab.nodes, 'monday')
    for (const job of [running, queued]) await untilState(lab.node, job, 'COMPLETED')
    assert.equal(await lab.as('demo', 'cat after-shutdown'), 'one\ntwo')
    await lab.node.read('cluster-os selftest --wait >&2')
  })
}
