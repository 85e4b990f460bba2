// Goal: the declarations agree with the variables and defaults that the roles use. Method: finds
// `role_settings.NAME`, `NAME | default(...)` and `NAME is defined` in playbooks, and
// `vars.get("NAME")` in controllers.
import assert from 'node:assert/strict'
import { globSync, readFileSync } from 'node:fs'
import {
  builtInCatalog,
  CLUSTER_WIDE,
  FOLDERS,
  readDeclarations,
} from '../../../agent/src/cluster/role-settings/catalog.ts'
import { MESH } from '../../../agent/src/cluster/services/builtin-roles.ts'
import { mistakesIn } from '../../../agent/src/engine/settings/check-value.ts'
import { suite } from '../../harness.ts'

const test = suite('cli/role-settings/in-step')
const [catalog, declared] = [builtInCatalog('.'), readDeclarations('.')]

const LITERAL = String.raw`(?<literal>'[^']*'|"[^"]*"|\d+|true|false)\)`
const READS = [
  String.raw`\brole_settings\.(?<name>\w+)`,
  String.raw`(?<![\w.])(?<name>[a-z]\w*_\w+) *(?:\s*\| *default\((?:${LITERAL})?| is (?:un|not )?defined)`,
  String.raw`\b(?:vars|variables)\.get\("(?<name>\w+)"(?:, ${LITERAL})?`,
]
const PROVIDED = /^(?:ansible|cluster_os)_/

function sourceOf(role: string, folder: string): string {
  const files = globSync(`tasks/${folder}/**/*.{yml,j2,py}`).filter(
    (file) => !/\/(?:meta|tests)\//.test(file),
  )
  if (role === MESH) files.push('agent/src/cluster/services/mesh/ports.ts')
  const text = files.map((file) => readFileSync(file, 'utf8')).join('\n')
  const shared = text.includes('node-share.yml')
    ? readFileSync('tasks/lib/node-share.yml', 'utf8')
    : ''
  return (text + shared).replaceAll(/^ *#.*/gm, '')
}

for (const [role, folder] of FOLDERS) {
  if (role === CLUSTER_WIDE) continue
  const source = sourceOf(role, folder)
  const settings = catalog.get(role)?.settings

  test(`${role} declares each variable that it reads, with the same default`, () => {
    assert.ok(settings, `tasks/${folder} has no declaration`)
    for (const { groups } of READS.flatMap((read) => [...source.matchAll(new RegExp(read, 'g'))])) {
      const { name = '', literal } = groups ?? {}
      if (PROVIDED.test(name) || source.includes(`register: ${name}\n`)) continue
      assert.ok(Object.hasOwn(settings, name), `${name} is not declared`)
      if (literal === undefined) continue
      const used: unknown = JSON.parse(literal.replaceAll("'", '"'))
      assert.deepEqual([settings[name]?.default ?? ''].flat(), [used], `the default of ${name}`)
    }
  })

  test(`${role} reads each setting that it declares`, () => {
    // The agent reads this one for a role with servers.
    const byAgent = /^servers:/m.test(source) ? `${role}_replace_after` : ''
    const words = new Set([...source.split(/\W+/), byAgent])
    assert.deepEqual(
      Object.keys(settings ?? {}).filter((name) => !words.has(name)),
      [],
    )
  })
}

test('each setting is declared once, has help, and accepts its own default', () => {
  const all = [...declared.values()].flatMap((settings) => Object.entries(settings))
  assert.equal(new Map(all).size, all.length)
  for (const [name, setting] of all) {
    assert.ok(setting.description, name)
    if (setting.default !== undefined)
      assert.deepEqual(mistakesIn(setting.default, setting, name), [])
  }
})

test.run()
