// Goal: a node's identity survives a kill or a full disk at any step, is private, and is never
// silently regenerated. Method: a disk that fails at its k-th call, possibly in mid-write. The
// folder is then opened as after a restart.
import assert from 'node:assert/strict'
import {
  chmodSync,
  chownSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Store } from '../../../../agent/src/cluster/identity/files/node-store.ts'
import { joinWithSeed } from '../../../../agent/src/cluster/identity/files/seed-file.ts'
import { ClusterError } from '../../../../agent/src/shared/errors.ts'
import { type Disk, disk } from '../../../../agent/src/shared/sys/durable-write.ts'
import { suite } from '../../../harness.ts'
import { CLUSTER_ID, delegation, member, operator, secret, seedBy } from '../cluster.ts'

const test = suite('cluster/identity/files/node-store')

let folder: string
test.before.each(() => {
  folder = join(mkdtempSync(join(tmpdir(), 'store-')), 'identity')
})
test.after.each(() => rmSync(join(folder, '..'), { recursive: true, force: true }))

const MEMBERSHIP = { clusterId: CLUSTER_ID, discoverySecret: secret('discovery'), ipv4: 77 }
const CREDENTIALS = [operator, delegation, member('a').certificate]

class Killed extends Error {}

/** Fails permanently at call `atCall`, counted from 1. A write at that call is half done. */
function dyingDisk(atCall: number): { readonly disk: Disk; readonly isDead: () => boolean } {
  let calls = 0
  const dies = () => {
    calls += 1
    return calls >= atCall
  }
  const step = <A extends readonly unknown[], R>(act: (...words: A) => R) => {
    return (...words: A): R => {
      if (dies()) throw new Killed()
      return act(...words)
    }
  }
  const dying: Disk = {
    open: step(disk.open.bind(disk)),
    write: (file, bytes) => {
      if (calls + 1 === atCall) disk.write(file, bytes.subarray(0, bytes.length >> 1))
      if (dies()) throw new Killed()
      disk.write(file, bytes)
    },
    sync: step(disk.sync.bind(disk)),
    close: step(disk.close.bind(disk)),
    rename: step(disk.rename.bind(disk)),
    syncFolder: step(disk.syncFolder.bind(disk)),
  }
  return { disk: dying, isDead: () => calls >= atCall }
}

/** Runs `act` with a disk that fails at each call in turn, until `act` succeeds. */
function killedAtEach(
  prepare: (store: Store) => void,
  act: (store: Store) => void,
  check: (store: Store, isDone: boolean) => void,
): number {
  for (let call = 1; ; call += 1) {
    rmSync(folder, { recursive: true, force: true })
    prepare(new Store(folder))
    const { disk: dying, isDead } = dyingDisk(call)
    try {
      act(new Store(folder, dying))
    } catch (error) {
      assert.ok(error instanceof ClusterError, String(error))
      assert.equal(error.code, 'IDENTITY')
      assert.ok(error.cause instanceof Killed)
    }
    check(new Store(folder), !isDead())
    if (!isDead()) return call - 1
  }
}

test('a seed is written atomically, and the next start creates or reuses it', () => {
  const steps = killedAtEach(
    () => undefined,
    (store) => void store.seed(),
    (store, isDone) => {
      const has = store.hasIdentity()
      assert.ok(has || !isDone)
      const seed = store.seed()
      assert.equal(seed.length, 32)
      assert.deepEqual(new Store(folder).seed(), seed)
    },
  )
  assert.equal(steps, 6)
})

test('the boot counter is the old or the next value, never lower or torn', () => {
  const steps = killedAtEach(
    (store) => {
      store.seed()
      store.keepBoot(0xffff)
    },
    (store) => void store.incrementBoot(),
    (store, isDone) => {
      const boot = store.boot()
      assert.ok(boot === 0x1_0000 || (!isDone && boot === 0xffff))
      assert.equal(store.incrementBoot(), boot + 1)
    },
  )
  assert.equal(steps, 6)
})

test('a read error is not blamed on disk space', () => {
  const tooLong = join(folder, '..', 'x'.repeat(300))
  assert.throws(
    () => new Store(tooLong),
    (error) => error instanceof ClusterError && /dmesg/.test(error.hint ?? ''),
  )
})

test('unchanged credentials are written again only if their file is missing', async () => {
  const store = new Store(folder)
  const file = join(folder, 'papers')
  store.seed()
  store.keepStatements(CREDENTIALS)
  const { ino } = statSync(file)
  await store.keepStatementsInBackground(CREDENTIALS)
  assert.equal(statSync(file).ino, ino)
  rmSync(file)
  await store.keepStatementsInBackground(CREDENTIALS)
  assert.deepEqual(store.statements(), CREDENTIALS)
})

