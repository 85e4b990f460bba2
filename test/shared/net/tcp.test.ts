// Goal: the pieces of one SSH packet leave in one segment, and nothing is delayed further. Method:
// a server on the loopback takes all that comes.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { connectTcp } from '../../../agent/src/shared/net/tcp.ts'
import { suite } from '../../harness.ts'

const test = suite('shared/net/tcp')

test('what is written in one go leaves together, and by itself', async () => {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const accepted = once(server, 'connection') as Promise<[Socket]>
  const { port } = server.address() as AddressInfo
  const socket = await connectTcp({ address: '127.0.0.1', port, timeoutMs: 60_000 })
  try {
    const pieces = ['length', 'body', 'tag']
    for (const piece of pieces) socket.write(piece)
    assert.equal(socket.writableLength, pieces.join('').length)
    const [other] = await accepted
    assert.equal(String(await once(other, 'data')), pieces.join(''))
  } finally {
    socket.destroy()
    server.close()
  }
})

test.run()
