// (Campaign.) One node of the last release goes through the upgrade in mid-term, with a course, a
// backup and a running job.
import assert from 'node:assert/strict'
import { quoteWord } from '../../agent/src/engine/connection/quote.ts'
import { ensurePackage } from '../../lab/agents.ts'
import { copyPacked, packedFor } from '../../lab/packed.ts'
import { labSuite } from '../harness.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { RIGHT } from './course/grading.ts'
import { handInStarter } from './course/marks.ts'
import { PHYSICS } from './course/people.ts'
import { addDisk } from './disks.ts'
import { assertStartedOnce, release, submit, untilState } from './jobs.ts'
import { LAST_RELEASE, releasedCheckout } from './released.ts'
import { WRITE_ON } from './upgraded.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/course-upgrade', { timeoutMs: 1_700_000, campaign: true })
const lab = new ServicesLab(1)

const TASKS = '/usr/share/cluster-os/tasks'
const STUDENTS = ['lise', 'max', 'otto']
const WHY = { notebook: 'hw', cell: 'why' }

let running: string

/** A request of the hub's pages, to the program that the gate runs for it. */
async function ask(user: string, program: string, fields: Record<string, string>) {
  const request = JSON.stringify({ course: 'physics', name: 'hw', ...fields })
  const reply = JSON.parse(await lab.as(user, `echo ${quoteWord(request)} | ${TASKS}/${program}`))
  return reply.answer ?? assert.fail(JSON.stringify(reply))
}
const teach = (action: string, fields = {}) =>
  ask('ada', 'nbgrader/launch --page', { action, ...fields })

async function everything() {
  const page = await teach('assignment')
  const keys = ['login', 'state', 'score', 'is_late', 'receipt', 'extension']
  const own =
    'cluster-os hand-in receipts physics; find physics/ -type f -exec sha256sum {} + | sort'
  return {
    due: page.due,
    rows: page.rows.map((row: Record<string, unknown>) => keys.map((key) => row[key])),
    marks: await teach('marks', { form: 'canvas' }),
    students: await Promise.all(STUDENTS.map((each) => lab.as(each, own))),
    feedback: await ask('lise', 'nbgrader/student-page', { action: 'feedback', notebook: 'hw' }),
  }
}

test.before(async () => {
  await lab.create(
    'users,shared,slurm,environments,system',
    undefined,
    await releasedCheckout(LAST_RELEASE),
  )
  await lab.operate('config set roles.system.vars.system_timezone Europe/Berlin --no-wait')
  await lab.operate('user add ada --groups physics,physics-teachers')
  for (const each of STUDENTS) await lab.operate(`user add ${each} --groups physics`)
  await lab.operator.operated('config enable nbgrader')
  await untilThere(lab.node, 'nbgrader --version && ls -d ~otto/physics-shared/teachers')
})
test.after(() => lab.cluster.started.remove())

test('deadlines, receipts, marks and folders stay', async () => {
  await teach('create', { folder: '' })
  await teach('release')
  await lab.as('lise', handInStarter(RIGHT))
  // That release took this for UTC.
  await lab.as('ada', `nbgrader db assignment add hw --duedate "$(date -u '+%F %T.%6N')"`)
  await teach('extension', { student: 'max', due: '2098-07-01T18:00' })
  await lab.as('otto', handInStarter('def square(x): return x + x'))
  await lab.as('max', 'nbgrader fetch_assignment hw')
  await lab.as('ada', 'nbgrader collect hw; nbgrader autograde hw')
  const [{ seen }] = (await teach('answers', { ...WHY, start: '' })).answers
  await teach('mark', { ...WHY, student: 'lise', points: '2.5', comment: 'Nearly.', seen })
  await lab.as('ada', 'nbgrader generate_feedback hw; nbgrader release_feedback hw')
  const before = await everything()
  assert.match(before.marks, /lise,,4\.5/)
  await addDisk(lab.node, 'usb', 4096)
  const setUp = 'backup setup node1:/srv/usb/backup --out /root/recovery.json'
  assert.match(await lab.operate(setUp), /^backed up/m)
  running = await submit(lab.node, WRITE_ON)
  await untilState(lab.node, running, 'RUNNING')
  await copyPacked(lab.node, await packedFor(['nbgrader']))
  await lab.fromOutside('upgrade', await ensurePackage(), '--timeout', '20m')
  await untilThere(lab.node, 'test -d /opt/cluster-os/nbgrader/lib/python3.14')
  assert.deepEqual(await everything(), before)
})

test('the job has run on', async () => {
  await untilState(lab.node, running, 'RUNNING')
  await release(lab.nodes, 'upgraded')
  await untilState(lab.node, running, 'COMPLETED')
  await assertStartedOnce(lab.nodes, [running])
})

test("a student gets work back from the last release's backup, and backups go on", async () => {
  const sums = 'sha256sum physics/hw/*.ipynb'
  const before = await lab.as('lise', sums)
  await untilThere(lab.node, 'cluster-os backup list')
  await lab.as('lise', 'rm -r physics/hw && cluster-os backup restore physics/hw')
  assert.equal(await lab.as('lise', sums), before)
  assert.match(await lab.node.read('cluster-os backup now'), /^backed up/m)
  await lab.node.read('cluster-os backup check')
})

test('the term goes on: the same release and a moved deadline change no mark', async () => {
  const log = await lab.as('ada', 'nbgrader generate_assignment hw --force 2>&1')
  assert.doesNotMatch(log, /out of date/)
  for (const day of ['2099-01-01', '2020-01-01'])
    await lab.as('ada', `nbgrader db assignment add hw --duedate ${day}`)
  await lab.as('max', handInStarter(RIGHT))
  assert.match(
    await lab.as('ada', 'nbgrader collect hw; nbgrader autograde hw 2>&1'),
    /Graded 1 of 1/,
  )
  const [lise, max] = (await teach('assignment')).rows
  assert.deepEqual([lise.score, lise.state], [4.5, 'marked'])
  assert.match(lise.feedback, /^returned/)
  assert.deepEqual([max.score, max.is_late], [2, false])
  assert.equal(max.extension, 'Tue 01 Jul 2098 18:00 CEST')
  await lab.as('ada', `test -d ${PHYSICS}/teachers/.tests-v1/hw`)
})

test.run()
