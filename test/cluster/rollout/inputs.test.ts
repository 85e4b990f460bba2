// A role's version decides whether `status` and `--wait` count it as applied.
import assert from 'node:assert/strict'
import { readBuiltIn } from '../../../agent/src/cluster/bundles/builtin.ts'
import { parseDesired } from '../../../agent/src/cluster/config/document.ts'
import {
  type LocalView,
  localData,
  sharedData,
  versionOf,
} from '../../../agent/src/cluster/rollout/inputs.ts'
import { ROOT } from '../../../tooling/paths.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/rollout/inputs')

const VARIANTS = [
  'system: {}',
  'system: {state: off}',
  'system: {group: rack}',
  'system: {vars: {system_proxy: "http://proxy.example.edu"}}',
  `system: {bundle: ${'a'.repeat(64)}}`,
]

function hubVersion(roles: string, hasReceipts = true): string {
  const text = `groups: {rack: {count: 1}}\nroles: {jupyterhub: {}, ${roles}}`
  const service = { after: ['system'], secrets: {}, hasUsers: false, hasReceipts }
  const work = { role: 'jupyterhub', config: 1, vars: {}, playbook: 'site.yml', service }
  return versionOf({ ...work, scope: 'node' }, parseDesired(text, 'test'), 'program')
}

test('each change of a role under `after` gives a role with receipts a new version', () => {
  assert.equal(new Set(VARIANTS.map((each) => hubVersion(each))).size, VARIANTS.length)
})

test('other roles, and the settings of one that is off, leave the version alone', () => {
  assert.equal(hubVersion('system: {}, tools: {vars: {a: 1}}'), hubVersion('system: {}'))
  assert.equal(hubVersion('system: {state: off, vars: {a: 1}}'), hubVersion('tools: {}'))
})

test('without receipts, the version ignores earlier roles', () => {
  assert.equal(new Set(VARIANTS.map((each) => hubVersion(each, false))).size, 1)
})

test("the built-in hub is pending after a change of the site's proxy, which its login uses", () => {
  const service = readBuiltIn(ROOT).get('jupyterhub')?.role.service
  assert.ok(service)
  const work = { role: 'jupyterhub', config: 1, vars: {}, playbook: 'site.yml', service }
  const [direct, byProxy] = ['{}', '{system_proxy: "http://proxy.example.edu"}'].map((vars) => {
    const desired = parseDesired(`roles: {jupyterhub: {}, system: {vars: ${vars}}}`, 'test')
    return versionOf({ ...work, scope: 'node' }, desired, 'program')
  })
  assert.notEqual(direct, byProxy)
})

test('only the leader has cluster_os_is_leader, which nodes need not agree on', () => {
  const roles = readBuiltIn(ROOT)
  const dataOf = (role: string, self: string, leader?: string) => {
    const service = roles.get(role)?.role.service
    assert.ok(service)
    const work = { role, config: 1, vars: {}, playbook: '', scope: 'cluster', service } as const
    const led = leader === undefined ? [] : [[role, { member: { id: leader }, claim: {} }] as const]
    const view = {
      self: { id: self },
      placement: { leaders: new Map(led), addresses: new Map() },
      desired: parseDesired('roles: {slurm: {}}', 'test'),
      nodes: [],
      groups: {},
      secrets: { of: () => ({ without: '', earlier: [] }) },
    } as unknown as LocalView
    // All agents digest the shared data, and must get the same result.
    assert.equal('cluster_os_is_leader' in sharedData(work, view.placement), false)
    return localData(work, view).localData?.['cluster_os_is_leader']
  }
  assert.equal(dataOf('slurm', 'a', 'a'), true)
  assert.equal(dataOf('slurm', 'b', 'a'), false)
  assert.equal(dataOf('slurm', 'a'), false)
  assert.equal(dataOf('users', 'a'), undefined)
})

test.run()
