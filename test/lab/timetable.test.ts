// (Campaign.) The timetable on two nodes. node2 is the room, and demo is in the course physics.
import assert from 'node:assert/strict'
import { quoteWord } from '../../agent/src/engine/connection/quote.ts'
import { labSuite } from '../harness.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { DEADLINE_MS } from './agents.ts'
import { startBareHub } from './bare-hub.ts'
import { inBrowser, logIn } from './browser.ts'
import { Cards, isRunning } from './cards.ts'
import { Cluster } from './cluster.ts'
import { Environments } from './environments.ts'
import { until, untilThere } from './wait.ts'

const test = labSuite('lab/timetable', { timeoutMs: 900_000, campaign: true })

const ZONE = 'Australia/Adelaide'
const NOTEBOOK = '--job-name jupyter --time 240'
const RESERVATIONS = 'scontrol -o show reservations'

const lab = new ServicesLab()
let cards: Cards
/** It runs in the room from before the lesson is entered. */
let earlier = ''
let notebook = ''

/** `from` and `to` are minutes after `baseMs`. */
function hours(baseMs: number, from: number, to: number): string {
  const clock = (minutes: number, more: Intl.DateTimeFormatOptions = {}): string =>
    new Date(baseMs + 60_000 * minutes).toLocaleString('en-GB', {
      timeZone: ZONE,
      hour: '2-digit',
      minute: '2-digit',
      ...more,
    })
  return `${clock(from, { weekday: 'short' }).replace(',', '')}-${clock(to)}`
}

const lessonAt = (time: string, course = 'physics') => ({ nodes: 'room', course, hours: time })
const setTimetable = (...entries: object[]): Promise<string> =>
  lab.operate(`config set roles.slurm.vars.slurm_timetable ${quoteWord(JSON.stringify(entries))}`)
const untilTrue = (command: string): Promise<void> =>
  untilThere(lab.node, `${command} || ! sleep 1`)
const untilJob = (id: string, pattern: string): Promise<void> =>
  untilTrue(`squeue -h -t all -j ${id} -o '%T %N %v %l %r' | grep -E '${pattern}'`)

async function submit(user: string, options: string, script = 'sleep infinity') {
  const { exitCode, stdout, stderr } = await lab.tryAs(
    user,
    `sbatch --parsable ${options} --wrap '${script}'`,
  )
  assert.equal(exitCode, 0, stderr)
  return { id: stdout.trim(), note: stderr }
}

test.before(async () => {
  lab.cluster = await Cluster.start(2, 'users,slurm,accounting')
  for (const node of lab.nodes) await node.read(`ln -sf /usr/share/zoneinfo/${ZONE} /etc/localtime`)
  cards = await Cards.listen([lab.nodes[1]])
  await lab.cluster.join(lab.node)
  lab.operator = await Environments.on(lab.node, lab.cluster)
  await lab.cluster.ready('mesh')
  await lab.cluster.join(lab.nodes[1])
  const file = await lab.operator.write(`groups: {room: {nodes: [node2]}}
users:
  demo: {groups: [physics]}
  other: {}
roles:
  slurm:
    vars:
      slurm_sleep_after: 1h
      slurm_timetable: [{nodes: room, hours: ${hours(Date.now(), -60, 60).replace(/^\w+/, 'Mon-Sun')}}]
  accounting: {vars: {accounting_limits: {jobs: 1000}}}
`)
  await lab.operate(`config apply --force ${file}`)
  await lab.cluster.ready('accounting')
  await lab.node.read('cluster-os status --wait')
})
test.after(async () => {
  await cards.close()
  await lab.cluster.started.remove()
})

test('closed nodes take no job, and sbatch says until when and for how long', async () => {
  await untilTrue(`${RESERVATIONS} | grep 'timetable-closed.* Nodes=node2 .*State=ACTIVE'`)
  const plain = await submit('demo', '-p room')
  assert.match(plain.note, /limited to 60 minutes.*waits until \w{3} \d\d:\d\d/s)
  await untilJob(plain.id, '^PENDING .* 1:00:00 .*[Rr]eserv')
  assert.match((await submit('demo', '-p room -t 2-0')).note, /cannot start.* 13\d\d minutes/)
  const free = await submit('demo', '', 'true')
  assert.equal(free.note, '')
  await untilJob(free.id, '^COMPLETED node1')
  await untilTrue('scontrol show node node2 | grep RESERVED')
  assert.match(await lab.node.read('cluster-os selftest'), /^ok +MPI job.* on node1 gave/m)
})

test('a closed node sleeps, wakes before a lesson with no job, and stays awake', async () => {
  const room = lab.nodes[1]
  await lab.node.read('scancel -u demo')
  await untilThere(room, 'cluster-os sleep --check >&2')
  await room.read('systemd-run cluster-os sleep')
  await until('node2 powers off', async () => !(await isRunning(room)))
  await untilTrue('scontrol show node node2 | grep POWERED_DOWN')
  assert.deepEqual(cards.woken, [])
  await setTimetable(lessonAt(hours(Date.now(), 19, 60)))
  await untilTrue('sinfo -h -n node2 -o %t | grep -x idle')
  assert.deepEqual(cards.woken, ['node2'])
  assert.match((await room.sh('cluster-os sleep --check')).stdout, /needs it for a lesson/)
})

