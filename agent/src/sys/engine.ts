// The JavaScript engine: its flags for processes that run for long and do little, and its end.
// Flags are set after the start and not on the command line, as flags there make Node compile its
// own library anew at each start, half a second of work.
import { setFlagsFromString } from 'node:v8'

/** For the engine's compilers to finish, in a process that something left open keeps alive. */
const LINGER_MS = 100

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

/** What is loaded from now on is compiled whole, not each function at its first call. */
export function compileEagerly(): void {
  set(['--no-lazy'])
}

/**
 * Lets the process run out with `exitCode`; it returns, so it is a program's last statement.
 * `process.exit` can hang for ever, deaf to signals: it waits for a compiler's thread that waits
 * for this one to collect garbage (nodejs/node issue 54918). So that is the last resort only.
 */
export function endProcess(exitCode: number): void {
  process.exitCode = exitCode
  setTimeout(() => process.exit(exitCode), LINGER_MS).unref()
}

function set(flags: readonly string[]): void {
  for (const flag of flags) setFlagsFromString(flag)
}
