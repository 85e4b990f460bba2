// wait_for with search_regex, on real files and a socket of this process.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { suite } from '../../../harness.ts'
import { runLocal } from '../../playbook/local.ts'

const test = suite('engine/modules/wait_for/search')

const LOG = '{{ folder }}/server.log'

async function waitFor(params: object, before: readonly object[] = []) {
  const tasks = [...before, { wait_for: { timeout: 60, ...params } }]
  const files = { 'server.log': 'Café\nListening on port 6443\n' }
  const { rows, stderr } = await runLocal({ files, plays: [{ tasks }] })
  return rows.at(-1) ?? assert.fail(stderr)
}

test('a file is searched with a Python pattern, and the groups are returned', async () => {
  const search_regex = '(?i)(café)\\n^listening.* (?P<port>\\d+)(/udp)?$'
  const { status, result } = await waitFor({ path: LOG, search_regex })
  assert.equal(status, 'ok')
  assert.deepEqual(result['match_groups'], ['Café', '6443', null])
  assert.deepEqual(result['match_groupdict'], { port: '6443' })
})

for (const [what, redirect, search_regex] of [
  ['grows', '>>', '6443\\nserver is ready and accepts jobs'],
  ['is replaced', '>', '\\Aserver is ready and accepts jobs'],
]) {
  test(`a file that ${what} is searched again`, async () => {
    const shell = `(sleep 1; echo server is ready and accepts jobs ${redirect} ${LOG}) >&- 2>&- &`
    assert.equal((await waitFor({ path: LOG, search_regex }, [{ shell }])).status, 'ok')
  })
}

test('a file that does not exist yet is waited for', async () => {
  const path = '{{ folder }}/late.log'
  const shell = `(sleep 1; echo ready > ${path}) >&- 2>&- &`
  assert.equal((await waitFor({ path, search_regex: 'ready' }, [{ shell }])).status, 'ok')
})

test('a wrong pattern fails the task at once', async () => {
  const { status, msg } = await waitFor({ path: LOG, search_regex: '(' })
  assert.equal(status, 'failed')
  assert.match(msg, /regular expression '\(' is wrong/)
})

test('an open port counts only once it sends the text', async () => {
  const server = createServer((socket) => socket.resume().write('SSH-2.0-Test_7\r\n'))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  try {
    const { port } = server.address() as AddressInfo
    const found = await waitFor({ port, search_regex: 'Test_(\\d)' })
    assert.deepEqual(found.result['match_groups'], ['7'])
    const missed = await waitFor({ port, search_regex: 'OpenSSH', timeout: 1 })
    assert.equal(missed.msg, `Timeout when waiting for search string OpenSSH in 127.0.0.1:${port}`)
  } finally {
    server.close()
  }
})

test.run()
