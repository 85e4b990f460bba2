// `make bench SUITE=course`: collecting and grading thirty submissions, on three lab nodes.
//
//   node test/bench/course/bench.ts ROUNDS ROWS [--write]
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import { ServicesLab } from '../../lab/acceptance/lab.ts'
import { addChemistry, copySample, GUIDE, handIn, ROOT, THIRTY } from '../../lab/course/thirty.ts'
import { runRows, timed } from '../ratios.ts'

const LOCAL = '/var/tmp/plain'
/** The same nbgrader without our classes, with its exchange and grade book on the node's disk. */
const PLAIN = `mkdir -p ${LOCAL}/exchange; cd ${LOCAL}; export PATH=/opt/cluster-os/nbgrader/bin:$PATH HOME=${LOCAL}`
const CONFIG = `c.CourseDirectory.course_id = 'chemistry'
c.Exchange.root = '${LOCAL}/exchange'
c.Execute.kernel_name = 'python3'`
const RELEASE = `mkdir -p source; cp -r ${GUIDE}/source/ps1 source; chmod -R u+w source
  nbgrader generate_assignment ps1; nbgrader release_assignment ps1`
const GRADE = `nbgrader collect ps1; nbgrader autograde ps1
  test $(ls autograded/*/ps1/*.ipynb | wc -l) = 60`

const lab = new ServicesLab()

async function prepare(): Promise<void> {
  await addChemistry(lab, '--url https://hub.invalid')
  await lab.as(
    'marie',
    `cd ${ROOT}; echo "c.Execute.kernel_name = 'python3'" >nbgrader_config.py; ${RELEASE}`,
  )
  await lab.as('marie', `${PLAIN}; echo ${quoteWord(CONFIG)} >nbgrader_config.py; ${RELEASE}`)
  for (const [n, student] of THIRTY.entries()) {
    await lab.as(student, `${copySample(n)}; ${handIn()}`)
    const inbound = `${LOCAL}/exchange/chemistry/inbound/${student}+ps1+2027-01-01 12:00:00.000000 UTC`
    await lab.node.read(`cp -r ~${student}/chemistry/ps1 '${inbound}'`)
  }
}

async function grade(place: string): Promise<number> {
  await lab.as('marie', `${place}; rm -rf submitted autograded`)
  return timed(lab.node, `runuser -l marie -c ${quoteWord(`set -e; ${place}; ${GRADE}`)}`)
}

try {
  await lab.start('users,shared,slurm,environments')
  await runRows('## A course', [
    {
      id: 'grade',
      title: 'collect and grade 30 submissions',
      peer: 'plain nbgrader on a local disk',
      unit: 's',
      target: 0.5,
      prepare,
      measure: async () => [await grade(`cd ${ROOT}`), await grade(PLAIN)],
    },
  ])
} finally {
  await lab.cluster.started.remove()
}
