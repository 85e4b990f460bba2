// What a job owns, and what stops one that writes for ever. Two nodes, each with one small disk for
// its copy of /shared and its scratch space.
import assert from 'node:assert/strict'
import { labSuite } from '../harness.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { sbatch, withVariables } from './acceptance/slurm.ts'
import { addDataDisk, DATA_DISK } from './disks.ts'
import { untilState } from './jobs.ts'
import { untilStatus } from './shared.ts'
import { until, untilThere } from './wait.ts'

const test = labSuite('lab/job-limits', { timeoutMs: 900_000 })
const lab = new ServicesLab(2)

/** It leaves 100 MiB above the reserve. */
const FILLER = `${DATA_DISK}/filler`

const sizeOf = (name: string): string => `sinfo -h -p all -n ${name} -o %m`
const untilShown = (pattern: string): Promise<void> =>
  untilThere(lab.node, `cluster-os status | grep '${pattern}' || ! sleep 1`)
const waitFor = (file: string): string => `until test -e ~/${file}; do sleep 0.5; done`
const isPrivate = async (name: string): Promise<boolean> =>
  (await lab.tryAs('demo', `srun -w ${name} test -e /var/tmp/common`)).exitCode !== 0

test.before(async () => {
  await lab.start('users,shared,slurm', (node) => addDataDisk(node, 1500))
  await untilStatus(lab.cluster, /2 copies on/)
  for (const user of ['demo', 'other']) await lab.as(user, 'rm -rf ~/*')
})
test.after(() => lab.cluster.started.remove())

test("logging out disturbs no job, and the job's files in /tmp and /dev/shm end with it", async () => {
  const [, node] = lab.nodes
  const files = '/tmp/mine /var/tmp/mine /dev/shm/mine'
  const script = `touch ${files}; ipcmk -Q >/dev/null; touch started; ${waitFor('out')}
    ls ${files} | wc -l; ipcs -q | grep -c demo; echo \${XDG_RUNTIME_DIR-unset}`
  await lab.as('demo', `cat >job <<'END'\n#!/bin/sh\n${script}\nEND`)
  const login = `echo $XDG_SESSION_ID; sbatch --parsable -w node2 -o log job; ${waitFor('started')}`
  const [session, id = ''] = (await lab.as('demo', `ssh node2 '${login}'`)).split('\n')
  assert.match(session ?? '', /^\w+$/)
  await untilThere(node, 'test ! -e /run/user/$(id -u demo)')
  assert.equal((await node.sh(`ls ${files}`)).stdout, '')
  await untilThere(node, 'grep -x 500 /proc/$(pgrep -u demo -of slurm_script)/oom_score_adj')
  await lab.as('demo', 'touch out')
  await untilState(lab.node, id, 'COMPLETED')
  assert.equal(await lab.as('demo', 'cat log'), '3\n1\nunset')
  await untilThere(
    node,
    '! find /var/lib/slurm/job-tmp -name mine | grep . && ! ipcs -q | grep demo',
  )
})

test("a login's shared memory is deleted once its user has no process left", async () => {
  const [, node] = lab.nodes
  const score = await lab.as(
    'demo',
    "ssh node2 'touch /dev/shm/left; cat /proc/self/oom_score_adj'",
  )
  assert.equal(score, '500')
  await node.read('touch /dev/shm/roots')
  await untilThere(node, 'test ! -e /dev/shm/left')
  await node.read('rm /dev/shm/roots')
})

test('jobs get their private folders on whichever CPU they start', async () => {
  await lab.as('demo', 'for n in $(seq 20); do srun -N2 true; done')
})

test("a job that is submitted from /tmp works in the node's", async () => {
  await lab.as('demo', 'mkdir -p /tmp/work; cd /tmp/work; srun -w node1 touch result; rm result')
})

test('a login that a job opens joins that job, and one from elsewhere does not', async () => {
  const inJob = "ssh node2 'echo job=$SLURM_JOB_ID session=$XDG_SESSION_ID' >seen; sleep 600"
  const id = await sbatch(lab, 'demo', inJob, '-N2 -o log')
  await untilThere(lab.node, 'test -s ~demo/seen')
  assert.equal(await lab.as('demo', 'cat seen'), `job=${id} session=`)
  const outside = "ssh node2 'echo job=$SLURM_JOB_ID session=$XDG_SESSION_ID'"
  assert.match(await lab.as('demo', outside), /^job= session=\w+$/)
  await lab.as('demo', `scancel ${id}`)
})

