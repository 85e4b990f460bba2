// Goal: the gate checks a coordinator against this node's election state, not against its own
// claims. Method: a quorum certificate from the protocol's samples, and stubbed elections.
import assert from 'node:assert/strict'
import { tokenVerifier } from '../../../agent/src/cluster/agent/gate-setup.ts'
import type { Judgement } from '../../../agent/src/cluster/election/types.ts'
import type { Token } from '../../../agent/src/cluster/gate/handlers.ts'
import { suite } from '../../harness.ts'
import { statements } from '../protocol/samples.ts'

const test = suite('cluster/agent/gate-setup')

const samples = statements.map(([statement]) => statement)
const mandate = samples.find(({ kind }) => kind === 'mandate')
const record = samples.find(({ kind }) => kind === 'record')

function judged(verdict: Judgement, changes: Partial<Token> = {}): unknown {
  assert.ok(mandate?.kind === 'mandate')
  const { role, term, coordinator } = mandate.body
  const token = { role, term, coordinator, certificate: mandate.bytes, ...changes }
  return tokenVerifier(() => ({ judge: () => verdict }))(token)
}

const reasonOf = (refusal: unknown): unknown => (refusal as { refused?: string }).refused

test('a mandate that the elections accept is accepted', () => {
  assert.equal(judged({ kind: 'accepted' }), undefined)
})

test('one of a lower term is told which has begun', () => {
  const fenced = { refused: 'fenced', message: 'term 9 has begun' }
  assert.deepEqual(judged({ kind: 'fenced', term: 9 }), fenced)
})

test('a token that says something else than its mandate is refused, whatever elections say', () => {
  const changes: Partial<Token>[] = [
    { role: 'other' },
    { term: 2 ** 40 },
    { coordinator: `ed25519:${'1'.repeat(64)}` },
    { certificate: new Uint8Array(9) },
    { certificate: record?.bytes ?? new Uint8Array() },
  ]
  for (const change of changes) {
    assert.equal(reasonOf(judged({ kind: 'accepted' }, change)), 'unproven')
  }
  assert.equal(reasonOf(judged({ kind: 'unproven' })), 'unproven')
})

test.run()
