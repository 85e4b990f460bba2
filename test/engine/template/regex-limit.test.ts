import assert from 'node:assert/strict'
import { matchAll } from '../../../agent/src/engine/template/runtime/regex.ts'
import { suite } from '../../harness.ts'

const test = suite('engine/template/regex-limit')

test('a match is not refused because its process had to wait for a processor', () => {
  const regex = /(a+)+b/g
  const waitsMs = [1500]
  regex.exec = (text) => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, waitsMs.pop() ?? 0)
    return RegExp.prototype.exec.call(regex, text)
  }
  assert.equal(matchAll(regex, `${'a'.repeat(40)}b`).length, 1)
  assert.throws(() => matchAll(regex, 'a'.repeat(60)), { code: 'TEMPLATE_REFUSED' })
})

test.run()
