// Goal: nothing of a role is run on a machine once the role is not. Method: folders as rounds leave
// them, and roles that come and go.
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { RoleWork } from '../../../../agent/src/cluster/reconciler/assignment.ts'
import { Watches } from '../../../../agent/src/cluster/reconciler/scheduler/drift-watches.ts'
import { suite } from '../../../harness.ts'

const test = suite('cluster/reconciler/scheduler/drift-watches')

let folder: string
test.before.each(() => {
  folder = mkdtempSync(join(tmpdir(), 'watches-'))
  for (const role of ['web', 'db']) {
    for (const name of ['watch-0', 'watch-1', 'runs']) {
      mkdirSync(join(folder, role, name), { recursive: true })
    }
  }
})
test.after.each(() => rmSync(folder, { recursive: true }))

const workOf = (role: string, version = 1): RoleWork => ({
  role,
  playbook: `/${version}/${role}.yml`,
  scope: 'cluster',
  config: 1,
  vars: {},
  isStateful: false,
})
const left = (role: string): string => readdirSync(join(folder, role)).toSorted().join()

test('an agent that starts keeps what roles have watched, but for those that are gone', () => {
  new Watches(folder).keep([workOf('web')])
  assert.equal(left('web'), 'runs,watch-0,watch-1')
  assert.equal(left('db'), 'runs')
})

test('of a role that is gone, or another version by now, nothing is watched any more', () => {
  const watches = new Watches(folder)
  watches.keep([workOf('web'), workOf('db')])
  watches.keep([workOf('web'), workOf('db', 2)])
  assert.deepEqual([left('web'), left('db')], ['runs,watch-0,watch-1', 'runs'])
  watches.keep([workOf('db', 2)])
  assert.equal(left('web'), 'runs')
})

test('a new operator statement keeps the watch, as no round may follow to record it again', () => {
  const watches = new Watches(folder)
  const works = [workOf('web'), workOf('db')]
  watches.keep(works)
  watches.keep(works.map((work) => ({ ...work, config: 2 })))
  assert.deepEqual([left('web'), left('db')], ['runs,watch-0,watch-1', 'runs,watch-0,watch-1'])
})

test.run()
