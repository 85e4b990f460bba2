// Goal: a signed configuration becomes active once its document is fetched, from any member, and
// parsed; until then the previous one stays active. Method: fake members, blobs and time.
import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Uids } from '../../../agent/src/cli/config/uids.ts'
import { DesiredState } from '../../../agent/src/cluster/config/active-config.ts'
import type { StoredDocument } from '../../../agent/src/cluster/config/history.ts'
import { makeConfig } from '../../../agent/src/cluster/identity/issue.ts'
import type { NodeId } from '../../../agent/src/cluster/protocol/encoding/node-id.ts'
import type { ConfigStatement } from '../../../agent/src/cluster/protocol/statement.ts'
import { cachedVersionOf } from '../../../agent/src/cluster/rollout/inputs.ts'
import { surround } from '../../cli/call.ts'
import { suite } from '../../harness.ts'
import { hand, member, NOW, OPERATOR } from '../identity/cluster.ts'
import { written } from '../slow-disk.ts'

const test = suite('cluster/config/active-config')
const MEMBERS = ['a', 'b', 'c', 'd', 'e'].map((name) => member(name).id)

const digestOf = (text: string): string => createHash('sha256').update(text).digest('hex')

function configOf(version: number, text: string): ConfigStatement {
  const named = { document: digestOf(text), bytes: Buffer.byteLength(text) }
  return makeConfig(hand(OPERATOR), { version, date: NOW, ...named })
}

/** A node whose disk outlives it, and the members that have documents. */
class Node {
  readonly folder = mkdtempSync(join(tmpdir(), 'cluster-os-desired-'))
  readonly blobs = new Map<string, Uint8Array>()
  readonly held = new Map<NodeId, string>()
  readonly asked: NodeId[] = []
  /** Asked, they say nothing. */
  readonly silent = new Set<NodeId>()
  readonly changes: number[] = []
  readonly logged: string[] = []
  signed: ConfigStatement | undefined
  other: ConfigStatement | undefined
  cluster = 'ours'
  state = this.start()
  #due: (() => void) | undefined

  start(): DesiredState {
    const state = new DesiredState({
      clock: {
        now: () => 0,
        wall: () => 0,
        after: (_delayMs, callback) => {
          this.#due = callback
          return () => {
            this.#due = undefined
          }
        },
      },
      folder: this.folder,
      cluster: this.cluster,
      gate: { self: MEMBERS[0] as NodeId, folder: '' },
      log: (line) => void this.logged.push(line),
      signed: () => this.signed,
      other: () => this.other,
      nameOf: () => 'ada',
      others: () => MEMBERS,
      read: (digest) => Promise.resolve(this.blobs.get(digest)),
      fetchFrom: (from, digest) => {
        this.asked.push(from)
        if (this.silent.has(from)) return new Promise(() => undefined)
        const text = this.held.get(from)
        if (text === undefined || digestOf(text) !== digest)
          return Promise.reject(new Error('missing'))
        this.blobs.set(digest, Buffer.from(text))
        return Promise.resolve()
      },
      keep: (digest, bytes) => {
        this.blobs.set(digest, bytes)
        return Promise.resolve()
      },
    })
    state.onChange(({ version }) => this.changes.push(version))
    return state
  }

  /** An operator has signed it, and what follows from that has happened. */
  async hears(config: ConfigStatement | undefined): Promise<void> {
    this.signed = config
    this.state.look()
    await written()
  }

  /** The time after which it tries again. */
  async waits(): Promise<void> {
    this.#due?.()
    await written()
  }
}

let node: Node
test.before.each(() => {
  node = new Node()
})
test.after.each(() => rmSync(node.folder, { recursive: true }))

test('who lacks a document is followed by the next, and after a pause by others', async () => {
  node.held.set(MEMBERS[1] as NodeId, 'vars: {a: 1}\n')
  await node.hears(configOf(1, 'vars: {a: 1}\n'))
  assert.deepEqual(node.asked, MEMBERS.slice(0, 2))
  assert.deepEqual(node.state.current?.desired.vars, { a: 1 })
  await node.hears(configOf(2, 'vars: {}\n'))
  assert.equal(node.state.current?.version, 1)
  assert.match(node.state.warning ?? '', /could not fetch configuration version 2/)
  node.held.set(MEMBERS[2] as NodeId, 'vars: {}\n')
  node.held.delete(MEMBERS[1] as NodeId)
  await node.waits()
  assert.deepEqual(node.changes, [1, 2])
  assert.equal(node.state.warning, undefined)
})

test('a member that does not answer holds up no document that others have', async () => {
  const [first, second] = MEMBERS as [NodeId, NodeId]
  node.silent.add(first)
  node.held.set(second, 'vars: {a: 1}\n')
  await node.hears(configOf(1, 'vars: {a: 1}\n'))
  assert.deepEqual(node.asked, [first])
  await node.waits()
  assert.deepEqual(node.state.current?.desired.vars, { a: 1 })
})

