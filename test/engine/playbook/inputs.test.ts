// Files as Windows and people write them, settings of ansible.cfg, and inputs beyond the limits.
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { seal } from '../../../agent/src/engine/vault/envelope.ts'
import { suite } from '../../harness.ts'
import { afterTasks, runTasks } from './by-hand.ts'
import { command, runLocal } from './local.ts'

const test = suite('engine/playbook/inputs', { timeoutMs: 120_000 })

const latin1 = (text: string): Buffer => Buffer.from(text, 'latin1')
const utf16 = (text: string): Buffer => Buffer.from(`\ufeff${text}`, 'utf16le')
const withFiles = (files: Record<string, Buffer | string>) => ({
  prepare: (folder: string): void => {
    for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content)
  },
})

async function shown(
  expression: string,
  files: Record<string, Buffer | string>,
  args: string[] = [],
) {
  const more = { ...withFiles(files), args: ['-e', '@FOLDER/v', ...args] }
  const tried = await runTasks([{ debug: { msg: `={{ ${expression} }}` } }], more)
  return tried.rows[0]?.msg ?? tried.stderr
}

test('templates in UTF-16 are rendered, and those in Windows-1252 keep their bytes', async () => {
  const tasks = ['a', 'b'].map((src) => ({ template: { src, dest: `{{ folder }}/${src}.out` } }))
  const files = withFiles({ a: utf16('ü{{ 1 }}'), b: latin1('ü{{ 2 }}') })
  const { stdout } = await afterTasks(tasks, 'cat a.out b.out | od -An -tx1', files)
  assert.equal(stdout, ' c3 bc 31 fc 32')
})

test('YAML is read as UTF-16, and invalid bytes are refused outside comments', async () => {
  assert.equal(await shown('a', { v: utf16('a: grün\r\n') }), '=grün')
  assert.equal(await shown('a', { v: latin1('# grün\na: 1\n') }), '=1')
  assert.match(await shown('a', { v: latin1('a: grün\n') }), /0xFC is not valid UTF-8[^]*v:1:6/)
})

test('a no-break space in YAML is named', async () => {
  assert.match(await shown('a', { v: 'a:\u00a01\nb: 2\n' }), /no-break space \(U\+00A0\)[^]*v:1:3/)
})

test('a Markdown fence that was pasted along is named', async () => {
  assert.match(await shown('a', { v: '```yaml\na: 1\n```\n' }), /Markdown code fence/)
})

test('an exponent is a number in JSON and a string in YAML', async () => {
  assert.equal(await shown('a | type_debug', { v: '{"a": 1e-05}' }), '=float')
  assert.equal(await shown('a | type_debug', { v: 'a: 1e-05' }), '=str')
})

const vault = (password: Buffer): string =>
  seal(Buffer.from('a: open'), password, Buffer.alloc(32), undefined)
const opened = (v: string, password: Buffer) =>
  shown('a', { v, password }, ['--vault-password-file', 'FOLDER/password'])

test('the bytes of a vault password count', async () => {
  assert.equal(await opened(vault(latin1('grün')), latin1('grün\n')), '=open')
  assert.match(await opened(vault(latin1('grün')), latin1('grän\n')), /cannot be decrypted/)
  assert.equal(await opened(vault(latin1('word')), utf16('word\r\n')), '=open')
})

test('vaults open under the readings of Ansible and of earlier releases', async () => {
  assert.equal(await opened(vault(Buffer.from('\ufeffword')), Buffer.from('\ufeffword\n')), '=open')
  assert.equal(await opened(vault(Buffer.from('gr\ufffdn')), latin1('grün\n')), '=open')
})

test('exec takes its arguments as JSON', async () => {
  const words = ['exec', 'all', '-i', 'h,', '-c', 'local', '-m', 'debug', '-a', '{"msg": "a b"}']
  assert.match((await command(words)).stdout, /"?a b"?/)
  const numbers = [...words.slice(0, -1), '{"msg":[1e2,"1e2"]}']
  assert.match((await command(numbers)).stdout, /\[\s*100,\s*"1e2"\s*\]/)
})

