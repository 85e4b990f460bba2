// Goal: the key lists admit only members, whatever their records contain. Method: checks of the
// generated text, and OpenSSH's own tools.
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  authorizedKeys,
  type GateMember,
  knownHosts,
} from '../../../agent/src/cluster/gate/key-lists.ts'
import { privateKeyFile } from '../../../agent/src/cluster/gate/openssh-keys.ts'
import { deriveKey } from '../../../agent/src/cluster/identity/derive.ts'
import { suite } from '../../harness.ts'
import { memberAt } from './gates.ts'

const test = suite('cluster/gate/key-lists')

const RELAY = '/usr/lib/cluster-os/gate'
const { seed, member } = memberAt(7)
const overlay: GateMember = { ...member, addresses: ['fd00::7', '10.77.0.7'] }

test('a key may start the relay for its node, from its own addresses, and nothing else', () => {
  const line = authorizedKeys([overlay], RELAY)
  const options = `restrict,from="fd00::7,10.77.0.7",command="exec ${RELAY} ${member.id}"`
  assert.ok(line.startsWith(`${options} ssh-ed25519 AAAA`), line)
  assert.equal(line.split('\n').length, 2)
})

test('a host is listed by its id and its addresses', () => {
  const line = knownHosts([overlay], 4665)
  assert.ok(line.startsWith(`${member.id},[fd00::7]:4665,[10.77.0.7]:4665 ssh-ed25519 AAAA`), line)
})

test('ssh-keygen reads the derived key and finds the same public key', () => {
  const folder = mkdtempSync(join(tmpdir(), 'cluster-os-key-'))
  const file = join(folder, 'key')
  writeFileSync(file, privateKeyFile(deriveKey(seed, 'ssh-user')), { mode: 0o600 })
  const said = spawnSync('ssh-keygen', ['-y', '-f', file], { encoding: 'utf8' })
  rmSync(folder, { recursive: true })
  assert.equal(said.stderr, '')
  assert.ok(authorizedKeys([overlay], RELAY).includes(said.stdout.trim()))
})

/** Values that the read-back check must catch if they get past the validation of records. */
const HOSTILE: readonly [string, Partial<GateMember>][] = [
  ['an address that ends the line', { addresses: ['fd00::7\nssh-ed25519 AAAA'] }],
  ['an address that ends its option', { addresses: ['fd00::7",command="/bin/sh'] }],
  ['an address that is everybody', { addresses: ['*'] }],
  ['an address that is a network', { addresses: ['::/0'] }],
  ['an address that negates', { addresses: ['!fd00::7'] }],
  ['an address that is empty', { addresses: [''] }],
  ['no address at all', { addresses: [] }],
  ['an id with a command behind it', { id: `${member.id}; /bin/sh` }],
  ['an id in a line of its own', { id: `${member.id}\n` }],
  ['an id in quotes', { id: `${member.id}"` }],
  ['an id that is none', { id: 'ed25519:*' }],
  ['a key of another length', { userKey: new Uint8Array(31), hostKey: new Uint8Array(31) }],
]

for (const [what, change] of HOSTILE) {
  test(`the lists reject a member that has ${what}`, () => {
    const hostile = { ...overlay, ...change }
    assert.throws(() => authorizedKeys([overlay, hostile], RELAY), /read back/)
    assert.throws(() => knownHosts([overlay, hostile], 4665), /read back/)
  })
}

test('a relay path that would break out of the option is rejected', () => {
  assert.throws(() => authorizedKeys([overlay], '/bin/sh -c "id"'), /read back/)
  assert.throws(() => authorizedKeys([overlay], '/a b'), /read back/)
})

test('the lists of a large cluster are generated quickly', () => {
  const many = Array.from({ length: 1000 }, (_, at) => ({
    ...overlay,
    addresses: [`fd00::${(at + 1).toString(16)}`],
  }))
  const before = process.cpuUsage()
  authorizedKeys(many, RELAY)
  knownHosts(many, 4665)
  // Measure CPU time, because the machine may be busy.
  assert.ok(process.cpuUsage(before).user < 500_000)
})

test.run()
