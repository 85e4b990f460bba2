// Goal: a flapping health value is not published. Method: sequences of measurements.
import assert from 'node:assert/strict'
import { Debounced } from '../../../agent/src/cluster/node/debounce.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/node/debounce')

test('the first measurement is published at once', () => {
  assert.deepEqual(new Debounced(3).take({ isLoaded: true }), { isLoaded: true })
})

test('a new value is published after three equal measurements in a row', () => {
  const steady = new Debounced<string>(3)
  const told = ['a', 'b', 'b', 'b', 'a'].map((value) => steady.take(value))
  assert.deepEqual(told, ['a', 'a', 'a', 'b', 'b'])
})

test('a flapping value is never published', () => {
  const steady = new Debounced<string>(3)
  const told = ['a', 'b', 'b', 'a', 'b', 'b', 'a'].map((value) => steady.take(value))
  assert.deepEqual(new Set(told), new Set(['a']))
})

test.run()
