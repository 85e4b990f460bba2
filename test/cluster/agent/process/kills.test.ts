// Goal: an agent killed at any disk operation restarts as a working member with the same identity,
// and never reuses a boot number. Method: real agents on loopback addresses. One, killed.ts, sends
// itself SIGKILL at a step of its first start (with a seed) or of a later one. COUNT is the number
// of steps, drawn by SEED, or `all`.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { suite } from '../../../harness.ts'
import { seed } from '../../../seed.ts'
import { reportCounts } from '../../../tried.ts'
import { chanceOf } from '../../protocol/changes.ts'
import { Lane, type Life } from './lane.ts'

const COUNT = process.env['COUNT']

/** Those of every day. */
const CHOSEN: Readonly<Record<Life, readonly string[]>> = {
  first: [
    'mkdir identity 1@after',
    'rename identity/.seed.new 1@after',
    'rename identity/.papers.new 1@before',
    'write identity/.cluster.new 1@half',
    'rm seed.yml 1@before',
    'write state/.peers.new 1@half',
  ],
  later: [
    'write identity/.boot.new 1@half',
    'rename identity/.boot.new 1@before',
    'rename identity/.boot.new 1@after',
    'write identity/.papers.new 1@half',
    'rename identity/.papers.new 1@before',
    'rename identity/.papers.new 1@after',
  ],
}

const LANES = COUNT === undefined ? 2 : 4

interface Total {
  kills: number
  working: number
  /** Points that a life did not come to, as not all of them have the same steps. */
  readonly missed: string[]
  readonly failures: string[]
}

/** The moments of a step at which a kill leaves something of its own. */
function pointsOf(steps: readonly string[]): string[] {
  return steps.flatMap((step) => [
    `${step}@before`,
    ...(step.startsWith('write ') ? [`${step}@half`] : []),
    `${step}@after`,
  ])
}

function shuffled(points: readonly string[]): string[] {
  const chance = chanceOf(seed)
  const left = [...points]
  return points.map(() => left.splice(chance(left.length), 1)[0] ?? '')
}

let folder: string
let lanes: readonly Lane[]

const test = suite('cluster/agent/process/kills', {
  timeoutMs: COUNT === undefined ? 360_000 : 3_600_000,
})

test.before(async () => {
  folder = mkdtempSync(join(tmpdir(), 'kills-'))
  lanes = Array.from({ length: LANES }, (_, at) => new Lane(folder, at + 1))
  for (const lane of lanes) await lane.start()
})

test.after(async () => {
  for (const lane of lanes) await lane.stop()
  rmSync(folder, { recursive: true })
})

async function allSteps(lane: Lane): Promise<Record<Life, string[]>> {
  const node = lane.makeNode()
  // The agents share a hostname. Only one that learns of that in time stores another name.
  const steps = async () => (await lane.steps(node)).filter((step) => !step.includes('name.json'))
  return { first: await steps(), later: await steps() }
}

/** Kills nodes of a lane, each in its first and in a later life, until none are left to kill. */
async function killAll(lane: Lane, points: Readonly<Record<Life, string[]>>, total: Total) {
  while (left(total) > 0 && points.first.length + points.later.length > 0) {
    const node = lane.makeNode()
    for (const life of ['first', 'later'] as const) {
      const point = left(total) > 0 ? points[life].shift() : undefined
      try {
        const isKilled = point !== undefined && (await lane.kill(node, point))
        if (isKilled) total.kills += 1
        else if (point !== undefined) total.missed.push(`${life} life, ${point}`)
        await lane.recover(node)
        if (isKilled) total.working += 1
      } catch (error) {
        total.failures.push(`${life} life, ${point}: ${(error as Error).message}`)
        break
      }
    }
  }
}

const WANTED = COUNT === 'all' ? Number.POSITIVE_INFINITY : Number(COUNT ?? 12)
const left = ({ kills }: Total): number => WANTED - kills

test('an agent killed at a step of its work on its disk is a working member at the next start', async () => {
  const total: Total = { kills: 0, working: 0, missed: [], failures: [] }
  const [first] = lanes
  assert.ok(first)
  const steps = COUNT === undefined ? CHOSEN : await allSteps(first)
  const points =
    COUNT === undefined
      ? { first: [...CHOSEN.first], later: [...CHOSEN.later] }
      : { first: shuffled(pointsOf(steps.first)), later: shuffled(pointsOf(steps.later)) }
  await Promise.all(lanes.map((lane) => killAll(lane, points, total)))
  const { kills, working, missed, failures } = total
  reportCounts({
    kills,
    working,
    missed: missed.length,
    failures: failures.length,
    steps: steps.first.length + steps.later.length,
  })
  assert.equal(failures.join('\n'), '')
  const isThrough = COUNT === 'all' ? missed.length < kills / 20 : left(total) <= 0
  assert.ok(isThrough, `not come to: ${missed.join('; ')}`)
})

test.run()
