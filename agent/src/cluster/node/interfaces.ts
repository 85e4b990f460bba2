// Selects the addresses to advertise and the interfaces for beacons. Interfaces of containers,
// tunnels and the mesh itself are excluded, because peers cannot use their addresses.

import type { InterfaceAddress } from '../../shared/net/interfaces.ts'
import type { Link } from '../gossip/state/types.ts'
import { type Address, makeAddress } from '../protocol/encoding/address.ts'

/** Our link-local multicast group. "c05" stands for "cos". */
export const GROUP = 'ff02::c05'

/** Interfaces of bridges, containers, tunnels and VPNs, by the names that their programs give. */
const NOT_OURS = new RegExp(
  '^(?:lo|cos\\d|docker[\\d_]|br-(?:[0-9a-f]+|int|tun)$|veth|cni|flannel|cali|vxlan\\.calico|' +
    'cilium|kube-|nodelocaldns|weave|podman|lxc|lxdbr|incusbr|virbr|vnet|vmnet|vboxnet|' +
    'mpqemubr|wg[\\d_-]|wt\\d|tailscale|zt|tun|tap|l4tbr|idrac)',
)

/** The networks of pods. As endpoints they would put the mesh inside itself. */
const PODS_AND_SERVICES = /^10\.4[23]\./

/** Guesses from its name whether an interface connects to other machines. */
export const isOurs = (interfaceName: string): boolean => !NOT_OURS.test(interfaceName)

export interface Links {
  /** The addresses for the record, in order of preference: IPv4, global IPv6, link-local IPv6. */
  readonly addresses: readonly Address[]
  readonly links: readonly Link[]
}

export interface LinkChoice {
  readonly port: number
  /** Only these interfaces, when any are named. */
  readonly interfaces: readonly string[]
  /** External addresses at which peers reach us, such as a forwarded port. */
  readonly advertise: readonly Address[]
}

/** Like `linksOf`, but if `address` is set, uses only that address, on any interface. */
export function linksBy(
  { address, ...choice }: LinkChoice & { readonly address: string | undefined },
  found: readonly InterfaceAddress[],
): Links {
  if (address === undefined) return linksOf(found, choice)
  const chosen = found.filter(({ host }) => host === address)
  return linksOf(chosen, { ...choice, interfaces: chosen.map((one) => one.interfaceName) })
}

export function linksOf(found: readonly InterfaceAddress[], choice: LinkChoice): Links {
  const { port, interfaces, advertise } = choice
  const named = found.filter(({ interfaceName, isInternal }) =>
    interfaces.length > 0
      ? interfaces.includes(interfaceName)
      : !isInternal && isOurs(interfaceName),
  )
  // A machine whose only network has such addresses is on a LAN that uses them.
  const hasLan = named.some(({ family, host }) => family === 4 && !PODS_AND_SERVICES.test(host))
  const isLeftOut = (host: string): boolean =>
    hasLan && interfaces.length === 0 && PODS_AND_SERVICES.test(host)
  const used = named.filter(({ host }) => !isLeftOut(host))
  const addresses = used
    .toSorted((a, b) => rank(a) - rank(b))
    .flatMap(({ host }) => makeAddress(host, port) ?? [])
  const names = [...new Set(used.map(({ interfaceName }) => interfaceName))]
  const links = names.map((name) => {
    const own = used.filter(({ interfaceName }) => interfaceName === name)
    return { name, beacons: own.flatMap((address) => beaconOf(address, port)).filter(isFirst) }
  })
  return { addresses: [...advertise, ...addresses], links }
}

function rank({ family, host }: InterfaceAddress): number {
  if (family === 4) return 0
  return isLinkLocal(host) ? 2 : 1
}

export function isLinkLocal(host: string): boolean {
  return /^fe[89ab]/i.test(host)
}

/** The beacon's destination: the broadcast address for IPv4, or the multicast group for IPv6. */
function beaconOf({ family, host, prefix }: InterfaceAddress, port: number): Address[] {
  if (family === 6) return [{ family: 6, host: GROUP, port }]
  // A /31 or /32 has no broadcast address.
  if (prefix > 30) return []
  const bits = host.split('.').reduce((sum, part) => sum * 256 + Number(part), 0)
  const last = (bits | (2 ** (32 - prefix) - 1)) >>> 0
  const parts = [24, 16, 8, 0].map((by) => (last >>> by) & 0xff)
  return [{ family: 4, host: parts.join('.'), port }]
}

function isFirst({ host }: Address, index: number, all: readonly Address[]): boolean {
  return all.findIndex((other) => other.host === host) === index
}
