// (Campaign.) Two courses on one node, with their students and teachers.
import { labSuite } from '../harness.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { DEADLINE_MS, untilThere } from './agents.ts'
import { Cluster } from './cluster.ts'
import { handInTests } from './course/hand-in.ts'
import { PEOPLE } from './course/people.ts'
import { Environments } from './environments.ts'

const test = labSuite('lab/course', {
  covers: ['tasks/lib', 'tasks/shared'],
  timeoutMs: 900_000,
  campaign: true,
})

const lab = new ServicesLab()

test.before(async () => {
  lab.cluster = await Cluster.start(1, 'users,shared')
  await lab.cluster.join(lab.node)
  lab.operator = await Environments.on(lab.node, lab.cluster)
  await lab.cluster.ready('mesh')
  const users = Object.entries(PEOPLE).map(([name, groups]) => `  ${name}: {groups: [${groups}]}\n`)
  await lab.operator.operated(
    `config apply ${await lab.operator.write(`users:\n${users.join('')}`)}`,
  )
  const links = Object.keys(PEOPLE).map((name) => `~${name}/*-shared`)
  await untilThere(lab.node, DEADLINE_MS, `ls -d ${links.join(' ')}`)
})
test.after(() => lab.cluster.started.remove())

handInTests(test, lab)

test.run()
