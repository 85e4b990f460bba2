// cluster-os user import: the accounts of a class list, in one change.
import type { ConfigView } from '../../cluster/config/active-config.ts'
import { withEntries } from '../../cluster/config/edit.ts'
import { hasExpired, type User, uidFor } from '../../cluster/config/users.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeLine } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import { readShortText } from '../../shared/sys/files.ts'
import { nowS } from '../common/operator-keys.ts'
import { table } from '../common/table.ts'
import { refuseLosses } from '../config/config-check.ts'
import { Uids } from '../config/uids.ts'
import { type Person, type Problem, readClassList } from './class-list.ts'
import { checkEntry, desiredOf, type Entry, lastDayOf, type UserFlags, usersOf } from './entries.ts'
import { applyWithInvitations } from './invitations.ts'
import { OldGroups, type OldIds } from './old-ids.ts'

const MAX_BYTES = 4 * 2 ** 20
/** Accounts and groups of the system that an address may well begin with. */
const SYSTEM_NAMES = 'root bin sys man mail news backup list nobody staff users operator'.split(' ')

/** The names that a new account cannot have. `groups`: those that the change adds. */
export const takenNames = (users: readonly User[], groups: readonly string[]): Set<string> =>
  new Set([...SYSTEM_NAMES, ...groups, ...users.flatMap((user) => user.groups)])

/** Why the row may be somebody else than the account that it leads to. */
export function conflictOf(
  person: Person,
  users: readonly User[],
  taken: Set<string>,
): string | undefined {
  const { name, email, comment, isDerived } = person
  const before = users.find((user) => user.name === name)
  const owner = users.find((user) => user.email === email)
  if (owner !== undefined && owner !== before && before?.email !== email) {
    return `${email} already has the account ${owner.name}`
  }
  if (before === undefined)
    return taken.has(name) ? `${name} is a group or a system account` : undefined
  if (before.email && email) {
    return before.email === email ? undefined : `the account ${name} belongs to ${before.email}`
  }
  if (!isDerived || email === '' || (comment !== '' && comment === before.comment)) return undefined
  return `an account ${name} exists; if it is this person's: cluster-os user add ${name} --email ADDRESS`
}

/** A number that has lost its leading zeros, or that a member of the same groups has. */
function numberConflict(
  { name, number }: Person,
  users: readonly User[],
  others: readonly User[],
): string | undefined {
  const before = users.find((user) => user.name === name)?.student_number
  if (number !== '' && before !== number && before?.replace(/^0+/, '') === number) {
    return `the student number ${before} has become ${number}; export the list again, and keep that column as text`
  }
  const owner = others.find((user) => user.student_number === number)
  return owner && `${owner.name}, who is not in the list, also has the student number ${number}`
}

/** A guess at the code page can be wrong, and only a person sees that. */
async function showAsRead(
  people: readonly Person[],
  encoding: string,
  flags: UserFlags,
  context: CommandContext,
): Promise<void> {
  const names = people.map(({ comment }) => comment).filter((each) => /\P{ASCII}/u.test(each))
  context.writeError(`the file is not Unicode, and was read as ${encoding}\n`)
  if (names.length === 0) return
  const hint =
    'if a name is wrong, save the file as CSV UTF-8, or add --encoding windows-1250 or another'
  context.writeError(`${names.map((each) => `  ${escapeLine(each)}\n`).join('')}${hint}\n`)
  if (flags.check === true || flags.encoding !== undefined) return
  const answer = await context.ask?.('Are these names right? [Y/n] ', false)
  if (/^\s*n/i.test(answer ?? '')) throw new ClusterError('USAGE', 'nothing was changed', { hint })
}

async function readPeople(
  file: string,
  view: ConfigView,
  groups: readonly string[],
  flags: UserFlags,
  context: CommandContext,
): Promise<readonly (Person & { readonly old?: OldIds })[]> {
  const { prefix = 's', keepIds = false } = flags
  const { users = [], gids = {} } = desiredOf(view)
  checkEntry({ name: prefix, uid: uidFor(prefix), groups })
  const text = readShortText(file, MAX_BYTES)
  if (text === undefined) {
    throw new ClusterError('USAGE', `${file} must be a file of at most 4 MiB`, {
      hint: 'save the list as CSV',
    })
  }
  const { people, notes, problems, encoding } = readClassList(text, file, flags)
  for (const note of notes) context.writeError(`${escapeLine(note)}\n`)
  const taken = takenNames(users, groups)
  const oldGroups = keepIds ? new OldGroups(users, gids, people) : undefined
  const listed = new Set(people.map(({ name }) => name))
  const classmates = users.filter(
    (user) => !listed.has(user.name) && user.groups.some((group) => groups.includes(group)),
  )
  const conflicts: Problem[] = []
  const read = people.map((person) => {
    const old = oldGroups?.idsOf(
      person,
      users.find(({ name }) => name === person.name),
    )
    const message =
      conflictOf(person, users, taken) ??
      numberConflict(person, users, classmates) ??
      (typeof old === 'string' ? old : undefined)
    if (message !== undefined) conflicts.push([person.line, message])
    return typeof old === 'object' ? { ...person, old } : person
  })
  const all = [...problems, ...conflicts].toSorted(([a], [b]) => a - b)
  if (all.length === 0 && encoding !== undefined) await showAsRead(people, encoding, flags, context)
  if (all.length === 0) return read
  for (const [line, message] of all)
    context.writeError(`${escapeLine(`${file}:${line}: ${message}`)}\n`)
  throw new ClusterError('USAGE', `${file} cannot be imported, and nothing was changed`, {
    hint: 'correct or delete those lines; a column Username gives a person another login name',
  })
}

