// File modules on real files of this machine, where the oracle's cases of one task do not suffice.
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { mkdirSync, mkdtempSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { suite } from '../../../harness.ts'
import { afterTasks, runTasks } from '../../playbook/by-hand.ts'
import { command } from '../../playbook/local.ts'

const test = suite('engine/modules/common/trees', { timeoutMs: 120_000 })

const files = { 'site/a': 'a', 'site/sub/b c': 'b', 'site/.git/x': 'x', 'site/t.tmp': 't' }
const prepare = (folder: string): void => symlinkSync('a', join(folder, 'site/link'))
const LIST = 'find . ! -type d | LC_ALL=C sort | tr "\\n" ,'

test('synchronize copies, excludes and deletes, and a second run changes nothing', async () => {
  const rsync_opts = ['--exclude=.git/', '--exclude=*.tmp']
  const task = { synchronize: { src: 'site/', dest: '{{ folder }}/out', delete: true, rsync_opts } }
  const more = { files: { ...files, 'out/old/stale': '', 'out/keep.tmp': '' }, prepare }
  assert.deepEqual(await afterTasks([task, task], `cd out; ${LIST}; readlink link`, more), {
    statuses: ['changed', 'ok'],
    stdout: './a,./keep.tmp,./link,./sub/b c,a',
  })
})

test('synchronize without a trailing slash copies the folder itself, in both directions', async () => {
  const push = { synchronize: { src: 'site/sub', dest: '{{ folder }}/out/pushed' } }
  const pull = { synchronize: { mode: 'pull', src: '{{ folder }}/site/sub', dest: 'out/pulled' } }
  assert.deepEqual(await afterTasks([push, pull, pull], `cd out; ${LIST}`, { files }), {
    statuses: ['changed', 'changed', 'ok'],
    stdout: './pulled/sub/b c,./pushed/sub/b c,',
  })
})

test('synchronize refuses delegation instead of copying to the wrong host', async () => {
  const task = { synchronize: { src: 'site', dest: '{{ folder }}/out' }, delegate_to: 'localhost' }
  assert.match(
    (await runTasks([task], { files })).rows[0]?.msg ?? '',
    /controller and the host only/,
  )
})

const LISTINGS = {
  gz: 'tar -tzf out',
  zip: 'python3 -c "import zipfile; print(*zipfile.ZipFile(\'out\').namelist(), sep=chr(10))"',
}

for (const [format, listing] of Object.entries(LISTINGS)) {
  test(`archive writes ${format} again only when a member has changed`, async () => {
    const exclusion_patterns = ['*.tmp', '*.git*']
    const task = {
      archive: { path: '{{ folder }}/site', dest: '{{ folder }}/out', format, exclusion_patterns },
    }
    const edit = { copy: { dest: '{{ folder }}/site/a', content: 'other' } }
    assert.deepEqual(
      await afterTasks([task, task, edit, task], `${listing} | grep -v /$`, { files }),
      {
        statuses: ['changed', 'ok', 'changed', 'changed'],
        stdout: 'site/a\nsite/sub/b c',
      },
    )
  })
}

test('archive compresses a single file beside it, and removes it when asked', async () => {
  const task = { archive: { path: '{{ folder }}/site/a', remove: true } }
  const { stdout } = await afterTasks([task], 'test ! -e site/a && gzip -dc site/a.gz', { files })
  assert.equal(stdout, 'a')
})

/** The access ACL of `a`, in the kernel's form: the user 54321 may write, the group only read. */
const ACL =
  '0200000001000600ffffffff0200060031d4000004000400ffffffff10000600ffffffff20000000ffffffff'

const python = (code: string): string => `python3 -c 'import os; ${code}'`

test('a file that is replaced keeps its ACL', async () => {
  const set = python(`os.setxattr("a", "system.posix_acl_access", bytes.fromhex("${ACL}"))`)
  const get = python('print(os.getxattr("a", "system.posix_acl_access").hex())')
  const tasks = [
    { shell: { cmd: set, chdir: '{{ folder }}' } },
    { copy: { dest: '{{ folder }}/a', content: 'new' } },
  ]
  const { stdout } = await afterTasks(tasks, `cat a; ${get}`, { files: { a: 'old' } })
  assert.equal(stdout, `new${ACL}`)
})

test('fetch is skipped by check_mode: true', async () => {
  const task = { fetch: { src: '{{ folder }}/site/a', dest: 'got', flat: true }, check_mode: true }
  const { statuses, stdout } = await afterTasks([task], 'test -e got || echo none', { files })
  assert.deepEqual([statuses, stdout], [['skipped'], 'none'])
})

test('a plan with recurse can be applied', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'cluster-os-recurse-'))
  try {
    const [play, plan] = [join(folder, 'play.yml'), join(folder, 'play.plan')]
    const tasks = [{ file: { path: join(folder, 'tree'), recurse: true, mode: 'go=' } }]
    writeFileSync(play, JSON.stringify([{ hosts: 'all', gather_facts: false, tasks }]))
    mkdirSync(join(folder, 'tree/sub'), { recursive: true, mode: 0o755 })
    await command(['plan', play, '-i', 'h,', '-c', 'local', '-o', plan])
    const { exitCode, stdout, stderr } = await command(['apply', plan])
    assert.equal(exitCode, 0, stdout + stderr)
    assert.equal(statSync(join(folder, 'tree/sub')).mode & 0o777, 0o700)
  } finally {
    rmSync(folder, { recursive: true })
  }
})

const large = {
  prepare: (folder: string) => writeFileSync(join(folder, 'big'), randomBytes(9 << 20)),
}

test('a large file is streamed there and back, once', async () => {
  const copy = { copy: { src: 'big', dest: '{{ folder }}/there' } }
  const remote = {
    copy: { src: '{{ folder }}/there', dest: '{{ folder }}/twin', remote_src: true },
  }
  const fetch = { fetch: { src: '{{ folder }}/twin', dest: 'back', flat: true } }
  const script = 'cmp big there && cmp big back && echo same'
  assert.deepEqual(await afterTasks([copy, copy, remote, fetch, fetch], script, large), {
    statuses: ['changed', 'ok', 'changed', 'changed', 'ok'],
    stdout: 'same',
  })
})

test('check mode knows the content of a large file that it would copy', async () => {
  const copy = { copy: { src: 'big', dest: '{{ folder }}/there' } }
  const { rows } = await runTasks([copy, copy], { ...large, args: ['--check', '--diff'] })
  assert.deepEqual(
    rows.map(({ status }) => status),
    ['changed', 'ok'],
  )
})

test.run()
