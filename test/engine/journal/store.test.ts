// Goal: journals cope with truncated lines, age, size and tampering, and values are read back
// unchanged.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import {
  appendFileSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import * as fc from 'fast-check'
import { sealOf } from '../../../agent/src/engine/journal/encryption.ts'
import { PendingHandlers } from '../../../agent/src/engine/journal/pending-handlers.ts'
import { Runs } from '../../../agent/src/engine/journal/store.ts'
import { ClusterError } from '../../../agent/src/shared/errors.ts'
import { afterReading } from '../../../agent/src/shared/sys/event-loop.ts'
import { fromExact, toExact } from '../../../agent/src/shared/value/lossless-json.ts'
import type { Plain } from '../../../agent/src/shared/value/plain-json.ts'
import { repr } from '../../../agent/src/shared/value/python.ts'
import { Float, Timestamp, Tuple, type Value } from '../../../agent/src/shared/value/value.ts'
import { suite } from '../../harness.ts'
import { seed } from '../../seed.ts'

const test = suite('engine/journal/store')

const folder = mkdtempSync(join(tmpdir(), 'cluster-os-journal-'))
let sequence = 0

test.after(() => {
  rmSync(folder, { recursive: true })
})

function fresh(): Runs {
  sequence += 1
  return new Runs(join(folder, String(sequence)))
}

function begin(runs: Runs, atMs: number) {
  return runs.create({
    atMs,
    stamp: 'boot 1 1',
    folder: '/',
    playbooks: ['p.yml'],
    flags: {},
    extraVars: [],
    inventory: {},
    files: {},
  })
}

const place = { batch: '0.0.0', path: [1, 2], host: 'a' }

function pathOf(runs: Runs, run: string): string {
  return join(runs.folder, 'runs', `${run}.jsonl`)
}

test('what was written is found again, and a torn last line is as if it had not been', async () => {
  const runs = fresh()
  const journal = begin(runs, 1_000_000)
  journal.finish(place, 'one', 'ok', { x: 1 })
  journal.finish({ ...place, host: 'b' }, 'one', 'ok', { x: 2 })
  await journal.close()
  const path = pathOf(runs, journal.run)
  truncateSync(path, readFileSync(path).length - 5)
  const torn = runs.read(journal.run)
  assert.deepEqual(torn.done(place, 'one'), { x: 1 })
  assert.equal(torn.done(place, 'another'), undefined)
  assert.equal(torn.done({ ...place, host: 'b' }, 'one'), undefined)
  torn.finish({ ...place, host: 'b' }, 'one', 'ok', { x: 3 })
  await torn.close()
  assert.deepEqual(runs.read(journal.run).done({ ...place, host: 'b' }, 'one'), { x: 3 })
})

test('an entry of one host does not pass for that of another', async () => {
  const runs = fresh()
  const journal = begin(runs, 1_000_000)
  journal.finish(place, 'one', 'ok', { x: 1 })
  await journal.close()
  const path = pathOf(runs, journal.run)
  const line = readFileSync(path, 'utf8').trim().split('\n').at(-1) ?? ''
  appendFileSync(path, `${line.replace('"host":"a"', '"host":"b"')}\n`)
  const changed = runs.read(journal.run)
  assert.deepEqual(changed.done(place, 'one'), { x: 1 })
  assert.throws(
    () => changed.done({ ...place, host: 'b' }, 'one'),
    (error) => error instanceof ClusterError && error.code === 'JOURNAL',
  )
})

test("a journal without its beginning stands in nobody's way, and can be forgotten", async () => {
  const runs = fresh()
  const [whole, empty] = [begin(runs, 1_000_000), begin(runs, 2_000_000)]
  for (const journal of [whole, empty]) await journal.close()
  truncateSync(pathOf(runs, empty.run), 0)
  const damaged: string[] = []
  const look = (): string[] =>
    runs.unfinished((run) => void damaged.push(run)).map(({ run }) => run)
  assert.deepEqual([look(), damaged], [[whole.run], [empty.run]])
  runs.forget(empty.run)
  damaged.length = 0
  assert.deepEqual([look(), damaged], [[whole.run], []])
})