test('an empty delegate_to fails the task', async () => {
  const { rows } = await runTasks([{ ping: {}, delegate_to: "{{ '' }}" }])
  assert.match(rows[0]?.msg ?? '', /delegate_to is empty/)
})

test('host_pattern_mismatch lets a play name an unknown group', async () => {
  const plays = [{ hosts: 'h:absent', tasks: [{ ping: {} }] }]
  const run = (word: string) =>
    runLocal({ plays, settings: `[inventory]\nhost_pattern_mismatch = ${word}\n` })
  assert.equal((await runLocal({ plays })).exitCode, 65)
  const [warned, silent] = [await run('warning'), await run('ignore')]
  assert.deepEqual([warned.rows[0]?.status, silent.rows[0]?.status], ['ok', 'ok'])
  assert.match(warned.stderr, /no host or group matches "absent"/)
  assert.doesNotMatch(silent.stderr, /absent/)
  assert.match((await run('never')).stderr, /host_pattern_mismatch cannot be "never"/)
})

test('any_errors_fatal, tags and no_log of ansible.cfg are obeyed', async () => {
  const settings =
    '[defaults]\n  Any_Errors_Fatal: "yes"\n  no_log = true\n[tags]\nskip = a,\n  b\n'
  const tasks = [
    { name: 'tagged', fail: {}, tags: 'b' },
    { name: 'first', fail: { msg: 'secret' }, when: "inventory_hostname == 'h'" },
    { name: 'second', ping: {} },
  ]
  const tried = await runTasks(tasks, { settings, hosts: { h: {}, other: {} } })
  assert.deepEqual([...new Set(tried.rows.map(({ task }) => task))], ['first'])
  assert.ok(!tried.stdout.includes('secret'))
})

test('private_role_vars hides the variables of a role from the play', async () => {
  const plays = [{ roles: ['r'], tasks: [{ debug: { msg: '={{ own is defined }}' } }] }]
  const files = { 'roles/r/defaults/main.yml': 'own: 1' }
  const settings = '[defaults]\nprivate_role_vars = true\n'
  assert.equal((await runLocal({ plays, files })).rows[0]?.msg, '=True')
  assert.equal((await runLocal({ plays, files, settings })).rows[0]?.msg, '=False')
})

test('a thousand hosts may merge fifty defaults each', async () => {
  const defaults = Array.from({ length: 50 }, (_, index) => `d${index}: ${index}`).join(', ')
  const hosts = Array.from({ length: 1000 }, (_, index) => `h${index}: {<<: *d}\n`).join('')
  assert.equal(await shown('h999.d49', { v: `d: &d {${defaults}}\n${hosts}` }), '=49')
})

test('recursion and deep nesting end in a refusal with its location', async () => {
  const files = {
    'self.yml': '- include_tasks: self.yml',
    'roles/r/tasks/main.yml': '- import_role: {name: r}',
  }
  const included = await runTasks([{ include_tasks: 'self.yml' }], { files })
  assert.match(included.rows.at(-1)?.msg ?? '', /nested more than 1000 deep/)
  const imported = await runTasks([{ import_role: { name: 'r' } }], { files })
  assert.match(imported.stderr, /imported within itself/)
  const deep = await runTasks([{ debug: { msg: `{{ ${'('.repeat(10_000)}1 }}` } }])
  assert.match(deep.stderr, /nested too deeply.*\n.*play.yml:\d+/)
})

test.campaign('a command with endless output fails, and the host goes on', async () => {
  const { rows } = await runTasks([{ command: 'yes', ignore_errors: true }, { ping: {} }])
  assert.match(rows[0]?.msg ?? '', /output exceeds 256 MiB/)
  assert.equal(rows[1]?.status, 'ok')
})

test.run()