test('credentials are replaced atomically', () => {
  const steps = killedAtEach(
    (store) => {
      store.seed()
      store.keepStatements(CREDENTIALS.slice(0, 1))
    },
    (store) => store.keepStatements(CREDENTIALS),
    (store, isDone) => {
      const { length } = store.statements()
      assert.ok(length === 3 || (!isDone && length === 1))
      store.keepStatements(CREDENTIALS)
      assert.deepEqual(store.statements(), CREDENTIALS)
    },
  )
  assert.equal(steps, 6)
})

test('the cluster file never exists without the credentials', () => {
  const steps = killedAtEach(
    (store) => void store.seed(),
    (store) => store.keepMembership(MEMBERSHIP, CREDENTIALS),
    (store, isDone) => {
      const membership = store.membership()
      assert.ok(membership !== undefined || !isDone)
      if (membership === undefined) return
      assert.deepEqual(membership, MEMBERSHIP)
      assert.deepEqual(store.statements(), CREDENTIALS)
    },
  )
  assert.equal(steps, 12)
})

test('a join killed at any step completes at the next start, with one identity', () => {
  const steps = killedAtEach(
    () => undefined,
    (store) => void joinWithSeed(store, seedBy()),
    (store) => {
      const before = store.hasIdentity() ? store.seed() : undefined
      joinWithSeed(store, seedBy())
      assert.deepEqual(store.seed(), before ?? store.seed())
      assert.deepEqual(store.membership(), MEMBERSHIP)
      assert.equal(store.statements().length, 3)
    },
  )
  assert.equal(steps, 18)
})

test('each write is synced before it is renamed, and its folder after', () => {
  const said: string[] = []
  const told = Object.fromEntries(
    Object.entries(disk).map(([name, act]) => [
      name,
      (...words: unknown[]) => {
        said.push(name)
        return (act as (...all: unknown[]) => unknown)(...words)
      },
    ]),
  ) as unknown as Disk
  const store = new Store(folder, told)
  store.seed()
  assert.deepEqual(said, ['open', 'write', 'sync', 'close', 'rename', 'syncFolder'])
})

test('a full disk is reported, and the previous file is intact', () => {
  const full: Disk = {
    ...disk,
    write: () => {
      throw Object.assign(new Error('no space left on device'), { code: 'ENOSPC' })
    },
  }
  new Store(folder).seed()
  new Store(folder).keepBoot(7)
  const error = thrown(() => new Store(folder, full).incrementBoot())
  assert.match(error.message, /cannot write .*boot: no space left/)
  assert.match(error.hint ?? '', /free space/)
  assert.equal(new Store(folder).boot(), 7)
})

test('a read-only disk is reported with a hint on letting the service write', () => {
  const readOnly: Disk = {
    ...disk,
    open: () => {
      throw Object.assign(new Error('read-only file system'), { code: 'EROFS' })
    },
  }
  new Store(folder).seed()
  const error = thrown(() => new Store(folder, readOnly).incrementBoot())
  assert.match(error.hint ?? '', new RegExp(`\\[Service\\] ReadWritePaths=${folder}, see`))
})

function thrown(act: () => unknown): ClusterError {
  try {
    act()
  } catch (error) {
    if (error instanceof ClusterError) return error
    throw error
  }
  throw new Error('nothing was thrown')
}

function whole(): Store {
  const store = new Store(folder)
  joinWithSeed(store, seedBy())
  store.incrementBoot()
  return store
}

test('files are for their owner alone, whatever the umask', () => {
  const before = process.umask(0)
  try {
    whole()
    assert.equal(statSync(folder).mode & 0o777, 0o700)
    const files = readdirSync(folder)
    assert.deepEqual(files.toSorted(), ['boot', 'cluster', 'papers', 'seed'])
    for (const file of files) assert.equal(statSync(join(folder, file)).mode & 0o777, 0o600)
    process.umask(0o777)
    whole().incrementBoot()
    assert.equal(statSync(join(folder, 'boot')).mode & 0o777, 0o600)
  } finally {
    process.umask(before)
  }
})

const READ: Readonly<Record<string, (store: Store) => unknown>> = {
  seed: (store) => store.seed(),
  boot: (store) => store.boot(),
  cluster: (store) => store.membership(),
  papers: (store) => store.statements(),
}

