// The server set: which change is proposed, when it is recorded, and what is adopted.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseRoleFile } from '../../../agent/src/cluster/bundles/manifest.ts'
import { type Observed, Servers } from '../../../agent/src/cluster/controllers/servers.ts'
import type { RoleWork } from '../../../agent/src/cluster/reconciler/assignment.ts'
import { suite } from '../../harness.ts'
import { handClock } from '../manual-clock.ts'

const folder = mkdtempSync(join(tmpdir(), 'cluster-os-servers-'))
process.on('exit', () => rmSync(folder, { recursive: true }))
const test = suite('cluster/controllers/servers')

const ID = '0'.repeat(16)
const parse = (keys: string) => parseRoleFile(`name: db\nversion: 1.0.0\n${keys}`, 'role.yml')
const SPEC = parse('controller: c\nservers: {sizes: [1, 3, 5], min_nodes: [1, 3, 7]}').service
  ?.servers

/** Each field lists nodes by their letters. In `nodes`, a capital is a working server. */
interface Case {
  nodes: string
  set?: string
  down?: string
  revoked?: string
  leaving?: string
  outdated?: string
  purged?: string
  wifi?: string
  /** They run an earlier version of the role. */
  old?: string
  /** Their controllers have not reported yet. */
  silent?: string
  done?: Record<string, string | undefined>
}

function observed(given: Case): Observed {
  const has = (field: Exclude<keyof Case, 'done'>, id: string) =>
    given[field]?.includes(id) === true
  const ids = given.nodes.toLowerCase().split('')
  const nodes = ids.map((id) => {
    const state = has('revoked', id) ? 'revoked' : has('down', id) ? 'down' : 'up'
    return { id, name: id, state }
  })
  const reportOf = (id: string) => ({
    eligible: !has('leaving', id),
    data: has('set', id) && !has('purged', id) ? ID : '',
    serving: has('nodes', id.toUpperCase()) ? `${ID}/0` : '',
    restart: has('outdated', id),
    done: given.done?.[id],
    adopt: { id: ID, epoch: 0, serial: 1, founded: true, members: given.set?.split('') },
  })
  const values = ids
    .filter((id) => !has('silent', id))
    .map((id) => [id, has('old', id) ? {} : { server: reportOf(id) }])
  const members = nodes
    .filter(({ state }) => state === 'up')
    .map(({ id }) => ({
      id,
      state: 'alive',
      details: { cpu: { architecture: 'x86_64' }, wifi: has('wifi', id) },
    }))
  return { nodes, members, values: Object.fromEntries(values) } as unknown as Observed
}

function agent({ hasLease = true, file = join(mkdtempSync(`${folder}/`), 'servers.json') } = {}) {
  const [clock, woken] = [handClock(), { count: 0 }]
  const servers = new Servers({
    clock,
    file,
    token: () => (hasLease ? { term: 1 } : undefined),
    isRevoked: () => false,
    log: () => undefined,
    onChange: () => void woken.count++,
  })
  const update = (given: Case, more: Partial<RoleWork> = {}) => {
    assert.ok(SPEC)
    return servers.update({ role: 'db', vars: {}, ...more } as RoleWork, SPEC, observed(given))
  }
  return { clock, woken, file, update }
}

