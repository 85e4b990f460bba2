// As in Ansible, `service` and `package` also take the defaults of the module that does their work.
import assert from 'node:assert/strict'
import { findModule } from '../../../agent/src/engine/modules/index.ts'
import { defaultsOf } from '../../../agent/src/engine/playbook/module-defaults.ts'
import { render } from '../../../agent/src/engine/template/template.ts'
import { fromPlain } from '../../../agent/src/shared/value/plain-json.ts'
import { suite } from '../../harness.ts'
import { makeTask } from './task.ts'

const test = suite('engine/playbook/module-defaults')

function defaults(name: string, given: object, manager = 'apt') {
  const task = makeTask([0], 'task', { module_defaults: fromPlain(given) })
  const context = { scope: { lookup: () => manager } }
  return Object.fromEntries(defaultsOf(task, findModule(name)!, (value) => render(value, context)))
}

test('service takes those defaults of systemd that it knows, below its own', () => {
  const given = {
    systemd: { enabled: true, state: 'started', scope: 'system' },
    service: { state: 'stopped' },
  }
  assert.deepEqual(defaults('service', given), { enabled: true, state: 'stopped' })
})

test("package takes the defaults of the host's package manager", () => {
  const given = { apt: { cache_valid_time: 60 }, dnf: { state: 'latest' } }
  assert.deepEqual(defaults('package', given), { cache_valid_time: 60 })
  assert.deepEqual(defaults('package', given, 'dnf'), { state: 'latest' })
})

test.run()
