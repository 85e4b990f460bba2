// `shutdown --check` against an agent's list of members. The lab runs the shutdown itself.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { shutdownCommand } from '../../../agent/src/cli/operate/maintenance.ts'
import { serveUnix } from '../../../agent/src/shared/net/unix.ts'
import { suite } from '../../harness.ts'
import { surround } from '../call.ts'

const test = suite('cli/operate/maintenance')

test('`shutdown` also names a machine that has been down for so long that gossip forgot it', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'shutdown-'))
  const socket = join(folder, 'sock')
  const server = await serveUnix(socket, (request, answer) => {
    answer.write({ id: 'ed25519:01', hostname: 'node1', state: 'alive', isSelf: true })
    answer.write({ id: 'ed25519:02', hostname: 'node2', state: 'dead' })
    if (/withAbsent\W+true/.test(JSON.stringify(request))) {
      answer.write({ id: 'ed25519:03', hostname: 'node3', state: 'dead' })
    }
    answer.end()
  })
  const { said, context } = surround()
  try {
    assert.equal(await shutdownCommand({ socket, check: true, verbosity: 0 }, context), 0)
    assert.equal(said.stdout, 'already down: node2, node3\nwould switch off node1\n')
  } finally {
    await server.close()
    rmSync(folder, { recursive: true })
  }
})

test.run()
