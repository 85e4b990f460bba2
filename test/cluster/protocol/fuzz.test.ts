// Goal: no input makes a decoder throw, and every accepted input is canonical. Method: random and
// mutated datagrams, messages and statements. SEED selects them, and COUNT says how many (100000,
// or 1000000 in a campaign).
import assert from 'node:assert/strict'
import { suite as cryptography } from '../../../agent/src/cluster/protocol/crypto/suite.ts'
import {
  type Form,
  openHeader,
  openSealed,
  PLAIN_MAX_BYTES,
  sealDatagram,
} from '../../../agent/src/cluster/protocol/datagram.ts'
import { isRefused } from '../../../agent/src/cluster/protocol/encoding/decode-error.ts'
import { decodeMessages, encodeMessages } from '../../../agent/src/cluster/protocol/message.ts'
import { decodeStatement, makeStatement } from '../../../agent/src/cluster/protocol/statement.ts'
import { suite } from '../../harness.ts'
import { seed } from '../../seed.ts'
import { reportCounts } from '../../tried.ts'
import { chanceOf, changed } from './changes.ts'
import { adaToBob } from './pair.ts'
import {
  adaDiscovery,
  bytesOf,
  clusterId,
  discoveryHeader,
  discoveryMessages,
  hexOf,
  pairHeader,
  pairMessages,
  statements,
  tag,
} from './samples.ts'

/** A campaign tries ten times as many, with a longer time limit. */
const count = Number(process.env['COUNT'] ?? 100_000)
const test = suite('cluster/protocol/fuzz', { timeoutMs: 120_000 + count })
/** The number of inputs decoded so far. */
let tried = 0

/** Tries `share` of COUNT inputs, and reports one that fails. Returns how many were accepted. */
function fuzz(
  share: number,
  good: readonly Uint8Array[],
  check: (bytes: Uint8Array) => boolean,
): number {
  const chance = chanceOf(seed)
  let taken = 0
  for (let index = 0; index < count * share; index++) {
    tried++
    const bytes = changed(good, chance)
    try {
      if (check(bytes)) taken++
    } catch (cause) {
      throw new Error(`trial ${index} of seed ${seed}: ${hexOf(bytes)}`, { cause })
    }
  }
  return taken
}

const samples = { pair: pairMessages, discovery: discoveryMessages }
const headers = { pair: pairHeader, discovery: discoveryHeader }
const keys = { pair: adaToBob(258), discovery: adaDiscovery }
const FORMS: readonly Form[] = ['pair', 'discovery']
const plains = (form: Form) => samples[form].map((messages) => encodeMessages(messages))

/** Whether the bytes are accepted. If so, the decoded part must encode to the same bytes. */
function checkMessages(bytes: Uint8Array, form: Form): boolean {
  // Too large for a datagram.
  if (bytes.length > PLAIN_MAX_BYTES[form]) return false
  const read = decodeMessages(bytes, form, cryptography)
  if (isRefused(read)) return false
  if (read.some((message) => message.type === 'statements' && message.passedOver)) return true
  const written = encodeMessages(read, read[0]?.type === 'hello' ? bytes.length : 0)
  assert.deepEqual(written, bytes.slice(0, written.length))
  const rest = bytes[written.length]
  assert.ok(rest === undefined || rest === 0 || (rest > 12 && rest !== 16 && rest !== 17))
  return true
}

function checkStatement(bytes: Uint8Array): boolean {
  const read = decodeStatement(bytes, cryptography)
  if (isRefused(read)) return false
  const signer = { clusterId, sign: () => bytes.slice(-64) }
  const written = makeStatement(read.kind, read.body as never, signer, cryptography)
  assert.deepEqual(written.bytes, bytes)
  return true
}

/** Decodes as far as possible. The tag is recomputed, so that the input reaches decryption. */
function checkDatagram(bytes: Uint8Array, form: Form): boolean {
  const retagged = bytes.slice()
  const end = form === 'pair' ? 32 : 38
  if (retagged.length >= end) retagged.set(cryptography.tag(tag, retagged.subarray(9, end)), 1)
  for (const datagram of [bytes, retagged]) {
    const opened = openHeader(datagram, tag, cryptography)
    if (isRefused(opened)) continue
    const plain = openSealed(opened, keys[form], cryptography)
    if (isRefused(plain)) continue
    decodeMessages(plain, form, cryptography)
    return true
  }
  return false
}

for (const form of FORMS) {
  test(`fuzzed datagrams of form ${form} never make the decoder throw`, () => {
    const good = plains(form).map((plain) =>
      sealDatagram(headers[form], keys[form], tag, plain, cryptography),
    )
    for (const datagram of good) assert.ok(checkDatagram(datagram, form))
    const taken = fuzz(0.2, good, (bytes) => checkDatagram(bytes, form))
    assert.ok(taken < count * 0.02, `${taken} opened`)
  })

  test(`fuzzed messages of form ${form} are refused or round-trip`, () => {
    const good = plains(form)
    for (const plain of good) assert.ok(checkMessages(plain, form))
    assert.ok(fuzz(0.2, good, (bytes) => checkMessages(bytes, form)) > 0)
  })
}

test('fuzzed statements are refused or round-trip', () => {
  const good = statements.map(([{ bytes }]) => bytes)
  for (const bytes of good) assert.ok(checkStatement(bytes))
  assert.ok(fuzz(0.2, good, checkStatement) > 0)
})

test('a list with the maximum count and no items is refused', () => {
  for (const text of ['06ff', '07ff', '0900ffff', '0aff', '0cffff']) {
    assert.ok(isRefused(decodeMessages(bytesOf(text), 'pair', cryptography)), text)
  }
})

test('the requested number of inputs was tried', () => {
  assert.ok(tried >= count, `${tried} spellings`)
  reportCounts({ spellings: tried, failures: 0 })
})

test.run()
