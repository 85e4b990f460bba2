// Goal: a member that serves its details slowly or in tiny pieces does not block other fetches for
// long. Method: the fetcher alone, with a manual clock.
import assert from 'node:assert/strict'
import { DetailsFetcher } from '../../../../agent/src/cluster/gossip/spread/details-fetch.ts'
import { ReplyBudget } from '../../../../agent/src/cluster/gossip/spread/reply-budget.ts'
import { StatementStore } from '../../../../agent/src/cluster/gossip/state/statement-store.ts'
import type { BlobPartMessage } from '../../../../agent/src/cluster/protocol/message.ts'
import { suite } from '../../../harness.ts'
import { simSuite } from '../../sim/suite.ts'
import { Bench } from '../bench.ts'

const test = suite('cluster/gossip/spread/details-fetch')

const SIZE = 16_384
const digestOf = (bytes: Uint8Array): string =>
  Buffer.from(simSuite.digest(bytes)).toString('hex', 0, 16)

/** A machine's details in these tests. */
const blobOf = (index: number): Uint8Array => new Uint8Array(SIZE).fill(index)

/** A node with two peers whose replies the test controls. */
class BlobBench extends Bench {
  readonly blobs: DetailsFetcher
  readonly come: string[] = []

  constructor(slowness = 1) {
    super(3, (index) => ({ details: { digest: digestOf(blobOf(index)), size: SIZE } }))
    const answers = new ReplyBudget(this.runtime, this.memberTable, new StatementStore())
    this.blobs = new DetailsFetcher(
      this.runtime,
      answers,
      this.memberTable,
      (id) => this.come.push(id),
      () => slowness,
    )
    for (const index of [1, 2]) this.blobs.noticed(this.member(index))
  }

  /** Answers the requests to a member with chunks of at most `most` bytes. */
  answers(index: number, most = 1024): void {
    const member = this.member(index)
    for (const one of this.told.filter((asked) => asked.member === member)) {
      if (one.message.type !== 'blob-get') continue
      this.told.splice(this.told.indexOf(one), 1)
      const { digest, offset } = one.message
      const bytes = blobOf(index).slice(offset, offset + most)
      const part: BlobPartMessage = { type: 'blob-part', digest, offset, bytes }
      this.blobs.part(member, part)
    }
  }

  /** The time until the second peer's details are fetched, capped at a minute. */
  msUntilOther(bad: (ms: number) => void): number {
    for (let ms = 0; ms < 60_000; ms += 10) {
      if (this.come.includes(this.member(2).id)) return ms
      bad(ms)
      this.answers(2)
      this.pass(10)
    }
    return 60_000
  }
}

test('details are fetched in chunks from one member at a time', () => {
  const bench = new BlobBench()
  assert.ok(bench.msUntilOther(() => bench.answers(1)) < 1000)
  assert.deepEqual(bench.come, [bench.member(1).id, bench.member(2).id])
  assert.deepEqual(bench.blobs.of(bench.member(2)), blobOf(2))
})

test('a member that serves its details byte by byte blocks no other fetch', () => {
  const bench = new BlobBench()
  const ms = bench.msUntilOther(() => bench.answers(1, 1))
  assert.ok(ms <= 3000, `${ms} ms`)
})

test('a member that replies as late as possible blocks others for at most 20 s', () => {
  const bench = new BlobBench()
  const ms = bench.msUntilOther((now) => {
    if (now % 2400 === 2390) bench.answers(1)
  })
  assert.ok(ms <= 20_000, `${ms} ms`)
})

test('details that are replaced during their fetch are not waited for', () => {
  const bench = new BlobBench()
  const member = bench.member(1)
  const details = { digest: digestOf(blobOf(3)), size: SIZE }
  Object.assign(member, { record: { ...member.record, body: { ...member.record.body, details } } })
  bench.blobs.noticed(member)
  assert.equal(bench.told.at(-1)?.member, bench.member(2))
  bench.msUntilOther(() => undefined)
  assert.deepEqual(bench.told.at(-1)?.message, {
    type: 'blob-get',
    digest: details.digest,
    offset: 0,
  })
})

test('repeated requests for one chunk are answered within the reply budget', () => {
  const bench = new BlobBench()
  const { digest } = bench.blobs.setOwn(bench.member(0).id, blobOf(0))
  bench.tell('blob-get')
  for (let count = 0; count < 1000; count++) bench.blobs.get(bench.member(1), digest, 0)
  const given = bench.tell('blob-part').length
  assert.ok(given > 0 && given < 300, `given ${given} times`)
})

test('while replies are slow, a request is repeated later', () => {
  const requests = [1, 5].map((slowness) => {
    const bench = new BlobBench(slowness)
    for (let ms = 0; ms < 2200; ms += 10) bench.pass(10)
    return bench.told.length
  })
  assert.deepEqual(requests, [5, 1])
})

test.run()
