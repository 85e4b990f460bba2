// Artifacts between gates on loopback, each with a real sshd.
import assert from 'node:assert/strict'
import { createHash, Hash, randomBytes } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { mock } from 'node:test'
import { Artifacts, type ArtifactsPort } from '../../../agent/src/cluster/artifacts/artifacts.ts'
import { CHUNK_BYTES } from '../../../agent/src/cluster/artifacts/store.ts'
import { pause, systemClock } from '../../../agent/src/shared/sys/clock.ts'
import { disk } from '../../../agent/src/shared/sys/durable-write.ts'
import { suite } from '../../harness.ts'
import { openRoom, type TestGate } from '../gate/gates.ts'

const test = suite('cluster/artifacts/artifacts')

test.after.each(() => mock.restoreAll())

const CHUNKS = 6
const CONTENT = randomBytes((CHUNKS - 1) * CHUNK_BYTES + 1234)
const SHA256 = createHash('sha256').update(CONTENT).digest('hex')

interface Member extends TestGate {
  artifacts: Artifacts
  lines: string[]
  /** The place of the source of each chunk that it has asked for. */
  asked: number[]
  isUp: boolean
}

type Options = Partial<ArtifactsPort> & { onChunk?: (members: Member[]) => void }

async function withMembers(
  options: readonly Options[],
  run: (...members: Member[]) => Promise<void>,
): Promise<void> {
  const room = await openRoom(...options.map((_, at) => at + 2))
  const members: Member[] = []
  try {
    for (const [at, { onChunk, ...own }] of options.entries()) {
      const gate = await room.gate(at + 2)
      const [lines, asked]: [string[], number[]] = [[], []]
      const artifacts = new Artifacts({
        clock: systemClock,
        self: gate.member.id,
        folder: join(gate.folder, 'artifacts'),
        calls: gate.gate.calls,
        peers: {
          ask: async (id, ask) => {
            const to = members.find(({ member }) => member.id === id)
            if (to?.isUp !== true) throw new Error('the connection has ended')
            if (ask['kind'] === 'artifact-chunk') {
              asked.push(to.place)
              onChunk?.(members)
            }
            return gate.gate.peers.ask(id, ask)
          },
        },
        sources: (sha256) =>
          members
            .filter(({ place }) => place !== gate.place)
            .filter((each) => each.artifacts.index().some((entry) => entry.sha256 === sha256))
            .map((each) => ({
              id: each.member.id,
              name: `node${each.place}`,
              isWhole: each.artifacts.has(sha256),
            })),
        log: (line) => void lines.push(line),
        onChange: () => undefined,
        ...own,
      })
      members.push({ ...gate, artifacts, lines, asked, isUp: true })
    }
    await run(...members)
  } finally {
    for (const { artifacts } of members) artifacts.close()
    await room.close()
  }
}

async function add(to: Member, from = to, content = CONTENT): Promise<void> {
  const ask = { kind: 'artifact-add', sha256: SHA256, bytes: content.length }
  const { lane } = await from.gate.peers.ask(to.member.id, ask)
  await text(lane.end(content))
}

async function until(condition: () => boolean): Promise<void> {
  for (const deadline = Date.now() + 120_000; !condition(); await pause(systemClock, 20)) {
    assert.ok(Date.now() < deadline, `never: ${String(condition)}`)
  }
}

async function fetched({ artifacts }: Member): Promise<void> {
  artifacts.want([SHA256])
  await until(() => artifacts.has(SHA256))
  assert.ok(readFileSync(artifacts.store.path(SHA256)).equals(CONTENT))
}

function corrupt({ artifacts }: Member, ...chunks: number[]): void {
  const bytes = Buffer.from(CONTENT)
  for (const index of chunks) bytes.fill(0, index * CHUNK_BYTES, index * CHUNK_BYTES + 64)
  writeFileSync(artifacts.store.path(SHA256), bytes)
}

test('a node gets an artifact from one that has fetched it, with the first holder down', () =>
  withMembers([{}, {}, {}], async (first, second, third) => {
    await add(first)
    await fetched(second)
    first.isUp = false
    await fetched(third)
    assert.deepEqual(new Set(third.asked), new Set([second.place]))
  }))

test('a transfer hashes a small slice in each turn of the event loop', () =>
  withMembers([{}, {}], async (first, second) => {
    const update = Reflect.get(Hash.prototype, 'update')
    let [inTurn, most] = [0, 0]
    mock.method(Hash.prototype, 'update', function (this: Hash, bytes: Buffer) {
      if (inTurn === 0) setImmediate(() => (inTurn = 0))
      most = Math.max(most, (inTurn += bytes.length))
      return update.call(this, bytes)
    })
    await add(first)
    await fetched(second)
    assert.ok(most > 0 && most <= CHUNK_BYTES / 2, `${most} bytes in one turn`)
  }))

test('a transfer flushes as it goes, and never on the event loop', () =>
  withMembers([{}, {}], async (first, second) => {
    const file = await open(import.meta.filename)
    const inBackground = mock.method(Object.getPrototypeOf(file) as typeof file, 'datasync')
    await file.close()
    // This creates the folders, which are flushed once.
    for (const { artifacts } of [first, second]) artifacts.store.freeBytes()
    const blocking = [mock.method(disk, 'sync'), mock.method(disk, 'syncFolder')]
    await add(first)
    await fetched(second)
    assert.deepEqual(
      [inBackground, ...blocking].map((each) => each.mock.callCount()),
      [2, 0, 0],
    )
  }))

