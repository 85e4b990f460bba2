// Goal: the gate admits only current members, and only from their own addresses. Method: stubs of
// gossip and the trust store, with one member changed per case.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { FIREWALL_TABLE, firewallRules } from '../../../agent/src/cluster/gate/firewall.ts'
import { gateMembers } from '../../../agent/src/cluster/gate/members.ts'
import type { Gossip } from '../../../agent/src/cluster/gossip/core.ts'
import type { Member } from '../../../agent/src/cluster/gossip/state/member-table.ts'
import { meshIpv6, meshNetwork } from '../../../agent/src/cluster/identity/mesh-address.ts'
import type {
  AdmissionStatus,
  TrustStore,
} from '../../../agent/src/cluster/identity/trust/trust-store.ts'
import type { RecordBody } from '../../../agent/src/cluster/protocol/record.ts'
import { suite } from '../../harness.ts'
import { memberAt } from './gates.ts'

const test = suite('cluster/gate/members')

const NETWORK = { clusterId: new Uint8Array(32).fill(1), ipv4: 77 }

interface Change {
  readonly body?: Partial<RecordBody>
  readonly standing?: Member['agreed']
  readonly admission?: AdmissionStatus
  /** When it was accepted; the others were at 100. */
  readonly since?: number
}

/** The addresses that member 3 allows for members 1 and 2, with `change` applied to 2. */
function addressesWith(change: Change): string[][] {
  const { body = {}, standing = 'good', admission = 'admitted', since = 100 } = change
  const members = [1, 2, 3].map((place) => {
    const { id, userKey, hostKey } = memberAt(place).member
    const own = { status: 'here', overlayIpv4: `10.77.0.${place}` }
    const keys = { sshUserKey: userKey, sshHostKey: hostKey }
    const record = { body: { ...own, ...keys, ...(place === 2 ? body : {}) } }
    return { id, isSelf: place === 3, agreed: place === 2 ? standing : 'good', record }
  })
  const second = members[1]?.id
  const gossip = { memberTable: { all: () => members } } as unknown as Gossip
  const trustStore = {
    standing: (id: string) => (id === second ? admission : 'admitted'),
    statementsOf: (id: string) => [
      { kind: 'receipt', body: { date: id === second ? since : 100 } },
    ],
  } as unknown as TrustStore
  const found = gateMembers(gossip, trustStore, NETWORK)
  return [1, 2].map((place) => {
    const { id } = memberAt(place).member
    const [six, ...four] = found.find((one) => one.id === id)?.addresses ?? []
    if (six !== undefined) assert.equal(six, meshIpv6(NETWORK.clusterId, id))
    return six === undefined ? ['nowhere'] : four
  })
}

const FIRST = ['10.77.0.1']

test('a member is let in from its two addresses', () => {
  assert.deepEqual(addressesWith({}), [FIRST, ['10.77.0.2']])
})

test('a dead member is let in, because this node may be the one cut off', () => {
  assert.deepEqual(addressesWith({ standing: 'dead' }), [FIRST, ['10.77.0.2']])
})

const OUT: readonly [string, Change][] = [
  ['who was revoked', { admission: 'revoked' }],
  ['who is quarantined', { standing: 'quarantined' }],
  ['who joined one too many', { admission: 'quarantined' }],
  ['who has left', { body: { status: 'left' } }],
  ['whose credentials no member has accepted', { admission: 'unjudged' }],
]

for (const [who, change] of OUT) {
  test(`nobody is let in ${who}`, () => {
    assert.deepEqual(addressesWith(change), [FIRST, ['nowhere']])
  })
  test(`nobody loses an IPv4 address to one ${who}`, () => {
    const body = { overlayIpv4: '10.77.0.1', ...change.body }
    assert.deepEqual(addressesWith({ ...change, body, since: 1 }), [FIRST, ['nowhere']])
  })
}

test('an IPv4 address that two members claim goes to the older one', () => {
  for (const overlayIpv4 of ['10.77.0.1', '10.77.0.3']) {
    assert.deepEqual(addressesWith({ body: { overlayIpv4 }, since: 101 }), [FIRST, []])
  }
  assert.deepEqual(addressesWith({ body: { overlayIpv4: '10.77.0.1' }, since: 99 }), [[], FIRST])
})

test('an IPv4 address outside the mesh is not allowed', () => {
  for (const overlayIpv4 of ['10.78.0.2', '192.168.1.1', '127.0.0.1']) {
    assert.deepEqual(addressesWith({ body: { overlayIpv4 } }), [FIRST, []])
  }
})

test('addresses follow from cluster and node, and all lie in one network', () => {
  const network = meshNetwork(NETWORK.clusterId)
  const { id } = memberAt(1).member
  const address = meshIpv6(NETWORK.clusterId, id)
  assert.match(network, /^fd[0-9a-f]{2}:[0-9a-f]{1,4}:[0-9a-f]{1,4}::\/64$/)
  assert.ok(address.startsWith(network.replace('::/64', ':0:')), `${address} ${network}`)
  assert.notEqual(meshIpv6(new Uint8Array(32), id), address)
})

test('the service removes the table that the agent has written, by its name', () => {
  const file = resolve(import.meta.dirname, '../../../agent/package/cluster-os-gate.service')
  assert.ok(readFileSync(file, 'utf8').includes(`nft delete table inet ${FIREWALL_TABLE}\n`))
  assert.match(firewallRules(NETWORK, 'cos0'), /ip saddr 10\.77\.0\.0\/16 counter drop/)
})

test.run()
