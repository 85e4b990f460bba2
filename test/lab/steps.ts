// What the role `steps` (test/fixtures/bundles) has left on nodes: a line for each of its steps,
// with the configured word.
import assert from 'node:assert/strict'
import { reportedSince } from './agents.ts'
import type { TestNode } from './nodes.ts'
import { until, untilThere } from './wait.ts'

const STEPS = 10
/** The last line is that of a handler. */
export const LINES = STEPS + 1

/** Succeeds on a node that has come to the end of the role `steps` with this word. */
export const stepsEnded = (word: string): string => `grep -qsx '${word} end' /var/lib/steps`

export async function hasSteps(one: TestNode, word: string): Promise<boolean> {
  return (await one.sh(stepsEnded(word))).exitCode === 0
}

export async function untilThrough(word: string, some: readonly TestNode[]): Promise<void> {
  await Promise.all(some.map((one) => untilThere(one, stepsEnded(word))))
}

export async function linesOn(one: TestNode, word: string): Promise<string[]> {
  const { stdout } = await one.sh(`grep -s '^${word} ' /var/lib/steps`)
  return stdout.split('\n').flatMap((line) => line.split(' ')[1] ?? [])
}

/** The step that was under way when a coordinator was lost may have run before; no other has. */
export function assertOnce(lines: readonly string[], what: string): void {
  const wanted = [...Array.from({ length: STEPS }, (_, at) => String(at + 1)), 'end']
  assert.deepEqual([...new Set(lines)], wanted, what)
  assert.ok(lines.length <= wanted.length + 1, `${what}: ${lines.join(' ')}`)
}

export interface Lost {
  readonly word: string
  /** When it was begun, in seconds since 1970. */
  readonly sinceS: number
  /** A member that was there all the time. */
  readonly by: TestNode
  readonly way: string
}

/** Also checks that a coordinator has reported any step that ran twice. */
export async function assertTold(
  nodes: readonly TestNode[],
  { word, sinceS, by, way }: Lost,
): Promise<void> {
  let unreported: string[] = []
  for (const one of nodes) {
    const lines = await linesOn(one, word)
    assertOnce(lines, `${one.name}, when ${way}`)
    if (lines.length > LINES) unreported.push(one.name)
  }
  if (unreported.length === 0) return
  const areReported = async (): Promise<boolean> => {
    const lines = await reportedSince(by, sinceS)
    const repeats = lines.filter(({ event, command }) => event === 'again' && command === true)
    unreported = unreported.filter((name) => !repeats.some(({ host }) => host === name))
    return unreported.length === 0
  }
  const state = async (): Promise<string> => `not for ${unreported.join(', ')}`
  await until(`repeated steps are reported, when ${way}`, areReported, state)
}

/** Seconds since 1970 when a coordinator first had a node do something after this. */
export async function actedAfter(one: TestNode, sinceS: number): Promise<number> {
  const since = `--since @${Math.floor(sinceS)}`
  const lines = await one.read(
    `journalctl -o short-unix ${since} | grep 'Started cluster-os-act-steps' || true`,
  )
  const times = lines.split('\n').map((line) => Number(line.split(' ')[0]))
  return Math.min(...times.filter((atS) => atS > sinceS + 0.1))
}
