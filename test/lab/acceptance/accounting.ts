// Job history, fair share and limits, as users and the operator meet them.
import assert from 'node:assert/strict'
import type { Suite } from '../../harness.ts'
import { untilState } from '../jobs.ts'
import { untilThere } from '../wait.ts'
import { SNAPSHOT } from './accounting-faults.ts'
import type { ServicesLab } from './lab.ts'
import { sacct, sbatch, untilRecorded, withVariables } from './slurm.ts'

/** Holds 150 MiB and a core for longer than the 10 s between two samples. */
const WORK = `python3 -c "
import time
data = bytearray(b'x') * (150 << 20)
end = time.time() + 12
while time.time() < end or time.process_time() < 1: time.sleep(0.01); sum(range(50000))"`

const reasonOf = (id: string): string => `$(squeue --noheader --jobs ${id} --format %r)`

const priority = (id: string): string => `$(squeue --noheader --jobs ${id} --format %Q)`

export function historyTests(test: Suite, lab: ServicesLab): void {
  test('sacct, seff, sshare and sreport answer a user on every node', async () => {
    const id = await sbatch(lab, 'demo', `${WORK}; exit 3`, '--mem 400 --job-name work')
    const array = await sbatch(lab, 'demo', 'true', '--array 1-3')
    await untilRecorded(lab, id, 'FAILED')
    await untilRecorded(lab, array, 'COMPLETED')
    for (const node of lab.nodes) {
      assert.equal(await sacct(lab, id, 'User,JobName,ExitCode', node), 'demo|work|3:0')
      const shown = await lab.as('demo', `seff ${id}`, node)
      assert.match(shown, /^State: FAILED \(exit code 3\)$/m)
      assert.match(shown, /^CPU Utilized: 00:00:(?!00)\d\d$/m)
      assert.match(shown, /^Memory Utilized: 1[5-9]\d\.\d\d MB\n.*% of 400\.00 MB$/m)
      assert.match(await lab.as('other', 'sshare --all --parsable2', node), /^ +users\|demo\|1\|/m)
      const report = await lab.as('other', 'sreport cluster AccountUtilizationByUser', node)
      assert.match(report, /Cluster\/Account\/User Utilization/)
    }
    const tasks = [1, 2, 3].map((task) => `${array}_${task}|demo`).join('\n')
    assert.equal(await sacct(lab, array, 'JobID,User'), tasks)
    assert.match(await lab.as('demo', `seff ${array}_2`), /^Array Job ID: \d+_2$/m)
    const unknown = await lab.tryAs('demo', 'seff 59999999')
    assert.equal(
      `${unknown.exitCode} ${unknown.stderr}`,
      '2 seff: job 59999999 is not in the history\n',
    )
  })

  test.campaign('of two users, the one who has used less starts first', async () => {
    const whole = '--nodes 3 --exclusive'
    const account = '$(sacctmgr -nP show user other format=DefaultAccount)'
    await lab.node.read(`sacctmgr --immediate modify user other account=${account} set RawUsage=0`)
    const blocker = await sbatch(lab, 'demo', 'sleep infinity', whole)
    await untilState(lab.node, blocker, 'RUNNING')
    const first = await sbatch(lab, 'demo', 'date +%s%N', whole)
    const second = await sbatch(lab, 'other', 'date +%s%N', whole)
    await untilThere(lab.node, `sleep 1; test ${priority(second)} -gt ${priority(first)}`)
    await lab.as('demo', `scancel ${blocker}`)
    await untilRecorded(lab, first, 'COMPLETED')
    await untilRecorded(lab, second, 'COMPLETED')
    const heavy = BigInt(await lab.as('demo', `cat slurm-${first}.out`))
    assert.ok(BigInt(await lab.as('other', `cat slurm-${second}.out`)) < heavy)
  })
}

