// A bind mount needs privileges, so an `mv` that fails as it does on one stands first in PATH.
import assert from 'node:assert/strict'
import { chmodSync } from 'node:fs'
import { join } from 'node:path'
import { suite } from '../../../harness.ts'
import { rowOf } from '../../../lab/trial.ts'
import { runLocal } from '../../playbook/local.ts'

const test = suite('engine/modules/common/unsafe-writes')

const path = '{{ folder }}/etc/hosts'
const WRITERS: readonly (readonly [string, Record<string, unknown>, string])[] = [
  ['copy', { dest: path, content: 'new\n' }, 'new'],
  ['template', { dest: path, src: 'hosts.j2' }, '2'],
  ['lineinfile', { path, line: 'new' }, 'old\nnew'],
  ['blockinfile', { path, block: 'new', marker: '# {mark}' }, 'old\n# BEGIN\nnew\n# END'],
  ['replace', { path, regexp: 'old', replace: 'new' }, 'new'],
  ['ini_file', { path, section: 's', option: 'a', value: 'b' }, 'old\n[s]\na = b'],
  ['assemble', { dest: path, src: '{{ folder }}/parts' }, 'part'],
]

async function write(module: string, args: Record<string, unknown>) {
  const environment = { PATH: '{{ folder }}/bin:/usr/bin:/bin' }
  const show = 'cd {{ folder }}/etc; ls -A; stat -c %a hosts; cat hosts'
  const tasks = [
    { name: 'write', [module]: { ...args, mode: '0640' }, environment, ignore_errors: true },
    { name: 'show', shell: show },
  ]
  const tried = await runLocal({
    plays: [{ tasks }],
    files: {
      'etc/hosts': 'old\n',
      'hosts.j2': '{{ 1 + 1 }}\n',
      'parts/1': 'part\n',
      'bin/mv': '#!/bin/sh\necho "mv: Device or resource busy" >&2\nexit 1\n',
    },
    prepare: (folder) => {
      chmodSync(join(folder, 'bin/mv'), 0o755)
      chmodSync(join(folder, 'etc/hosts'), 0o644)
    },
  })
  return { written: rowOf(tried, 'h', 'write'), shown: rowOf(tried, 'h', 'show').result['stdout'] }
}

for (const [module, args, content] of WRITERS) {
  test(`${module} with unsafe_writes overwrites a file that cannot be renamed over`, async () => {
    const { written, shown } = await write(module, { ...args, unsafe_writes: true })
    assert.equal(written.status, 'changed')
    assert.equal(shown, `hosts\n640\n${content}`)
  })
}

test('without unsafe_writes the task fails and the file is untouched', async () => {
  const { written, shown } = await write('copy', { dest: path, content: 'new\n' })
  assert.match(String(written.result['msg']), /Device or resource busy/)
  assert.equal(shown, 'hosts\n644\nold')
})

test.run()
