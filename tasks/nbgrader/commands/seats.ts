// The accounts of `course add --seats`, which nobody can use until a teacher gives them out.
import {
  type ConfigView,
  lastDayOf,
  type Row,
  rowOf,
  takenNames,
  type Uids,
  type UserFlags,
  usersOf,
} from '../../../agent/src/cli/service-api.ts'
import { usage } from './usage.ts'

/** For latecomers. Each seat is an account with a home on every node. */
const DEFAULT_SEATS = 5
const MAX_SEATS = 500

interface Course {
  readonly students: readonly Row[]
  readonly teachers: readonly Row[]
  readonly uids: Uids
}

function countOf(text: string): number {
  if (/^\d+$/.test(text) && Number(text) <= MAX_SEATS) return Number(text)
  throw usage(`--seats ${text} is not a number from 0 to ${MAX_SEATS}`, '--seats 10')
}

/** All seats of the course. None is ever removed here, as only the nodes know which are used. */
export function seatRows(
  course: string,
  { students, teachers, uids }: Course,
  view: ConfigView,
  flags: UserFlags & { readonly seats?: string },
): Row[] {
  const users = usersOf(view)
  const listed = new Set([...students, ...teachers].map(({ entry }) => entry.name))
  const present = users.filter(({ seat }) => seat === course)
  const isNew = !users.some(({ groups }) => groups.includes(`${course}-teachers`))
  const usual = isNew ? DEFAULT_SEATS : 0
  const count = flags.seats === undefined ? Math.max(usual, present.length) : countOf(flags.seats)
  if (count < present.length) {
    throw usage(
      `${course} already has ${present.length} seats, and --seats counts the used ones too`,
      'to take a seat away: cluster-os user remove NAME',
    )
  }
  // The list's own row stands for a seat that it names.
  const rows = present.map((user) =>
    rowOf(listed.has(user.name) ? user : { ...user, expires: lastDayOf(flags, user) }, user),
  )
  const expires = students.map(({ entry }) => entry.expires).find(Boolean)
  // A grade book knows its students by login name, so a removed seat's name is not used again.
  const names = [...listed, ...users.map(({ name }) => name), ...uids.removed.values()]
  const taken = takenNames(users, names)
  for (let number = 1; rows.length < count; number++) {
    const name = `${course}-${String(number).padStart(2, '0')}`
    if (taken.has(name)) continue
    rows.push(rowOf({ name, uid: uids.allocate(name), seat: course, expires }, undefined))
  }
  return rows
}

export function seatsLine(seats: readonly Row[]): string {
  if (seats.length === 0) return 'none; for latecomers, add --seats 5'
  const added = seats.filter(({ state }) => state === 'new').length
  return `${seats.length} for the teachers to give out${added > 0 ? `, ${added} of them new` : ''}`
}
