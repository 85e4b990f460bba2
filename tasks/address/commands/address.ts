// cluster-os address: how people reach the cluster, and what the site's IT desk has to do for that.
import {
  askMembers,
  ClusterError,
  type CommandContext,
  type ConfigFlags,
  escapeLine,
  isPresent,
  type MemberView,
  parseValues,
} from '../../../agent/src/cli/service-api.ts'

/** As many as a browser tries in reasonable time. */
const LISTED_NODES = 3

export interface Site {
  readonly name: string
  /** The spare address, or empty. */
  readonly address: string
  /** The addresses of the nodes that are up. */
  readonly nodes: readonly string[]
}

export function requestLines({ name, address, nodes }: Site): string[] {
  const listed = nodes.slice(0, LISTED_NODES)
  const isLocal = name.endsWith('.local')
  const ports = `Let our users reach ${address || 'these PCs'} on the TCP ports 443, 80 and ${address ? 22 : 222}.`
  if (address !== '') {
    const reserve = `Reserve ${address} for our cluster, outside the DHCP range. It moves between our PCs.`
    return [reserve, ...(isLocal ? [] : [`Add the DNS record: ${name}. A ${address}`]), ports]
  }
  if (isLocal) {
    return [
      `Please give our cluster a spare IPv4 address in the network of ${listed[0]}, outside the`,
      'DHCP range, and a DNS name for it. One of the two helps too.',
    ]
  }
  return [
    `Give the PCs at ${listed.join(', ')} fixed DHCP leases.`,
    ...listed.map((node) => `Add the DNS record: ${name}. A ${node}`),
    ports,
  ]
}

function published(members: readonly MemberView[], key: string, role?: string): unknown {
  return members
    .flatMap(({ details }) => Object.entries(details?.cluster?.roles ?? {}))
    .filter(([name]) => name === (role ?? name))
    .map(([, { values }]) => parseValues(values)?.[key])
    .find(Boolean)
}

export async function command(
  _words: readonly string[],
  flags: ConfigFlags,
  context: CommandContext,
): Promise<number> {
  const members = (await askMembers(flags, context)).filter(isPresent)
  const list = (key: string, role?: string): string[] =>
    [published(members, key, role) ?? []].flat().map(String)
  const [name] = list('names', 'address')
  if (name === undefined) {
    throw new ClusterError('HOST_STATE', 'the role address is off, or not ready', {
      hint: 'see cluster-os status; to switch it on: cluster-os config enable address',
    })
  }
  const [url, ...others] = list('urls')
  const [address = ''] = list('address', 'address')
  const request = requestLines({ name, address, nodes: list('nodes', 'address') })
  const isOptional = name.endsWith('.local') && address === ''
  const lines = [
    `name: ${name}`,
    ...(url ? [`hub: ${url}`] : []),
    ...others.map((other) => `hub, for a device that does not find the name: ${other}`),
    ...list('ssh', 'address').map((ssh) => `shell: ${ssh}`),
    '',
    isOptional
      ? "The name works in this network only. For more, send this to the site's IT desk:"
      : "Send this to the site's IT desk:",
    ...request.map((line) => `  ${line}`),
  ]
  context.write(lines.map((line) => `${escapeLine(line)}\n`).join(''))
  return 0
}
