// The entry that `data add` checks against the nodes' free space.
import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import type { CommandContext } from '../../../agent/src/engine/api/context.ts'
import { entryOf } from '../../../tasks/environments/commands/data.ts'
import { suite } from '../../harness.ts'

const test = suite('cli/environments/data')

const version = '0123456789'
const contextOf = ({ signal }: AbortController) =>
  ({ signal, writeError: () => undefined }) as unknown as CommandContext

test('a file that names a held version is checked by its own hash and size', async () => {
  const held = [{ version, bytes: 1, images: { any: 'a'.repeat(64) } }]
  const [file, context] = [import.meta.filename, contextOf(new AbortController())]
  const { bytes, images } = await entryOf(file, { version }, held, context)
  const content = readFileSync(file)
  assert.deepEqual([bytes, images], [content.length, { any: hash('sha256', content) }])
})

test('a signal stops the hashing', async () => {
  const abort = new AbortController()
  setImmediate(() => abort.abort(143))
  const hashing = entryOf(process.execPath, { version }, [], contextOf(abort))
  await assert.rejects(hashing, (reason) => reason === 143)
})

test.run()
