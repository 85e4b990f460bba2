// The checks that run jobs under SLURM, as an ordinary user: one with MPI, one with
// multiprocessing.
import { askOnce } from '../../cluster/client/control-client.ts'
import type { ConfigView } from '../../cluster/config/active-config.ts'
import { parseDesired } from '../../cluster/config/document.ts'
import { fileKind } from '../../shared/sys/files.ts'
import { runProgram } from '../../shared/sys/process.ts'
import {
  type Check,
  counted,
  failed,
  isOn,
  ok,
  type Subject,
  skipped,
  type Verdict,
} from './check.ts'

/** A busy cluster gets this long to make room for a job. */
const QUEUE_S = 120
const JOB_LIMIT_MS = (QUEUE_S + 200) * 1000
export const NODES_MOST = 16
const CPUS_MOST = 4
const PYTHON = '/usr/bin/python3'

const ALLREDUCE = `
import os
from mpi4py import MPI
world = MPI.COMM_WORLD
total = world.allreduce(world.rank + 1)
names = world.gather(os.environ["SLURMD_NODENAME"])
if world.rank == 0:
    print(world.size, total, *sorted(set(names)))
`

// The barrier holds each worker until all are at work, so that each process takes one task.
const POOL = `
import multiprocessing, os
cpus = len(os.sched_getaffinity(0))
context = multiprocessing.get_context("fork")
barrier = context.Barrier(cpus)
def work(part):
    barrier.wait(60)
    return os.getpid(), sum(range(part, 1000000, cpus))
with context.Pool(cpus) as pool:
    parts = pool.map(work, range(cpus), 1)
print(cpus, len({pid for pid, _ in parts}), sum(total for _, total in parts))
`
const POOL_SUM = (1_000_000 * 999_999) / 2

interface Slurm {
  readonly user: string
  /** For each node that takes jobs, its idle CPUs. */
  readonly idle: readonly number[]
}

export async function output(argv: readonly [string, ...string[]]): Promise<string> {
  const { code, stdout, stderr } = await runProgram(argv, {
    timeoutMs: JOB_LIMIT_MS,
    folder: '/tmp',
  })
  if (code === 0) return stdout.trim()
  throw new Error(stderr.trim().split('\n').slice(-3).join('; ') || `exit code ${code}`)
}

export const job = (slurm: Slurm, options: readonly string[], program: string): Promise<string> =>
  srun(slurm, options, [PYTHON, '-c', program])

export function srun(
  { user }: Slurm,
  options: readonly string[],
  command: readonly string[],
): Promise<string> {
  const start = [
    'srun',
    '--job-name=selftest',
    '--time=3',
    '--kill-on-bad-exit=1',
    `--immediate=${QUEUE_S}`,
    '--mem-per-cpu=200',
  ]
  return output(['runuser', '-u', user, '--', ...start, ...options, ...command])
}

/** Which built-in roles are on, and the account that checks run as. */
export async function configured(subject: Subject) {
  const { status, flags, context } = subject
  const { documents } = await askOnce<ConfigView>({ ask: 'config' }, flags, context)
  const { users = [], roles } = parseDesired(documents.at(-1)?.text ?? '', 'the configuration')
  const hasAccounts = status.services?.some(
    ({ role, health }) => role === 'users' && health === 'ok',
  )
  return {
    isBuiltIn: (name: string): boolean =>
      isOn(subject, name) && roles.get(name)?.bundle === undefined,
    user: flags.user ?? (hasAccounts ? users[0]?.name : undefined) ?? 'nobody',
  }
}

/** Runs the check where the built-in role slurm is on. */
export function withSlurm(check: (slurm: Slurm) => Promise<Verdict>): Check['run'] {
  return async (subject) => {
    const { isBuiltIn, user } = await configured(subject)
    if (!isBuiltIn('slurm')) return skipped('the built-in role slurm is off')
    if (fileKind('/etc/slurm/slurm.conf') === undefined) {
      return failed('SLURM is not set up on this node; run the test on one of its nodes')
    }
    // sinfo counts the cores that are kept for Kubernetes as idle.
    const listed = await output(['scontrol', '--oneliner', 'show', 'nodes'])
    const idle = [...listed.matchAll(/ CPUAlloc=(\d+) CPUEfctv=(\d+) .*? State=(\S+)/g)]
      .filter(([, , , state = '']) => !/DOWN|DRAIN|FAIL|NOT_RESPONDING|UNKNOWN|FUTURE/.test(state))
      .map(([, used, usable]) => Number(usable) - Number(used))
    if (idle.length === 0) return failed('no node takes jobs; see: sinfo -R')
    return check({ user, idle })
  }
}

/** For a job across nodes: all that have an idle CPU, and at least two where there are two. */
export function nodeCount({ idle }: Slurm): number {
  const free = idle.filter((cpus) => cpus > 0).length
  return Math.min(Math.max(free, Math.min(idle.length, 2)), NODES_MOST)
}

async function mpi(slurm: Slurm): Promise<Verdict> {
  const count = nodeCount(slurm)
  const printed = await job(slurm, [`--nodes=${count}`, '--ntasks-per-node=1'], ALLREDUCE)
  const [size, total, ...names] = printed.split(' ')
  const isRight = Number(size) === count && Number(total) === (count * (count + 1)) / 2
  if (!isRight || names.length !== count)
    return failed(`expected ${counted(count, 'rank')} in one job, got: ${printed}`)
  return ok(
    `allreduce of ${counted(count, 'rank')} on ${names.join(', ')} gave ${total}, as ${slurm.user}`,
  )
}

async function pool(slurm: Slurm): Promise<Verdict> {
  const asked = Math.min(Math.max(...slurm.idle, 1), CPUS_MOST)
  const printed = await job(slurm, ['--ntasks=1', `--cpus-per-task=${asked}`], POOL)
  const [cpus = 0, processes, total] = printed.split(' ').map(Number)
  if (cpus < asked || processes !== cpus || total !== POOL_SUM) {
    return failed(
      `expected ${counted(asked, 'CPU')}, as many processes and ${POOL_SUM}, got: ${printed}`,
    )
  }
  return ok(`a Python process pool ran on the job's ${counted(cpus, 'CPU')}, as ${slurm.user}`)
}

export const JOB_CHECKS: readonly Check[] = [
  { name: 'MPI job', run: withSlurm(mpi) },
  { name: 'multiprocessing job', run: withSlurm(pool) },
]