test('--tmp selects nodes by their scratch space', async () => {
  await lab.as('demo', 'srun --tmp=100M true')
  assert.match((await lab.tryAs('demo', 'srun --tmp=2G true')).stderr, /[Tt]emporary disk/)
})

for (const [place, folder] of [
  ['/shared', '$HOME'],
  ["the node's scratch space", '/tmp'],
]) {
  test(`a job that is filling ${place} is stopped, and another user's goes on`, async () => {
    await lab.nodes[1].read(
      `fallocate -l $(($(df -m --output=avail /shared | tail -n 1) - 100))M ${FILLER}`,
    )
    const logger = `until test -e ~/end; do echo line >>~/lines || exit 1; sleep 0.2; done`
    const others = await sbatch(lab, 'other', logger, '-w node2 -o /dev/null')
    await untilState(lab.node, others, 'RUNNING')
    const writer = `while head -c 2M /dev/zero; do sleep 0.1; done >${folder}/endless`
    const id = await sbatch(lab, 'demo', writer, '-w node2 -o log')
    await untilState(lab.node, id, 'CANCELLED')
    const log = await lab.as('demo', 'cat log')
    assert.ok(log.includes(`Cluster-OS stops this job: it was filling ${place}, which has`), log)
    assert.doesNotMatch(log, /No space/)
    await untilShown(`node2: .* stopped the job ${id} of demo: it was filling`)
    await lab.as('other', 'touch end')
    await untilState(lab.node, others, 'COMPLETED')
    await lab.as('other', 'rm end')
    if (place === '/shared') await lab.as('demo', 'test -s endless; rm endless')
    await lab.nodes[1].read(`rm ${FILLER}`)
    await untilThere(lab.nodes[1], `test $(du -sm ${DATA_DISK} | cut -f 1) -lt 200`)
  })
}

test('a busy node takes a new size once it is idle, and its role stays healthy', async () => {
  const before = await lab.node.read(sizeOf('node2'))
  const id = await sbatch(lab, 'demo', waitFor('resized'), '-w node2 -o /dev/null')
  await untilState(lab.node, id, 'RUNNING')
  await withVariables(lab, 'slurm', { slurm_reserved_mb: 333 }, async () => {
    await untilShown('node2: .*takes its new settings once it has no job')
    await lab.node.read('cluster-os status --wait')
    const after = await lab.node.read(sizeOf('node1'))
    assert.notEqual(after, before)
    assert.equal(await lab.node.read(sizeOf('node2')), before)
    await lab.as('demo', 'touch resized')
    await untilState(lab.node, id, 'COMPLETED')
    await untilThere(lab.node, `test "$(${sizeOf('node2')})" = ${after}`)
    await lab.as('demo', 'srun -N2 true')
  })
})

test('a job keeps its /tmp while slurm_private_tmp changes, and later jobs get the new one', async () => {
  for (const node of lab.nodes) await node.read('touch /var/tmp/common')
  for (const wanted of [false, true]) {
    const steps = 'touch /tmp/own; until test -e ~/switched; do srun test -e /tmp/own || exit; done'
    const id = await sbatch(lab, 'demo', steps, '-w node2 -o log')
    await untilState(lab.node, id, 'RUNNING')
    await lab.operator.operated(`config set roles.slurm.vars.slurm_private_tmp ${wanted}`)
    await untilShown('node2: .*takes its new settings once it has no job')
    await until('the idle node has changed', async () => (await isPrivate('node1')) === wanted)
    await lab.as('demo', 'touch switched')
    await untilState(lab.node, id, 'COMPLETED')
    await untilThere(lab.nodes[1], 'cmp /etc/slurm/node-job_container.conf /etc/slurm/*.next')
    assert.equal(await isPrivate('node2'), wanted)
    await lab.as('demo', 'rm switched')
  }
})

test("srun --output replaces an earlier run's file, unless it is told to append", async () => {
  await lab.as('demo', 'srun -o out echo first; srun -o out echo second')
  assert.equal(await lab.as('demo', 'cat out'), 'second')
  await lab.as('demo', 'salloc srun -o out echo third; srun -o out --open-mode=append echo fourth')
  assert.equal(await lab.as('demo', 'cat out'), 'third\nfourth')
})

test.run()
