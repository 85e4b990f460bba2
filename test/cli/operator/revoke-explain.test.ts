// Goal: a member that says nonsense of a revoked node, or that is cut off, is one that was not
// asked, and no sign that all is well. Method: a row for each thing that it could say, and an agent
// that knows of others only.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { explainRevocation, readTraces } from '../../../agent/src/cli/operator/revoke-explain.ts'
import { serveUnix } from '../../../agent/src/shared/net/unix.ts'
import { suite } from '../../harness.ts'
import { surround } from '../call.ts'

const test = suite('cli/operator/revoke-explain')

const NONE = { gossip: '', tunnel: '', ssh: '', election: '' }

test('what a member still has of a node is read', () => {
  const traces = { ...NONE, ssh: 'sessions are open: 1' }
  assert.deepEqual(readTraces(JSON.stringify(traces)), traces)
})

for (const said of ['', 'null', '[]', '{}', JSON.stringify({ ...NONE, ssh: { a: 1 } })]) {
  test(`a member that says ${said || 'nothing'} has said nothing of it`, () => {
    assert.equal(readTraces(said), undefined)
  })
}

test('who is cut off is listed as not asked, and the end is not a good one', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'explain-'))
  const socket = join(folder, 'sock')
  const members = [
    { id: 'ed25519:00', hostname: 'node1', state: 'dead' },
    { id: 'ed25519:01', hostname: 'node2', state: 'left' },
  ]
  const forgotten = { id: 'ed25519:03', hostname: 'node3', state: 'dead' }
  const server = await serveUnix(socket, (request, answer) => {
    for (const member of members) answer.write(member)
    if (/withAbsent\W+true/.test(JSON.stringify(request))) answer.write(forgotten)
    answer.end()
  })
  const { said, context } = surround()
  try {
    assert.equal(await explainRevocation('ed25519:02', { socket }, context), 1)
    assert.match(said.stdout, /^node1 \(dead\) +(not asked *){4}$/m)
    assert.match(said.stdout, /^node2 \(left\) +(not asked *){4}$/m)
    assert.match(said.stdout, /^node3 \(dead\) +(not asked *){4}$/m)
  } finally {
    await server.close()
    rmSync(folder, { recursive: true })
  }
})

test.run()
