// Each cause for which a job waits or ends, made in SLURM and read on the page. runs.ts has the
// time limit, and memory.ts the memory.
import assert from 'node:assert/strict'
import type { Page } from 'playwright-core'
import type { Suite } from '../../harness.ts'
import type { ServicesLab } from '../acceptance/lab.ts'
import { sbatch, untilRecorded } from '../acceptance/slurm.ts'
import { untilState } from '../jobs.ts'
import { untilThere } from '../wait.ts'
import { forgetEnded } from './lists.ts'
import { alone, rowOf, untilReloaded } from './pages.ts'

const FOR_EVER = 'sleep infinity'
const CRASH = 'python3 -c "import ctypes; ctypes.string_at(0)"'
/** The script, sbatch's options, and the explanation. */
const ENDINGS = [
  [`exec ${CRASH}`, '', /failed.*It was killed by signal 11 \(SIGSEGV\)\. The program has crashed/],
  [`${CRASH}; exit`, '', /exit code 139, which means that a program was killed by signal 11/],
  ['exit 11', '', /exit code 11\. Its output/],
  ['no-such-program', '', /exit code 127\. A program was not found/],
  ['true', '-o /etc/no.out', /could not start.*output file cannot be written/],
] as const

async function read(page: Page, id: string, why: RegExp): Promise<void> {
  await page.goto('/hub/cluster')
  await untilReloaded(page, rowOf(id), why)
}

function waitingTests(test: Suite, lab: ServicesLab): void {
  const submit = (options: string, script = 'true') => sbatch(lab, 'demo', script, options)

  test('cause: a job waits for room, its turn, its time, a hold, its array or another job, or for ever', () =>
    alone(lab, async (page) => {
      const failed = await submit('', 'false')
      await untilState(lab.node, failed, 'FAILED')
      const array = await submit('-a 1-3%1 -t 5', FOR_EVER)
      await read(page, array, /1 running 2 waiting.*as many tasks at once as the % in --array/)
      await lab.node.read(`scancel ${array}`)
      const running = await submit('--exclusive -t 180', FOR_EVER)
      await untilState(lab.node, running, 'RUNNING')
      const never = await submit(`-d afterok:${failed}`)
      const byAdmin = await submit('-b now+1hour')
      await lab.node.read(`scontrol hold ${byAdmin}`)
      for (const [id, why] of [
        [
          await submit('--exclusive -t 60'),
          /enough CPUs and memory.*start in about 3 h, or sooner/,
        ],
        [await submit('--exclusive --nice=5000'), /Other jobs come first.*start in about 4 h/],
        [await submit('-b now+10hours'), /start time has not come.*about 10 h\./],
        [await submit('--hold'), /on hold, until you run scontrol release/],
        [byAdmin, /on hold; ask the operator/],
        [await submit(`-d afterok:${running}`), /depends on another job.*no estimate/],
        [never, new RegExp(`It will never start.*It needs afterok:${failed}\\(failed\\)`)],
        [await submit(`-d afterok:${never}`), /It will never start/],
      ] as const) {
        await read(page, id, why)
      }
    }))

  test('cause: a job waits for a reservation, a closed node or a limit, or exceeds its partition', () =>
    alone(lab, async (page) => {
      const reserve = 'Reservation=r StartTime=now Duration=120 Users=other Nodes=ALL'
      const [partition, node] = ['PartitionName=all', 'NodeName=node1']
      for (const [change, undo, why] of [
        [`create ${reserve}`, 'delete Reservation=r', /The nodes are reserved.*about 2 h/],
        [`update ${node} State=DRAIN Reason=x`, `update ${node} State=RESUME`, /down or closed/],
        [`update ${partition} State=DOWN`, `update ${partition} State=UP`, /The queue is closed/],
        [`update ${partition} MaxTime=9`, `update ${partition} MaxTime=INFINITE`, /never.*--time/],
      ] as const) {
        await untilThere(lab.node, 'test -z "$(squeue -h)"')
        await lab.node.read(`scontrol ${change}`)
        const id = await submit('-t 10')
        await read(page, id, why).finally(() => lab.node.read(`scancel ${id}; scontrol ${undo}`))
      }
      await lab.operate('config set roles.accounting.vars.accounting_limits "{jobs: 1}"')
      await untilThere(lab.node, 'sacctmgr -nP show qos user-demo format=MaxJobsPU | grep -x 1')
      await untilState(lab.node, await submit('', FOR_EVER), 'RUNNING')
      await read(page, await submit(''), /You have reached a limit on your jobs/)
      await lab.operate('config unset roles.accounting.vars.accounting_limits')
    }))

  test('cause: a job that fits no gap of the timetable will never start', () =>
    alone(lab, async (page) => {
      const timetable = 'roles.slurm.vars.slurm_timetable'
      await lab.operate(`config set ${timetable} '[{nodes: all, hours: "Mon-Sun 1:00-23:00"}]'`)
      await untilThere(lab.node, 'test -s /run/cluster-os-slurm.gaps-v1')
      await read(
        page,
        await submit('-t 600'),
        /never start.*no node free for more than 120 minutes/,
      )
      await lab.operate(`config unset ${timetable}`)
      await untilThere(lab.node, "sinfo -T | grep 'No reservations'")
    }))
}

export function causeTests(test: Suite, lab: ServicesLab): void {
  test('cause: a job ends by a signal, an error, a refusal, a cancellation or a lost node', () =>
    alone(lab, async (page) => {
      const expected = new Map<string, RegExp>()
      for (const [script, options, why] of ENDINGS) {
        const id = await sbatch(lab, 'demo', script, options)
        await untilRecorded(lab, id, 'FAILED')
        expected.set(id, why)
      }
      assert.equal((await lab.tryAs('demo', 'sbatch -J large -c 64 --wrap true')).exitCode, 1)
      const refused = await lab.node.read('squeue -h -t all -n large -S -i -o %i | head -1')
      expected.set(refused, /failed – – – SLURM refused it.*It asked for 64 CPUs and 32 GiB/)

      const cancelled = await sbatch(lab, 'demo', FOR_EVER, '--hold')
      await lab.node.read(`scancel ${cancelled}`)
      expected.set(cancelled, /It was cancelled.* while it waited/)

      const lost = await sbatch(lab, 'demo', FOR_EVER, '--no-requeue')
      const again = await sbatch(lab, 'demo', FOR_EVER)
      for (const id of [lost, again]) await untilState(lab.node, id, 'RUNNING')
      await lab.node.read('scontrol update NodeName=node1 State=DOWN Reason=lost')
      await read(page, again, /put back in the queue.*node is lost/)
      await lab.node.read(`scancel ${again}; systemctl restart slurmd`)
      await untilThere(lab.node, 'sinfo -h -t idle -o %n | grep node1')
      expected.set(lost, /node lost.*Its node node1 was lost.*Submit it again/)

      for (const [id, why] of expected) await read(page, id, why)
      await forgetEnded(lab)
      await page.goto('/hub/cluster/jobs')
      for (const [id, why] of expected) await untilReloaded(page, rowOf(id), why)
    }))
  waitingTests(test, lab)
}
