// The executors of a run: hosts that have the package run their plays locally.

import { executorsOf } from '../executor/launch.ts'
import { escapeLine } from '../output/escape.ts'
import type { RunOptions } from '../run/options.ts'
import type { CommandContext } from './context.ts'

/** Undefined where nothing is known of a program on hosts: this one is no package. */
export function executorsFor(
  { executor, writeError }: CommandContext,
  verbosity: number,
): RunOptions['executors'] {
  if (executor === undefined) return undefined
  const onAgentless = (host: string, reason: string): void => {
    executor.onAgentless?.(host, reason)
    if (verbosity > 0)
      writeError(`${escapeLine(host)} does not run the play locally: ${escapeLine(reason)}\n`)
  }
  return executorsOf({ ...executor, onAgentless })
}