export interface Row {
  readonly entry: Entry
  readonly state: 'new' | 'changed' | 'unchanged'
  readonly old?: OldIds | undefined
}

export function rowOf(entry: Entry, before: User | undefined): Row {
  const isSame = JSON.stringify(entry) === JSON.stringify(before)
  return { entry, state: before === undefined ? 'new' : isSame ? 'unchanged' : 'changed' }
}

export const inState = (rows: readonly Row[], wanted: Row['state']): Entry[] =>
  rows.filter(({ state }) => state === wanted).map(({ entry }) => entry)

interface Listing {
  readonly file: string
  readonly groups: readonly string[]
  readonly uids: Uids
  /** Stores the student numbers too. */
  readonly withNumbers?: boolean
}

/** The entries that a class list leads to. */
export async function listedRows(
  { file, groups, uids, withNumbers = false }: Listing,
  view: ConfigView,
  flags: UserFlags,
  context: CommandContext,
): Promise<Row[]> {
  const users = usersOf(view)
  const rows = (await readPeople(file, view, groups, flags, context)).map((person) => {
    const { name, comment, email, number, old } = person
    const before = users.find((user) => user.name === name)
    const uid = before?.uid ?? old?.uid ?? uids.allocate(name)
    const listed = {
      comment: comment || before?.comment || '',
      email: before?.email ?? (email || undefined),
      groups: [
        ...new Set([...(before?.groups ?? []), ...(old?.group ? [old.group.name] : []), ...groups]),
      ],
      expires: lastDayOf(flags, before),
      ...(number !== '' && (withNumbers || before?.student_number) && { student_number: number }),
    }
    for (const [what, from, to] of [
      ['name', before?.comment, listed.comment],
      ['student number', before?.student_number, listed.student_number],
    ]) {
      if (!from || !to || from === to) continue
      context.writeError(`${escapeLine(`${name}: the ${what} changes from ${from} to ${to}`)}\n`)
    }
    return { ...rowOf({ ...before, name, uid, ...listed }, before), old }
  })
  if (!inState(rows, 'new').some((entry) => hasExpired(entry, nowS()))) return rows
  throw new ClusterError(
    'USAGE',
    `--expires ${flags.expires} has passed, and nothing was changed`,
    {
      hint: 'new accounts need a later day',
    },
  )
}

export async function importUsers(
  file: string,
  view: ConfigView,
  flags: UserFlags,
  context: CommandContext,
): Promise<number> {
  const groups = [flags.group, flags.groups].join(',').split(',').filter(Boolean)
  const uids = new Uids(view, flags, context)
  const rows = await listedRows({ file, groups, uids }, view, flags, context)
  const cells = rows.map(({ entry: { name, comment, email, groups, expires }, state, old }) =>
    [
      name,
      state,
      comment,
      email,
      groups?.join(','),
      expires,
      ...(old ? [`${old.uid}`, `${old.group?.gid ?? ''}`] : []),
    ].map((each) => escapeLine(each || '-')),
  )
  const head = `LOGIN ACCOUNT NAME EMAIL GROUPS EXPIRES${flags.keepIds ? ' UID GID' : ''}`
  context.write(`${table([head.split(' '), ...cells])}\n`)
  const [added, changed] = [inState(rows, 'new'), inState(rows, 'changed')]
  context.write(
    `${added.length} new, ${changed.length} changed, ${inState(rows, 'unchanged').length} unchanged\n`,
  )
  const change =
    flags.invite === false
      ? { invited: [], others: [...added, ...changed] }
      : { invited: added, others: changed }
  const gids = new Map(
    rows.flatMap(({ old }) => (old?.group?.isNew ? [[old.group.name, `${old.group.gid}`]] : [])),
  )
  const complete = async (text: string): Promise<string> => {
    if (gids.size === 0) return text
    const document = withEntries(text, 'gids', gids)
    await refuseLosses(document, view, flags, context)
    return document
  }
  return applyWithInvitations({ ...change, uids, complete }, view, flags, context)
}
