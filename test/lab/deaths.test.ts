// (Campaign.) Any node may die under all services. COUNT sets the number of deaths.
import assert from 'node:assert/strict'
import { labSuite } from '../harness.ts'
import { bringBack, leaderOf, startBy, surviveDeath } from './acceptance/deaths.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { selftest, untilHealthy } from './health.ts'
import { submit, untilState } from './jobs.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/deaths', { campaign: true, timeoutMs: 1_700_000 })
const lab = new ServicesLab()
const ROLES = ['slurm', 'accounting', 'kubernetes', 'jupyterhub', 'shared']
const COUNT = Number(process.env['COUNT']) || 10

test.before(() => lab.start())
test.after(() => lab.cluster.started.remove())

test('the selftest passes before any death', async () => {
  assert.doesNotMatch(await selftest(lab.node), /^skipped/m)
})

for (let round = 0; round < COUNT; round++) {
  const role = ROLES[round % ROLES.length] as string
  test(`death ${round + 1}, of the leader of ${role}: no job elsewhere is disturbed`, async () =>
    surviveDeath(lab, await leaderOf(lab, role), round))
}

test('a successor starts without slurmdbd, and has the limit and the hold of 10 s ago', async () => {
  const leader = await leaderOf(lab, 'slurm')
  const survivors = lab.othersOf(leader)
  const [first, second] = survivors
  const database = await leaderOf(lab, 'accounting')
  if (database !== leader) await database.read(`cluster-os role accounting move ${leader.name}`)
  await lab.cluster.ready('accounting', (service) => service.leader === leader.name)
  const unit = '/run/systemd/system/cluster-os-accounting-db.service.d'
  const hold = `mkdir -p ${unit}; touch /run/hold
    printf '[Service]\\nExecStartPre=+sh -c "while test -e /run/hold; do sleep 1; done"\\n' >${unit}/hold.conf
    systemctl daemon-reload`
  for (const node of survivors) await node.read(hold)
  const held = await submit(first, 'true', '--begin now+1hour')
  await first.read(`scontrol hold ${held}; scontrol update NodeName=${second.name} State=DRAIN Reason=fan
    sacctmgr -i modify qos normal set GrpJobs=77; sleep 10`)
  await lab.cluster.kill(leader)
  try {
    const successor = await lab.cluster.leaderOf('slurm')
    await untilState(first, await startBy('Main', first, 'sleep 1'), 'COMPLETED')
    assert.deepEqual(await lab.cluster.running('slurmdbd'), [])
    assert.equal(await successor.read('systemctl show -P NRestarts slurmctld'), '0')
    assert.match(await first.read('scontrol show assoc_mgr flags=qos qos=normal'), /GrpJobs=77/)
    assert.equal(await first.read(`squeue -h -j ${held} -o %r`), 'JobHeldAdmin')
    assert.equal(await first.read(`sinfo -h -p all -n ${second.name} -o %E`), 'fan')
  } finally {
    for (const node of survivors)
      await node.read(`rm -r /run/hold ${unit}; systemctl daemon-reload`)
    await bringBack(lab, leader)
  }
  await lab.cluster.ready('accounting')
  await first.sh('sacctmgr -i modify qos normal set GrpJobs=-1')
  await first.read(`scancel ${held}; scontrol update NodeName=${second.name} State=RESUME`)
  await untilHealthy(first)
})

test('reconfigurations while short jobs end leave none COMPLETING', async () => {
  const leader = await leaderOf(lab, 'slurm')
  const since = await leader.read('date +%s')
  const id = await submit(leader, 'true', '--array 1-90')
  const reconfigure = '/usr/local/sbin/cluster-os-slurm reconfigure'
  while ((await leader.read(`squeue -h -t PENDING -j ${id}`)) !== '')
    await Promise.all(lab.nodes.map((node) => node.read(`${reconfigure}; sleep 3`)))
  await untilThere(leader, `test -z "$(squeue -h -j ${id})"`)
  const journal = await leader.read(`journalctl -u slurmctld --since @${since} -o cat`)
  assert.match(journal, /reconfigur/i)
  // slurmctld logs this when it has waited in vain for the end of a job.
  assert.doesNotMatch(journal, /Resending TERMINATE_JOB/)
  const states = await leader.read(`squeue -hr -t all -j ${id} -o %T | sort -u`)
  assert.equal(states, 'COMPLETED')
})

test.run()
