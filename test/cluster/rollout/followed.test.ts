// `follows` of role.yml: which settings reach a controller without a play.
import assert from 'node:assert/strict'
import { readBuiltIn } from '../../../agent/src/cluster/bundles/builtin.ts'
import { parseDesired } from '../../../agent/src/cluster/config/document.ts'
import type { MemberView } from '../../../agent/src/cluster/node/member-view.ts'
import { roleWorks } from '../../../agent/src/cluster/reconciler/assignment.ts'
import { roleInputs } from '../../../agent/src/cluster/reconciler/receipts/inputs.ts'
import { versionOf } from '../../../agent/src/cluster/rollout/inputs.ts'
import { ROOT } from '../../../lab/site.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/rollout/followed')
const roles = readBuiltIn(ROOT)
const self = { id: 'a', name: 'a', addresses: [] } as unknown as MemberView

function withHours(hours?: string) {
  const vars = hours ? `{slurm_timetable: [{nodes: all, hours: "${hours}"}]}` : '{}'
  const desired = parseDesired(`roles: {slurm: {vars: ${vars}}, accounting: {}}`, 'test')
  const able = { ready: ({ name }: { name: string }) => roles.get(name), isMeshed: true, nowMs: 0 }
  const works = roleWorks({ desired, version: 1 }, able)
  const slurm = works.find(({ role }) => role === 'slurm')
  assert.ok(slurm)
  const inputs = works.map((work) => roleInputs(work, { self, members: [], groups: [], works }))
  return { followed: slurm.followed, version: versionOf(slurm, desired, ''), inputs }
}

test('a followed setting changes the version, and no input of a play', () => {
  const [none, some] = [withHours(), withHours('Tue 10:00-12:00')]
  const hours = { days: [1], start_minute: 600, end_minute: 720 }
  assert.deepEqual(none.followed, { slurm_timetable: [] })
  assert.deepEqual(some.followed, { slurm_timetable: [{ nodes: 'all', hours }] })
  assert.notEqual(some.version, none.version)
  assert.deepEqual(some.inputs, none.inputs)
})

test('a template and a wrong value go to the playbook', () => {
  for (const hours of ['{{ lesson }}', 'sometimes']) {
    assert.deepEqual(withHours(hours).followed, {})
    assert.notDeepEqual(withHours(hours).inputs, withHours().inputs)
  }
})

test.run()
