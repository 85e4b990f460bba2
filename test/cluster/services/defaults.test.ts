// A setting has one default, whatever a cluster's first services or its age.
import assert from 'node:assert/strict'
import { globSync, readFileSync } from 'node:fs'
import * as fc from 'fast-check'
import { choicesOf } from '../../../agent/src/cli/operator/cluster.ts'
import {
  OLD_MAX_ROLES,
  parseDesired,
  withServices,
} from '../../../agent/src/cluster/config/document.ts'
import { migrated } from '../../../agent/src/cluster/config/migration.ts'
import { builtInCatalog } from '../../../agent/src/cluster/role-settings/catalog.ts'
import { viewVars } from '../../../agent/src/cluster/role-settings/view-vars.ts'
import { SERVICE_FACTS, SERVICES } from '../../../agent/src/cluster/services/builtin-roles.ts'
import {
  LIVE,
  withDistributionRecorded,
} from '../../../agent/src/cluster/services/first-choices.ts'
import { portPolicy } from '../../../agent/src/cluster/services/mesh/ports.ts'
import { carriedOver } from '../../../tasks/backup/commands/other-cluster.ts'
import { ROOT } from '../../../tooling/paths.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/services/defaults')
const CATALOG = builtInCatalog(ROOT)
const PERMANENT = SERVICES.filter((name) => name !== LIVE.role)
const ALL_ON = `roles: {${PERMANENT.map((name) => `${name}: {}`).join(', ')}}\n`

/** What the roles get once the document is active, by setting. */
function effective(document: string, services: readonly string[]): Record<string, unknown> {
  const { vars, roles } = withServices(parseDesired(document, 'cluster.yml'), services)
  const values = [...CATALOG].map(([role, { settings }]) =>
    viewVars({ ...vars, ...roles.get(role)?.vars }, settings ?? {}),
  )
  return Object.assign({ closed_uids: portPolicy(vars, [], []).uids }, ...values)
}

const created = (roles: readonly string[], flags: object = {}): string[] =>
  choicesOf({ services: roles.join() || 'none', verbosity: 0, ...flags })

const DEFAULTS = effective(ALL_ON, created(['all']))
const firstRoles = fc.subarray(PERMANENT, { maxLength: OLD_MAX_ROLES - 1 })

test('the defaults are the safe ones, and what has been run', () => {
  assert.partialDeepStrictEqual(DEFAULTS, {
    user_ports: 'members',
    closed_uids: [[20_000, 59_999]],
    user_limits: true,
    memory_budget: true,
    slurm_private_tmp: true,
    slurm_salloc_shell: true,
    accounting_default_time: 24 * 60,
    accounting_max_time: 7 * 24 * 60,
    jupyterhub_limits: { cpus: 8, memory: 32, gpus: 2 },
    kubernetes_distribution: 'upstream',
  })
})

test('every set of first services gives the same values', async () => {
  const property = fc.property(firstRoles, fc.boolean(), (roles, science) => {
    const services = created(roles, { science })
    assert.equal(migrated(ALL_ON, services, ''), ALL_ON)
    assert.deepEqual(effective(ALL_ON, services), DEFAULTS)
  })
  await fc.assert(property, { seed: 1, numRuns: 200, examples: [[[], true]] })
})

test('an upgraded cluster has the same values, and names k3s only if it has run that', async () => {
  const entries = ['kubernetes-upstream', 'environment-science', 'defaults-2', 'defaults-3']
  const stored = fc.constantFrom(
    '',
    'roles: {kubernetes: {}}\n',
    'roles: {kubernetes: {state: off}}\n',
  )
  const property = fc.property(firstRoles, fc.subarray(entries), stored, (roles, more, before) => {
    const services = [...roles, ...more]
    const ranK3s = !more.includes('kubernetes-upstream') && (roles.includes('kubernetes') || before)
    const upgraded = migrated(before, services)
    assert.equal(upgraded.includes('kubernetes_distribution: "k3s"'), Boolean(ranK3s))
    assert.equal(migrated(upgraded, services), upgraded)
    // A file that lacks the setting does not undo the migration.
    const later = migrated(ALL_ON, services, upgraded)
    const kubernetes_distribution = ranK3s ? 'k3s' : 'upstream'
    assert.deepEqual(effective(later, services), { ...DEFAULTS, kubernetes_distribution })
    assert.equal(migrated(later, services), later)
  })
  await fc.assert(property, { seed: 1, numRuns: 300 })
})

test('the backup of a cluster that ran k3s by default is recovered with k3s', () => {
  const keys = { discoverySecret: new Uint8Array(32), services: ['users'] }
  const { text } = carriedOver(ALL_ON, parseDesired('', 'active'), keys, keys)
  assert.equal(effective(text, keys.services)['kubernetes_distribution'], 'k3s')
})

test("the migration leaves the operator's own choice", () => {
  for (const own of [
    'vars: {kubernetes_distribution: upstream}\n',
    'roles: {kubernetes: {vars: {kubernetes_distribution: upstream}}}\n',
  ]) {
    assert.equal(migrated(own, ['kubernetes']), own)
  }
})

test('a flag of cluster init changes only the settings that it stands for', () => {
  const k3s = { ...DEFAULTS, kubernetes_distribution: 'k3s' }
  assert.deepEqual(effective(ALL_ON, created([], { kubernetes: 'k3s' })), k3s)
  // The new machines that recover a cluster of 1.1 from its keys.
  assert.deepEqual(effective(ALL_ON, withDistributionRecorded(['kubernetes', 'defaults-3'])), k3s)
  const live = effective(ALL_ON, created(['all'], { live: true }))
  const changed = Object.keys(live).filter(
    (name) => JSON.stringify(live[name]) !== JSON.stringify(DEFAULTS[name]),
  )
  assert.deepEqual(changed.toSorted(), Object.keys(LIVE.vars).toSorted())
})

const backup = (document: string, services: string[]) =>
  withServices(parseDesired(document, 'cluster.yml'), services).roles.get('backup')?.isOff

test('a cluster with /shared keeps versions, whatever its age, unless they are switched off', () => {
  assert.equal(backup('', ['users', 'shared']), false)
  assert.equal(backup('roles: {shared: {}}', []), false)
  assert.equal(backup('roles: {backup: {state: off}}', ['shared']), true)
  assert.equal(backup('roles: {shared: {state: off}}', ['shared']), true)
  assert.equal(backup('', ['users']), undefined)
})

test('no playbook can ask which services a cluster began with', () => {
  const files = globSync(['tasks/**/*.{yml,j2}', 'agent/src/cluster/rollout/*.ts'], { cwd: ROOT })
  for (const file of files) {
    assert.doesNotMatch(readFileSync(`${ROOT}/${file}`, 'utf8'), /initial_?roles/i, file)
  }
})

test('each duty has one provider, and the settings that it names exist', () => {
  const duties = SERVICE_FACTS.flatMap(({ role, provides = {} }) =>
    Object.entries(provides).map(([duty, facts]) => ({
      role,
      duty,
      ...(facts as { setting?: string; choices?: string[] }),
    })),
  )
  assert.equal(new Set(duties.map(({ duty }) => duty)).size, duties.length)
  for (const { role, setting, choices } of duties.filter((each) => each.setting)) {
    const declared = CATALOG.get(role)?.settings?.[setting ?? '']
    assert.ok(declared, setting)
    if (choices) assert.deepEqual([declared.default, declared.choices], [choices[0], choices])
  }
})

test.run()
