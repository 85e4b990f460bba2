// (Campaign.) Two courses on one node, with their students and teachers.
import assert from 'node:assert/strict'
import { copyPacked, packedFile, packedFor } from '../../lab/packed.ts'
import { labSuite } from '../harness.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { Cluster } from './cluster.ts'
import { gradingTests, regradingTests, submittingTests } from './course/grading.ts'
import { handInTests } from './course/hand-in.ts'
import { jupyterLabTests } from './course/jupyterlab.ts'
import { PEOPLE, PHYSICS } from './course/people.ts'
import { Environments } from './environments.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/course', { timeoutMs: 900_000, campaign: true })

const lab = new ServicesLab()

test.before(async () => {
  const packed = [...(await packedFor(['nbgrader'])), await packedFile('demo')]
  lab.cluster = await Cluster.start(1, 'users,shared,slurm,environments')
  await copyPacked(lab.node, packed)
  await lab.cluster.join(lab.node)
  lab.operator = await Environments.on(lab.node, lab.cluster)
  await lab.cluster.ready('mesh')
  const users = Object.entries(PEOPLE).map(([name, groups]) => `  ${name}: {groups: [${groups}]}\n`)
  await lab.operator.operated(
    `config apply --force ${await lab.operator.write(`users:\n${users.join('')}`)}`,
  )
  const links = Object.keys(PEOPLE).map((name) => `~${name}/*-shared`)
  await untilThere(lab.node, `ls -d ${links.join(' ')}`)
})
test.after(() => lab.cluster.started.remove())

handInTests(test, lab)

test("hand-in: a user who joins later gets a folder, and keeps a file of the link's name", async () => {
  const folder = '/shared/groups/algebra/hand-in/max'
  await lab.as('max', 'echo mine >algebra-shared')
  await lab.operator.operated('user add max --groups algebra,physics')
  await untilThere(lab.node, `test -g ${folder}`)
  assert.equal(await lab.as('max', `touch ${folder}/a; cat algebra-shared`), 'mine')
})

test("moving in: old ids are kept, and a group, but no course, shares a member's repository", async () => {
  const list = await lab.operator.write(
    'username,uid,gid,group\ncat,1503,2100,optics\ndan,1504,2100,optics\n',
  )
  await lab.operator.operated(`user import ${list} --keep-ids --no-invite`)
  await untilThere(lab.node, 'ls -d ~cat/optics-shared/common ~dan/optics-shared/common')
  assert.equal(
    await lab.as('dan', 'id -u; id -G; stat -c %g optics-shared/common'),
    '1504\n1504 2100\n2100',
  )
  const commit = 'git -c user.name=a -c user.email=a@example.edu commit -q --allow-empty -m a'
  await lab.as('cat', `cd optics-shared/common; git init -q --shared code; cd code; ${commit}`)
  const code = '/shared/groups/optics/common/code'
  await lab.as(
    'dan',
    `git clone -q ${code}; cd code; ${commit}; git push -q origin HEAD:dan; git -C ${code} status`,
  )
  await lab.as('otto', `git init -q ${PHYSICS}/common/code`)
  for (const [user, folder] of [
    ['ada', `${PHYSICS}/common/code`],
    ['root', code],
  ] as const) {
    assert.match((await lab.tryAs(user, `git -C ${folder} status`)).stderr, /dubious ownership/)
  }
})

test('nbgrader: one command switches it on', async () => {
  await lab.operator.operated('config enable nbgrader')
  assert.match(await lab.as('ada', 'nbgrader --version'), /nbgrader version/)
})
submittingTests(test, lab)
gradingTests(test, lab)
regradingTests(test, lab)
jupyterLabTests(test, lab)
test('nbgrader: switching it off removes the command, and keeps the grades', async () => {
  await lab.operator.configure(['roles', 'nbgrader', 'state'], 'off')
  const links = 'test ! -L /usr/local/bin/nbgrader -a ! -L /opt/cluster-os/nbgrader'
  await untilThere(lab.node, `${links} -a -s ${PHYSICS}/teachers/gradebook.db`)
})

test.run()
