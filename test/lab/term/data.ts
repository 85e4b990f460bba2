// Gives a lab a term's users and job records.
import { readFileSync } from 'node:fs'
import type { ServicesLab } from '../acceptance/lab.ts'
import { sbatch, untilRecorded } from '../acceptance/slurm.ts'
import { importClass } from '../acceptance/students.ts'
import { put } from '../agents.ts'
import type { TestNode } from '../nodes.ts'
import { untilThere } from '../wait.ts'

const DUMP = '/var/lib/cluster-os-accounting/dump/slurm-v1.sql.gz'
const HELD = '/var/lib/cluster-os-accounting/db/cluster-os-held.sql.gz'
const PROGRAM = '/usr/share/cluster-os/tasks/accounting/cluster-os-accounting'
export const LIMIT_MS = 3_600_000
export const FILL = 'python3 /root/fill.py'

export const loginsOf = (users: number): string[] => [
  'demo',
  ...Array.from({ length: users - 1 }, (_, n) => `student.${n}`),
]

export async function installFill(lab: ServicesLab): Promise<void> {
  const program = readFileSync(new URL('fill.py', import.meta.url))
  for (const node of lab.nodes) await put(node, program, '/root/fill.py')
}

/** An admin of the hub, with demo's password. */
export async function addTeacher(lab: ServicesLab): Promise<void> {
  await lab.operate(
    'user add teacher --groups class,class-teachers --user-password-file /root/demo-password',
  )
  await lab.operator.operated("config set roles.jupyterhub.vars.jupyterhub_admins '[teacher]'")
}

export async function importStudents(lab: ServicesLab, users: number): Promise<void> {
  await importClass(lab, users - 1)
  const count = "$(ls /shared/home | grep -c '^student')"
  await untilThere(lab.node, `test ${count} = ${users - 1} || ! sleep 5`, LIMIT_MS)
}

export async function fillJobs(lab: ServicesLab, each: number, logins: string[]): Promise<void> {
  const model = await sbatch(lab, 'demo', 'true')
  await untilRecorded(lab, model, 'COMPLETED')
  const leader = await lab.cluster.leaderOf('accounting')
  await leader.read(`${FILL} jobs ${model} ${each} ${logins.join(' ')}`)
}

/** Until both have the leader's dump, and their databases have nearly all of it. */
export async function untilStandbysFollow(lab: ServicesLab, leader: TestNode): Promise<void> {
  await leader.read(`runuser -u slurm -- ${PROGRAM} dump`)
  const bytes = Number(await leader.read(`stat -c %s ${DUMP}`))
  console.log(`the dump has ${Math.round(bytes / 2 ** 20)} MiB`)
  const isHeld = `test $(stat -c %s ${HELD}) -gt ${Math.round(0.9 * bytes)} || ! sleep 5`
  for (const node of lab.othersOf(leader)) await untilThere(node, isHeld, LIMIT_MS)
}
