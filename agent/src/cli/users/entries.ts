// Reads and writes the entries under `users:` for the user commands.
import type { ConfigView } from '../../cluster/config/active-config.ts'
import { type Desired, parseDesired, withServices } from '../../cluster/config/document.ts'
import { withEntries, withoutKey, withValue } from '../../cluster/config/edit.ts'
import { type Entry, isDay, lineOf, type User } from '../../cluster/config/users.ts'
import { MAX_DOCUMENT_BYTES } from '../../cluster/protocol/config.ts'
import { providerOf } from '../../cluster/services/providers.ts'
import { ClusterError } from '../../shared/errors.ts'
import type { ConfigFlags } from '../config/config-apply.ts'

export interface UserFlags extends ConfigFlags {
  readonly uid?: string
  readonly groups?: string
  readonly group?: string
  readonly comment?: string
  readonly email?: string
  readonly shell?: string
  readonly sshKey?: string
  readonly askUserPassword?: boolean
  readonly userPasswordFile?: string
  readonly keepIds?: boolean
  readonly prefix?: string
  readonly columns?: string
  readonly encoding?: string
  readonly invite?: boolean
  readonly link?: boolean
  readonly validFor?: string
  readonly url?: string
  readonly out?: string
  readonly archive?: string
}

export type { Entry }

const SOURCE = 'the configuration'

const textOf = (view: ConfigView): string => view.documents.at(-1)?.text ?? ''

export const desiredOf = (view: ConfigView): Desired => parseDesired(textOf(view), SOURCE)

export const usersOf = (view: ConfigView): readonly User[] => desiredOf(view).users ?? []

/** Reports a value from the command line as a usage error. */
export function checkEntry(entry: Entry): void {
  try {
    parseDesired(`users: {${JSON.stringify(entry.name)}: ${lineOf(entry)}}`, 'the command line')
  } catch (cause) {
    if (!(cause instanceof ClusterError)) throw cause
    throw new ClusterError('USAGE', cause.message, { hint: 'see: cluster-os user --help', cause })
  }
}

export function lastDayOf(
  { expires }: UserFlags,
  before: Pick<Entry, 'expires'> | undefined,
): string | undefined {
  if (expires === 'never') return undefined
  if (expires === undefined || isDay(expires)) return expires ?? before?.expires
  throw new ClusterError('USAGE', `--expires ${expires} is not a day`, {
    hint: 'write year, month and day, as in 2027-06-30, or never',
  })
}

/** Switches the role `users` on in a cluster that has never had it. */
function withRole(view: ConfigView): string {
  const text = textOf(view)
  const role = withServices(parseDesired(text, SOURCE), view.services ?? []).roles.get(
    providerOf('accounts').role,
  )
  if (role === undefined) return withValue(text, ['roles', providerOf('accounts').role], '{}')
  if (!role.isOff && role.bundle === undefined) return text
  const what = role.isOff ? 'is switched off' : 'is a role of your own'
  throw new ClusterError('DESIRED', `no account would be created: the role users ${what}`, {
    hint: 'change roles.users in the configuration first',
  })
}

/** The configuration with these entries added or replaced. */
export function withUsers(view: ConfigView, entries: readonly Entry[]): string {
  const text = withRole(view)
  const lines = new Map(entries.map((entry) => [entry.name, lineOf(entry)]))
  const changed = withEntries(text, 'users', lines)
  if (Buffer.byteLength(changed) > MAX_DOCUMENT_BYTES) {
    throw new ClusterError(
      'DESIRED',
      `the configuration would be over ${MAX_DOCUMENT_BYTES / 1024} KiB`,
      {
        hint: 'it holds about 1,300 invited users; remove those of past terms: cluster-os user remove NAME..., then user purge',
      },
    )
  }
  return verified(text, changed, new Set(lines.keys()), lines.size)
}

export function withoutUsers(view: ConfigView, names: readonly string[]): string {
  const changed = names.reduce((text, name) => withoutKey(text, ['users', name]), textOf(view))
  return verified(textOf(view), changed, new Set(names), 0)
}

/** The changed text, if it has `count` of the named users and all else as before. */
function verified(text: string, changed: string, names: Set<string>, count: number): string {
  const rest = ({ roles, users = [], vars, groups }: Desired): string =>
    JSON.stringify([[...roles], users.filter(({ name }) => !names.has(name)), vars, groups])
  const after = parseDesired(changed, SOURCE)
  const found = (after.users ?? []).filter(({ name }) => names.has(name))
  if (found.length === count && rest(after) === rest(parseDesired(text, SOURCE))) return changed
  throw new ClusterError(
    'DESIRED',
    'the configuration writes its users in a way that cannot be edited here',
    {
      hint: 'edit it by hand: cluster-os config edit',
    },
  )
}
