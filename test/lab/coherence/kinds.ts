// The ways in which two mounts share a file or a folder. Each returns its wrong results.
import type { Worker } from './worker.ts'

/** All three are in one empty folder. `root` uses the mount of `first`; the others are one user. */
export interface Workers {
  readonly first: Worker
  readonly second: Worker
  readonly root: Worker
}

export type Kind = (workers: Workers) => Promise<string[]>

const TURNS = 6
const RACING_WRITES = 15

/** One changes NAME to VALUE, and the other reads it just before and just after. Then they swap. */
function inTurns(
  name: string,
  change: string,
  read: string,
  prepare = "write(NAME, '0' * 8)",
): Kind {
  return async ({ first, second }) => {
    const wrong: string[] = []
    await first.run(prepare.replaceAll('NAME', `'${name}'`))
    for (let turn = 1; turn <= TURNS; turn++) {
      const [writer, reader] = turn % 2 ? [first, second] : [second, first]
      const value = String(turn).padStart(8, '0')
      const filled = (code: string) =>
        code.replaceAll('NAME', `'${name}'`).replaceAll('VALUE', `'${value}'`)
      await reader.attempt(filled(read))
      await writer.run(filled(change))
      const found = await reader.attempt(filled(read))
      if (found.value !== value) wrong.push(`turn ${turn}: ${JSON.stringify(found)}`)
    }
    return wrong
  }
}

/** Both write at once, and no write may be lost. */
function racing(prepare: string, write: string, count: string): Kind {
  return async ({ first, second }) => {
    await first.run(prepare)
    await Promise.all([first.run(write), second.run(write)])
    const counts = [await first.run(count), await second.run(count)]
    return counts
      .filter((each) => each !== 2 * RACING_WRITES)
      .map((each) => `${String(each)} writes`)
  }
}

/** The user has just done it, when root takes the right away on the other mount. */
function refused(name: string, before: string, change: string, access: string): Kind {
  const named = (code: string) => code.replaceAll('NAME', `'${name}'`)
  return async ({ root, second }) => {
    const wrong: string[] = []
    await root.run(named("os.makedirs(NAME + '/sub'), write(NAME + '/sub/file', '')"))
    for (let turn = 1; turn <= TURNS / 2; turn++) {
      await root.run(named(before))
      await second.run(named(access))
      await root.run(named(change))
      const found = await second.attempt(named(access))
      if (!found.error?.includes('Permission denied')) wrong.push(JSON.stringify(found))
    }
    return wrong
  }
}

const WITH_FILE = "os.mkdir(NAME), write(NAME + '/file', '')"
const REMAKE = "os.mkdir(NAME), write(NAME + '/file', VALUE)"
const REPLACE = "write('new', VALUE), os.rename('new', NAME)"
const READ_INSIDE = "read(NAME + '/sub/file')"
const OPEN_TO_ALL = 'os.chmod(NAME, 0o777)'

const ofWriters = (how: 'append_lines' | 'add_one', lock: string): [string, Kind][] =>
  ['open', 'reopened'].map((state) => {
    const name = `${how}-${lock || 'unlocked'}-${state}`
    const write = `${how}('${name}', '${lock}', ${state === 'open' ? 1 : 0}, ${RACING_WRITES})`
    const count = how === 'add_one' ? `int(read('${name}'))` : `read('${name}').count('line')`
    return [name, racing(`write('${name}', '')`, write, count)]
  })

export const REPLACED_FOLDER = inTurns(
  'swapped',
  `os.rename(NAME, NAME + VALUE), ${REMAKE}`,
  "read(NAME + '/file')",
  WITH_FILE,
)
export const CLOSED_FOLDER = refused('closed', OPEN_TO_ALL, 'os.chmod(NAME, 0o700)', READ_INSIDE)

export const KINDS: Readonly<Record<string, Kind>> = {
  overwritten: inTurns('overwritten', "write(NAME, VALUE, 'r+')", 'read(NAME)'),
  appended: inTurns('appended', "write(NAME, VALUE, 'a')", 'read(NAME)[-8:]'),
  replaced: inTurns('replaced', REPLACE, 'read(NAME)'),
  'replaced while open': inTurns(
    'held',
    `descriptors.update(x=open(NAME)), ${REPLACE}`,
    'read(NAME)',
  ),
  'renamed away and made again': inTurns(
    'rotated',
    'os.rename(NAME, NAME + VALUE), write(NAME, VALUE)',
    'read(NAME)',
  ),
  'missing at first': inTurns('unused', 'write(VALUE, VALUE)', 'read(VALUE)'),
  mapped: inTurns('mapped', 'mapped(NAME, VALUE)', 'mapped(NAME)'),
  followed: inTurns(
    'followed',
    "write(NAME, VALUE, 'a')",
    'os.pread(kept_open(NAME), 999, 0)[-8:].decode()',
  ),
  'folder renamed away and made again': REPLACED_FOLDER,
  'folder deleted and made again': inTurns(
    'deleted',
    `os.unlink(NAME + '/file'), os.rmdir(NAME), ${REMAKE}`,
    "read(NAME + '/file')",
    WITH_FILE,
  ),
  'folder closed': CLOSED_FOLDER,
  'folder given away': refused(
    'given',
    "os.chmod(NAME, 0o700), os.chown(NAME, os.stat('.').st_uid, -1)",
    'os.chown(NAME, 0, -1)',
    READ_INSIDE,
  ),
  'folder made read-only': refused(
    'read-only',
    OPEN_TO_ALL,
    'os.chmod(NAME, 0o755)',
    "write(NAME + '/%d' % time.time_ns(), ''), os.stat(NAME)",
  ),
  'folder made unlistable': refused(
    'unlistable',
    OPEN_TO_ALL,
    'os.chmod(NAME, 0o711)',
    'os.listdir(NAME), os.stat(NAME)',
  ),
  sqlite: racing(
    "sql('db', 'create table t as select 0 as n')",
    `sql('db', 'update t set n = n + 1', ${RACING_WRITES})`,
    "sql('db', 'select n from t')[0]",
  ),
  ...Object.fromEntries([
    ...ofWriters('append_lines', ''),
    ...ofWriters('append_lines', 'flock'),
    ...ofWriters('add_one', 'flock'),
    ...ofWriters('add_one', 'lockf'),
  ]),
}

/** Ends the workers afterwards. */
export async function withWorkers(
  starting: readonly [first: Promise<Worker>, second: Promise<Worker>, root: Promise<Worker>],
  kind: Kind,
): Promise<string[]> {
  const [first, second, root] = await Promise.all(starting)
  try {
    return await kind({ first, second, root })
  } finally {
    for (const each of [first, second, root]) each.end()
  }
}

/** Of all kinds, each with its name. */
export async function wrongResults(workers: Workers): Promise<string[]> {
  const wrong: string[] = []
  for (const [name, kind] of Object.entries(KINDS)) {
    wrong.push(...(await kind(workers)).map((each) => `${name}: ${each}`))
  }
  return wrong
}
