// Goal: before a role is bundled, lint reports exactly what a member could not do alone, with its
// location and an alternative. Method: small roles with a marker at that location.
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, relative } from 'node:path'
import { lintRole } from '../../../agent/src/engine/lint/bundle.ts'
import { toPlain } from '../../../agent/src/shared/value/plain-json.ts'
import { parseYaml } from '../../../agent/src/shared/yaml/parse.ts'
import { toValue } from '../../../agent/src/shared/yaml/value.ts'
import { suite } from '../../harness.ts'

const test = suite('engine/lint/bundle')

const MARK = '⟦'

interface Case {
  readonly task?: string
  readonly play?: string
  readonly files?: Readonly<Record<string, string>>
  /** Undefined where nothing is wrong. */
  readonly said?: string
}

const source = join(import.meta.dirname, 'rolecases.yml')
const [root] = parseYaml(readFileSync(source, 'utf8'), source)
assert.ok(root)
const cases = toPlain(toValue(root, { templates: false })) as unknown as readonly Case[]

const folder = mkdtempSync(join(tmpdir(), 'cluster-os-role-'))
test.after(() => rmSync(folder, { recursive: true }))

function playbookOf({ task = 'ping:', play = 'gather_facts: false' }: Case): string {
  const lines = task.split('\n').map((line, at) => (at === 0 ? `    - ${line}` : `      ${line}`))
  return `- hosts: all\n  ${play}\n  tasks:\n${lines.join('\n')}\n`
}

/** Writes files without their marks; answers their folder and where the mark stood. */
function write(name: string, files: Readonly<Record<string, string>>) {
  const home = join(folder, name)
  let marked: string | undefined
  for (const [path, text] of Object.entries(files)) {
    const [before = '', after] = text.split(MARK)
    const lines = before.split('\n')
    if (after !== undefined) marked = `${path}:${lines.length}:${(lines.at(-1) ?? '').length + 1}`
    mkdirSync(dirname(join(home, path)), { recursive: true })
    writeFileSync(join(home, path), text.replace(MARK, ''))
  }
  return { home, marked }
}

for (const [index, each] of cases.entries()) {
  const { task, play, files, said } = each
  const what = JSON.stringify((task ?? play ?? '').replace(MARK, ''))
  test(`${said === undefined ? 'fine' : said}: ${what} ${Object.keys(files ?? {}).join()}`, () => {
    const { home, marked } = write(String(index), { 'site.yml': playbookOf(each), ...files })
    const found = lintRole(home, 'site.yml')
    const places = found.map(({ at }) => at && `${relative(home, at.file)}:${at.line}:${at.column}`)
    assert.deepEqual(places, marked === undefined ? [] : [marked], JSON.stringify(found))
    for (const { message, hint } of found) {
      assert.ok(message.includes(said ?? ''), message)
      assert.ok(hint)
    }
  })
}

test('a role that lies outside, and a playbook that is none, are refused', () => {
  const { home } = write('outer/role', { 'site.yml': '- hosts: all\n  roles: [../other]\n' })
  write('outer/other', { 'tasks/main.yml': '- ping:\n' })
  const outside = { code: 'BUNDLE', message: /other.* is outside/ }
  const told = lintRole(home, 'site.yml').map(({ code, message }) => ({ code, message }))
  assert.equal(told[0]?.code, outside.code)
  assert.match(told[0]?.message ?? '', outside.message)
  const none = write('none', { 'site.yml': 'hosts: all\n' }).home
  assert.throws(() => lintRole(none, 'site.yml'), { code: 'PLAYBOOK_SHAPE' })
})

test.run()
