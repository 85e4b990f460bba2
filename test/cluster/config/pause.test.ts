// Goal: a role is paused and goes on again without anything else of the document being touched,
// however an operator has written it. Method: a row for each way, there and back.
import assert from 'node:assert/strict'
import { withPause } from '../../../agent/src/cluster/config/pause.ts'
import { ClusterError } from '../../../agent/src/shared/errors.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/config/pause')
const DIGEST = '7'.repeat(64)
const UNTIL = '2026-12-18T20:00:00Z'

const WAYS: readonly [name: string, before: string, paused: string, after?: string][] = [
  ['no document', '', 'roles: {mesh: {paused: T}}\n', 'roles: {mesh: {}}\n'],
  [
    'no roles',
    '# ours\nvars: {a: 1} # one',
    '# ours\nvars: {a: 1} # one\nroles: {mesh: {paused: T}}\n',
    '# ours\nvars: {a: 1} # one\nroles: {mesh: {}}\n',
  ],
  [
    'other roles',
    'roles: # all\n  # ours\n  a: {bundle: D}\n',
    'roles: # all\n  mesh: {paused: T}\n  # ours\n  a: {bundle: D}\n',
    'roles: # all\n  mesh: {}\n  # ours\n  a: {bundle: D}\n',
  ],
  [
    'lines',
    'roles:\n  mesh: # ours\n    # why\n    vars: {a: 1}\nvars: {}\n',
    'roles:\n  mesh: # ours\n    paused: T\n    # why\n    vars: {a: 1}\nvars: {}\n',
  ],
  ['braces', 'roles: {mesh: {vars: {}}}', 'roles: {mesh: {paused: T, vars: {}}}'],
  ['empty braces', 'roles:\n  mesh: {} # ours\n', 'roles:\n  mesh: {paused: T} # ours\n'],
  [
    'nothing behind the name',
    'roles:\n  mesh:\n  # ours\n',
    'roles:\n  mesh: {paused: T}\n  # ours\n',
    'roles:\n  mesh: {}\n  # ours\n',
  ],
  [
    'a word for nothing',
    'roles:\n  mesh: ~ # x\n',
    'roles:\n  mesh: {paused: T} # x\n',
    'roles:\n  mesh: {} # x\n',
  ],
]

const filled = (text: string): string => text.replaceAll('D', DIGEST).replaceAll('T', UNTIL)

for (const [name, before, paused, after = before] of WAYS) {
  test(`a role is paused, and goes on, where there are ${name}`, () => {
    assert.equal(withPause(filled(before), 'mesh', UNTIL), filled(paused))
    assert.equal(withPause(filled(paused), 'mesh', undefined), filled(after))
  })
}

test('a pause is made longer in its place, and a comment outlives it', () => {
  const text = 'roles:\n  mesh:\n    state: on\n    paused: "2026-01-01T00:00:00Z" # ada moves\n'
  const longer = `roles:\n  mesh:\n    state: on\n    paused: ${UNTIL} # ada moves\n`
  assert.equal(withPause(text, 'mesh', UNTIL), longer)
  assert.match(withPause(longer, 'mesh', undefined), /state: on\n\s+# ada moves\n$/)
})

test('what would pause another role too is refused', () => {
  const text = `roles:\n  a: &a {bundle: ${DIGEST}}\n  b: *a\n`
  assert.throws(
    () => withPause(text, 'b', UNTIL),
    (error) => error instanceof ClusterError && error.hint?.includes(`paused: ${UNTIL}`),
  )
})

test.run()
