// The script of the hub's start form, on stand-ins for its elements.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { runInNewContext } from 'node:vm'
import { ROOT } from '../../../lab/site.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/services/hub-start-form')

const PAGE = readFileSync(join(ROOT, 'tasks/jupyterhub/hub/templates/start.html'), 'utf8')
const DEFAULTS = { size: 'Small', cpus: '1', memory: '1', gpus: '0', where: '', hours: '4' }
const TYPED = { size: '', cpus: '64', memory: '8', gpus: '1', where: 'slurm', hours: '2' }

/** Opens the form, types, and submits. Returns the values that it opened with. */
function visit(sessionStorage: object, isRefusal: boolean, typed: object = {}): object {
  const form = new EventTarget()
  const fields = Object.entries(DEFAULTS).map(([name, value]) =>
    Object.assign(new EventTarget(), { name, value, form }),
  )
  const named = Object.fromEntries(fields.map((each) => [each.name, each]))
  const elements = { ...named, custom: {}, numbers: {}, limit: {} }
  const document = {
    getElementById: () => ({ elements }),
    querySelector: () => isRefusal,
    querySelectorAll: () => [],
  }
  const script = /<script>([^]*)<\/script>/.exec(PAGE)?.[1] ?? ''
  runInNewContext(script, { document, sessionStorage, addEventListener: () => undefined })
  const opened = Object.fromEntries(fields.map(({ name, value }) => [name, value]))
  for (const [name, value] of Object.entries(typed)) Object.assign(named[name] ?? {}, { value })
  form.dispatchEvent(new Event('submit'))
  return opened
}

test('the form keeps its values after a refusal, and only then', () => {
  const storage = {}
  assert.deepEqual(visit(storage, true, TYPED), DEFAULTS)
  assert.deepEqual(visit(storage, true), TYPED)
  assert.deepEqual(visit(storage, false), DEFAULTS)
})

test.run()
