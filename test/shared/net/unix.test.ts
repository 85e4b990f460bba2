// Goal: a socket is private to its owner from the start, without affecting other files, and a
// silent server causes a timeout. Method: open two at once and inspect the files before either is
// ready; one accepts a request and never answers.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { askUnix, serveBytes } from '../../../agent/src/shared/net/unix.ts'
import { suite } from '../../harness.ts'

const test = suite('shared/net/unix')

test('what is written while sockets are opened has the mode that it was given', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'cluster-os-unix-'))
  const modeOf = (name: string): number => statSync(join(folder, name)).mode & 0o777
  const before = process.umask(0o022)
  const opening = ['one', 'other'].map((name) => serveBytes(join(folder, name), () => undefined))
  writeFileSync(join(folder, 'program'), '', { mode: 0o755 })
  try {
    assert.deepEqual(['one', 'other', 'program'].map(modeOf), [0o600, 0o600, 0o755])
  } finally {
    for (const server of await Promise.all(opening)) await server.close()
    assert.equal(process.umask(before), 0o022)
    rmSync(folder, { recursive: true })
  }
})

test('who takes a question and says nothing is waited for only so long', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'cluster-os-unix-'))
  const path = join(folder, 'mute')
  const server = await serveBytes(path, (socket) => socket.resume())
  try {
    const answer = askUnix(path, '{}', { silenceMs: 50 })
    await assert.rejects(answer.next(), { code: 'ETIMEDOUT' })
  } finally {
    await server.close()
    rmSync(folder, { recursive: true })
  }
})

test.run()
