// Goal: a document of desired state means one thing, and a mistake in it is named with its place
// before it is signed. Method: a row for each mistake.
import assert from 'node:assert/strict'
import { NOTHING_DESIRED, parseDesired } from '../../../agent/src/cluster/config/document.ts'
import { ClusterError, formatWhere } from '../../../agent/src/shared/errors.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/config/document')
const DIGEST = '7'.repeat(64)
/** Besides the mesh. */
const manyRoles = (count: number, more = ''): string => {
  const lines = Array.from({ length: count }, (_, at) => `  r${at}: {bundle: ${DIGEST}${more}}`)
  return `roles:\n${lines.join('\n')}\n`
}

test('what is said of roles and variables is read, with what was not said', () => {
  const text = `
roles:
  motd:
    bundle: ${DIGEST}
    floor: 1.10.0
    state: off
    paused: 2026-12-18T20:00:00Z
    vars: {greeting: "{{ hello }}", list: [1, 2.5, yes, null], __proto__: {a: 1}}
vars: {zone: north}
`
  const { roles, vars } = parseDesired(text, 'site.yml')
  assert.deepEqual(vars, { zone: 'north' })
  assert.deepEqual([...roles.keys()], ['mesh', 'motd'])
  const motd = roles.get('motd')
  assert.deepEqual(
    { ...motd, vars: JSON.stringify(motd?.vars) },
    {
      name: 'motd',
      bundle: DIGEST,
      floor: '1.10.0',
      isOff: true,
      pausedUntilMs: Date.UTC(2026, 11, 18, 20),
      vars: '{"greeting":"{{ hello }}","list":[1,2.5,true,null],"__proto__":{"a":1}}',
    },
  )
})

test('a document that says nothing is what nobody configured', () => {
  for (const text of [
    '',
    '# nothing\n',
    'roles:\nvars:\n',
    'roles: {mesh: {}}',
    'roles: {mesh: }',
  ]) {
    assert.deepEqual(parseDesired(text, 'site.yml'), NOTHING_DESIRED)
  }
})

test('a role that is built in can be switched off', () => {
  const { roles } = parseDesired('roles: {mesh: {state: off}}', 'site.yml')
  assert.equal(roles.get('mesh')?.isOff, true)
})

const MISTAKES: readonly [string, string, RegExp][] = [
  ['an unknown key', 'role: {}', /^1:1 the document cannot have "role" \(did you mean roles\?\)/],
  ['an unknown key of a role', 'roles: {mesh: {stat: on}}', /^1:16 .* \(did you mean state\?\)/],
  ['a key of every object', 'roles: {mesh: {constructor: 1}}', /^1:16 mesh cannot have/],
  ['a mistyped role', 'roles:\n  mehs:\n', /^2:3 mehs is not .* \(did you mean mesh\?\)/],
  ['a role without a bundle', 'roles: {motd: {}}', /^1:9 motd is not built in and needs a bundle/],
  ['a bundle of what is built in', `roles: {mesh: {bundle: ${DIGEST}}}`, /^1:9 mesh is built in/],
  ['a floor of what is built in', 'roles: {mesh: {floor: 1.0.0}}', /^1:9 mesh is built in/],
  ['a short digest', 'roles: {motd: {bundle: 77}}', /^1:24 bundle must be the SHA-256/],
  [
    'a version of two parts',
    `roles: {a: {bundle: ${DIGEST}, floor: 1.2}}`,
    /floor must be a version/,
  ],
  ['a state', 'roles: {mesh: {state: maybe}}', /^1:23 state must be on or off/],
  [
    'a date for a time',
    'roles: {mesh: {paused: 2026-12-18}}',
    /^1:24 paused must be a time in UTC/,
  ],
  ['a month 13', 'roles: {mesh: {paused: "2026-13-18T20:00:00Z"}}', /^1:24 paused must be a time/],
  ['the name of a role', 'roles: {Motd: {}}', /^1:9 "Motd" is not a valid role name/],
  ['a list of roles', 'roles: [mesh]', /^1:8 roles must be a mapping/],
  ['the name of a variable', 'vars: {a-b: 1}', /^1:8 "a-b" is not a valid variable name/],
  ['a connection variable', 'vars: {ansible_host: x}', /^1:8 ansible_host cannot be set here/],
  ['a value that JSON lacks', 'vars:\n  a: [1.0]', /^2:7 1.0 is a value .* \(quote it\)/],
  ['a date', 'vars: {a: 2026-01-01}', /^1:11 2026-01-01 is a value/],
  ['a number as key', 'vars: {a: {1: 2}}', /^1:12 the key 1 is not/],
  ['a vault', 'vars: {a: !vault x}', /^1:\d+ !vault has no meaning/],
  ['more roles than one node can coordinate', manyRoles(31), /^32:3 at most 31 roles can be on/],
  ['two documents', 'vars: {}\n---\nvars: {}', /^3:1 the configuration must be one YAML document/],
  ['a large document', `# ${'x'.repeat(256 * 1024)}`, /^1:1 the document has more than 256 KiB/],
]

for (const [name, text, said] of MISTAKES) {
  test(`refused with its place: ${name}`, () => {
    let told = ''
    try {
      parseDesired(text, 'site.yml')
    } catch (error) {
      assert.ok(error instanceof ClusterError && error.where !== undefined, String(error))
      const { message, hint, where } = error
      told = `${formatWhere(where).replace('site.yml:', '')} ${message} (${hint})`
    }
    assert.match(told, said)
  })
}

test('of roles that are switched off there may be many', () => {
  assert.equal(parseDesired(manyRoles(40, ', state: off'), 'it').roles.size, 41)
  assert.equal(parseDesired(manyRoles(30), 'it').roles.size, 31)
})

test.run()
