// `status --wait` against an agent whose services are ready while a member has just changed.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { serveUnix } from '../../../agent/src/shared/net/unix.ts'
import { suite } from '../../harness.ts'
import { callCli } from '../call.ts'

const test = suite('cli/node/status-wait')

test('it does not end by saying that the cluster converges', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'status-'))
  const socket = join(folder, 'sock')
  const stages = ['converge', 'converge', 'converge']
  const server = await serveUnix(socket, (request, answer) => {
    if (/ask\W+status/.test(JSON.stringify(request))) {
      const stage = stages.shift() ?? 'serve'
      answer.write({ stage, config: 0, services: [], warnings: [], rootKeyPlaces: [] })
    } else {
      answer.write({
        id: 'ed25519:01',
        hostname: 'node1',
        state: 'alive',
        addresses: [],
        health: [],
      })
    }
    answer.end()
  })
  try {
    const { stdout, error } = await callCli(['status', '--wait', '--json', '--socket', socket])
    assert.equal(error, undefined)
    assert.match(stdout, /"health": "healthy"/)
  } finally {
    await server.close()
    rmSync(folder, { recursive: true })
  }
})

test.run()
