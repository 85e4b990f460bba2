// The configuration's record of removed users. It is a YAML comment, because earlier releases refuse
// unknown keys, and a variable would run every role again.
import { uidFor } from './users.ts'

/** Names by uid, the latest removal last. A name is empty once the user's files are purged. */
export type RemovedUsers = ReadonlyMap<number, string>

const PREFIX = '# removed-users-v1:'
const LINES = new RegExp(`^${PREFIX}(.*)\\r?\\n?`, 'gm')
const ENTRY = /(?<= )(?:([a-z][a-z0-9_.-]{0,31})=)?([1-9]\d{3,9})(?!\S)/g

export function readRemoved(text: string): RemovedUsers {
  const entries = [...text.matchAll(LINES)].flatMap(([line]) => [...line.matchAll(ENTRY)])
  return new Map(entries.map(([, name = '', uid]) => [Number(uid), name]))
}

export function withRemoved(text: string, removed: RemovedUsers): string {
  if (String([...readRemoved(text)]) === String([...removed])) return text
  const words = [...removed].map(([uid, name]) => (name ? ` ${name}=${uid}` : ` ${uid}`))
  const lines = words.join('').match(/ .{1,100}(?= |$)/g) ?? []
  const rest = text.replaceAll(LINES, '').replace(/(?<=[^\n])$/, '\n')
  return rest + lines.map((line) => `${PREFIX}${line}\n`).join('')
}

/** By name, the uids of removed users, the latest last. */
export const uidsByName = (removed: RemovedUsers): ReadonlyMap<string | undefined, number[]> =>
  Map.groupBy(removed.keys(), (uid) => removed.get(uid))

/** Never the name's default uid: a user whom an earlier release removed has it, unrecorded. */
export const unusedUid = (name: string, taken: readonly number[]): number =>
  uidFor(`${name}/2`, [...taken, uidFor(name)])
