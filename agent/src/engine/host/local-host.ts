// The local machine, as the current user. Files are inspected in-process, where a shell would start
// a program for each query. Answers match those of remote-host.ts, which handles special cases.
import { createHash } from 'node:crypto'
import { ownGid, ownUid } from '../../shared/sys/durable-write.ts'
import { fileMark, readText } from '../../shared/sys/files.ts'
import { contentAt, lookAt } from '../../shared/sys/stat.ts'
import { quoteWords } from '../connection/quote.ts'
import type { Algorithm, FileState, GroupState } from './host.ts'
import { fileTypeOf, groupOfLine } from './parse.ts'
import { RealHost } from './remote-host.ts'

export class NearHost extends RealHost {
  #begun: Promise<unknown> | undefined

  protected override whoScript(): string {
    const [uid, gid] = [ownUid(), ownGid()]
    const [user, group] = [nameOf('/etc/passwd', uid), nameOf('/etc/group', gid)]
    if (user === undefined || group === undefined) return super.whoScript()
    return `printf '%s\\n' ${uid} ${gid} ${quoteWords([user, group])}`
  }

  override async stat(path: string, options: { follow?: boolean } = {}): Promise<FileState | null> {
    const state = (await this.#isPlain(path)) ? stateOf(path, options.follow === true) : undefined
    return state === undefined ? super.stat(path, options) : state
  }

  override async read(path: string): Promise<Buffer | null> {
    const content = (await this.#isPlain(path)) ? contentAt(path) : undefined
    return content === undefined ? super.read(path) : content
  }

  override async checksum(path: string, algorithm: Algorithm): Promise<string | null> {
    const content = (await this.#isPlain(path)) ? contentAt(path) : undefined
    if (content === undefined) return super.checksum(path, algorithm)
    return content === null ? null : createHash(algorithm).update(content).digest('hex')
  }

  override async group(name: string): Promise<GroupState | null> {
    await this.#begin()
    const order = contentAt('/etc/nsswitch.conf')?.toString() ?? ''
    const groups = contentAt('/etc/group')?.toString() ?? ''
    return localGroup(name, order, groups) ?? super.group(name)
  }

  /** The shell comes first: it holds the host, or says who does. */
  #begin(): Promise<unknown> {
    return (this.#begun ??= this.ask(':'))
  }

  async #isPlain(path: string): Promise<boolean> {
    await this.#begin()
    // Much below /proc is about who asks.
    return /^\/(?!proc(?:\/|$))[^\0]*[^\0/]$/.test(path)
  }
}

/**
 * Looks up a group in the texts of nsswitch.conf(5) and group(5). Undefined if getent is needed:
 * the file lacks it, another source comes first or is merged with it, or the name may be a number.
 */
export function localGroup(name: string, order: string, groups: string): GroupState | undefined {
  if (!/^group:[ \t]+files(?:[ \t]+\w+)*[ \t]*$/m.test(order)) return undefined
  const line = groups.split('\n').find((each) => each.split(':', 1)[0] === name) ?? ''
  return /^[a-z_][\w-]*:[^:]*:\d+:[\w,.-]*$/i.test(line) ? groupOfLine(line) : undefined
}

function stateOf(path: string, isFollowed: boolean): FileState | null | undefined {
  const look = lookAt(path, isFollowed)
  if (look === undefined || look === null) return look
  const type = fileTypeOf(look.mode)
  const owner = nameOf('/etc/passwd', look.uid)
  const group = nameOf('/etc/group', look.gid)
  // Names may come from elsewhere too, which the shell's programs ask.
  if (type === undefined || owner === undefined || group === undefined) return undefined
  return { ...look, type, mode: look.mode & 0o7777, owner, group }
}

const names = new Map<string, { mark: string | undefined; byId: ReadonlyMap<string, string> }>()

function nameOf(file: string, id: number): string | undefined {
  const mark = fileMark(file)
  let known = names.get(file)
  if (known === undefined || known.mark !== mark) {
    const rows = readText(file)
      .split('\n')
      .map((line) => line.split(':'))
    // If several names share an id, the first wins.
    const byId = new Map(rows.toReversed().map(([name = '', , number = '']) => [number, name]))
    known = { mark, byId }
    names.set(file, known)
  }
  return known.byId.get(String(id))
}
