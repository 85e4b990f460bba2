// Goal: messages that a host sends together form one packet. Method: a stream that records writes.
import assert from 'node:assert/strict'
import { Writable } from 'node:stream'
import { sendTogether, toFrame } from '../../../agent/src/engine/executor/frames.ts'
import { afterReading } from '../../../agent/src/shared/sys/event-loop.ts'
import { suite } from '../../harness.ts'

const test = suite('engine/executor/frames')

test('messages of one turn of the loop are one write, in their order', async () => {
  const writes: Buffer[] = []
  const stream = new Writable({
    writev(chunks, done) {
      writes.push(Buffer.concat(chunks.map(({ chunk }) => chunk as Buffer)))
      done()
    },
  })
  const turns = [['a', 'b', 'c'], ['d']]
  for (const messages of turns) {
    for (const message of messages) {
      sendTogether(stream, message)
      await Promise.resolve()
    }
    await new Promise<void>(afterReading)
  }
  assert.deepEqual(
    writes,
    turns.map((messages) => Buffer.concat(messages.map(toFrame))),
  )
})

test.run()
