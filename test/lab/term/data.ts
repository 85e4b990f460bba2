// Gives a lab a term's users and job records.
import { readFileSync } from 'node:fs'
import type { ServicesLab } from '../acceptance/lab.ts'
import { sbatch, untilRecorded } from '../acceptance/slurm.ts'
import { importClass } from '../acceptance/students.ts'
import { put } from '../agents.ts'
import { untilThere } from '../wait.ts'
import { LIMIT_MS } from './measures.ts'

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
