// Goal: beacons arrive, received datagrams count, and a failure to listen is explained. Method:
// real sockets.
import assert from 'node:assert/strict'
import { openUdp } from '../../../agent/src/shared/net/udp.ts'
import { systemClock } from '../../../agent/src/shared/sys/clock.ts'
import { afterReading } from '../../../agent/src/shared/sys/event-loop.ts'
import { freePort } from '../../cluster/agent/running.ts'
import { suite } from '../../harness.ts'

const test = suite('shared/net/udp')

test('an address that no interface has is named, and where to look for it', async () => {
  const options = { port: 4665, address: '192.0.2.7', onDatagram: () => undefined }
  await assert.rejects(openUdp(options), {
    code: 'PORT',
    message: 'cannot listen on UDP port 4665 of 192.0.2.7',
    hint: /no interface has the address/,
  })
})

test('a datagram to all of an IPv4 network arrives', async () => {
  const heard = Promise.withResolvers<string>()
  const port = await freePort()
  const udp = await openUdp({
    port,
    onDatagram: (_from, bytes) => heard.resolve(Buffer.from(bytes).toString()),
  })
  udp.send({ family: 4, host: '127.255.255.255', port }, Buffer.from('beacon'))
  await new Promise((resolve) => setImmediate(resolve))
  assert.deepEqual([...udp.failures], [])
  assert.equal(await heard.promise, 'beacon')
  await udp.close()
})

test('last words arrive, though the socket is closed right after them', async () => {
  const heard = Promise.withResolvers<string>()
  const [address, port] = ['127.0.0.1', await freePort()]
  const hearer = await openUdp({
    port,
    address,
    onDatagram: (_from, bytes) => heard.resolve(Buffer.from(bytes).toString()),
  })
  const speaker = await openUdp({ port: 0, address, onDatagram: () => undefined })
  speaker.send({ family: 4, host: address, port }, Buffer.from('resign'))
  await speaker.close()
  hearer.send({ family: 4, host: address, port }, Buffer.from('nothing came before'))
  assert.equal(await heard.promise, 'resign')
  await hearer.close()
})

test('who stood still reads what has arrived before it decides that nothing has', async () => {
  const order: string[] = []
  const port = await freePort()
  const options = { port, address: '127.0.0.1', onDatagram: () => order.push('read') }
  const udp = await openUdp(options)
  const decided = Promise.withResolvers<void>()
  systemClock.after(1, () => {
    afterReading(() => {
      order.push('decided')
      decided.resolve()
    })
  })
  udp.send({ family: 4, host: '127.0.0.1', port }, Buffer.from('ack'))
  const untilMs = performance.now() + 20
  while (performance.now() < untilMs);
  await decided.promise
  assert.deepEqual(order, ['read', 'decided'])
  await udp.close()
})

test.run()
