import assert from 'node:assert/strict'
import { parseConfig } from '../../../agent/src/shared/text/config-parser.ts'
import { suite } from '../../harness.ts'

const test = suite('shared/text/config-parser')

const CASES: readonly (readonly [string, string, Record<string, string | null>])[] = [
  ['indented entries are entries', '[s]\n  a = 1\n  b: 2\n', { a: '1', b: '2' }],
  ['a deeper line continues a value', '[s]\na = 1,\n# c\n\n  2\nb = 3', { a: '1,\n\n2', b: '3' }],
  ['names are lowercased', '[s]\r\nForks=1\r\n', { forks: '1' }],
  ['only a semicolon after a space is a comment', '[s]\na = x;y # z ; w', { a: 'x;y # z' }],
  ['the first delimiter splits', '[s]\na: b=c\nbare', { a: 'b=c', bare: null }],
  ['DEFAULT is in every section', '[s]\na = 1\n[DEFAULT]\na = 2\nb = 3', { a: '1', b: '3' }],
]

for (const [name, text, expected] of CASES) {
  test(name, () => {
    const section = parseConfig(text, 'f', { firstSection: '', hasInlineComments: true }).get('s')
    assert.deepEqual(
      Object.fromEntries([...(section ?? [])].map(([key, { value }]) => [key, value])),
      expected,
    )
  })
}

test.run()
