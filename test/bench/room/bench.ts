// `make bench SUITE=room`: what a node, a user, a morning and a class list cost, beside an earlier
// release and in a large room. The labs run one after the other, as two would starve each other.
//
//   [PEERS='ours release'] [NODES=30] [USERS=900] node test/bench/room/bench.ts ROUNDS ROWS [--write]
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ensurePackage } from '../../../lab/agents.ts'
import { ROOT } from '../../../lab/site.ts'
import { LAST_RELEASE, releasedCheckout } from '../../lab/released.ts'
import { isChosen } from '../ratios.ts'
import { writeTable } from '../report.ts'
import { addNode, addUser, importUsers, leaderStarts, morning } from './changes.ts'
import { cpuOf, idleOf } from './cpu.ts'
import {
  type Figures,
  ownTable,
  releaseTable,
  rowsFor,
  type Sample,
  sizeTable,
  TARGET,
  valueOf,
} from './figures.ts'
import { inRoom, type Room } from './room.ts'

/** A lab's figures stay here, so that the labs can be measured by separate commands. */
const STORE = join(ROOT, '.cache/bench')
const rounds = Number(process.argv[2] ?? 1)
const sides = (process.env['PEERS'] || 'ours release').split(' ')
const size = Number(process.env['NODES'] || 30)
const users = Number(process.env['USERS'] || 900)
const rows = rowsFor(users)

const fileOf = (lab: string): string => join(STORE, `room-${lab}.json`)

/** An import of another number of users is left out. */
function stored(lab: string): Figures {
  if (!existsSync(fileOf(lab))) return {}
  const figures = JSON.parse(readFileSync(fileOf(lab), 'utf8')) as Figures
  if (figures['import']?.[0]?.users !== users) delete figures['import']
  return figures
}

type Note = (id: string, sample: Sample) => void

/** Stores each sample at once. A row's first sample replaces those of an earlier run. */
function recorder(lab: string): Note {
  const [earlier, measured]: [Figures, Figures] = [stored(lab), {}]
  mkdirSync(STORE, { recursive: true })
  return (id, sample) => {
    measured[id] = [...(measured[id] ?? []), sample]
    writeFileSync(fileOf(lab), JSON.stringify({ ...earlier, ...measured }))
    console.log(`${lab}: ${id} ${JSON.stringify(sample)} after ${Math.round(process.uptime())} s`)
  }
}

/** The mornings come before the newcomers, which would make the room larger. */
async function measureChanges(room: Room, note: Note, has: (id: string) => boolean): Promise<void> {
  const count = (...ids: string[]): number => (ids.some(has) ? rounds : 0)
  const idle = ['user', 'node', 'newcomer'].some(has) ? await idleOf(room) : undefined
  let changes = 0
  const noteCpu = async (id: string, change: () => Promise<unknown>, canRepeat?: () => boolean) => {
    const starts = await leaderStarts(room)
    if (idle !== undefined) note(id, await cpuOf(room, idle, change, canRepeat))
    changes += (await leaderStarts(room)) - starts
  }
  for (let left = count('user'); left > 0; left--) await noteCpu('user', () => addUser(room))
  for (let left = count('morning'); left > 0; left--) {
    note('morning', { value: await morning(room) })
  }
  for (let left = count('node', 'newcomer'); left > 0; left--) {
    const admit = async (): Promise<void> => note('newcomer', { value: await addNode(room) })
    await noteCpu('node', admit, () => room.spares >= left)
  }
  if (idle === undefined) return
  note('leaders', { value: changes })
  note('idle', { value: 1000 * idle.cores })
  note('traffic', { value: idle.sentBytesPerS / 1000 })
  note('memory', { value: idle.memoryBytes / 2 ** 20 })
}

/** Once, on the first three nodes. The release is stopped when the target is sure to be met. */
async function measureImport(room: Room, note: Note, side: string): Promise<void> {
  const newcomers = room.up.splice(room.voters.length)
  await Promise.all(newcomers.map((node) => node.kill()))
  if (newcomers.length > 0) await room.untilCalm()
  const decidedS = valueOf(stored('ours')['import']) / TARGET
  const limitS = side === 'release' && decidedS > 0 ? decidedS : Number.POSITIVE_INFINITY
  note('import', await importUsers(room, users, limitS))
}

const checkout = async () => ({ folder: ROOT, deb: await ensurePackage() })

for (const side of ['ours', 'release'].filter((each) => sides.includes(each))) {
  if (!rows.some(({ id }) => isChosen(id))) break
  const release = side === 'ours' ? await checkout() : await releasedCheckout(LAST_RELEASE)
  const spares = isChosen('node') || isChosen('newcomer') ? rounds + 1 : 0
  const note = recorder(side)
  await inRoom(release, { size: 3, spares }, async (room) => {
    await measureChanges(room, note, isChosen)
    if (isChosen('import')) await measureImport(room, note, side)
  })
}
const hasLarge = isChosen('size') && sides.includes('ours')
if (hasLarge) {
  await inRoom(await checkout(), { size, spares: rounds + 2 }, (room) =>
    measureChanges(room, recorder('large'), (id) => id === 'node' || id === 'user'),
  )
}

const own = stored('ours')
const growth = hasLarge ? sizeTable(rows, own, stored('large'), size) : []
console.log([...releaseTable(rows, own, stored('release')), '', ...growth].join('\n'))
if (process.argv.includes('--write') && sides.includes('ours')) {
  if (rows.some(({ id }) => isChosen(id))) writeTable('## Three nodes', ownTable(rows, own))
  if (hasLarge) writeTable('## From 3 to 30 nodes', growth)
}
