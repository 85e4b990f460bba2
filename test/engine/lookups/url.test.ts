// The options of the lookup url, against a server on this machine that echoes the request. The
// play runs in a process of its own, because the lookup blocks its process.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { suite } from '../../harness.ts'
import { placesOf, RUN, type Said, start } from '../journal/run.ts'

const test = suite('engine/lookups/url')
const placeWith = placesOf(test)

const server = createServer(({ url, headers }, response) => {
  if (url === '/moved') response.writeHead(302, { location: '/lines' })
  if (url === '/private' && headers.authorization === undefined) response.writeHead(401)
  response.end(url === '/lines' ? 'a\nb\n' : JSON.stringify(headers))
})

test.before(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening')
})

test.after(async () => {
  await once(server.close(), 'close')
})

function run(tasks: readonly unknown[], before = ':'): Promise<Said> {
  const vars = { at: `http://127.0.0.1:${(server.address() as AddressInfo).port}` }
  const play = JSON.stringify([{ hosts: 'a', gather_facts: false, vars, tasks }])
  return start(placeWith({ 'play.yml': play }), RUN, { before }).ended
}

const sent = (options: string, path = '/'): string =>
  `(lookup('url', at ~ '${path}', ${options}) | from_json)`

test('options shape the request and the result', async () => {
  const user = "username='u', password='p'"
  const that = [
    `${sent('force=true')}['cache-control'] == 'no-cache'`,
    `'cache-control' not in ${sent("force='no', use_proxy=false, use_netrc=false, timeout=60.5")}`,
    `${sent("http_agent='x', headers={'User-Agent': 'y'}")}['user-agent'] == 'y'`,
    `'authorization' not in ${sent(user)}`,
    `${sent(user, '/private')}.authorization == 'Basic dTpw'`,
    `${sent(`${user}, force_basic_auth=true`)}.authorization == 'Basic dTpw'`,
    "query('url', at ~ '/moved', follow_redirects='safe') == ['a', 'b']",
    "query('url', at ~ '/lines', split_lines='no') | length == 1",
  ]
  const { code, out, err } = await run([{ assert: { that } }])
  assert.equal(code, 0, out + err)
})

test('an option that cannot be honoured is refused, also with errors=ignore', async () => {
  const options = [
    "follow_redirects='none'",
    "ca_path='ca.pem'",
    "unix_socket='socket'",
    'use_proxy=True',
    'use_netrc=True',
    'use_gssapi=True',
    'timeout=0',
    "validate_certs='maybe'",
  ]
  const tasks = options.map((option) => ({
    debug: { msg: `{{ lookup('url', at, errors='ignore', ${option}) }}` },
    ignore_errors: true,
  }))
  const { port } = server.address() as AddressInfo
  const { out } = await run(tasks, `export http_proxy=http://127.0.0.1:${port}`)
  for (const option of options) assert.ok(out.includes(`does not support ${option}`), option + out)
})

test.run()