test('what is in force outlives the agent, and what counts no more too', async () => {
  node.blobs.set(digestOf('vars: {a: 1}\n'), Buffer.from('vars: {a: 1}\n'))
  await node.hears(configOf(1, 'vars: {a: 1}\n'))
  await node.hears(undefined)
  const again = node.start()
  assert.deepEqual(again.current?.desired.vars, { a: 1 })
  assert.match(again.warning ?? '', /was revoked/)
  assert.deepEqual(node.changes, [1])
  node.cluster = 'another'
  assert.equal(node.start().current, undefined)
})

test('a document that somebody has cleared away is put back for others', async () => {
  const text = 'vars: {a: 1}\n'
  node.blobs.set(digestOf(text), Buffer.from(text))
  await node.hears(configOf(1, text))
  node.blobs.clear()
  node.state = node.start()
  await node.hears(node.signed)
  assert.equal(Buffer.from(node.blobs.get(digestOf(text)) ?? []).toString('utf8'), text)
  assert.deepEqual([node.asked, node.changes], [[], [1]])
})

test('a document that this program does not understand leaves what was in force', async () => {
  for (const [version, text] of ['vars: {a: 1}\n', 'later: {}\n', '['.repeat(50_000)].entries()) {
    node.blobs.set(digestOf(text), Buffer.from(text))
    await node.hears(configOf(version + 1, text))
    assert.equal(node.state.current?.version, 1)
  }
  assert.match(node.state.warning ?? '', /version 3 cannot be activated here/)
  assert.deepEqual(node.changes, [1])
})

test('a document that was set aside as another has its version is told of, an old one is not', async () => {
  const texts = ['vars: {a: 1}\n', 'vars: {a: 2}\n'] as const
  for (const [index, text] of texts.entries()) {
    node.blobs.set(digestOf(text), Buffer.from(text))
    await node.hears(configOf(index + 1, text))
  }
  node.other = configOf(1, texts[0])
  assert.equal(node.state.warning, undefined)
  node.other = configOf(1, texts[1])
  assert.match(node.state.warning ?? '', /another document was signed as version 1 .* by ada on /)
})

test("a document that replaces another of its version changes the roles' versions", async () => {
  const work = { role: 'a', config: 1, vars: {}, playbook: 'site.yml', scope: 'node' } as const
  const versionAfter = async (text: string): Promise<string> => {
    node.blobs.set(digestOf(text), Buffer.from(text))
    await node.hears(configOf(1, text))
    assert.equal(node.state.effective.desired, node.state.effective.desired)
    return cachedVersionOf(work, node.state.effective.desired, 'program')
  }
  const first = await versionAfter('groups: {rack: {count: 1}}\n')
  assert.notEqual(await versionAfter('groups: {rack: {count: 2}}\n'), first)
})

test('a document that is another than was signed is not taken', async () => {
  const config = configOf(1, 'vars: {a: 1}\n')
  node.blobs.set(config.body.document, Buffer.from('vars: {a: 2}\n'))
  await node.hears(config)
  assert.equal(node.state.current, undefined)
  assert.match(node.state.warning ?? '', /is not what was signed/)
})

test('documents and bundles in force are needed, and the last twenty documents are kept', async () => {
  const bundle = 'b'.repeat(64)
  for (let version = 1; version <= 22; version++) {
    const text = `roles: {motd: {bundle: ${bundle}, vars: {version: ${version}}}}\n`
    node.blobs.set(digestOf(text), Buffer.from(text))
    await node.hears(configOf(version, text))
  }
  const { documents } = node.start().view()
  assert.deepEqual([documents.length, documents[0]?.version], [20, 3])
  assert.ok(node.state.isNeeded(documents.at(-1)?.digest ?? ''))
  assert.ok(!node.state.isNeeded(documents[0]?.digest ?? ''))
  assert.ok(node.state.isNeeded(bundle))
})

test('the history gives the same former uids with and without its lists of dropped users', async () => {
  const lists = ['ann: {uid: 2000}, bob: {uid: 2001}', 'bob: {uid: 2001}', 'bob: {uid: 2002}', '']
  for (const [at, text] of lists.map((users) => `users: {${users}}`).entries()) {
    node.blobs.set(digestOf(text), Buffer.from(text))
    await node.hears(configOf(at + 1, text))
  }
  const view = { ...node.start().view(), floors: {} }
  assert.deepEqual(view.documents[1]?.dropped, [[2000, 'ann']])
  const earlier = view.documents.map(({ text }) => ({ text }) as StoredDocument)
  for (const documents of [view.documents, earlier]) {
    const { removed } = new Uids({ ...view, documents }, {}, surround().context)
    assert.equal([...removed].join(' '), '2000,ann 2001,bob 2002,bob')
  }
})

test.run()