test('journals older than 30 days go, and the oldest ones above 100 MB', async () => {
  const runs = fresh()
  const day = 24 * 3600 * 1000
  const now = 100 * day
  const names: string[] = []
  for (const [age, bytes] of [
    [40, 10],
    [20, 60_000_000],
    [10, 60_000_000],
    [1, 10],
  ] as const) {
    const journal = begin(runs, now - age * day)
    await journal.close()
    const path = pathOf(runs, journal.run)
    writeFileSync(path, 'x'.repeat(bytes))
    utimesSync(path, (now - age * day) / 1000, (now - age * day) / 1000)
    names.push(`${journal.run}.jsonl`)
  }
  runs.prune(now)
  assert.deepEqual(readdirSync(join(runs.folder, 'runs')).toSorted(), names.slice(2).toSorted())
})

test('runs that begin at the same moment for the first time have one key', async () => {
  const start = resolve(import.meta.dirname, 'sealing.ts')
  const shared = join(folder, 'shared')
  const gate = join(folder, 'gate')
  const processes = Array.from({ length: 6 }, () =>
    spawn(process.execPath, [start, shared, gate], { stdio: ['ignore', 'pipe', 'inherit'] }),
  )
  // All are at the gate before it opens.
  const said = processes.map((each) => each.stdout[Symbol.asyncIterator]())
  for (const words of said) assert.match(String((await words.next()).value), /ready/)
  writeFileSync(gate, '')
  const seal = await Promise.all(said.map(async (words) => String((await words.next()).value)))
  for (const sealed of seal) assert.equal(sealOf(shared).open(sealed, 'it'), 'text')
})

test('the end of a task goes to the disk at once where it has acted, and only there', async () => {
  const journal = begin(fresh(), 1_000_000)
  const isFlushed = async (host: string): Promise<boolean> => {
    await journal.start(place)
    // The flush of the start counts until its turn of the loop is over.
    await new Promise<void>(afterReading)
    journal.finish({ ...place, host }, 'one', 'ok', {})
    await Promise.resolve()
    return process.getActiveResourcesInfo().includes('FSReqCallback')
  }
  assert.equal(await isFlushed('has only looked'), false)
  assert.equal(await isFlushed(place.host), true)
  await journal.close()
})

test('no two entries are sealed with one nonce', () => {
  const seal = sealOf(join(folder, 'nonces'))
  const sealed = Array.from({ length: 1000 }, () => seal.close('text', 'it'))
  assert.equal(new Set(sealed).size, sealed.length)
  for (const each of sealed) assert.equal(seal.open(each, 'it'), 'text')
})

test('handlers that are owed are kept by host and play until they are paid', async () => {
  const owed = new PendingHandlers(folder, '/p.yml')
  owed.note('play', 'a', ['restart', 'reload'])
  owed.note('play', 'b', ['restart'])
  owed.note('play', 'a', ['reload'])
  const later = new PendingHandlers(folder, '/p.yml')
  assert.deepEqual(
    [...later.of('play', ['a', 'b', 'c'])],
    [
      ['a', ['reload']],
      ['b', ['restart']],
    ],
  )
  assert.equal(new PendingHandlers(folder, '/other.yml').of('play', ['a']).size, 0)
  for (const host of ['a', 'b']) owed.note('play', host, [])
  await owed.close()
  assert.deepEqual(readdirSync(join(folder, 'owed')), [])
})

test('every value comes back from a record as it was', async () => {
  const scalar = fc.oneof(
    fc.string(),
    fc.integer(),
    fc.double({ noNaN: true }),
    fc.boolean(),
    fc.constant(null),
    fc.bigInt(),
    fc.integer().map((number) => new Float(number)),
    fc.constant(new Timestamp('2024-01-02', true)),
  )
  const { value } = fc.letrec<{ value: Value }>((tie) => ({
    value: fc.oneof(
      { maxDepth: 3 },
      scalar,
      fc.array(tie('value'), { maxLength: 4 }),
      fc.array(tie('value'), { maxLength: 3 }).map((list) => Tuple.from(list) as Tuple),
      fc
        .array(fc.tuple(fc.oneof(fc.string(), fc.integer()), tie('value')), { maxLength: 4 })
        .map((pairs) => new Map<Value, Value>(pairs)),
    ),
  }))
  await fc.assert(
    fc.property(value, (before) => {
      const after = fromExact(JSON.parse(JSON.stringify(toExact(before))) as Plain)
      assert.deepEqual(after, before)
      assert.equal(repr(after), repr(before))
    }),
    { numRuns: 500, seed },
  )
})

test.run()
