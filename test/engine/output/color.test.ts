// When output has colours.
import assert from 'node:assert/strict'
import { paintFor } from '../../../agent/src/engine/api/context.ts'
import { suite } from '../../harness.ts'

const test = suite('engine/output/color')

const hasColour = (isTerminal: boolean, variables: Record<string, string>) =>
  paintFor(isTerminal, (name) => variables[name])('green', 'healthy') !== 'healthy'

test('a terminal has colours unless NO_COLOR is set, and a pipe only with FORCE_COLOR', () => {
  assert.ok(hasColour(true, {}))
  assert.ok(!hasColour(true, { NO_COLOR: '1' }))
  assert.ok(!hasColour(false, {}))
  for (const FORCE_COLOR of ['1', 'true', '']) assert.ok(hasColour(false, { FORCE_COLOR }))
})

test('FORCE_COLOR=0 or false puts no colours into a pipe', () => {
  for (const FORCE_COLOR of ['0', 'false']) assert.ok(!hasColour(false, { FORCE_COLOR }))
})

test.run()
