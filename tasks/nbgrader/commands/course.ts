// cluster-os course add: a course's students, teachers, environment and hours, in one change.
import assert from 'node:assert/strict'
import {
  activeConfig,
  applyWithInvitations,
  askMembers,
  type CommandContext,
  type ConfigView,
  escapeLine,
  hasExpired,
  inState,
  LostRace,
  lastDayOf,
  listedRows,
  loadBundled,
  nowS,
  type Row,
  refuseLosses,
  refuseWrongSettings,
  retryingRaces,
  table,
  Uids,
  type UserFlags,
  usersOf,
  waitLimitMs,
  withServicesNamed,
} from '../../../agent/src/cli/service-api.ts'
import { type Edit, gradingEdit, hoursEdit } from './course-settings.ts'
import { roomLine } from './room.ts'
import { seatRows, seatsLine } from './seats.ts'
import { teacherRows } from './teachers.ts'
import { usage } from './usage.ts'

interface CourseFlags extends UserFlags {
  readonly teachers?: string
  readonly seats?: string
  readonly environment?: string
  readonly hours?: readonly string[]
  readonly nodes?: string
}

/** It also names the environment, and with `-teachers` a group of at most 32 characters. */
const NAME = /^(?!.*-teachers$)[a-z][a-z0-9_-]{0,22}$/
const MAX_NAMED = 6
const EXAMPLE = 'cluster-os course add physics class.csv --teachers ada@example.edu'

function summaryOf(rows: readonly Row[]): string {
  const parts = (['new', 'changed', 'unchanged'] as const).flatMap((state) => {
    const names = inState(rows, state).map(({ name }) => name)
    const shown = names.length > MAX_NAMED ? [...names.slice(0, MAX_NAMED), '...'] : names
    return names.length === 0 ? [] : [`${names.length} ${state} (${shown.join(', ')})`]
  })
  return parts.join('; ')
}

/** The last day that most of the course's present students have; undefined is never. */
function lastDayOfClass(course: string, view: ConfigView): string | undefined {
  const present = usersOf(view).filter(
    (user) =>
      user.groups.includes(course) &&
      !user.groups.includes(`${course}-teachers`) &&
      !hasExpired(user, nowS()),
  )
  const byDay = [...Map.groupBy(present, ({ expires }) => expires)]
  return byDay.toSorted(([, a], [, b]) => b.length - a.length)[0]?.[0]
}

/** The summary's line on the last day of the new students' accounts, if it matters. */
function expiryLines(students: readonly Row[]): string[][] {
  const [added] = inState(students, 'new')
  if (added === undefined || !students.some(({ entry }) => entry.expires)) return []
  return [['expires', added.expires ?? 'never; to change that, add --expires DAY']]
}

export function command(
  words: readonly string[],
  flags: CourseFlags,
  context: CommandContext,
): Promise<number> {
  return retryingRaces(context, () => addCourse(words, flags, context))
}

async function addCourse(
  [, name, file]: readonly string[],
  flags: CourseFlags,
  context: CommandContext,
): Promise<number> {
  waitLimitMs(flags)
  if (name === undefined || file === undefined) {
    throw usage('course add needs a name and a class list', EXAMPLE)
  }
  if (!NAME.test(name)) {
    throw usage(
      `"${name}" is not a valid course name`,
      'up to 23 lowercase letters, digits, - and _',
    )
  }
  const view = await activeConfig(flags, context)
  const uids = new Uids(view, flags, context)
  const listed = await listedRows(
    { file, groups: [name], uids, withNumbers: true },
    view,
    flags,
    context,
  )
  const teachers = teacherRows(name, flags.teachers ?? '', listed, uids, view)
  const expires = lastDayOf(flags, { expires: lastDayOfClass(name, view) })
  const students = listed
    .filter((row) => !teachers.some(({ entry }) => entry.name === row.entry.name))
    .map((row) => (row.state === 'new' ? { ...row, entry: { ...row.entry, expires } } : row))
  const seats = seatRows(name, { students, teachers, uids }, view, flags)
  const hours = hoursEdit(name, flags, view)
  const edits: [string, Edit][] = [
    ['hours', hours],
    ['grading', gradingEdit(view)],
  ]
  const { environment, ...rest } = flags
  if (environment !== undefined) {
    const { addAsPart } = await loadBundled('environments', 'env')
    assert.ok(addAsPart)
    const apply = await addAsPart(name, environment, view, rest, context)
    edits.unshift(['environment', { about: `${name}, from ${environment}`, apply }])
  }
  const rows = [...students, ...teachers]
  const lines = [
    ['course', name],
    ['students', summaryOf(students)],
    ...expiryLines(students),
    ['teachers', summaryOf(teachers)],
    ['seats', seatsLine(seats)],
    ...edits.map(([label, { about }]) => [label, about]),
    ['room', roomLine(await askMembers(flags, context), rows.length + seats.length, hours.groups)],
  ]
  context.write(`${table(lines.map((cells) => cells.map((each) => escapeLine(each))))}\n`)
  const complete = async (withUsers: string): Promise<string> => {
    const edited = edits.reduce((text, [, { apply }]) => apply(text), withUsers)
    const document = withServicesNamed(edited, view)
    await refuseLosses(document, view, flags, context)
    await refuseWrongSettings(document, view, flags, context)
    if ((await activeConfig(flags, context)).version === view.version) return document
    throw new LostRace('USAGE', 'the configuration has changed meanwhile', {
      hint: 'run the command again',
    })
  }
  const others = [...inState([...rows, ...seats], 'changed'), ...inState(seats, 'new')]
  const change = { invited: inState(rows, 'new'), others, uids, complete }
  return applyWithInvitations(change, view, flags, context)
}
