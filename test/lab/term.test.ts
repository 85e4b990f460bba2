// `make bench SUITE=term`: a lab with all services gets generated users, files and job records, and
// then ten times as many. WRITE=1 writes what daily work costs at both sizes into the manual.
import assert from 'node:assert/strict'
import { machine, median, writeTable } from '../bench/report.ts'
import { labSuite } from '../harness.ts'
import { USB_TARGET, volumeBackupTests } from './acceptance/backups.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { addDisk } from './disks.ts'
import { converge } from './kubernetes.ts'
import { brickOf, untilSafe } from './shared.ts'
import { type Cost, costOf } from './term/cost.ts'
import {
  addTeacher,
  FILL,
  fillJobs,
  importStudents,
  installFill,
  LIMIT_MS,
  loginsOf,
  untilStandbysFollow,
} from './term/data.ts'
import { FILES_EACH, JOBS_EACH, MEASURES, type Measure } from './term/measures.ts'

const test = labSuite('lab/term', { timeoutMs: LIMIT_MS, campaign: true })

const [SMALL, LARGE] = [100, 1000]

const lab = new ServicesLab()
const costs = new Map<Measure, Cost[]>()

test.before(async () => {
  await lab.start()
  await installFill(lab)
  await untilSafe(lab.cluster, ...lab.nodes)
})

test.after(() => lab.cluster.started.remove())

test('the cluster gets volumes, an admin and a backup disk', async () => {
  await lab.operator.operated('config enable apps')
  await addTeacher(lab)
  await addDisk(lab.nodes[1], 'usb', 8000)
  assert.match(await lab.operate(`backup setup ${USB_TARGET}`), /^backed up/m)
  // Else it starts by itself, during a measurement.
  await lab.node.read('cluster-os backup check')
})

volumeBackupTests(test, lab)

function fillTests(before: number, users: number): void {
  const added = loginsOf(users).slice(before)

  test(`${users} users: all are imported, and get homes`, async () => {
    await importStudents(lab, users)
  })

  test(`${users} users: each gets files`, async () => {
    await Promise.all(
      lab.nodes.map(async (node) =>
        node.read(`${FILL} files ${await brickOf(node)} ${FILES_EACH} ${added.join(' ')}`),
      ),
    )
    const read = await lab.as(`student.${users - 2}`, 'cat term/* | uniq | wc -l')
    assert.equal(Number(read), FILES_EACH)
  })

  test(`${users} users: each gets job records`, async () => {
    await fillJobs(lab, JOBS_EACH, added)
    const listed = await lab.as(`student.${users - 2}`, 'sacct -nX -S now-200days | wc -l')
    assert.equal(Number(listed), JOBS_EACH)
  })

  test(`${users} users: the data is backed up, and all services are ready`, async () => {
    await untilStandbysFollow(lab, await lab.cluster.leaderOf('accounting'))
    assert.match(await lab.node.read('cluster-os backup now'), /^backed up/m)
    await converge(lab.node)
  })
}

function measureTests(users: number): void {
  for (const measure of MEASURES) {
    test(`${users} users, measured: ${measure.title}`, async () => {
      const runs: Cost[] = []
      while (runs.length < measure.runs)
        runs.push(await costOf(lab.nodes, measure.command, () => measure.run(lab, users)))
      const cost = {
        seconds: median(runs.map(({ seconds }) => seconds)),
        mib: Math.max(...runs.map(({ mib }) => mib)),
        idleMib: Math.min(...runs.map(({ idleMib }) => idleMib)),
      }
      console.log(`${users} users, ${measure.title}: ${shown(cost)}`)
      assert.ok(cost.mib > 0, `no process matched ${measure.command}`)
      costs.set(measure, [...(costs.get(measure) ?? []), cost])
    })
  }
}

const shown = ({ seconds, mib }: Cost): string =>
  `${Number(seconds.toPrecision(3))} s, ${Math.round(mib)} MiB`

fillTests(0, SMALL)
measureTests(SMALL)
fillTests(SMALL, LARGE)
measureTests(LARGE)

// Times depend on the machine's load, so they are reported and not asserted.
test("no memory grows faster than the data, and one user's hardly grows", () => {
  const grown: string[] = []
  const rows = MEASURES.map((measure) => {
    const [small, large] = costs.get(measure) ?? []
    assert.ok(small && large, `${measure.title} was not measured at both sizes`)
    const limit = measure.isOfOneUser ? 2 : LARGE / SMALL
    const ratios = [large.seconds / small.seconds, large.mib / small.mib] as const
    const heldMib = measure.holdsAllUsers ? large.idleMib - small.idleMib : 0
    const hasGrown = large.mib - heldMib > limit * small.mib || ratios[1] > LARGE / SMALL
    if (hasGrown) grown.push(measure.title)
    const { maxSlowdown = limit } = measure
    const isMet = ratios[0] <= maxSlowdown && !hasGrown
    const result = `at most ${maxSlowdown}: ${isMet ? 'met' : 'missed'}`
    const growth = ratios.map((ratio) => ratio.toFixed(1)).join(', ')
    return `| ${[measure.title, shown(small), shown(large), growth, result, measure.runs].join(' | ')} |`
  })
  const head = `| what | ${SMALL} users | ${LARGE.toLocaleString('en')} users | growth | target | runs |`
  const table = [head, `${'|---'.repeat(6)}|`, ...rows]
  console.log([machine(), ...table].join('\n'))
  if (process.env['WRITE']) writeTable("## A term's data", table)
  assert.deepEqual(grown, [])
})

test.run()
