// The JavaScript engine of processes that run for long and do little. Set after the start and not
// on the command line, as flags there make Node compile its own library anew at each start, half a
// second of work.
import { setFlagsFromString } from 'node:v8'

/**
 * The optimising compiler stays, for floods; those between it and the interpreter fill memory for
 * code that runs a few times a second.
 */
const LEAN = ['--no-maglev', '--no-sparkplug', '--optimize-for-size', '--max-semi-space-size=1']

/**
 * A play is over before optimised code has paid for itself, unless it computes much: V8 would
 * optimise after 3,000 calls, which a few short plays reach. A young generation that grows
 * costs a page fault for each new page.
 */
const BURSTS = [
  '--no-maglev',
  '--invocation-count-for-turbofan=100000',
  '--semi-space-growth-factor=1',
]

/** Less memory for less speed. */
export function runLean(): void {
  for (const flag of LEAN) setFlagsFromString(flag)
}

/** For work that comes now and then, and takes milliseconds. */
export function runInBursts(): void {
  for (const flag of BURSTS) setFlagsFromString(flag)
}