/** With what is due once `replace_after` has passed. */
const CASES: readonly (readonly [string, Case, string])[] = [
  ['the first node that is up founds', { nodes: 'abc', down: 'a' }, 'found b'],
  ['nobody founds beside an earlier version', { nodes: 'ab', old: 'b', down: 'b' }, ''],
  ['nobody founds before all have reported', { nodes: 'ab', silent: 'b' }, ''],
  ['a wired node founds', { nodes: 'abc', wifi: 'a' }, 'found b'],
  ['a wired node joins first', { nodes: 'Abcd', set: 'a', wifi: 'b' }, 'join c'],
  ['a working server on wifi stays', { nodes: 'ABCd', set: 'abc', wifi: 'a' }, ''],
  ['two members have one server', { nodes: 'Ab', set: 'a' }, ''],
  ['three grow one at a time', { nodes: 'Abc', set: 'a' }, 'join b'],
  ['it does not grow to an even number', { nodes: 'Abc', set: 'a', down: 'c' }, ''],
  ['it does not grow while one is joining', { nodes: 'Abc', set: 'ab' }, ''],
  ['it does not grow during an upgrade', { nodes: 'Abcd', set: 'a', old: 'd' }, ''],
  ['six members keep the three that were adopted', { nodes: 'abcDEF', set: 'fde' }, ''],
  ['seven grow to five', { nodes: 'ABCdefg', set: 'abc' }, 'join d'],
  ['a former server is not a spare until it has stopped', { nodes: 'ABCd', set: 'bc' }, 'join d'],
  ['a lost server leaves first', { nodes: 'ABCd', set: 'abc', down: 'a' }, 'leave a'],
  ['a lost server stays without a spare', { nodes: 'ABC', set: 'abc', down: 'a' }, ''],
  ['a dead only server is waited for', { nodes: 'Ab', set: 'a', down: 'a' }, ''],
  ['an unknown only server is waited for', { nodes: 'bc', set: 'a', revoked: 'c' }, ''],
  ['a revoked server leaves', { nodes: 'aBC', set: 'abc', revoked: 'a' }, 'leave a'],
  ['the only server hands over first', { nodes: 'Ab', set: 'a', leaving: 'a' }, 'join b'],
  ['it stays until the other works', { nodes: 'Ab', set: 'ab', leaving: 'a' }, ''],
  ['it then leaves', { nodes: 'AB', set: 'ab', leaving: 'a' }, 'leave a'],
  ['no restart while one is down', { nodes: 'ABC', set: 'abc', down: 'c', outdated: 'a' }, ''],
  ['with all servers revoked it starts again', { nodes: 'ab', set: 'a', revoked: 'a' }, 'found b'],
  ['with all servers purged it starts again', { nodes: 'ab', set: 'b', purged: 'b' }, 'found a'],
  ['one copy of the data prevents that', { nodes: 'abc', set: 'abc', purged: 'ab' }, ''],
]

for (const [title, given, expected] of CASES) {
  test(title, async () => {
    const { clock, update } = agent()
    update(given)
    await clock.pass(600_000)
    const { id = ID, members = [], change } = update(given) ?? {}
    const proposed = change ? `${change.kind} ${change.node}` : ''
    assert.equal(id === ID ? proposed : `found ${members.join('')}`, expected)
    if (id === ID) assert.equal(members.join(''), given.set ?? '')
  })
}

test("only the coordinator records a change, on the actor's answer, and keeps it on disk", () => {
  const { update, file } = agent()
  const given = { nodes: 'Abc', set: 'a' }
  const id = update(given)?.change?.id
  const answered = { ...given, done: { a: id } }
  assert.deepEqual(update({ ...given, done: { a: 'another', b: id } })?.members, ['a'])
  assert.deepEqual(update(answered, { pausedUntilMs: 1 })?.members, ['a'])
  assert.deepEqual(agent({ hasLease: false }).update(answered)?.members, ['a'])
  assert.deepEqual(update(answered)?.members, ['a', 'b'])
  assert.deepEqual(agent({ file }).update(given)?.members, ['a', 'b'])
})

test("a restart's turn lasts until that server works again", () => {
  const { update } = agent()
  const given = { nodes: 'ABC', set: 'abc', outdated: 'bc' }
  const turn = update({ ...given, done: { a: update(given)?.change?.id } })
  assert.deepEqual([turn?.restarting, turn?.change], ['b', null])
  assert.equal(update({ ...given, nodes: 'AbC', outdated: 'c' })?.restarting, 'b')
  const next = update({ ...given, outdated: 'c' })
  assert.deepEqual([next?.restarting, next?.change?.node], [null, 'c'])
})

test('the down timer follows the variable, and starts over when the server returns', async () => {
  const { clock, woken, update } = agent()
  const change = (down: string) =>
    update({ nodes: 'ABCd', set: 'abc', down }, { vars: { db_replace_after: 20 } })?.change
  for (const down of ['a', '', 'a']) {
    assert.equal(change(down), null)
    await clock.pass(15_000)
  }
  assert.equal(change('a'), null)
  await clock.pass(5000)
  assert.deepEqual([woken.count, change('a')?.kind], [1, 'leave'])
})

test('role.yml refuses keys that cannot work together', () => {
  for (const [keys, message] of [
    ['servers: {sizes: [3]}', /servers needs controller/],
    ['controller: c\nready: r', /ready cannot be combined with controller/],
    ['controller: c\nservers: {sizes: [3, 1]}', /ascending numbers/],
    ['controller: c\nservers: {sizes: [1], min_nodes: [1, 2]}', /one number for each/],
    ['controller: c\nservers: {sizes: [1], replace_after: 1s}', /at least 10s/],
    ['controller: c\nservers: {sizes: [1]}\nscope: node', /needs scope: cluster/],
  ] as const) {
    assert.throws(() => parse(keys), message)
  }
})

test.run()
