// (Campaign.) Accounting when its leader moves or dies, and when it is switched off.
import assert from 'node:assert/strict'
import type { Suite } from '../../harness.ts'
import { untilState } from '../jobs.ts'
import { fillJobs, installFill, untilStandbysFollow } from '../term/data.ts'
import { until } from '../wait.ts'
import type { ServicesLab } from './lab.ts'
import { sacct, sbatch, untilRecorded } from './slurm.ts'

export const SNAPSHOT =
  '"$(ls -t /var/lib/cluster-os/state/services/accounting/*-*.tar.gz | head -n 1)"'

function failoverTests(test: Suite, lab: ServicesLab): void {
  test.campaign('an orderly move of the accounting leader loses no job', async () => {
    const [leader, slurm] = [
      await lab.cluster.leaderOf('accounting'),
      await lab.cluster.leaderOf('slurm'),
    ]
    // The next test then kills both leaders at once, which is the harder case.
    const stops = leader === slurm ? [lab.othersOf(slurm)[0], slurm] : [slurm]
    let from = leader
    for (const next of stops) {
      const id = await sbatch(lab, 'demo', 'true')
      await untilRecorded(lab, id, 'COMPLETED')
      await from.read(`cluster-os role accounting move ${next.name}`)
      await lab.cluster.ready('accounting', (service) => service.leader === next.name)
      await untilRecorded(lab, id, 'COMPLETED')
      from = next
    }
  })

  test.campaign(
    'the accounting leader is killed: jobs go on starting, and sacct answers again',
    async () => {
      const leader = await lab.cluster.leaderOf('accounting')
      const [node, third] = lab.othersOf(leader)
      const finished = await sbatch(lab, 'demo', 'true')
      await untilRecorded(lab, finished, 'COMPLETED')
      const running = await sbatch(lab, 'demo', 'sleep 900', `--nodelist ${node.name}`)
      await untilState(node, running, 'RUNNING')
      // No standby may start the database, so that the next job surely starts without it.
      const unit = 'cluster-os-accounting-db.service'
      const hold = `mkdir -p /run/systemd/system/${unit}.d; cd /run/systemd/system/${unit}.d
      printf '[Service]\\nExecStartPre=+sh -c "while test -e /run/hold; do sleep 1; done"\\n' >hold.conf
      touch /run/hold; systemctl daemon-reload`
      for (const each of [node, third]) await each.read(hold)
      const since = await node.read('date +@%s')
      await lab.cluster.kill(leader)
      const controller = await lab.cluster.leaderOf('slurm')
      // A new slurmctld does not wait for the dead node's slurmdbd.
      const journal = await controller.read(`journalctl -u slurmctld --since ${since}`)
      const start = /slurmctld version.*?Running as primary/s.exec(journal)?.[0]
      assert.doesNotMatch(start ?? '', /Connection timed out/)
      const submit = `sbatch --parsable --output /dev/null --nodelist ${third.name} --wrap true`
      const meanwhile = await lab.as('demo', submit, node)
      await untilState(node, meanwhile, 'COMPLETED')
      assert.deepEqual(await lab.cluster.running('slurmdbd'), [])
      for (const each of [node, third]) await each.read('rm /run/hold')
      await lab.cluster.leaderOf('accounting')
      await node.read(`scancel ${running}`)
      await untilRecorded(lab, running, 'CANCELLED by 0', node)
      await untilRecorded(lab, meanwhile, 'COMPLETED', node)
      assert.equal(await sacct(lab, finished, 'State', third), 'COMPLETED')
      // The node returns with a stale database, which must not win.
      await lab.cluster.restart(leader)
      lab.cluster.up = [...lab.nodes]
      await (await lab.cluster.leaderOf('accounting')).read(
        `cluster-os role accounting move ${leader.name}`,
      )
      await lab.cluster.ready('accounting', (service) => service.leader === leader.name)
      assert.equal(await sacct(lab, meanwhile, 'State'), 'COMPLETED')
    },
  )
}

function standbyTest(test: Suite, lab: ServicesLab): void {
  test.campaign('with a large history, a new leader loads only the changes', async () => {
    await installFill(lab)
    await fillJobs(lab, 10_000, ['other'])
    const leader = await lab.cluster.leaderOf('accounting')
    await untilStandbysFollow(lab, leader)
    const later = await sbatch(lab, 'demo', 'true')
    await untilRecorded(lab, later, 'COMPLETED')
    const history = `sacct -nP -u other -S now-200days -o JobID,JobName,End | md5sum`
    const [node] = lab.othersOf(leader)
    const [before, since] = [await node.read(history), await node.read('date +@%s')]
    await lab.cluster.kill(leader)
    const next = await lab.cluster.leaderOf('accounting')
    await untilRecorded(lab, later, 'COMPLETED', node)
    assert.equal(await node.read(history), before)
    const journal = await next.read(`journalctl -u cluster-os-accounting-db --since ${since}`)
    assert.match(journal, /loaded the dump's changes/)
    await lab.cluster.restart(leader)
    lab.cluster.up = [...lab.nodes]
    await untilStandbysFollow(lab, next)
  })
}

export function accountingFaultTests(test: Suite, lab: ServicesLab): void {
  failoverTests(test, lab)
  standbyTest(test, lab)

  test.campaign(
    'switched off and on again, accounting keeps the queue and the history',
    async () => {
      const held = await sbatch(lab, 'demo', 'true', '--hold')
      await lab.operator.operated('config set roles.accounting.state off')
      const isOff = async () => /storage is disabled/.test((await lab.node.sh('sacct')).stderr)
      await until('sacct is disabled', isOff)
      await lab.as('demo', `scontrol release ${held}`)
      await untilState(lab.node, held, 'COMPLETED')
      await lab.operator.operated('config enable accounting')
      await untilRecorded(lab, held, 'COMPLETED')
    },
  )
}
