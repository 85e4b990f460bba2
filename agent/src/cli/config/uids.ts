// Gives new accounts their uids, and records those of removed users, so that none is used twice.
import type { ConfigView } from '../../cluster/config/active-config.ts'
import { type Desired, NOTHING_DESIRED, parseDesired } from '../../cluster/config/document.ts'
import { withValue } from '../../cluster/config/edit.ts'
import { entriesOf } from '../../cluster/config/readers.ts'
import {
  type RemovedUsers,
  readRemoved,
  uidsByName,
  unusedUid,
  withRemoved,
} from '../../cluster/config/removed-users.ts'
import type { User } from '../../cluster/config/users.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { ClusterError } from '../../shared/errors.ts'
import { parseYaml } from '../../shared/yaml/parse.ts'

const SOURCE = 'the configuration'

const usersIn = (text: string): readonly User[] => parseDesired(text, SOURCE).users ?? []

/** A stored document may be from a later release. */
function readStored(text: string): Desired {
  try {
    return parseDesired(text, SOURCE)
  } catch {
    return NOTHING_DESIRED
  }
}

function namesWithoutUid(document: string): Set<string> {
  const [root] = parseYaml(document, SOURCE)
  const users = entriesOf(root, SOURCE).find(({ key }) => key.text === 'users')?.value
  const open = entriesOf(users, SOURCE).filter(({ value }) =>
    entriesOf(value, SOURCE).every(({ key }) => key.text !== 'uid'),
  )
  return new Set(open.map(({ key }) => key.text))
}

/** For one change of the configuration. */
export class Uids {
  readonly removed: RemovedUsers
  /** Of present and removed users. */
  readonly #names = new Map<number, string>()
  readonly #present: ReadonlyMap<string, number>
  readonly #former: ReturnType<typeof uidsByName>
  readonly #taken: number[]
  readonly #variables: string
  readonly #isSamePerson: boolean
  readonly #context: CommandContext

  /** It reads the whole history: earlier releases, and signing without an agent, record nothing. */
  constructor(view: ConfigView, flags: { readonly samePerson?: boolean }, context: CommandContext) {
    const active = readStored(view.documents.at(-1)?.text ?? '')
    for (const [at, { text }] of view.documents.entries()) {
      // The other users are in the next document too, and parsing a long history takes a second.
      const users =
        view.documents[at + 1]?.dropped ??
        (readStored(text).users ?? []).map(({ uid, name }) => [uid, name] as const)
      for (const [uid, name] of [...readRemoved(text), ...users]) {
        this.#names.delete(uid)
        this.#names.set(uid, name)
      }
    }
    this.#present = new Map(active.users?.map(({ name, uid }) => [name, uid]))
    this.removed = new Map(
      [...this.#names].filter(([uid, name]) => this.#present.get(name) !== uid),
    )
    this.#former = uidsByName(this.removed)
    this.#taken = [...this.#names.keys()]
    this.#variables = JSON.stringify([active, ...active.roles.values()].map(({ vars }) => vars))
    this.#isSamePerson = flags.samePerson === true
    this.#context = context
  }

  /** The uid that --same-person gives back to this name. */
  returning(name: string): number | undefined {
    return this.#isSamePerson ? this.#former.get(name)?.at(-1) : undefined
  }

  /** For a name that has no account. */
  allocate(name: string): number {
    const uid = this.returning(name) ?? unusedUid(name, this.#taken)
    this.#taken.push(uid)
    return uid
  }

  /** Writes a uid into each entry that has none, where the default would be the wrong one. */
  filledIn(document: string): string {
    const [users, open] = [usersIn(document), namesWithoutUid(document)]
    this.#taken.push(...users.map(({ uid }) => uid))
    let text = document
    for (const { name, uid } of users.filter((user) => open.has(user.name))) {
      const [present, isUsed] = [this.#present.get(name), this.#names.has(uid)]
      // This may be the entry of an earlier person, whose keys must not open the present account.
      if (present !== undefined && isUsed) continue
      const wanted = present ?? this.returning(name) ?? (isUsed ? this.allocate(name) : uid)
      if (wanted !== uid) text = withValue(text, ['users', name, 'uid'], String(wanted))
    }
    return text
  }

  /** Refuses a uid that was another account's, and reports each name that returns. */
  check(document: string): void {
    for (const { name, uid } of usersIn(document)) {
      const [present, owner] = [this.#present.get(name), this.#names.get(uid)]
      if (present === uid) continue
      if (owner === undefined) {
        if (present === undefined && this.#former.has(name)) this.#reportNamesake(name)
      } else if (present !== undefined) {
        throw new ClusterError('DESIRED', `${name} is now another account than uid ${uid}`, {
          hint: `copy the present entry, with "uid: ${present}", from: cluster-os config show`,
        })
      } else if (this.#isSamePerson) {
        this.#context.writeError(`${name} gets the uid ${uid} back, and the files that it owns\n`)
      } else {
        const whose = `the removed user ${owner || 'whose files were purged'}`
        throw new ClusterError('DESIRED', `${name} would get the uid ${uid} of ${whose}`, {
          hint: `if it is the same person, add --same-person; if not, use the uid ${this.allocate(name)}`,
        })
      }
    }
  }

  #reportNamesake(name: string): void {
    this.#context.writeError(
      `${name} was the name of a removed user: without --same-person, this account starts empty\n`,
    )
    if (!this.#variables.includes(`"${name}"`)) return
    this.#context.writeError(`warning: variables that name ${name} apply to the new account too\n`)
  }

  /** Checks the document, and records in it every user that it no longer has. */
  recorded(document: string): string {
    this.check(document)
    const added = [...readRemoved(document)].filter(([uid]) => !this.#names.has(uid))
    const removed = new Map([...added, ...this.#names])
    for (const { uid } of usersIn(document)) removed.delete(uid)
    const text = withRemoved(document, removed)
    // The record counts towards the size limit.
    if (text !== document) parseDesired(text, SOURCE)
    return text
  }
}
