// Goal: an agent is woken when it has work, once, and hardly else. Method: a clock that is moved by
// hand, and this machine's interfaces, which stay as they are.
import assert from 'node:assert/strict'
import { LinkWatch } from '../../../agent/src/cluster/agent/interface-watch.ts'
import { Alarm } from '../../../agent/src/shared/sys/timer.ts'
import { handClock } from '../../cluster/manual-clock.ts'
import { suite } from '../../harness.ts'

const test = suite('shared/sys/timer')

test('an alarm rings at the time that was set last, and can be set to it again', async () => {
  const clock = handClock()
  const rung: number[] = []
  const alarm = new Alarm(clock, () => rung.push(clock.now()))
  for (const atMs of [300, 1000, 700]) alarm.set(atMs)
  await clock.pass(2000)
  alarm.set(700)
  await clock.pass(10)
  alarm.set(3000)
  alarm.cancel()
  await clock.pass(2000)
  assert.deepEqual(rung, [700, 2000])
})

test('links are looked at with the probes, and by themselves where none comes', async () => {
  const clock = handClock()
  const looks: number[] = []
  const looked = (): number => looks.push(clock.now())
  const links = new LinkWatch({ clock, choice: () => 0, changed: () => 0, looked })
  links.look()
  for (const stepMs of [300, 650, 1000, 2300]) {
    await clock.pass(stepMs)
    links.pollIfDue()
  }
  links.close()
  await clock.pass(5000)
  links.pollIfDue()
  assert.deepEqual(looks, [0, 950, 1950, 3100, 4250])
})

test.run()