test('the node that serves an artifact and the one that fetches it both pace themselves', () => {
  const rests = [mock.fn(async () => undefined), mock.fn(async () => undefined)] as const
  return withMembers(
    rests.map((rest) => ({ pacer: { rest } })),
    async (first, second) => {
      await add(first)
      rests[0].mock.resetCalls()
      await fetched(second)
      for (const rest of rests) assert.ok(rest.mock.callCount() > CHUNKS)
    },
  )
})

test('a large background artifact does not hold up the next one', () =>
  withMembers([{}, { largeBytes: CHUNK_BYTES }], async (first, second) => {
    const small = createHash('sha256').update('x').digest('hex')
    const { peers } = second.gate
    const [ask, stall] = [peers.ask.bind(peers), Promise.withResolvers<void>()]
    let chunks = 0
    peers.ask = async (id, request) => {
      const isChunk = request['kind'] === 'artifact-chunk' && request['sha256'] === SHA256
      if (isChunk && ++chunks === CHUNKS) await stall.promise
      return ask(id, request)
    }
    await add(first)
    const added = { kind: 'artifact-add', sha256: small, bytes: 1 }
    await text((await first.gate.peers.ask(first.member.id, added)).lane.end('x'))
    second.artifacts.want([], [SHA256, small])
    await until(() => second.artifacts.has(small))
    assert.equal(second.artifacts.has(SHA256), false)
    stall.resolve()
    await fetched(second)
  }))

test('a node with many artifacts lists the needed and the newest, and says that it has more', () =>
  withMembers([{}], async (first) => {
    const { artifacts } = first
    const names = Array.from({ length: 300 }, (_, at) => String(at).padEnd(64, 'a'))
    mkdirSync(artifacts.store.path(''), { recursive: true })
    for (const [at, name] of names.entries()) {
      for (const ending of ['', '.chunks']) writeFileSync(artifacts.store.path(name) + ending, '')
      utimesSync(artifacts.store.path(name), at, at)
    }
    await add(first)
    artifacts.want(names.slice(0, 1), names)
    const listed = [SHA256, ...names.slice(0, 1), ...names.slice(-126)]
    assert.deepEqual(artifacts.published(), {
      artifacts: listed.map((name) => name.slice(0, 16)).toSorted(),
      hasMoreArtifacts: true,
    })
  }))

test('a corrupt chunk is rejected, and fetched from another node', () =>
  withMembers([{}, {}, {}], async (first, second, third) => {
    await add(first)
    await add(second)
    corrupt(first, 2)
    corrupt(second, 3)
    second.isUp = false
    third.artifacts.want([SHA256])
    await until(() => third.lines.some((line) => /corrupt chunk .* chunk=2 from=node2/.test(line)))
    await until(() => /corrupt|ended/.test(third.artifacts.pending(SHA256).message))
    assert.equal(third.artifacts.has(SHA256), false)
    second.isUp = true
    await fetched(third)
  }))

function cutAfterThree([first, second]: Member[]): void {
  if (first && second?.asked.length === 3) first.isUp = false
}

test('a transfer that is cut resumes with the chunks that it has', () => {
  return withMembers([{}, { onChunk: cutAfterThree }], async (first, second) => {
    await add(first)
    second.artifacts.want([SHA256])
    await until(() => /node2: the connection/.test(second.artifacts.pending(SHA256).message))
    first.isUp = true
    await fetched(second)
    assert.equal(second.asked.length, CHUNKS)
    assert.ok(second.lines.some((line) => /resuming .* chunks=3/.test(line)))
  })
})

test('a full disk is named before anything is fetched, and the transfer starts when there is room', () => {
  let free = CHUNK_BYTES
  return withMembers([{}, { freeBytes: () => free }], async (first, second) => {
    await add(first)
    await assert.rejects(add(second), /the disk is full: 40\.0 MiB needed, 4\.0 MiB free/)
    second.artifacts.want([SHA256])
    await until(() => second.artifacts.pending(SHA256).isFault)
    assert.match(second.artifacts.pending(SHA256).message, /the disk is full/)
    assert.deepEqual(second.asked, [])
    free = 2 ** 40
    await fetched(second)
  })
})

test('only the node itself adds an artifact, and only under its SHA-256', () =>
  withMembers([{}, {}], async (first, second) => {
    await assert.rejects(add(first, second), /rights/)
    await assert.rejects(add(first, first, Buffer.from('other')), /changed while it was read/)
    assert.deepEqual(first.artifacts.index(), [])
  }))

test('an artifact is removed a day after it was last wanted', () =>
  withMembers([{}], async (only) => {
    const { artifacts } = only
    const path = artifacts.store.path(SHA256)
    const age = (): void => {
      const longAgo = new Date(Date.now() - 25 * 3_600_000)
      for (const each of [path, `${path}.chunks`]) utimesSync(each, longAgo, longAgo)
    }
    await add(only)
    age()
    artifacts.want([SHA256])
    artifacts.store.collect()
    artifacts.want([])
    artifacts.store.collect()
    assert.ok(existsSync(path))
    age()
    artifacts.store.collect()
    assert.equal(existsSync(path), false)
  }))

test.run()
