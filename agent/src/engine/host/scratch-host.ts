// A check-mode host for one task: it sees all that is planned so far, and what is planned on it
// stays with it.
import { CheckModeHost, OverlayState } from './check-mode-host.ts'
import type { Host } from './host.ts'
import { Taints } from './taint.ts'

export function scratchHost(base: Host, state: OverlayState): CheckModeHost {
  const parts = Object.entries(state).map(([name, part]: [string, unknown]): [string, unknown] => [
    name,
    part instanceof Map ? new Map(part) : part instanceof Taints ? part.copy() : part,
  ])
  return new CheckModeHost(base, Object.assign(new OverlayState(), Object.fromEntries(parts)))
}
