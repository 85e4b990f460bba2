// (Campaign.) Any node may die under all services. COUNT sets the number of deaths.
import assert from 'node:assert/strict'
import { labSuite } from '../harness.ts'
import { bringBack, leaderOf, startBy, surviveDeath } from './acceptance/deaths.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { selftest, untilHealthy } from './health.ts'
import { assertStartedOnce, heldBy, release, submit, untilState } from './jobs.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/deaths', { campaign: true, timeoutMs: 1_700_000 })
const lab = new ServicesLab()
const ROLES = ['slurm', 'accounting', 'kubernetes', 'jupyterhub', 'shared']
const COUNT = Number(process.env['COUNT']) || 10

const twice = (id = '') => `test "$(grep -cx ${id} /tmp/starts)" = 2`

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

test('a job whose start the successor has missed runs again once, and not twice at a time', async () => {
  const leader = await leaderOf(lab, 'slurm')
  const [first, second] = lab.othersOf(leader)
  const name = `missed-${Date.now()}`
  const spool = '/var/lib/cluster-os/state/services/slurm'
  // A second copy finds the lock taken.
  const script = `exec 9>/tmp/${name}.lock; flock -n 9 || exit; ${heldBy(name)}`
  const ids = [
    await submit(first, script, `--hold --nodelist ${first.name}`),
    await submit(second, script, `--hold --nodelist ${second.name}`),
  ]
  const begin = 'StartTime=now+25'
  await leader.read(`for id in ${ids.join(' ')}; do
    scontrol update JobId=$id ${begin}; scontrol release $id; done; sleep 12
    until mkdir ${spool}/taking; do sleep 0.1; done`)
  for (const id of ids) await untilState(first, id, 'RUNNING')
  await untilThere(second, `grep -qx ${ids[1]} /tmp/starts`)
  await lab.cluster.kill(leader)
  try {
    await untilThere(first, twice(ids[0]))
    await untilThere(second, twice(ids[1]))
    await release([first, second], name)
    for (const id of ids) await untilState(first, id, 'COMPLETED')
    await first.read(twice(ids[0]))
    await second.read(twice(ids[1]))
    const successor = await lab.cluster.leaderOf('slurm')
    const journal = await successor.read('journalctl -u slurmctld -I -o cat')
    assert.doesNotMatch(journal, /Duplicate jobid/)
  } finally {
    await bringBack(lab, leader)
    await leader.sh(`rmdir ${spool}/taking`)
  }
  await untilHealthy(first)
})

test('jobs whose ends the successor has missed end as they did, and do not run again', async () => {
  const leader = await leaderOf(lab, 'slurm')
  const [first, second] = lab.othersOf(leader)
  const name = `ended-${Date.now()}`
  const spool = '/var/lib/cluster-os/state/services/slurm'
  const good = await startBy('Main', first, heldBy(name))
  const bad = await startBy('Main', second, `${heldBy(name)}; exit 3`)
  await leader.read(`sleep 10; until mkdir ${spool}/taking; do sleep 0.1; done`)
  await release([first, second], name)
  await untilState(first, good, 'COMPLETED')
  await untilState(first, bad, 'FAILED')
  await lab.cluster.kill(leader)
  try {
    await lab.cluster.leaderOf('slurm')
    await untilState(first, good, 'COMPLETED')
    await untilState(first, bad, 'FAILED')
    assert.match(await first.read(`scontrol show job ${bad}`), /ExitCode=3:0/)
    await assertStartedOnce([first, second], [good, bad])
  } finally {
    await bringBack(lab, leader)
    await leader.sh(`rmdir ${spool}/taking`)
  }
  await untilHealthy(first)
})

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
