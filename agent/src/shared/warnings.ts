// Warnings about a user's files. Readers and template filters run far below the command that
// prints, so the command installs a sink for everything that it calls. Without one, as in the
// agent, a warning is dropped.
import { AsyncLocalStorage } from 'node:async_hooks'
import { formatWhere, type Where } from './errors.ts'

const sinks = new AsyncLocalStorage<(line: string) => void>()

/** Runs `work` and passes each distinct warning to `report` once, as `location: message`. */
export function withWarnings<T>(report: (line: string) => void, work: () => T): T {
  const seen = new Set<string>()
  const once = (line: string): void => {
    if (seen.has(line)) return
    report(line)
    seen.add(line)
  }
  return sinks.run(once, work)
}

/** Runs `work` and rewrites each of its warnings. */
export function mapWarnings<T>(rewrite: (line: string) => string, work: () => T): T {
  const outer = sinks.getStore()
  return sinks.run((line) => outer?.(rewrite(line)), work)
}

export function warn(message: string, where?: Where): void {
  sinks.getStore()?.(where === undefined ? message : `${formatWhere(where)}: ${message}`)
}
