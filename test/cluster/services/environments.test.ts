// The decisions of tasks/environments about users' own environments, and what a node publishes.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { resolve } from 'node:path'
import { type Fields, versionStates } from '../../../agent/src/cli/environments/state.ts'
import { VALUES_MOST_BYTES } from '../../../agent/src/cluster/node/parse-details.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/services/environments')

const ROLE = resolve(import.meta.dirname, '../../../tasks/environments')
const GIB = 2 ** 30
const IMAGE = 'c'.repeat(64)

/** The statements see `given`, and leave `result`. */
function evaluate(statements: string, given: unknown = null): unknown {
  const program = `import json, sys
from cluster_env.cluster import Peer
from cluster_env.handler import *
from cluster_env.own import *
from cluster_env.own_builder import *
from cluster_env.report import *
given = json.load(sys.stdin)
${statements}
print(json.dumps(result))`
  const options = { cwd: ROLE, input: JSON.stringify(given) }
  return JSON.parse(execFileSync('python3', ['-B', '-c', program], options).toString())
}

const entry = (digit: string, bytes = 1) => ({
  version: digit.repeat(10),
  recipe: IMAGE,
  images: { 'linux-64': IMAGE },
  bytes,
})
const record = (created: number, changed: number, ...versions: object[]) => ({
  created,
  changed,
  versions,
})

test('records merge to the same result in every order, and a removal wins a tie', () => {
  const copies = [
    { 'a/x': record(1, 1, entry('1')), 'a/y': record(1, 5, entry('1')), 'a/z': record(1, 3) },
    { 'a/x': record(1, 2, entry('2')), 'a/y': record(1, 5), 'a/z': record(4, 4, entry('3')) },
    { 'a/x': record(1, 2, entry('3')), 'a/y': record(1, 4, entry('2')) },
  ]
  const merging = `import itertools
result = []
for order in itertools.permutations(given):
    result.append({})
    for copy in order: merge(result[-1], read_records(copy))`
  const expected = { 'a/x': copies[2]?.['a/x'], 'a/y': record(1, 5), 'a/z': copies[1]?.['a/z'] }
  assert.deepEqual(
    evaluate(merging, copies),
    Array.from({ length: 6 }, () => expected),
  )
})

test('a change wins over a record from a clock that is ahead', () => {
  const ahead = record(7, 2 ** 50, entry('1'))
  assert.deepEqual(evaluate('result = changed_record(given, [])', ahead), record(7, 2 ** 50 + 1))
})

test("a peer's record of the wrong shape is left out", () => {
  const good = record(1, 1, entry('1'))
  const given = {
    'a.b/x': good,
    '../x': good,
    'a/x"y': good,
    'a/list': [],
    'a/time': { ...good, changed: '1' },
    'a/version': record(1, 1, { ...entry('1'), version: '../../etc' }),
    'a/image': record(1, 1, { ...entry('1'), images: { 'linux-64': '/etc/shadow' } }),
  }
  assert.deepEqual(evaluate('result = read_records(given)', given), { 'a.b/x': good })
})

test("a removed user's environments go, and the operator's removal spares a later one of that name", () => {
  const [old, later] = [record(1, 2, entry('1')), record(5, 5, entry('2'))]
  const given = { 'gone/x': old, 'a/old': old, 'a/later': later }
  const removing = 'apply_removals(given, {"gone"}, {"a/old": 1, "a/later": 1}); result = given'
  const expected = { 'gone/x': record(1, 2), 'a/old': record(1, 2), 'a/later': later }
  assert.deepEqual(evaluate(removing, given), expected)
})

test('a lowered limit suspends the newest environments, and a mistyped one suspends none', () => {
  const records = {
    'a/new': record(3, 3, entry('1')),
    'a/old': record(1, 9, entry('1')),
    'b/both': record(1, 1, entry('1', GIB), entry('2', GIB)),
    'b/third': record(2, 2, entry('1')),
  }
  const judge = (users: object) =>
    evaluate(
      'limits = Limits(given); result = [sorted(limits.exceeding(given["own"])), limits.mistakes]',
      { limits: { count: 5, gib: 2, users }, own: records },
    )
  assert.deepEqual(judge({ a: { count: 1 } }), [['a/new', 'b/third'], []])
  assert.deepEqual(judge({ b: { gib: 2.5 } }), [[], []])
  assert.deepEqual(judge({ a: { cuont: 1 } }), [
    [],
    ['environments_user_limits.a: count must be a whole number, and gib a number'],
  ])
})

test("a name is the caller's own, also with dots in the user's name", () => {
  const naming = `result = []
for asked in given:
    try: result.append(module_name(internal_name(own_name("a.b", asked))))
    except Refusal as refusal: result.append(str(refusal))`
  assert.deepEqual(evaluate(naming, ['x', 'a.b/x', 'a/x', 'b.x', 'default', 'abcdef0123']), [
    'a.b/x',
    'a.b/x',
    'a/x belongs to a',
    "'b.x' is not a valid name",
    'the name default is reserved',
    'the name abcdef0123 is reserved',
  ])
})

test("a user's build gets no password of the operator's, and only variables about the network", () => {
  const ofOperator = {
    https_proxy: 'http://site:secret@proxy',
    CONDA_CHANNEL_ALIAS: 'https://mirror/t/token/conda',
    PIP_PASSWORD: 'secret',
    PIP_INDEX_URL: 'https://mirror/simple',
  }
  const ofUser = { http_proxy: 'http://me:mine@proxy', LD_PRELOAD: '/x', no_proxy: "a'\nB=c" }
  assert.deepEqual(evaluate('result = build_variables(*given)', [ofOperator, ofUser]), {
    PIP_INDEX_URL: ofOperator.PIP_INDEX_URL,
    http_proxy: ofUser.http_proxy,
  })
})

/** What a node with so many of the operator's environments and one of a user's publishes. */
function published(count: number): { values: Fields; report: Fields; images: string[] } {
  const describing = `names = [f"environment-{n}" for n in range(given)] + ["user.a.x"]
keys = [f"{name}/{digit * 10}" for name in names for digit in "12"]
told = {key: Told("mounted", f"{at:064x}", f"{at:f>64}", True) for at, key in enumerate(keys)}
values, report = split(told, {name: "1" * 10 for name in names}, {})
peer = Peer("node", values, report)
assert all(peer.image(key) == told[key].image for key in keys)
result = {"values": values, "report": report, "images": [each.image for each in told.values()]}`
  return evaluate(describing, count) as ReturnType<typeof published>
}

test('twelve environments and those of roles stay in the values, where earlier releases read them', () => {
  const { values, images } = published(15)
  const node = { name: 'node', values, report: {} }
  const [version] = versionStates('environment-14', [entry('1')], [node])
  assert.deepEqual(version?.nodes, [
    { node: 'node', state: 'mounted', isDefault: true, image: images[28] },
  ])
})

test('the values stay within their limit with any number of environments', () => {
  for (const count of [16, 17, 18, 19, 256]) {
    const { values, report, images } = published(count)
    assert.ok(JSON.stringify({ ...values, report: IMAGE }).length <= VALUES_MOST_BYTES)
    const nodes = [{ name: 'node', values, report }]
    const [first] = versionStates('environment-0', [entry('1')], nodes)
    const [own] = versionStates('a/x', [entry('1')], nodes)
    assert.deepEqual([first?.state, own?.state], ['in use', 'in use'])
    assert.equal(own?.nodes[0]?.image, images.at(-2))
  }
})

test.run()
