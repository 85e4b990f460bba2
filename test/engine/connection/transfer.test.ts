import assert from 'node:assert/strict'
import { PassThrough } from 'node:stream'
import { setImmediate } from 'node:timers/promises'
import { localTransport } from '../../../agent/src/engine/connection/local.ts'
import { runTransfer, SILENCE_LIMIT_MS } from '../../../agent/src/engine/connection/transfer.ts'
import { systemClock } from '../../../agent/src/shared/sys/clock.ts'
import { suite } from '../../harness.ts'

const test = suite('engine/connection/transfer')
const { signal } = new AbortController()

/** A download whose host and clock the test plays. */
function download() {
  const [stdin, stdout, stderr] = [new PassThrough(), new PassThrough(), new PassThrough()]
  const streams = { stdin, stdout, stderr, ended: new Promise<never>(() => {}), close: () => {} }
  const timers = new Map<() => void, number>()
  let nowMs = 0
  const after = (delayMs: number, fire: () => void) => {
    timers.set(fire, nowMs + delayMs)
    return () => void timers.delete(fire)
  }
  const pass = async (ms: number): Promise<void> => {
    await setImmediate()
    nowMs += ms
    for (const [fire, dueMs] of timers) if (dueMs <= nowMs) fire()
  }
  const chunks: Buffer[] = []
  const transfer = { from: '/file', write: (chunk: Buffer) => void chunks.push(chunk) }
  const done = runTransfer(streams, transfer, { ...systemClock, after }, signal)
  return { stdout, stderr, pass, chunks, done }
}

test('a slow transfer may take many times the limit on silence', async () => {
  const { stdout, stderr, pass, chunks, done } = download()
  for (const letter of 'slow') {
    stdout.write(letter)
    await pass(SILENCE_LIMIT_MS - 1)
  }
  stderr.end('cos-status=0\n')
  stdout.end()
  await done
  assert.equal(Buffer.concat(chunks).toString(), 'slow')
})

test('a silent transfer times out', async () => {
  const { pass, done } = download()
  await Promise.all([assert.rejects(done, { code: 'TIMEOUT' }), pass(SILENCE_LIMIT_MS)])
})

test('an upload that the host cannot write fails with its reason', async () => {
  const streams = await localTransport('h').openShell('exec /bin/sh')
  const chunks = Array.from({ length: 50 }, () => Buffer.alloc(100_000, 'exit 9\n'))
  await assert.rejects(runTransfer(streams, { to: '/dev/full', chunks }, systemClock, signal), {
    code: 'HOST_STATE',
    message: /No space left/,
  })
})

test.run()
