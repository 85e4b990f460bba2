// Generates an SSH key pair, and replaces the existing one only if that succeeds.
import { posix } from 'node:path'
import { Unknown } from '../../../shared/value/value.ts'
import { pathWord, quoteWord, quoteWords } from '../../connection/quote.ts'
import type { Change, Effect } from '../../host/change.ts'
import { type Ownership, ownershipLines, writeFile } from '../../host/file-changes.ts'
import type { FileState, Host } from '../../host/host.ts'
import { type AttributeParams, parseMode, wantedOwnership } from '../common/file-attributes.ts'

/** A large RSA key on a small machine takes its time. */
const LIMIT_MS = 600_000

export interface PairFiles {
  readonly path: string
  readonly key: FileState | null
  readonly pub: FileState | null
}

export interface DesiredKey extends AttributeParams {
  readonly path: string
  readonly type: string
  readonly size: number
  readonly comment: string
}

/** Files that are there keep their owners and modes where the task names none. */
export async function makeKeys(
  host: Host,
  desired: DesiredKey,
  { key, pub }: PairFiles,
  effect: Effect,
): Promise<Change> {
  const identity = await host.identity()
  const place = async (path: string, state: FileState | null, fresh: number) => {
    const ownership = await wantedOwnership(host, desired, state, identity)
    const before = state?.mode ?? fresh
    const mode = desired.mode === undefined ? before : parseMode(desired.mode, before, false)
    const content = new Unknown('the key is not made yet', host.name)
    return { ...ownership, path, content, mode, before: state, identity }
  }
  const files = [
    await place(desired.path, key, 0o600),
    await place(`${desired.path}.pub`, pub, 0o644),
  ]
  const bits = desired.type === 'ed25519' ? [] : ['-b', String(desired.size)]
  const words = ['ssh-keygen', '-q', '-t', desired.type, ...bits, '-N', '', '-C', desired.comment]
  const lines = (file: Ownership & { mode: number; path: string }, from: string) => [
    ...ownershipLines(from, file, identity),
    `chmod ${file.mode.toString(8).padStart(5, '0')} ${from} || exit 1`,
    `mv -f -- ${from} ${pathWord(file.path)} || exit 1`,
  ]
  const folder = quoteWord(`${posix.dirname(desired.path)}/.cluster-os.XXXXXXXX`)
  return {
    summary: `make an SSH key pair at ${desired.path}`,
    script: [
      `d=$(mktemp -d ${folder}) || exit 1`,
      `trap 'rm -rf -- "$d"' EXIT; trap 'exit 143' HUP INT TERM`,
      `${quoteWords(words)} -f "$d/key" </dev/null >&2 || exit 1`,
      'cat "$d/key.pub" || exit 1',
      ...files.flatMap((file, index) => lines(file, index === 0 ? '"$d/key"' : '"$d/key.pub"')),
    ].join('\n'),
    limitMs: LIMIT_MS,
    effects: [...files.flatMap((file) => writeFile(file).effects), effect],
  }
}
