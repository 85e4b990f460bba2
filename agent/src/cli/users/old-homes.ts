// Finds, archives and deletes the homes of removed users, by a root shell on their node.
import { basename } from 'node:path'
import type { RemovedUsers } from '../../cluster/config/removed-users.ts'
import { LOGIN_NAME, type User, uidFor } from '../../cluster/config/users.ts'
import { quoteWord, quoteWords } from '../../engine/connection/quote.ts'
import { ClusterError } from '../../shared/errors.ts'
import { writeStreamDurable } from '../../shared/sys/large-files.ts'
import { runProgram } from '../../shared/sys/process.ts'
import type { RootShell } from '../remote/root-shell.ts'

export interface OldHome {
  readonly name: string
  readonly uid: number
  readonly path: string
  /** An account of the node has that uid. */
  readonly isInUse: boolean
}

type Shell = Pick<RootShell, 'read' | 'start'>

const LIST_LIMIT_MS = 300_000
export const WORK_LIMIT_MS = 6 * 3_600_000

/** A folder NAME or NAME@UID counts only if a removed user owns it. Others may be the site's. */
export async function findOldHomes(
  shell: Shell,
  parents: readonly string[],
  removed: RemovedUsers,
  users: readonly Pick<User, 'uid'>[],
): Promise<OldHome[]> {
  const find = `find "$top/" -mindepth 1 -maxdepth 1 -type d -printf '%U %u %p\\0'`
  const script = `for top in ${quoteWords(parents)}; do test ! -d "$top" || ${find} || exit; done`
  return (await shell.read(script, LIST_LIMIT_MS)).split('\0').flatMap((row) => {
    const [, number, owner, path = ''] = /^(\d+) (\S+) (\/.+)$/.exec(row) ?? []
    const [uid, name] = [Number(number), basename(path, `@${number}`)]
    const isOld = [name, ''].some((each) => each === removed.get(uid)) || uid === uidFor(name)
    if (!isOld || !LOGIN_NAME.test(name) || users.some((user) => user.uid === uid)) return []
    return [{ name, uid, path, isInUse: owner !== number }]
  })
}

export async function mebibytesOf(shell: Shell, { path }: OldHome): Promise<number> {
  return Number.parseInt(await shell.read(`du -sxm ${quoteWord(path)}`, WORK_LIMIT_MS), 10)
}

/** The name may have got a new home since the listing. */
const enter = ({ path, uid }: OldHome): string =>
  `cd ${quoteWord(path)} && test -n "$(find . -maxdepth 0 -uid ${uid} -nouser)" ||
  { echo ${quoteWord(path)} has changed since the listing >&2; exit 1; }`

/** `file` is on this machine, and exists only if it is whole. */
export async function archiveHome(shell: Shell, home: OldHome, file: string): Promise<void> {
  // Without a top folder, unpacking it in a home would replace that home's dotfiles.
  const top = `--transform='s/^[.]/home-${home.uid}/S'`
  const tar = `tar --create --gzip --sparse --numeric-owner --one-file-system ${top} --file=- .`
  const { input, errors, ended } = await shell.start(['sh', '-c', `${enter(home)}; exec ${tar}`])
  let cause = ''
  errors.on('data', (chunk: Buffer) => (cause = `${cause}${String(chunk)}`.slice(-500)))
  await writeStreamDurable(file, input, async (draft) => {
    const { code } = await runProgram(['gzip', '-t', '--', draft], { timeoutMs: WORK_LIMIT_MS })
    if ((await ended) === 0 && code === 0) return
    const message = `cannot archive ${home.path}: ${cause.trim() || 'the transfer was cut off'}`
    throw new ClusterError('HOST_STATE', message, { hint: 'that home is kept; try again' })
  })
}

export async function deleteHome(shell: Shell, home: OldHome): Promise<void> {
  const remove = `find . -xdev -mindepth 1 -delete && cd / && rmdir ${quoteWord(home.path)}`
  await shell.read(`${enter(home)}; ${remove}`, WORK_LIMIT_MS)
}
