// Mesh addresses. A member's IPv6 address is a hash of the cluster id and node id, so it needs no
// allocator and no other node can claim it. IPv4 addresses are candidates that may collide.

import { suite } from '../protocol/crypto/suite.ts'
import { makeAddress } from '../protocol/encoding/address.ts'
import { keyOf, type NodeId } from '../protocol/encoding/node-id.ts'

/** The mesh's /64 prefix in 16 hexadecimal digits: subnet 0 of a unique local /48 (RFC 4193). */
function networkDigits(clusterId: Uint8Array): string {
  const digest = suite.digest(Buffer.concat([Buffer.from('cluster-os/1 ula'), clusterId]))
  return `fd${Buffer.from(digest.subarray(0, 5)).toString('hex')}0000`
}

/** `fd12:3456:789a::/64`. */
export function meshNetwork(clusterId: Uint8Array): string {
  return `${written(`${networkDigits(clusterId)}${'0'.repeat(16)}`)}/64`
}

/** By cluster and node, because every view of the members needs all addresses. */
const IPV6_CACHE = new WeakMap<Uint8Array, Map<NodeId, string>>()

/** 64 bits of hash: another id with the same address takes 2^64 tries. */
export function meshIpv6(clusterId: Uint8Array, id: NodeId): string {
  const cache = IPV6_CACHE.get(clusterId) ?? new Map<NodeId, string>()
  const address = cache.get(id) ?? deriveIpv6(clusterId, id)
  IPV6_CACHE.set(clusterId, cache.set(id, address))
  return address
}

function deriveIpv6(clusterId: Uint8Array, id: NodeId): string {
  const parts = [Buffer.from('cluster-os/1 address'), clusterId, keyOf(id)]
  const host = Buffer.from(suite.digest(Buffer.concat(parts)).subarray(0, 8)).toString('hex')
  return written(networkDigits(clusterId) + host)
}

/** One of the network's 65,534 addresses. A node tries `place` 0, and the next on a collision. */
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

/** Whether the address is in the mesh, excluding the network and broadcast addresses. */
export function isMeshIpv4({ ipv4 }: { readonly ipv4: number }, address: string): boolean {
  const start = `10.${ipv4}.`
  return address.startsWith(start) && !['0.0', '255.255'].includes(address.slice(start.length))
}

function written(digits: string): string {
  return makeAddress(digits.replaceAll(/(.{4})(?=.)/g, '$1:'), 1)?.host ?? ''
}
