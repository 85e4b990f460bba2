// Runs a function on many inputs, or a simulation on many seeds, using all cores.
import { availableParallelism } from 'node:os'
import Tinypool from 'tinypool'

/** `name`: a function that `module` exports. Inputs and answers are copied; in the inputs' order. */
export async function onAllCores<Input, Answer>(
  module: URL,
  name: string,
  inputs: readonly Input[],
): Promise<Answer[]> {
  const threads = Math.min(availableParallelism(), inputs.length)
  const pool = new Tinypool({ filename: module.href, minThreads: threads, maxThreads: threads })
  try {
    return await Promise.all(inputs.map((input) => pool.run(input, { name }) as Promise<Answer>))
  } finally {
    await pool.destroy()
  }
}

export interface Trial {
  readonly seed: number
  readonly ticks: number
}

/** What is left of a seed's outcome once it has come from another thread. */
export interface Brief {
  /** What a person needs to see it again. */
  readonly failure?: string
}

/** Runs a simulation's `briefOf` on `count` seeds from `seed`; returns outcomes and failures. */
export async function runSeeds<Told extends Brief>(
  module: URL,
  count: number,
  { seed, ticks }: Trial,
): Promise<{ readonly outcomes: readonly Told[]; readonly failures: readonly string[] }> {
  const trials = Array.from({ length: count }, (_, at) => ({ seed: seed + at, ticks }))
  const outcomes = await onAllCores<Trial, Told>(module, 'briefOf', trials)
  return { outcomes, failures: outcomes.flatMap(({ failure }) => failure ?? []) }
}
