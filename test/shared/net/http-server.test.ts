// Goal: figures are served on loopback, and nothing else is. Method: real requests.
import assert from 'node:assert/strict'
import { connect, createServer } from 'node:net'
import { serveText } from '../../../agent/src/shared/net/http-server.ts'
import { suite } from '../../harness.ts'

const test = suite('shared/net/http-server')

/** A port that was free a moment ago. */
function freePort(): Promise<number> {
  return new Promise((resolve) => {
    const server = createServer().listen(0, '127.0.0.1', () => {
      const address = server.address()
      server.close(() => resolve(typeof address === 'object' ? (address?.port ?? 0) : 0))
    })
  })
}

test('the text is answered to GET /metrics alone', async () => {
  const port = await freePort()
  const server = await serveText(port, () => 'up 1\n')
  try {
    const asked = await fetch(`http://127.0.0.1:${port}/metrics`)
    assert.equal(await asked.text(), 'up 1\n')
    assert.match(asked.headers.get('content-type') ?? '', /^text\/plain; version=0\.0\.4/)
    assert.equal((await fetch(`http://127.0.0.1:${port}/`)).status, 404)
    const posted = await fetch(`http://127.0.0.1:${port}/metrics`, { method: 'POST' })
    assert.equal(posted.status, 404)
  } finally {
    await server.close()
  }
})

test('no other address than loopback answers', async () => {
  const port = await freePort()
  const server = await serveText(port, () => 'up 1\n')
  // All of 127.0.0.0/8 is this machine: a server that listens on every address answers there too.
  await assert.rejects(fetch(`http://127.0.0.2:${port}/metrics`))
  await server.close()
})

test('a port that is taken is refused, and what to look at is said', async () => {
  const port = await freePort()
  const server = await serveText(port, () => '')
  await assert.rejects(
    serveText(port, () => ''),
    { code: 'PORT', message: `cannot listen on TCP port ${port}`, hint: /ss -ltnp/ },
  )
  await server.close()
})

test('who has connected and asks nothing does not hold up the end', async () => {
  const port = await freePort()
  const server = await serveText(port, () => '')
  const socket = connect(port, '127.0.0.1')
  socket.on('error', () => undefined)
  await new Promise<void>((resolve) => socket.once('connect', resolve))
  socket.write('GET /met')
  const gone = new Promise<void>((resolve) => socket.once('close', () => resolve()))
  socket.resume()
  await server.close()
  await gone
})

test.run()