for (const [name, read] of Object.entries(READ)) {
  test(`${name}: a flipped bit anywhere in the file is detected`, () => {
    whole()
    const path = join(folder, name)
    const bytes = readFileSync(path)
    for (let at = 0; at < bytes.length; at += 1) {
      const spoilt = Buffer.from(bytes)
      spoilt[at] = (spoilt[at] ?? 0) ^ 4
      writeFileSync(path, spoilt)
      const error = thrown(() => read(new Store(folder)))
      assert.match(error.message, /is damaged/)
      assert.match(error.hint ?? '', /restore .* or, to be a new node, move/)
    }
  })

  test(`${name}: truncation at any length is detected`, () => {
    whole()
    const path = join(folder, name)
    for (let length = statSync(path).size - 1; length >= 0; length -= 1) {
      truncateSync(path, length)
      assert.match(thrown(() => read(new Store(folder))).message, /is damaged/)
    }
  })

  test(`${name}: a file that others may read is not used`, () => {
    whole()
    for (const mode of [0o640, 0o604, 0o620, 0o601]) {
      chmodSync(join(folder, name), mode)
      assert.match(thrown(() => read(new Store(folder))).message, /only its owner may read/)
    }
  })

  test(`${name}: a link or folder in its place is not followed`, () => {
    whole()
    const path = join(folder, name)
    const bytes = readFileSync(path)
    rmSync(path)
    writeFileSync(join(folder, '..', 'elsewhere'), bytes, { mode: 0o600 })
    symlinkSync(join(folder, '..', 'elsewhere'), path)
    assert.match(thrown(() => read(new Store(folder))).message, /only its owner may read/)
    rmSync(path)
    mkdirSync(path, { mode: 0o700 })
    assert.match(thrown(() => read(new Store(folder))).message, /only its owner may read/)
  })
}

for (const left of ['boot', 'cluster', 'papers']) {
  test(`a missing seed is not regenerated while ${left} exists`, () => {
    whole()
    for (const file of readdirSync(folder)) if (file !== left) rmSync(join(folder, file))
    const error = thrown(() => new Store(folder).seed())
    assert.match(error.message, /seed is missing/)
    assert.deepEqual(readdirSync(folder), [left])
  })
}

test('one identity file is not accepted in place of another', () => {
  const store = whole()
  writeFileSync(join(folder, 'boot'), readFileSync(join(folder, 'seed')))
  assert.match(thrown(() => store.boot()).message, /boot is damaged/)
  writeFileSync(join(folder, 'seed'), readFileSync(join(folder, 'cluster')))
  assert.match(thrown(() => store.seed()).message, /seed is damaged/)
})

test('a folder that others may enter, or that is a link, is not used', () => {
  whole()
  chmodSync(folder, 0o750)
  const error = thrown(() => new Store(folder))
  assert.match(error.message, /not a private folder/)
  assert.match(error.hint ?? '', /chmod 700/)
  chmodSync(folder, 0o700)
  const link = join(folder, '..', 'link')
  symlinkSync(folder, link)
  assert.match(thrown(() => new Store(link)).message, /not a private folder/)
})

test('a temporary file left by a kill is overwritten, even if it is a link', () => {
  const store = whole()
  symlinkSync('/etc/passwd', join(folder, '.boot.new'))
  const before = readFileSync('/etc/passwd')
  assert.equal(store.incrementBoot(), 2)
  assert.deepEqual(readFileSync('/etc/passwd'), before)
})

test("another user's folder is reported with a hint", () => {
  whole()
  const isRoot = process.geteuid?.() === 0
  if (isRoot) process.seteuid?.(65_534)
  else chmodSync(folder, 0)
  try {
    const error = thrown(() => new Store(folder).seed())
    assert.match(error.message, /permission denied|not a private folder|only its owner/)
    assert.ok(error.hint)
    const deep = thrown(() => new Store(join(folder, 'identity')))
    assert.match(deep.message, /cannot read .*permission denied/)
    assert.match(deep.hint ?? '', /sudo/)
    const none = thrown(() => new Store('/usr/none/identity').checkWritable())
    assert.match(none.message, /cannot make .*permission denied/)
    assert.match(none.hint ?? '', /sudo/)
  } finally {
    if (isRoot) process.seteuid?.(0)
    else chmodSync(folder, 0o700)
  }
})

if (process.getuid?.() === 0) {
  test("a folder or file that is another user's is not used", () => {
    whole()
    chownSync(join(folder, 'seed'), 65_534, 0)
    assert.match(thrown(() => new Store(folder).seed()).message, /only its owner may read/)
    chownSync(folder, 65_534, 0)
    assert.match(thrown(() => new Store(folder)).message, /not a private folder/)
  })
} else {
  test.skip("a folder or file that is another user's is not used", 'only root can give files away')
}

test('two machines generate different seeds', () => {
  const other = new Store(join(folder, '..', 'other'))
  assert.notDeepEqual(new Store(folder).seed(), other.seed())
})

test.run()
