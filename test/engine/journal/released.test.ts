// (Campaign.) Earlier releases' plans and journals open when the playbook imports one from another
// folder. They hold absolute paths, so each release is taken from git and makes them here.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { readFileSync, symlinkSync, watch, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { suite } from '../../harness.ts'
import { call, lines, type Place, placesOf, RUN, start } from './run.ts'

const test = suite('engine/journal/released', { campaign: true })
const placeWith = placesOf(test)

const ROOT = resolve(import.meta.dirname, '../../..')
const RELEASES = { '309f40c': 'agent/src/main.ts', '4e8a9fbb': 'agent/src/bin/cli.ts' }
const PLAN = ['plan', 'play.yml', '-i', 'hosts.yml', '-o', 'plan']
const [OUTER, INNER] = ['group_vars/all.yml', 'sub/group_vars/all.yml']
const VARIABLES = 'outer: one\ninner: two\n'
const APPLY = ['apply', 'plan', '--no-lease']

function unpack(commit: string, main: string): string {
  const { folder } = placeWith({})
  const archive = join(folder, 'release.tar')
  execFileSync('git', ['-C', ROOT, 'archive', '-o', archive, commit, 'agent', 'package.json'])
  execFileSync('tar', ['-xf', archive, '-C', folder])
  symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'))
  return join(folder, main)
}

const write = (name: string): unknown => ({
  copy: { content: `{{ ${name} }}`, dest: `{{ folder }}/${name}`, mode: '0644' },
})

const play = (...tasks: unknown[]): unknown => ({ hosts: 'a', gather_facts: false, tasks })

/** `middle` runs in the imported play, before its last task. */
function project(...middle: unknown[]): Place {
  return placeWith({
    'play.yml': JSON.stringify([play(write('outer')), { import_playbook: 'sub/inner.yml' }]),
    [OUTER]: VARIABLES,
    'sub/inner.yml': JSON.stringify([play(...middle, write('inner'))]),
    [INNER]: '',
  })
}

/** A run that was killed in its imported play. */
async function interrupted(main: string): Promise<Place> {
  const place = project(
    { shell: 'echo x >> {{ folder }}/count' },
    {
      shell: 'cd {{ folder }}; touch waiting; while test -e waiting -a ! -e go; do sleep 0.1; done',
    },
  )
  const run = start(place, RUN, { main })
  const watcher = watch(place.folder, () => {
    if (lines(place, 'waiting').length > 0) run.child.kill('SIGKILL')
  })
  const { code, out, err } = await run.ended
  watcher.close()
  assert.equal(code, null, out + err)
  writeFileSync(join(place.folder, 'go'), '')
  return place
}

/** The error output of a command that must be refused while `file` has another variable. */
async function refusal(
  place: Place,
  file: string,
  words: string[],
  text = 'inner: changed\n',
): Promise<string> {
  const path = join(place.folder, file)
  const before = readFileSync(path)
  writeFileSync(path, text)
  const { code, err } = await call(place, words)
  writeFileSync(path, before)
  assert.notEqual(code, 0)
  return err
}

for (const [commit, entry] of Object.entries(RELEASES)) {
  test(`a plan of ${commit} is applied, unless a variable has changed`, async () => {
    const place = project()
    const planned = await start(place, PLAN, { main: unpack(commit, entry) }).ended
    assert.equal(planned.code, 0, planned.out + planned.err)
    await refusal(place, INNER, APPLY)
    assert.deepEqual(lines(place, 'outer'), [])
    const { code, err } = await call(place, APPLY)
    assert.equal(code, 0, err)
    assert.deepEqual([lines(place, 'outer'), lines(place, 'inner')], [['one'], ['two']])
  })

  test(`a journal of ${commit} is resumed, unless a variable has changed`, async () => {
    const place = await interrupted(unpack(commit, entry))
    for (const file of [OUTER, INNER]) {
      assert.match(await refusal(place, file, ['resume']), /changed since the run began/)
    }
    const { code, out, err } = await call(place, ['resume'])
    assert.equal(code, 0, out + err)
    assert.deepEqual([lines(place, 'count'), lines(place, 'inner')], [['x'], ['two']])
  })
}

test('a plan of 1ce03684 is applied, although the scripts of its changes are others now', async () => {
  const place = project(
    { file: { path: '{{ folder }}/new/deep', state: 'directory', mode: '0750' } },
    { lineinfile: { path: '{{ folder }}/conf', line: 'two' } },
    { file: { path: '{{ folder }}/conf', mode: '0600' } },
  )
  writeFileSync(join(place.folder, 'conf'), 'one\n')
  const planned = await start(place, PLAN, { main: unpack('1ce03684', 'agent/src/bin/cli.ts') })
    .ended
  assert.equal(planned.code, 0, planned.out + planned.err)
  const { code, err } = await call(place, APPLY)
  assert.equal(code, 0, err)
  assert.deepEqual(lines(place, 'conf'), ['one', 'two'])
})

test('a new plan covers even unused variables beside the imported playbook', async () => {
  const place = project()
  await call(place, PLAN)
  assert.match(await refusal(place, INNER, APPLY, 'unused: 1\n'), /the variable unused/)
})

test.run()
