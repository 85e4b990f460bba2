// The decisions of tasks/accounting: from the variables to a plan, and from a plan to sacctmgr's
// commands. test/lab/acceptance runs them against SLURM.
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { resolve } from 'node:path'
import { suite } from '../../harness.ts'

const test = suite('cluster/services/accounting')

const ROLE = resolve(import.meta.dirname, '../../../tasks/accounting')
const NO_LIMITS = {
  users: { alice: ['physics', 'class'], bob: ['class'], carol: [] },
  accounting_default_time: 'unlimited',
  accounting_max_time: 'unlimited',
  accounting_limits: {},
  accounting_user_limits: {},
  accounting_group_limits: {},
  accounting_local_users: [],
  accounting_keep_months: 12,
}

interface Plan {
  users: Record<string, { accounts: [string, number | null][]; limits: object }>
  has_limits: boolean
  default_minutes: number | null
  default_times: string[]
  unknown: string[]
}

const runPlan = (variables: object) =>
  spawnSync(`${ROLE}/cluster-os-accounting`, ['plan'], {
    input: JSON.stringify({ ...NO_LIMITS, ...variables }),
    encoding: 'utf8',
  })

const planOf = (variables: object): Plan => JSON.parse(runPlan(variables).stdout) as Plan

const COMMANDS = `import json, sys
from cluster_accounting.accounts import *
plan, accounts, rows, qos = json.load(sys.stdin)
users = {row["User"]: row["Account"] for row in reversed(rows) if row["User"]}
found = Listing("c", accounts, users, {(r["Account"], r["User"]): r for r in rows}, qos, True)
print(json.dumps([additions(plan, found), removals(plan, found)]))`

function commandsFor(plan: Plan, ...database: [object, object[], object]): [string[], string[]] {
  const input = JSON.stringify([plan, ...database])
  const ran = spawnSync('/usr/bin/python3', ['-Bc', COMMANDS], {
    cwd: ROLE,
    input,
    encoding: 'utf8',
  })
  assert.equal(ran.stderr, '')
  return JSON.parse(ran.stdout) as [string[], string[]]
}

test('without limits nothing is enforced, and each group is an account', () => {
  const { users, has_limits, default_minutes } = planOf({})
  assert.deepEqual([has_limits, default_minutes], [false, null])
  const accounts = Object.entries(users).map(([name, user]) => `${name} ${user.accounts.join(' ')}`)
  assert.deepEqual(accounts, [
    'nobody users,',
    'alice physics, class,',
    'bob class,',
    'carol users,',
  ])
})

test("a user's time limit overrides the group's, which overrides the maximum", () => {
  const plan = planOf({
    accounting_default_time: '1d',
    accounting_max_time: '7d',
    accounting_group_limits: { class: { time: '2h' }, chemistry: {} },
    accounting_user_limits: { bob: { time: 'unlimited' }, carol: { time: '30d' } },
  })
  const times = ['alice', 'bob', 'carol'].map((name) => plan.users[name]?.accounts.join(' '))
  assert.deepEqual(times, ['physics,10080 class,120', 'class,', 'users,43200'])
  assert.deepEqual([plan.default_times, plan.unknown], [['alice class 120'], ['chemistry']])
})

test("a user's own limit replaces the general one, and the default time fits the maximum", () => {
  const plan = planOf({
    accounting_default_time: '1d',
    accounting_max_time: '2h',
    accounting_limits: { jobs: 2, cpus: '8' },
    accounting_user_limits: { bob: { cpus: 'unlimited' } },
  })
  assert.deepEqual(plan.users['alice']?.limits, { jobs: 2, cpus: 8 })
  assert.deepEqual(plan.users['bob']?.limits, { jobs: 2, cpus: null })
  assert.equal(plan.default_minutes, 120)
})

for (const [variables, message] of [
  [{ accounting_max_time: 60 }, /^accounting_max_time must be a time .* 7d, or unlimited, not 60/],
  [{ accounting_default_time: '1d\nProlog=/x' }, /^accounting_default_time must be a time/],
  [{ accounting_limits: { cores: 4 } }, /^accounting_limits has no key 'cores', only jobs, cpus/],
  [{ accounting_limits: { time: '1d' } }, /all users is accounting_max_time/],
  [{ accounting_user_limits: { bob: 4 } }, /^accounting_user_limits.bob must be a mapping/],
  [{ accounting_group_limits: { class: { cpus: -1 } } }, /class.cpus must be a whole number/],
  [{ accounting_group_limits: { class: { gpus: true } } }, /class.gpus must be a whole number/],
  [{ accounting_local_users: ['ops adminlevel=admin'] }, /must be a list of lowercase user names/],
  [{ accounting_keep_months: 0 }, /^accounting_keep_months must be a whole number from 1/],
] as const) {
  test(`refused in one line: ${JSON.stringify(variables)}`, () => {
    const { status, stdout, stderr } = runPlan(variables)
    assert.deepEqual([status, stdout, stderr.trim().split('\n').length], [1, '', 1])
    assert.match(stderr, message)
  })
}

const association = (Account: string, User: string, more: object = {}) => {
  const qos = User ? `user-${User}` : 'normal'
  return { Account, User, Fairshare: User ? '1' : 'parent', QOS: qos, DefaultQOS: qos, ...more }
}

test('a limit that was lifted is removed, and equal values give no command', () => {
  const plan = planOf({ users: { bob: [] }, accounting_user_limits: { bob: { cpus: 4 } } })
  const rows = [
    association('users', ''),
    association('users', 'nobody'),
    association('users', 'bob', { MaxWall: '02:00:00' }),
  ]
  const qos = { 'user-nobody': {}, 'user-bob': { MaxTRESPerUser: 'cpu=8,gres/gpu=1' } }
  assert.deepEqual(commandsFor(plan, { users: 'cluster-os' }, rows, qos), [
    [
      'modify qos where name=user-bob set MaxTRESPerUser=cpu=4,gres/gpu=-1',
      'modify user where name=bob cluster=c account=users set MaxWall=-1',
    ],
    [],
  ])
})

test('removed users and empty groups go, and accounts that were made by hand stay', () => {
  const rows = [
    association('users', ''),
    association('users', 'nobody'),
    association('users', 'gone'),
    association('users', 'guest'),
    association('grant', 'guest'),
    association('empty', ''),
  ]
  const accounts = { users: 'cluster-os', empty: 'cluster-os', grant: 'a grant' }
  const qos = { 'user-nobody': {}, 'user-earlier': {}, high: {} }
  assert.deepEqual(commandsFor(planOf({ users: {} }), accounts, rows, qos)[1], [
    'delete user where name=gone',
    'delete user where name=guest cluster=c account=users',
    'delete account where name=empty',
    'delete qos where name=user-earlier',
  ])
})

test.run()
