// Goal: every member has an IPv4 address of its own in the overlay, and keeps it. Method: made-up
// members with claims, some older than this node and some newer.
import assert from 'node:assert/strict'
import type { Gossip } from '../../../../agent/src/cluster/gossip/core.ts'
import { meshIpv4 } from '../../../../agent/src/cluster/identity/mesh-address.ts'
import type { TrustStore } from '../../../../agent/src/cluster/identity/trust/trust-store.ts'
import { claimIpv4 } from '../../../../agent/src/cluster/services/mesh/address-claim.ts'
import { suite } from '../../../harness.ts'

const test = suite('cluster/services/mesh/address-claim')

const NETWORK = { clusterId: new Uint8Array(32).fill(1), ipv4: 77 }
const idOf = (digit: string): string => `ed25519:${digit.repeat(64)}`
const SELF = idOf('5')
const FIRST = meshIpv4(NETWORK, SELF, 0)
const SECOND = meshIpv4(NETWORK, SELF, 1)

interface Other {
  readonly id: string
  readonly claims: string
  /** When it was accepted; this node was at 100. */
  readonly since: number
}

const receipt = (date: number) => ({ kind: 'receipt', body: { date } })

function claimed(own: string | undefined, ...others: readonly Other[]): string {
  const all = [{ id: SELF, claims: own, since: 100 }, ...others]
  const members = all.map(({ id, claims }) => ({
    id,
    isSelf: id === SELF,
    agreed: 'good',
    record: { body: { nodeId: id, status: 'here', overlayIpv4: claims } },
  }))
  const gossip = { record: members[0]?.record, memberTable: { all: () => members } }
  const trustStore = {
    standing: () => 'admitted',
    statementsOf: (id: string) =>
      all.filter((one) => one.id === id).map((one) => receipt(one.since)),
  }
  return claimIpv4(own, gossip as unknown as Gossip, trustStore as unknown as TrustStore, NETWORK)
}

test('a node claims a hash of its id, and goes on with what it has', () => {
  assert.match(FIRST, /^10\.77\.\d+\.\d+$/)
  assert.equal(claimed(undefined), FIRST)
  assert.equal(claimed('10.77.1.2'), '10.77.1.2')
})

test('an address of another network is none', () => {
  assert.equal(claimed('10.78.1.2'), FIRST)
})

test('the older member keeps an address that two claim', () => {
  const claims = '10.77.1.2'
  assert.equal(claimed(claims, { id: idOf('6'), claims, since: 99 }), FIRST)
  assert.equal(claimed(claims, { id: idOf('4'), claims, since: 101 }), claims)
})

test('of two that are equally old the lower id keeps it', () => {
  const claims = '10.77.1.2'
  assert.equal(claimed(claims, { id: idOf('4'), claims, since: 100 }), FIRST)
  assert.equal(claimed(claims, { id: idOf('6'), claims, since: 100 }), claims)
})

test('the next address follows where an older member has the first', () => {
  assert.equal(claimed(undefined, { id: idOf('6'), claims: FIRST, since: 1 }), SECOND)
})

test.run()
