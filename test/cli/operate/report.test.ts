// What a report removes and what it keeps. test/lab/setup plants secrets on real nodes.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { outlineOf, readPrivateValues } from '../../../agent/src/cli/report/private-values.ts'
import { redactor } from '../../../agent/src/cli/report/redaction.ts'
import { storeDocuments } from '../../../agent/src/cluster/config/history.ts'
import { sealValue } from '../../../agent/src/cluster/config/sealed.ts'
import { Store } from '../../../agent/src/cluster/identity/files/node-store.ts'
import { withPrivateFolder } from '../../../agent/src/shared/sys/files.ts'
import { suite } from '../../harness.ts'

const test = suite('cli/operate/report')
const redact = redactor([])

test('a secret is recognised by its form', () => {
  const lines = [
    'http://proxy:hunter2@host:3128/',
    'GET /hub/oauth_callback?code=hunter2&state=1',
    'https://host/hub/invite#hunter2',
    'Authorization: token hunter2',
    'DB_PASSWORD=two words hunter2',
    '{"client_secret": "hunter2"}',
    'AWS_SECRET_ACCESS_KEY=hunter2',
    'k3s agent --token hunter2',
    '$6$rounds=100000$salt$hunter2',
    'sealed:1:hunter2',
    '-----BEGIN EC PRIVATE KEY-----\n12:00 unit[1]: hunter2\n12:00 unit[1]: -----END EC PRIVATE KEY-----',
    'cannot open /shared/home/ada/my hunter2.txt: denied',
  ]
  for (const line of lines) assert.doesNotMatch(redact(line), /hunter2/)
})

test('random keys are removed in each encoding', () => {
  for (let seed = 0; seed < 1000; seed += 1) {
    const key = createHash('sha256').update(String(seed)).digest()
    for (const encoding of ['hex', 'base64', 'base64url'] as const) {
      assert.equal(redact(`a ${key.toString(encoding)} b`), 'a <redacted> b')
    }
  }
})

test('a known value is removed in each spelling, and hides nothing from the other rules', () => {
  const value = 'a "b" (ü)'
  const hide = redactor([`${value}\r\nsecond line`, 'pass', ''])
  const spellings = [value, 'a \\"b\\" (ü)', encodeURIComponent(value), 'second line']
  for (const text of spellings) assert.equal(hide(text), '<redacted>')
  assert.doesNotMatch(hide('password=hunter2'), /hunter2/)
})

test('paths, addresses, versions and node ids stay', () => {
  const text = `/usr/share/cluster-os/tasks/environments/controller/own_builder.py:190
    fd00:1234::1 10.0.0.1:4665 slurmd 24.11.5-4 https://deb.example.org/debian
    ed25519:${'a3'.repeat(32)} bypass: on, the password of the key is wrong`
  assert.equal(redact(text), text)
})

test("the configuration's outline has no text of a variable, and no user", () => {
  const values = new Set<string>()
  const text = `vars: {hook: [https://chat/abc], port: 80, db_pass: 4711, mode: fast}
roles: {web: {group: big, vars: {tls: true}}}
users: {ada: {comment: Ada Lovelace, email: ada@example.edu}}`
  assert.deepEqual(outlineOf(text, values), {
    vars: { hook: ['<redacted>'], port: 80, db_pass: '<redacted>', mode: '<redacted>' },
    roles: { web: { group: 'big', vars: { tls: true } } },
    users: 1,
  })
  assert.deepEqual([...values], ['https://chat/abc', '4711', 'Ada Lovelace', 'ada@example.edu'])
})

test("sealed values and wifi passwords are found in a node's files, also in a broken seed", () =>
  withPrivateFolder(async (root) => {
    const discoverySecret = new Uint8Array(32).fill(7)
    new Store(root).keepMembership({ clusterId: new Uint8Array(32), discoverySecret, ipv4: 1 }, [])
    const text = `roles: {a: {secrets: {b: "${sealValue('sleepy badger', discoverySecret)}"}}}`
    await storeDocuments(root, 'lab', [{ version: 1, digest: '', date: 0, operator: '', text }])
    for (const name of ['cluster-os', 'wpa_supplicant']) mkdirSync(`${root}/${name}`)
    writeFileSync(`${root}/cluster-os/agent.yml`, `state: ${root}\nidentity: "${root}"\n`)
    const seed = "\ufeffwifi: {ssid: a, password: 'it''s, #1'\r\n"
    writeFileSync(`${root}/cluster-os/seed.yml`, seed, 'utf16le')
    writeFileSync(`${root}/wpa_supplicant/cluster-os.conf`, 'sae_password=68617262\n')
    const read = async (script: string): Promise<string> =>
      execFileSync('sh', ['-c', script.replaceAll('/etc', root)], { encoding: 'utf8' })
    const values = new Set<string>()
    assert.match(await readPrivateValues(read, values), /"b": "<redacted>"/)
    for (const value of ['sleepy badger', "it's, #1", 'harb']) assert.ok(values.has(value), value)
  }))

test.run()
