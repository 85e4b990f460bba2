// The one way in which a lab test waits. A wait has no deadline: it fails after three minutes
// without progress, so a slow machine passes and a stuck cluster fails soon.
import { setTimeout as sleep } from 'node:timers/promises'

const STALL_MS = 180_000
const POLL_MS = 400
/** Progress is sampled this many times within the stall limit, as reading it costs CPU time. */
const SAMPLES = 6
/** A loop on a node returns after this long, so that `until` can sample progress. */
const LOOP_SECONDS = 10

/** Clock times, and durations with a unit or in a JSON field. They change without any progress. */
const TIMES =
  /\d+:\d\d(?::\d\d)?(?:\.\d+)?|\d+(?:\.\d+)? ?(?:ms|s|m|min|h)\b|(?<=(?:Ms|At|Seconds)":)[\d.]+/g

type Read = () => Promise<string>

const sources: Read[] = []
let defaultStallMs = STALL_MS

/** Every wait reads this source too. A line that the wait has not seen before is progress. */
export function addProgressSource(read: Read): void {
  sources.push(read)
}

/** For emulated machines, whose single steps take many minutes and show nothing. */
export function setStallLimit(ms: number): void {
  defaultStallMs = ms
}

/**
 * Waits for a condition, and returns the milliseconds taken. `state` describes what is waited for:
 * a new line in it is progress, and the failure shows it. `stallMs` is for a wait with a known,
 * longer silence, such as a timer of the product.
 */
export async function until(
  what: string,
  condition: () => Promise<boolean>,
  state: Read = () => Promise.resolve(''),
  stallMs = defaultStallMs,
): Promise<number> {
  const startMs = performance.now()
  const seen = new Set<string>()
  let [stalledSamples, sampledMs] = [0, startMs]
  while (!(await condition())) {
    const nowMs = performance.now()
    if (nowMs - sampledMs >= stallMs / SAMPLES) {
      const texts = await Promise.all([state, ...sources].map((read) => read().catch(String)))
      const known = seen.size
      for (const line of texts.join('\n').replaceAll(TIMES, '').split('\n')) seen.add(line)
      // The first sample is the baseline.
      stalledSamples = known > 0 && seen.size > known ? 0 : stalledSamples + 1
      sampledMs = nowMs
      if (stalledSamples >= SAMPLES) {
        throw new Error(`no progress for ${stallMs / 1000} s: ${what}; ${texts[0]}`)
      }
    }
    await sleep(Math.min(POLL_MS, stallMs / SAMPLES))
  }
  return performance.now() - startMs
}

interface Shell {
  readonly name: string
  sh(script: string): Promise<{ readonly exitCode: number; readonly stderr: string }>
}

/** Waits until a command succeeds on a node. It loops there, which is cheaper than from outside. */
export async function untilThere(node: Shell, command: string, stallMs?: number): Promise<void> {
  const isLate = '[ "$(date +%s)" -gt "$latest" ]'
  const script = `latest=$(($(date +%s) + ${LOOP_SECONDS}))
    until ${command}; do ${isLate} && exit 1; sleep 0.2; done`
  let errors = ''
  const succeeds = async (): Promise<boolean> => {
    const { exitCode, stderr } = await node.sh(script)
    errors = stderr.trimEnd().split('\n').at(-1) ?? ''
    return exitCode === 0
  }
  await until(`on ${node.name}: ${command}`, succeeds, () => Promise.resolve(errors), stallMs)
}
