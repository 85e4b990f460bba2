// The IPv6 address of a member in the cluster's own network: a hash of both, so that nobody has to
// give it out and nobody can claim another's; and the IPv4 addresses that it may claim. Not here:
// whose one is that two claim (cluster/gate/members.ts).

import { suite } from '../protocol/crypto/suite.ts'
import { makeAddress } from '../protocol/encoding/address.ts'
import { keyOf, type NodeId } from '../protocol/encoding/node-id.ts'

/** Of all members, a /64 with subnet 0 of a /48 as RFC 4193 has it: 16 hexadecimal digits. */
function networkDigits(clusterId: Uint8Array): string {
  const digest = suite.digest(Buffer.concat([Buffer.from('cluster-os/1 ula'), clusterId]))
  return `fd${Buffer.from(digest.subarray(0, 5)).toString('hex')}0000`
}

/** `fd12:3456:789a::/64`. */
export function meshNetwork(clusterId: Uint8Array): string {
  return `${written(`${networkDigits(clusterId)}${'0'.repeat(16)}`)}/64`
}

/** 64 bits of hash: another id with the same address takes 2^64 tries. */
export function meshIpv6(clusterId: Uint8Array, id: NodeId): string {
  const parts = [Buffer.from('cluster-os/1 address'), clusterId, keyOf(id)]
  const host = Buffer.from(suite.digest(Buffer.concat(parts)).subarray(0, 8)).toString('hex')
  return written(networkDigits(clusterId) + host)
}

/**
 * One of 65,534 addresses of the network, the first for place 0; others follow for whoever finds it
 * taken.
 */
export function meshIpv4(
  { clusterId, ipv4 }: { readonly clusterId: Uint8Array; readonly ipv4: number },
  id: NodeId,
  place: number,
): string {
  const parts = [Buffer.from(`cluster-os/1 ipv4 ${place}`), clusterId, keyOf(id)]
  const digest = Buffer.from(suite.digest(Buffer.concat(parts)))
  const host = 1 + (digest.readUInt32BE() % 65_534)
  return `10.${ipv4}.${host >>> 8}.${host & 255}`
}

/** One of those; the first and the last address of the network are nobody's. */
export function isMeshIpv4({ ipv4 }: { readonly ipv4: number }, address: string): boolean {
  const start = `10.${ipv4}.`
  return address.startsWith(start) && !['0.0', '255.255'].includes(address.slice(start.length))
}

function written(digits: string): string {
  return makeAddress(digits.replaceAll(/(.{4})(?=.)/g, '$1:'), 1)?.host ?? ''
}