test("with a full queue, the class's notebook starts at the hour, and no job is killed", async () => {
  earlier = (await submit('other', '-p room -t 12')).id
  await untilJob(earlier, '^RUNNING')
  const cpus = Number(await lab.node.read('sinfo -h -n node1 -o %c'))
  const queue = await submit('other', `-t 30 --array 1-${4 * cpus}`)
  const own = await submit('demo', '-p room -t 25')
  const hourMs = Math.ceil(Date.now() / 60_000) * 60_000
  assert.match(own.note, /waits until .* below \d+ minutes fits now/)
  await untilJob((await submit('other', '-p room -t 5', 'true')).id, '^COMPLETED node2')
  const typed = await lab.tryAs('other', 'srun --immediate=120 -p room hostname')
  assert.equal(typed.stdout.trim(), 'node2', typed.stderr)
  assert.match(typed.stderr, /limited to \d+ minutes, so that it can start now/)
  await setTimetable(lessonAt(hours(hourMs, 0, 50)), { nodes: 'room', hours: hours(hourMs, 0, 90) })
  await untilTrue(`${RESERVATIONS} | grep 'physics-${hourMs / 1000}-50 .*State=ACTIVE'`)
  const stranger = await submit('other', NOTEBOOK)
  const exercise = await submit('demo', '-p room -t 5', 'true')
  assert.equal(exercise.note, '')
  await untilJob(exercise.id, '^COMPLETED node2 timetable-for-physics')
  notebook = (await submit('demo', NOTEBOOK)).id
  await untilJob(notebook, '^RUNNING node2 timetable-for-physics[^ ]* 4.:00')
  for (const { id } of [queue, own, stranger]) await untilJob(id, '^PENDING +.null')
  assert.equal(await lab.node.read('squeue -h -w node2 -u other -o %i'), earlier)
})

test('a new leader keeps the lesson, and admits a latecomer', async () => {
  await lab.operate('user add late --groups physics')
  await lab.cluster.coordinate('slurm', lab.nodes[1])
  await lab.cluster.ready('slurm', ({ leader }) => leader === 'node2')
  await untilTrue(`${RESERVATIONS} | grep 'Users=demo,late,root .*State=ACTIVE'`)
  await untilJob(notebook, '^RUNNING')
  await lab.node.read(`scancel ${notebook}`)
  notebook = (await submit('late', NOTEBOOK)).id
  await untilJob(notebook, '^RUNNING node2 timetable-for-physics')
})

test('a student who only presses Start gets JupyterLab in the reservation', async () => {
  // Less than the start form proposes to users without a limit.
  await lab.operate(
    "config set roles.accounting.vars.accounting_group_limits '{physics: {time: 2h}}'",
  )
  await untilTrue('scontrol show assoc_mgr flags=assoc users=demo | grep MaxWallPJ=120')
  const url = await startBareHub(lab.nodes[1])
  await lab.nodes[1].read("echo 'demo:my own words' | chpasswd")
  await untilTrue('sinfo -h -n node2 -o %f | grep jupyter')
  await lab.node.read(`scancel ${notebook}`)
  // SLURM would rather take a free node outside the room, if that too offers notebooks.
  await lab.node.read(`scancel -t pending -u other; scancel -w node1
    mkdir -p /etc/slurm/features.d; echo jupyter >/etc/slurm/features.d/jupyterhub`)
  await untilTrue('sinfo -h -n node1 -o %f,%t | grep jupyter.*,idle')
  await inBrowser(async (browser) => {
    const page = await logIn(browser, url, 'demo', 'my own words')
    await page.getByRole('button', { name: 'Start' }).click()
    await page.waitForURL(/\/user\/demo\/lab/, { timeout: DEADLINE_MS })
  })
  notebook = await lab.node.read('squeue -h -u demo -n jupyter -o %i')
  await untilJob(notebook, '^RUNNING node2 timetable-for-physics')
})

test("a lesson that is taken out ends no job, and leaves the operator's reservation", async () => {
  await lab.node.read(
    'scontrol create ReservationName=repair Start=now+2days Duration=60 Nodes=node2 Users=root',
  )
  await setTimetable()
  await untilTrue(`test "$(${RESERVATIONS} | cut -d ' ' -f 1)" = ReservationName=repair`)
  for (const id of [earlier, notebook]) await untilJob(id, '^RUNNING')
  assert.equal((await submit('demo', '-p room')).note, '')
})

test('status names an unknown group, an empty course and lessons that overlap', async () => {
  const time = hours(Date.now(), 300, 360)
  await setTimetable(lessonAt(time), lessonAt(time, 'maths'), { nodes: 'attic', hours: time })
  await lab.untilRisk(/(?=.*attic has no node)(?=.*maths has no members)(?=.*for maths: .*overlap)/)
})

test.run()
