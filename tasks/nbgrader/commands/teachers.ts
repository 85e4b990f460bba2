// The accounts of `course add --teachers`.
import {
  type ConfigView,
  conflictOf,
  type Entry,
  type Person,
  type Row,
  readClassList,
  rowOf,
  takenNames,
  type Uids,
  usersOf,
} from '../../../agent/src/cli/service-api.ts'
import { usage } from './usage.ts'

const refusal = (word: string, problem: string) =>
  usage(`--teachers ${word}: ${problem}`, 'give a login name or an e-mail address')

/** As a line of a class list would name them. */
function personNamed(word: string): Person {
  const { people, problems } = readClassList(`Login\n${word}`, '--teachers')
  if (people[0] !== undefined) return people[0]
  throw refusal(word, problems[0]?.[1] ?? 'it names nobody')
}

/** The named teachers, and those that the course has. `listed`: the class list's rows. */
export function teacherRows(
  course: string,
  names: string,
  listed: readonly Row[],
  uids: Uids,
  view: ConfigView,
): Row[] {
  const [users, groups] = [usersOf(view), [course, `${course}-teachers`]]
  const present = users.filter((user) => groups.every((group) => user.groups.includes(group)))
  const rows = new Map(present.map((user) => [user.name, rowOf(user, user)]))
  const everybody: Entry[] = [...users, ...listed.map(({ entry }) => entry)]
  const newcomer = (word: string): Entry => {
    const person = personNamed(word)
    const { name, email } = person
    const isUsed = [...everybody.map((each) => each.name), ...rows.keys()].includes(name)
    const conflict = conflictOf(person, users, takenNames(users, groups))
    if (conflict !== undefined || isUsed) throw refusal(word, conflict ?? `${name} is taken`)
    return { name, uid: uids.allocate(name), email }
  }
  for (const word of new Set(
    names
      .toLowerCase()
      .split(/[\s,;]+/)
      .filter(Boolean),
  )) {
    const own = everybody.find(({ name, email }) => [name, email].includes(word)) ?? newcomer(word)
    const before = users.find(({ name }) => name === own.name)
    const all = [...new Set([...(before?.groups ?? []), ...groups])]
    rows.set(own.name, rowOf({ ...own, groups: all }, before))
  }
  if (rows.size > 0) return [...rows.values()]
  throw usage(`${course} has no teacher yet`, 'name one: --teachers ada@example.edu')
}
