// Plays start one at a time, and a new leader's waits for none.
import assert from 'node:assert/strict'
import { PlayQueue } from '../../../../agent/src/cluster/reconciler/scheduler/play-queue.ts'
import { suite } from '../../../harness.ts'
import { handClock } from '../../manual-clock.ts'

const test = suite('cluster/reconciler/scheduler/play-queue')

test('an urgent play overtakes, an unwanted one leaves, and a long one lets the next start', async () => {
  const clock = handClock()
  const queue = new PlayQueue(clock)
  const ends = new Map<string, () => void>()
  const gone = new AbortController()
  const started = (ms = 0) => clock.pass(ms).then(() => [...ends.keys()].join(' '))
  for (const name of ['a', 'gone', 'b', 'c', 'urgent']) {
    const { signal } = name === 'gone' ? gone : new AbortController()
    void queue.enter(name === 'urgent' ? name : 'normal', signal).then((end) => ends.set(name, end))
  }
  assert.equal(await started(), 'a urgent')
  gone.abort()
  await started()
  for (const name of ['a', 'a', 'gone']) ends.get(name)?.()
  assert.equal(await started(), 'a urgent gone')
  ends.get('urgent')?.()
  assert.equal(await started(19_000), 'a urgent gone b')
  assert.equal(await started(1000), 'a urgent gone b c')
})

test('early plays start in their order, before the others that wait', async () => {
  const queue = new PlayQueue(handClock())
  const started: string[] = []
  const play = async (name: string): Promise<void> => {
    const priority = name.startsWith('early') ? 'early' : 'normal'
    const end = await queue.enter(priority, new AbortController().signal)
    started.push(name)
    end()
  }
  await Promise.all(['a', 'b', 'early1', 'c', 'early2'].map(play))
  assert.deepEqual(started, ['a', 'early1', 'early2', 'b', 'c'])
})

test.run()
