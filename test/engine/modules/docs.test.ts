// Goal: a module's page matches its schema. Method: the pages are regenerated and compared.
import assert from 'node:assert/strict'
import { pages, stalePages } from '../../../agent/docs.ts'
import { suite } from '../../harness.ts'

const test = suite('engine/modules/docs')

test('no page of a module is stale; make docs regenerates them', () => {
  assert.ok(pages().length > 0)
  assert.deepEqual(stalePages(), [])
})

test.run()
