// Which homes `user purge` would delete, after random histories of accounts that come and go.
import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { Uids } from '../../../agent/src/cli/config/uids.ts'
import type { RootShell } from '../../../agent/src/cli/remote/root-shell.ts'
import { survey } from '../../../agent/src/cli/users/purge.ts'
import type { ConfigView } from '../../../agent/src/cluster/config/active-config.ts'
import { uidFor } from '../../../agent/src/cluster/config/users.ts'
import type { MemberView } from '../../../agent/src/cluster/node/member-view.ts'
import type { CommandContext } from '../../../agent/src/engine/api/context.ts'
import { suite } from '../../harness.ts'
import { seed } from '../../seed.ts'

const test = suite('cli/users/purge')

const NAMES = ['ann', 'ann2', 'tom']
const CONTEXT = { writeError: () => undefined } as unknown as CommandContext
const MEMBERS = ['node1', 'node2'].map((name) => ({ id: name, name }) as unknown as MemberView)
/** The site's own folders, with owners that the cluster has never known. */
const SITE: [string, number][] = [
  ['/shared/home/admin', 1000],
  ['/shared/home/lost+found', 0],
  ['/shared/home/tom@1001', 1001],
]

/** Removes that user, or else adds it: with its default uid, a new one, or as the same person. */
type Change = [name: string, how: 'default' | 'new' | 'same']

class School {
  readonly users = new Map<string, number>()
  /** By uid, the name of everyone who has ever had an account. */
  readonly people = new Map<number, string>()
  readonly #documents = [{ text: 'users: {}\n' }]

  uids(samePerson = false): Uids {
    const view = { documents: this.#documents } as unknown as ConfigView
    return new Uids(view, { samePerson }, CONTEXT)
  }

  change([name, how]: Change): void {
    const uids = this.uids(how === 'same')
    if (!this.users.delete(name)) {
      const isFirst = how === 'default' && !this.people.has(uidFor(name))
      const uid = isFirst ? uidFor(name) : uids.allocate(name)
      this.users.set(name, uid)
      this.people.set(uid, name)
    }
    const entries = [...this.users].map(([user, uid]) => `${user}: {uid: ${uid}}`)
    this.#documents.push({ text: uids.recorded(`users: {${entries.join(', ')}}\n`) })
  }

  /** The latest of namesakes has the plain name. */
  homes(): [string, number][] {
    return [...this.people].map(([uid, name]) => {
      const owner = this.users.get(name) ?? [...this.people].findLast((e) => e[1] === name)?.[0]
      return [`/shared/home/${name}${owner === uid ? '' : `@${uid}`}`, uid]
    })
  }
}

/** As `find` prints the folders on a node that has accounts with these uids. */
function shellOf(folders: readonly [string, number][], accounts: readonly number[]): RootShell {
  const rows = folders.map(
    ([path, uid]) => `${uid} ${accounts.includes(uid) ? 'somebody' : uid} ${path}\0`,
  )
  const read = (script: string) => Promise.resolve(script.startsWith('du') ? '1' : rows.join(''))
  return { read } as unknown as RootShell
}

const CHANGES = fc.array(
  fc.tuple(fc.constantFrom(...NAMES), fc.constantFrom('default', 'new', 'same')),
  { maxLength: 12 },
)
/** For each node, the removed users whose account it still has, or has given to a local one. */
const KEPT = fc.array(fc.array(fc.nat(11), { maxLength: 2 }), { minLength: 2, maxLength: 2 })

async function check(changes: Change[], kept: number[][], names: string[]): Promise<void> {
  const school = new School()
  for (const change of changes) school.change(change)
  const present = [...school.users.values()]
  const gone = [...school.people.keys()].filter((uid) => !present.includes(uid))
  // No node has the present users' accounts yet, so only the configuration protects their homes.
  const accounts = kept.map((places) => places.flatMap((at) => gone[at] ?? []))
  const strays = gone.map((uid): [string, number] => [`/shared/home/project${uid}`, uid])
  const folders = [...SITE, ...strays, ...school.homes()]
  const found = await survey(
    MEMBERS,
    (member, use) => use(shellOf(folders, accounts[MEMBERS.indexOf(member)] ?? [])),
    { names, removed: school.uids().removed, users: present.map((uid) => ({ uid })) },
  )
  const isMeant = (uid: number): boolean =>
    gone.includes(uid) &&
    !accounts.flat().includes(uid) &&
    (names.length === 0 || names.includes(school.people.get(uid) ?? ''))
  const meant = school.homes().flatMap(([path, uid]) => (isMeant(uid) ? [path] : []))
  const deleted = found.flatMap(({ path, isInUse }) => (isInUse ? [] : [path]))
  assert.deepEqual(deleted.toSorted(), meant.toSorted())
}

test('exactly the homes of the named removed users go, unless a node has their account', () =>
  fc.assert(fc.property(CHANGES, KEPT, fc.subarray(NAMES), check), { seed, numRuns: 300 }))

test.run()
