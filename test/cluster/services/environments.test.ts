// What the controller of tasks/environments publishes, as `cluster-os env` reads it.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { resolve } from 'node:path'
import { MAX_VALUES_BYTES } from '../../../agent/src/cluster/node/parse-details.ts'
import { type Fields, versionStates } from '../../../tasks/environments/commands/state.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/services/environments')

const ROLE = resolve(import.meta.dirname, '../../../tasks/environments')
const IMAGE = 'c'.repeat(64)

/** The statements see `given`, and leave `result`. */
function evaluate(statements: string, given: unknown = null): unknown {
  const program = `import json, sys
from controller.cluster import Peer
from controller.report import *
given = json.load(sys.stdin)
${statements}
print(json.dumps(result))`
  const options = {
    cwd: ROLE,
    env: { ...process.env, PYTHONPATH: '../lib' },
    input: JSON.stringify(given),
  }
  return JSON.parse(execFileSync('python3', ['-B', '-c', program], options).toString())
}

const entry = (digit: string, bytes = 1) => ({
  version: digit.repeat(10),
  recipe: IMAGE,
  images: { 'linux-64': IMAGE },
  bytes,
})

/** What a node with `count` of the operator's environments and one of a user's publishes. */
function published(count: number): { values: Fields; report: Fields; images: string[] } {
  const describing = `names = [f"environment-{n}" for n in range(given)] + ["user.a.x"]
keys = [f"{name}/{digit * 10}" for name in names for digit in "12"]
told = {key: Entry("mounted", f"{at:064x}", f"{at:f>64}", True) for at, key in enumerate(keys)}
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
    assert.ok(JSON.stringify({ ...values, report: IMAGE }).length <= MAX_VALUES_BYTES)
    const nodes = [{ name: 'node', values, report }]
    const [first] = versionStates('environment-0', [entry('1')], nodes)
    const [own] = versionStates('a/x', [entry('1')], nodes)
    assert.deepEqual([first?.state, own?.state], ['in use', 'in use'])
    assert.equal(own?.nodes[0]?.image, images.at(-2))
  }
})

test.run()
