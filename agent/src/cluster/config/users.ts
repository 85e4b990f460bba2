// `users:` of the configuration: the accounts that every node has, with the same ids.

import { createHash } from 'node:crypto'
import type { MappingEntry } from '../../shared/yaml/node.ts'
import { SSH_KEY } from '../identity/files/seed-file.ts'
import {
  bad,
  between,
  entriesOf,
  listOf,
  matching,
  namesOf,
  type Reader,
  readKeys,
} from './readers.ts'
import { readSealed } from './sealed.ts'

export interface User {
  readonly name: string
  /** Also the id of the user's own group. */
  readonly uid: number
  readonly comment: string
  readonly shell: string
  readonly groups: readonly string[]
  /** Lines of authorized_keys. */
  readonly keys: readonly string[]
  /** The sealed hash. */
  readonly password?: string
  readonly email?: string
  readonly student_number?: string
  /** The course whose teachers may give this account to a student. */
  readonly seat?: string
  /** The last day of the account, in the cluster's zone. */
  readonly expires?: string
  /** `1:UNTIL:DIGEST`: seconds since 1970, and the first half of the SHA-256 of the link's token. */
  readonly invitation?: string
}

export const LOGIN_NAME = /^[a-z][a-z0-9_.-]{0,31}$/
export const FULL_NAME = /^[^:\p{Cc}]{0,200}$/u
export const EMAIL = /^[\p{L}\d_.%+'’=-]{1,64}@(?=.{3,190}$)[\p{L}\d-]+(?:\.[\p{L}\d-]+)+$/u

export const STUDENT_NUMBER = /^\w[\w./@-]{0,63}$/

export const isDay = (text: string): boolean =>
  /^2\d{3}-\d\d-\d\d$/.test(text) && new Date(Date.parse(text) || 0).toISOString().startsWith(text)

/** By this machine's zone, which may not be the cluster's: only the nodes end an account. */
export const hasExpired = (
  { expires }: { readonly expires?: string | undefined },
  nowS: number,
): boolean => expires !== undefined && nowS >= Date.parse(`${expires}T24:00`) / 1000

const readDay: Reader<string> = (node, name) => {
  if (node.kind === 'scalar' && isDay(node.text)) return node.text
  throw bad(node.at, `${name} must be a day such as 2027-06-30`)
}

/** An id that the document does not give follows from the name. Both are below Debian's 60000. */
export const UIDS = { first: 20_000, count: 40_000 }
const GIDS = { first: 10_000, count: 10_000 }

const hashOf = (name: string): number => createHash('sha256').update(name).digest().readUInt32BE()

/** The uid for a name: the first from its hash on that is not taken. */
export function uidFor(name: string, taken: readonly number[] = []): number {
  for (let step = hashOf(name); ; step++) {
    const uid = UIDS.first + (step % UIDS.count)
    if (!taken.includes(uid)) return uid
  }
}

/** The gid for a shared group that a node does not have yet. */
export const gidFor = (name: string): number => GIDS.first + (hashOf(name) % GIDS.count)

/** `gids`: those that the configuration fixes. */
export const gidOf = (name: string, gids: Readonly<Record<string, number>> = {}): number =>
  (Object.hasOwn(gids, name) ? gids[name] : undefined) ?? gidFor(name)

const readName = matching(
  LOGIN_NAME,
  'a lowercase letter, then lowercase letters, digits, dots, dashes and underscores, at most 32',
)

export const readGids: Reader<Record<string, number>> = (node, what) => {
  const gids = namesOf(readName, between(1000, 2 ** 31 - 1))(node, what)
  if (new Set(Object.values(gids)).size === Object.keys(gids).length) return gids
  throw bad(node.at, 'two groups have the same gid')
}

function readUser({ key, value }: MappingEntry): User {
  const name = readName(key, 'the name of a user')
  const said = readKeys(value, name, {
    uid: between(1000, 2 ** 31 - 1),
    comment: matching(FULL_NAME, 'one line without a colon'),
    shell: matching(/^\/[\w./-]{1,100}$/, 'a path such as /bin/bash'),
    groups: listOf(readName),
    keys: listOf(matching(SSH_KEY, 'one public SSH key, as in id_ed25519.pub')),
    password: readSealed,
    email: matching(EMAIL, 'an e-mail address'),
    student_number: matching(STUDENT_NUMBER, 'up to 64 letters and digits, in quotes'),
    seat: readName,
    expires: readDay,
    invitation: matching(/^1:\d{1,11}:[0-9a-f]{32}$/, 'as cluster-os user invite writes it'),
  })
  return { name, uid: uidFor(name), comment: '', shell: '/bin/bash', groups: [], keys: [], ...said }
}

export const readUsers: Reader<User[]> = (node, what) => {
  const uids = new Map<number, string>()
  const gids = new Map<number, string>()
  return entriesOf(node, what).map((entry) => {
    const user = readUser(entry)
    const { name, uid } = user
    const other = uids.get(uid)
    if (other !== undefined) {
      const hint = `give the new one another: uid: ${uidFor(name, [...uids.keys()])}`
      throw bad(entry.key.at, `${name} and ${other} have the same uid, ${uid}`, hint)
    }
    uids.set(uid, name)
    for (const group of user.groups) {
      const rival = gids.get(gidFor(group)) ?? group
      if (rival !== group) {
        throw bad(entry.key.at, `the groups ${group} and ${rival} get the same gid`, 'rename one')
      }
      gids.set(gidFor(group), group)
    }
    return user
  })
}

export type Entry = { readonly name: string; readonly uid: number | string } & {
  readonly [K in Exclude<keyof User, 'name' | 'uid'>]?: User[K] | undefined
}

/** A user's entry as one line of YAML, without the defaults. */
export function lineOf(entry: Entry): string {
  const { name: _, ...fields } = entry
  const set = Object.entries(fields).filter(
    ([key, value]) => String(value ?? '') !== '' && !(key === 'shell' && value === '/bin/bash'),
  )
  return `{${set.map(([key, value]) => `${key}: ${JSON.stringify(value)}`).join(', ')}}`
}
