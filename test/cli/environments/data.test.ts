// The entry that `data add` checks against the nodes' free space.
import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import { readFileSync, statSync } from 'node:fs'
import type { CommandContext } from '../../../agent/src/engine/api/context.ts'
import { entryOf } from '../../../tasks/environments/commands/data.ts'
import { suite } from '../../harness.ts'

const test = suite('cli/environments/data')

const version = '0123456789'
const heldLike = (file: string) => [
  { version, bytes: statSync(file).size, images: { any: 'a'.repeat(64) } },
]
const contextOf = ({ signal }: AbortController) =>
  ({ signal, writeError: () => undefined }) as unknown as CommandContext

test('a file that names a held version is checked by its own hash and size', async () => {
  const [file, context] = [import.meta.filename, contextOf(new AbortController())]
  const { bytes, images } = await entryOf(file, { version }, heldLike(file), context)
  const content = readFileSync(file)
  assert.deepEqual([bytes, images], [content.length, { any: hash('sha256', content) }])
  const other = await entryOf(file, { version }, heldLike(process.execPath), context)
  assert.deepEqual(other, { version, bytes })
})

test('a signal stops the hashing', async () => {
  const abort = new AbortController()
  setImmediate(() => abort.abort(143))
  const hashing = entryOf(
    process.execPath,
    { version },
    heldLike(process.execPath),
    contextOf(abort),
  )
  await assert.rejects(hashing, (reason) => reason === 143)
})

test.run()
