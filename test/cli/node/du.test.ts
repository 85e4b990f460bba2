// cluster-os du, on real folders.

import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { measure } from '../../../tasks/shared/commands/du.ts'
import { suite } from '../../harness.ts'
import { callCli } from '../call.ts'

const test = suite('cli/node/du')

const MIB = 2 ** 20
const home = mkdtempSync(join(tmpdir(), 'cluster-os-du-'))
const { signal } = new AbortController()

test.after(() => rmSync(home, { recursive: true }))

test('entries come largest first, with any name, and links are not followed', async () => {
  mkdirSync(join(home, 'data/deep'), { recursive: true })
  writeFileSync(join(home, 'data/deep/large'), randomBytes(3 * MIB))
  writeFileSync(join(home, '.odd\t\nname'), randomBytes(MIB))
  symlinkSync('/usr', join(home, 'link'))
  const { bytes, entries, errors } = await measure(home, signal)
  const shown = entries.map((entry) => [entry.name, Math.round(entry.bytes / MIB)])
  assert.deepEqual(shown, [
    ['data', 3],
    ['.odd\t\nname', 1],
    ['link', 0],
  ])
  assert.deepEqual([Math.round(bytes / MIB), errors], [4, []])
  const cut = await measure(home, signal, 2)
  assert.deepEqual([cut.bytes, cut.entries], [bytes, entries.slice(0, 2)])
})

test('a missing home and an unknown user are errors', async () => {
  await assert.rejects(measure(join(home, 'none'), signal), { code: 'FILE_UNREADABLE' })
  const { error } = await callCli(['du', '../../none'])
  assert.match(String(error), /there is no user or folder "..\/..\/none"/)
})

test('a folder is counted as a home is', async () => {
  const { stdout } = await callCli(['du', join(home, 'data')])
  assert.match(stdout, /data holds 3(?:\.0)? MiB[^]* deep$/m)
})

test.run()
