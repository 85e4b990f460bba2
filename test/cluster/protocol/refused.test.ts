// Goal: every value has one encoding, and any other is refused with the right reason. Method: a
// table of encodings (refusals.ts), and each valid one truncated at every length.
import assert from 'node:assert/strict'
import { suite as cryptography } from '../../../agent/src/cluster/protocol/crypto/suite.ts'
import { isRefused } from '../../../agent/src/cluster/protocol/encoding/decode-error.ts'
import { decodeMessages, encodeMessages } from '../../../agent/src/cluster/protocol/message.ts'
import { decodeStatement } from '../../../agent/src/cluster/protocol/statement.ts'
import { suite } from '../../harness.ts'
import { type RefusedSpelling, refusals } from './refusals.ts'
import { bytesOf, discoveryMessages, pairMessages, statements } from './samples.ts'

const test = suite('cluster/protocol/refused')

function decode({ what, bytes }: RefusedSpelling): unknown {
  if (what === 'statement') return decodeStatement(bytesOf(bytes), cryptography)
  const form = what === 'pair messages' ? 'pair' : 'discovery'
  return decodeMessages(bytesOf(bytes), form, cryptography)
}

for (const spelling of refusals) {
  test(`${spelling.what}: ${spelling.why} is refused as ${spelling.reason}`, () => {
    assert.deepEqual(decode(spelling), { refused: spelling.reason })
  })
}

test('a statement cut short anywhere is refused', () => {
  for (const [{ bytes }] of statements) {
    for (let length = 0; length < bytes.length; length++) {
      const cut = decodeStatement(bytes.subarray(0, length), cryptography)
      assert.deepEqual(cut, { refused: 'truncated' })
    }
  }
})

test('truncated messages are refused, except at a message boundary', () => {
  const forms = [
    ['pair', pairMessages],
    ['discovery', discoveryMessages],
  ] as const
  for (const [form, samples] of forms) {
    for (const messages of samples) {
      const bytes = encodeMessages(messages)
      const ends = messages.map((_, index) => encodeMessages(messages.slice(0, index + 1)).length)
      for (let length = 1; length < bytes.length; length++) {
        if (ends.includes(length)) continue
        const cut = decodeMessages(bytes.subarray(0, length), form, cryptography)
        assert.ok(isRefused(cut), `${messages[0]?.type} of ${length} bytes`)
      }
    }
  }
})

test.run()