export function dumpTests(test: Suite, lab: ServicesLab): void {
  test('slurmdbd has its purge limits in days, so it applies them every night', async () => {
    const config = await lab.node.read('sacctmgr show configuration')
    assert.match(config, /^PurgeJobAfter += 397 days.*^PurgeStepAfter += 397 days/ms)
  })

  test('a standby has a job by the time that sacct shows it', async () => {
    const name = `copied-${Date.now()}`
    await untilRecorded(lab, await sbatch(lab, 'demo', 'true', `-J ${name}`), 'COMPLETED')
    const has = `tar --ignore-zeros -xzOf ${SNAPSHOT} --wildcards '*/recent-v1.sql' | grep -q ${name}`
    const standbys = lab.othersOf(await lab.cluster.leaderOf('accounting'))
    const answers = await Promise.all(standbys.map((node) => node.sh(has)))
    assert.ok(answers.some(({ exitCode }) => exitCode === 0))
  })

  test('a failed dump shows in status, and clears once the dump is current', async () => {
    const leader = await lab.cluster.leaderOf('accounting')
    const [role, run] = ['/usr/share/cluster-os/tasks/accounting', '/run/cluster-os-accounting']
    const dump = `runuser -u slurm -- ${role}/cluster-os-accounting dump`
    const warning = 'the job history is not being copied: mariadb: ERROR 2002'
    await leader.sh(`${dump}; mv ${run}/db.sock ${run}/away; ${dump}`)
    try {
      await leader.read('cluster-os role accounting refresh')
      await untilThere(leader, `sleep 1; cluster-os status | grep '${warning}'`)
    } finally {
      await leader.read(`mv ${run}/away ${run}/db.sock`)
    }
    await untilThere(leader, `sleep 1; ! cluster-os status | grep 'is not being copied'`)
    await lab.cluster.ready('accounting')
  })
}

export function limitTests(test: Suite, lab: ServicesLab): void {
  const refusal = async (user: string, options: string): Promise<string> => {
    const { exitCode, stderr } = await lab.tryAs(user, `sbatch ${options} --wrap true`)
    assert.equal(exitCode, 1)
    return stderr
  }

  test('a new cluster has a default and a maximum time limit', async () => {
    const id = await sbatch(lab, 'demo', 'true')
    await untilRecorded(lab, id, 'COMPLETED')
    assert.equal(await sacct(lab, id, 'Timelimit'), '1-00:00:00')
    assert.match(await refusal('demo', '--time 8-0'), /AssocMaxWallDurationPerJobLimit/)
  })

  test.campaign(
    "a job above a user's or a group's limit is refused or waits, with the reason",
    async () => {
      assert.equal((await lab.operator.operate('user add other --groups physics')).exitCode, 0)
      const limits = {
        accounting_default_time: '1d',
        accounting_user_limits: {
          demo: { jobs: 1, cpus: 2, gpus: 0, time: '30m' },
          typo: { jobs: 1 },
        },
        accounting_group_limits: { physics: { jobs: 1, cpus: 2 } },
      }
      const waiting = await withVariables(lab, 'accounting', limits, async () => {
        assert.match(await refusal('demo', '--nodes 3'), /QOSMaxCpuPerUserLimit/)
        assert.match(await refusal('demo', '--time 31'), /AssocMaxWallDurationPerJobLimit/)
        assert.match(await refusal('demo', '--qos normal'), /Invalid qos/)
        assert.match(await refusal('demo', '--account physics'), /Invalid account/)
        assert.match(await refusal('other', '--nodes 3'), /AssocGrpCpuLimit/)
        const qos = await lab.as('demo', 'sacctmgr -nP show qos user-demo format=MaxTRESPU')
        assert.equal(qos, 'cpu=2,gres/gpu=0')
        const ids = []
        for (const [user, reason] of [
          ['demo', 'QOSMaxJobsPerUserLimit'],
          ['other', 'AssocGrpJobsLimit'],
        ] as const) {
          await untilState(
            lab.node,
            await sbatch(lab, user, 'sleep infinity', '-J limit'),
            'RUNNING',
          )
          const id = await sbatch(lab, user, 'true')
          await untilThere(lab.node, `test ${reasonOf(id)} = ${reason}`)
          ids.push(id)
        }
        assert.match(await lab.node.read('cluster-os status'), /unknown users or groups: typo$/m)
        return ids
      })
      // The limits are gone, so these start while the first two still run.
      for (const id of waiting) await untilRecorded(lab, id, 'COMPLETED')
      assert.equal(
        await sacct(lab, waiting.join(), 'Account,Timelimit'),
        'users|00:30:00\nphysics|1-00:00:00',
      )
      await lab.node.read('scancel --name limit')
      await lab.operator.operated("user add other --groups ''")
    },
  )
}
