// Compares our results of a target with Ansible's, task by task, and with known/TARGET.json. That
// file maps a reason, which is a quotation from the manual's differences, to the places that differ
// for it: `tasks/main.yml:12#2` is the second condition of the assert on line 12, and
// `tasks/main.yml:12-40` are all tasks on those lines.
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

interface Event {
  readonly event: string
  readonly name?: string
  readonly status?: string
  readonly action?: string
  readonly result?: Readonly<Record<string, unknown>>
  readonly code?: number
  readonly stderr?: string
}

export interface Difference {
  readonly place: string
  readonly text: string
}

export interface Comparison {
  /** How many tasks were compared. */
  readonly tasks: number
  /** Asserts that hold with Ansible in this container, and how many of them hold with us. */
  readonly asserts: number
  readonly passed: number
  readonly unexplained: readonly Difference[]
  /** Known places that no longer differ. */
  readonly stale: readonly string[]
  /** The error output of our calls that crashed or did not load. */
  readonly aborts: readonly string[]
}

const NAME = /\[([^\]]+:\d+(?:#\d+)?)\](!?)/
const ABORT_CODES = [65, 70]

const eventsIn = (file: string): Event[] =>
  readFileSync(file, 'utf8')
    .split('\n')
    .filter((line) => line.startsWith('{"event"'))
    .map((line) => JSON.parse(line) as Event)

/** A task runs more than once in a loop of includes, or on several hosts. */
function resultsByPlace(events: readonly Event[], target: string): Map<string, Event[]> {
  const results = events.filter(({ event, name = '' }) => event === 'result' && NAME.test(name))
  return Map.groupBy(results, ({ name = '' }) =>
    (NAME.exec(name)?.[1] ?? '').replace(new RegExp(`^${target}/`), ''),
  )
}

const statuses = (results: readonly Event[]): string =>
  [...new Set(results.map(({ status }) => status))].join(' ') || 'not reached'

/** Ansible fails what is expected to pass: the task needs something that the container lacks. */
const isUnmet = ({ name = '', status }: Event): boolean =>
  status === 'failed' && NAME.exec(name)?.[2] === '!'

function isEqual(theirs: readonly Event[], ours: readonly Event[]): boolean {
  // A skipped include or role reports each of its tasks in one engine, and none in the other.
  const [wanted, got] = [theirs, ours].map((results) =>
    results
      .flatMap(({ status = '' }) => (status === 'skipped' ? [] : [status]))
      .toSorted()
      .join(),
  )
  return wanted === got
}

function describe(theirs: readonly Event[], ours: readonly Event[]): string {
  const [failure] = [...ours, ...theirs].filter(({ status }) => status === 'failed')
  const { assertion, msg } = failure?.result ?? {}
  const title = theirs[0]?.name?.split(NAME).at(-1)
  const detail = JSON.stringify(assertion ?? msg)?.slice(0, 240) ?? ''
  return `${statuses(ours)}, not ${statuses(theirs)}:${title} ${detail}`
}

export function knownOf(target: string): Readonly<Record<string, readonly string[]>> {
  const file = join(import.meta.dirname, 'known', `${target}.json`)
  return existsSync(file)
    ? (JSON.parse(readFileSync(file, 'utf8')) as Record<string, string[]>)
    : {}
}

export function covers(known: string, place: string): boolean {
  const [, file, from, to] = /^(.+):(\d+)-(\d+)$/.exec(known) ?? []
  if (file === undefined) return known === place
  const line = Number.parseInt(place.slice(file.length + 1), 10)
  return place.startsWith(`${file}:`) && line >= Number(from) && line <= Number(to)
}

const assertOf = (place: string): string => place.replace(/#\d+$/, '')

export function compare(target: string, theirFile: string, ourFile: string): Comparison {
  const ourEvents = eventsIn(ourFile)
  const ours = resultsByPlace(ourEvents, target)
  const theirs = [...resultsByPlace(eventsIn(theirFile), target)].filter(
    ([, results]) => !results.some(isUnmet),
  )
  const differences = theirs
    .filter(([place, results]) => !isEqual(results, ours.get(place) ?? []))
    .map(([place, results]) => ({ place, text: describe(results, ours.get(place) ?? []) }))
  const asserts = new Set(
    theirs
      .filter(([, results]) =>
        results.some(({ action, status }) => action?.endsWith('assert') && status !== 'skipped'),
      )
      .map(([place]) => assertOf(place)),
  )
  const failed = new Set(differences.map(({ place }) => assertOf(place)))
  const known = Object.values(knownOf(target)).flat()
  return {
    tasks: theirs.length,
    asserts: asserts.size,
    passed: [...asserts].filter((place) => !failed.has(place)).length,
    unexplained: differences.filter(({ place }) => !known.some((each) => covers(each, place))),
    stale: known.filter((each) => !differences.some(({ place }) => covers(each, place))),
    aborts: ourEvents
      .filter(({ code = 0 }) => ABORT_CODES.includes(code))
      .map(({ code, stderr }) => `exit code ${code}: ${stderr?.slice(-1500)}`),
  }
}

/** What fails the target's test, as lines. */
export function problemsOf({ unexplained, stale, aborts }: Comparison): string[] {
  return [
    ...aborts,
    ...unexplained.map(({ place, text }) => `${place} ${text}`),
    ...stale.map((place) => `${place} is known, but no longer differs`),
  ]
}
