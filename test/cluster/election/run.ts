// Runs one seed: builds its fault plan and world, applies the checkers, and returns the outcome.
import type { Brief, Trial } from '../../allcores.ts'
import { CHECKERS, type Checker, type Violation } from './checkers.ts'
import { mend, type Plan, planOf } from './nemesis.ts'
import { ElectionWorld, type WorldOptions } from './world.ts'

export interface Outcome {
  readonly seed: number
  readonly violations: readonly Violation[]
  readonly trace: number
  readonly plan: Plan
  /** Coordinators that were elected, and actions that members accepted. */
  readonly elections: number
  readonly accepted: number
}

export interface ElectionBrief extends Brief {
  readonly nodes: number
  readonly faults: number
  readonly elections: number
  readonly accepted: number
}

export function briefOf({ seed, ticks }: Trial): ElectionBrief {
  const outcome = runSeed(seed, ticks)
  const { plan, elections, accepted, violations } = outcome
  const failure = violations.length === 0 ? {} : { failure: tell(outcome) }
  return { nodes: plan.nodes, faults: plan.faults.length, elections, accepted, ...failure }
}

const TICK_MS = 100

/** `only` enables a single checker, so that no other can end the run first. */
export function runSeed(
  seed: number,
  ticks: number,
  options: Partial<WorldOptions> = {},
  only?: string,
): Outcome {
  const plan = planOf(seed, ticks)
  const { nodes, network, expected } = plan
  const world = new ElectionWorld({ seed, nodes, network, expected, ...options })
  const all = CHECKERS.map((checker) => checker())
  const checkers = only === undefined ? all : all.filter(({ name }) => name === only)
  const violations: Violation[] = []
  const note = ({ name }: Checker, what: string | undefined): void => {
    if (what !== undefined) violations.push({ checker: name, atMs: world.nowMs, what })
  }
  let [elections, accepted] = [0, 0]
  world.onEvent = (node, event) => {
    if (event.kind === 'elected') elections++
    for (const checker of checkers) note(checker, checker.event?.(world, node, event))
  }
  world.onAct = (acted) => {
    if (acted.verdict.kind === 'accepted') accepted++
    for (const checker of checkers) note(checker, checker.acted?.(world, acted))
  }
  for (const node of world.nodes) world.at(world.prng.below(3000), () => world.start(node))
  for (const fault of plan.faults) {
    world.at(fault.atMs, () => fault.begin(world))
    world.at(fault.atMs + fault.lastsMs, () => fault.end(world))
  }
  world.wellSinceMs = plan.calmMs
  world.at(plan.calmMs + 1, () => mend(world, plan))
  for (let atMs = TICK_MS; atMs <= plan.endMs && violations.length === 0; atMs += TICK_MS) {
    world.run(atMs)
    for (const checker of checkers) note(checker, checker.tick?.(world))
  }
  if (violations.length === 0) {
    for (const checker of checkers) note(checker, checker.end?.(world, plan))
  }
  return { seed, violations, trace: world.trace, plan, elections, accepted }
}

function tell({ seed, violations, plan }: Outcome): string {
  const faults = plan.faults.map(
    ({ name, atMs, lastsMs }) =>
      `  ${(atMs / 1000).toFixed(1)} s, ${(lastsMs / 1000).toFixed(1)} s: ${name}`,
  )
  const seen = violations.map(
    ({ checker, atMs, what }) => `  ${checker} at ${atMs / 1000} s: ${what}`,
  )
  const { nodes, network, endMs } = plan
  return [
    `seed ${seed}: ${nodes} nodes, ${JSON.stringify(network)}`,
    ...faults,
    ...seen,
    `  again: make elections SEED=${seed} N=1 TICKS=${endMs / TICK_MS}`,
  ].join('\n')
}
