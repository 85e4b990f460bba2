// `make bench SUITE=school`: a failover and two pages, with 1,000 users and a million jobs.
//
//   node test/bench/school/bench.ts ROUNDS ROWS [--write]
import { ServicesLab } from '../../lab/acceptance/lab.ts'
import { converge } from '../../lab/kubernetes.ts'
import { addTeacher, fillJobs, importStudents, installFill, loginsOf } from '../../lab/term/data.ts'
import { failOver, JOBS_EACH, visit } from '../../lab/term/measures.ts'
import { untilThere } from '../../lab/wait.ts'
import { type Pair, type Row, runRows } from '../ratios.ts'
import { failover } from '../slurm/failover.ts'

const USERS = 1000
const lab = new ServicesLab()
let slurmS: number | undefined

async function death(): Promise<Pair> {
  await converge(lab.node)
  slurmS ??= Number((await failover(lab.cluster, 'env'))[0])
  await converge(lab.node)
  return [await failOver(lab), slurmS]
}

/** The hub would keep each user's use, and its list of backups, for five minutes. */
async function restartHub(): Promise<void> {
  await lab.node.read('kubectl -n jupyter delete pod -l app=hub')
  await untilThere(lab.node, `curl -fsk ${lab.hubUrl}/hub/login || ! sleep 1`)
  await visit(lab, 'demo', '>run-')
}

const page = (id: string, title: string, text: string, path: string): Row => ({
  id,
  title,
  peer: 'a user\'s "Cluster"',
  unit: 's',
  target: 1.5,
  measure: async () => {
    await restartHub()
    const [, ours] = await visit(lab, 'teacher', text, path)
    return [ours, (await visit(lab, 'demo', '>run-'))[1]]
  },
})

try {
  await lab.start()
  if ((await lab.node.sh('id teacher')).exitCode !== 0) {
    await installFill(lab)
    await addTeacher(lab)
    await importStudents(lab, USERS)
    await converge(lab.node)
    await fillJobs(lab, JOBS_EACH, loginsOf(USERS))
  }
  const last = `student.${USERS - 2}`
  await runRows("## At a school's size", [
    {
      id: 'accounting',
      title: "accounting's leader dies, until `sacct` lists a user's term",
      peer: "SLURM's failover",
      unit: 's',
      target: 2,
      measure: death,
    },
    page('admin', 'an admin\'s "Cluster", with 30 days of use', `<td>${last}</td>`, '/hub/cluster'),
    page('class', 'a teacher\'s "Class", with all students', last, '/hub/class/class'),
    page('hand-in', 'the same, until it has the column "Handed in"', 'nothing', '/hub/class/class'),
  ])
} finally {
  await lab.cluster.started.remove()
}
