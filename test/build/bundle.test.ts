// Goal: the bundled product does what the sources do. Method: it is built into dist and run by
// the pinned Node, away from the sources.
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import {
  copyFileSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { PROGRAMS } from '../../agent/src/cli/common/program-digest.ts'
import { suite } from '../harness.ts'

const test = suite('build/bundle')

const root = resolve(import.meta.dirname, '../..')
const folder = mkdtempSync(join(tmpdir(), 'cluster-os-bundle-'))
const bundle = join(folder, 'cluster-os.mjs')

test.before(() => {
  execFileSync(process.execPath, [join(root, 'agent/build.ts')], { stdio: 'ignore' })
  for (const name of PROGRAMS) copyFileSync(join(root, 'dist', name), join(folder, name))
})
test.after(() => rmSync(folder, { recursive: true }))

function run(...words: readonly string[]): string {
  return execFileSync(process.execPath, [bundle, ...words], { cwd: folder, encoding: 'utf8' })
}

test('the bundle says what it is, to the byte', () => {
  const manifest = readFileSync(join(root, 'package.json'), 'utf8')
  const { version } = JSON.parse(manifest) as { readonly version: string }
  assert.equal(run('version'), `cluster-os ${version}\n`)
  assert.match(run('version', '--digest'), /^[0-9a-f]{64}\n$/)
})

test('the bundle runs a playbook, templates and a shell with it', () => {
  const playbook = [
    '- hosts: localhost',
    '  tasks:',
    '    - shell: echo {{ ansible_system | lower }}',
    '      register: said',
    '    - copy: { content: "{{ said.stdout }}\\n", dest: made }',
  ].join('\n')
  writeFileSync(join(folder, 'p.yml'), playbook.replace('dest: made', `dest: ${folder}/made`))
  run('run', 'p.yml')
  assert.equal(readFileSync(join(folder, 'made'), 'utf8'), 'linux\n')
})

test('for commands that walk plays all of the program is kept compiled, for others not', () => {
  const keptBytes = (...words: readonly string[]): number => {
    const cache = mkdtempSync(join(folder, 'cache-'))
    execFileSync(process.execPath, [bundle, ...words], { env: { NODE_COMPILE_CACHE: cache } })
    const files = readdirSync(cache, { recursive: true, encoding: 'utf8' })
    return Math.max(...files.map((name) => statSync(join(cache, name)).size))
  }
  const programBytes = statSync(join(folder, 'cluster-os-commands.mjs')).size
  assert.ok(keptBytes('run', '--help') > programBytes)
  assert.ok(keptBytes('version') < programBytes)
})

test('the bundle does not take up the offer of an sshd to prove all its host keys', () => {
  const commands = readFileSync(join(folder, 'cluster-os-commands.mjs'), 'utf8')
  assert.ok(commands.includes('case"no-more-sessions@openssh.com"'), 'so are requests told apart')
  assert.ok(!commands.includes('case"hostkeys-00@openssh.com"'))
})

test('the loader starts the agent, which is a file of its own', () => {
  const [loader, settings] = [join(folder, 'cluster-os-agent.mjs'), join(folder, 'agent.yml')]
  writeFileSync(settings, 'no_such_setting: 1\n')
  const { stderr } = spawnSync(process.execPath, [loader, '--settings', settings])
  assert.match(stderr.toString(), /agent: cannot start: .*no_such_setting/)
  assert.doesNotMatch(readFileSync(loader, 'utf8'), /cannot start/)
})

test.run()
