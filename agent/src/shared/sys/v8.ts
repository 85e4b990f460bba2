// V8's flags for long-running, mostly idle processes, and its shutdown. Flags are set after
// startup, because flags on the command line make Node recompile its own library at each start,
// which takes half a second.
import { readdirSync, readFileSync } from 'node:fs'
import { getHeapStatistics, setFlagsFromString } from 'node:v8'

/** The threads are usually asleep already, and the first check shows that without a pause. */
const POLL_MS = 1
/** A second and more: threads that never come to rest are not to hold up an exit for ever. */
const MAX_CHECKS = 1000

/**
 * The optimising compiler stays, for floods and long computations. By itself V8 calls it after
 * hundreds of calls or turns of a loop, which a start or a short play reaches and never earns back.
 * The calls are one second of a flood of 10,000 datagrams; the turns ten times V8's own 500.
 */
const OPTIMISE_LATE = [
  '--no-maglev',
  '--minimum-invocations-before-optimization=10000',
  '--invocation-count-for-osr=5000',
]

/** Less memory for less speed. The baseline compiler stays: it spares an idle agent a twelfth. */
export function runLean(): void {
  set([...OPTIMISE_LATE, '--optimize-for-size', '--max-semi-space-size=1'])
}

/**
 * For milliseconds of work now and then: a young generation that grows costs page faults, and a
 * play calls its thousand functions too seldom for V8 to take them out of the interpreter.
 */
export function runInBursts(): void {
  set([...OPTIMISE_LATE, '--semi-space-growth-factor=1', '--always-sparkplug'])
}

/**
 * Without this `process.exit`, and an uncaught error, can hang for ever and deaf to signals: Node
 * waits for a compiler's thread that waits for the main one to collect garbage (nodejs/node issue
 * 54918). So those threads finish first. `Atomics.wait` collects for them and runs nothing else.
 */
export function guardExit(): void {
  process.on('exit', () => {
    // Otherwise the polling itself would give the compiler threads more work.
    set(['--no-concurrent-sparkplug', '--no-maglev'])
    const never = new Int32Array(new SharedArrayBuffer(4))
    let before = engineThreads()
    for (let looks = 0; looks < MAX_CHECKS; looks++) {
      Atomics.wait(never, 0, 0, looks === 0 ? 0 : POLL_MS)
      // A sleeping thread may be waiting for garbage collection; the next poll then shows a change.
      const now = engineThreads()
      if (now === before && !/State:\t[RD]/.test(now)) return
      before = now
    }
  })
}

/** The state of each, and how often it has run, in the words of proc(5). */
function engineThreads(): string {
  try {
    return readdirSync('/proc/self/task')
      .map((thread) => readFileSync(`/proc/self/task/${thread}/status`, 'latin1'))
      .filter((status) => status.startsWith('Name:\tV8Worker'))
      .flatMap((status) => status.match(/^(?:State|\w+_ctxt_switches):.*/gm))
      .join()
  } catch {
    // Only Linux exposes the threads' state; elsewhere Node exits normally.
    return ''
  }
}

function set(flags: readonly string[]): void {
  for (const flag of flags) setFlagsFromString(flag)
}

/** The most that V8 sets aside for new objects; it counts towards the heap's limit. */
const YOUNG_GENERATION_BYTES = 192 * 2 ** 20

/** How many more bytes of long-lived objects the heap takes, roughly. */
export function freeHeapBytes(): number {
  const { heap_size_limit: limit, used_heap_size: used } = getHeapStatistics()
  return Math.max(limit - YOUNG_GENERATION_BYTES, limit / 3) - used
}
