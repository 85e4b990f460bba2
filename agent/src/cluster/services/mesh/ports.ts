// Decides which ports of this node the LAN may reach. tasks/wireguard/firewall.nft.j2 enforces the
// result, and `doctor` compares it with the sockets that listen.
import { UIDS, type User } from '../../config/users.ts'
import { type PortRange, parsePorts, type ServiceSpec } from '../service-keys.ts'

export interface PortPolicy {
  /** Declared for the LAN. `by` is a role, or the variable lan_ports. */
  readonly lan: readonly (PortRange & { readonly by: string })[]
  /** Closed outside the mesh. */
  readonly mesh: readonly PortRange[]
  /** The first and last of the uids whose ports answer members only. Empty: no such rule. */
  readonly uids: readonly (readonly [number, number])[]
  /** Interfaces that count as part of the cluster. */
  readonly inside: readonly string[]
  /** Invalid settings. They are ignored, because a typing error must not stop the mesh. */
  readonly mistakes: readonly string[]
}

export const BY_OPERATOR = 'lan_ports'

/** The mesh, the pod networks, and the default bridges of containers and VMs on the node itself. */
const INSIDE = ['lo', 'cos0', 'cni0', 'flannel.1', 'kube-vxlan', 'docker0', 'podman0', 'virbr0']
const MAX_ENTRIES = 256

const parseInterface = (text: string): string | undefined => /^\w[\w.-]{0,14}$/.exec(text)?.[0]

/** `roles`: those that run on this node. */
export function portPolicy(
  vars: Readonly<Record<string, unknown>>,
  roles: readonly { readonly role: string; readonly service?: ServiceSpec }[],
  users: readonly Pick<User, 'uid'>[],
): PortPolicy {
  const mistakes: string[] = []
  const listed = <T>(name: string, parse: (text: string) => T | undefined, like: string): T[] => {
    const entries = [vars[name] ?? []].flat()
    const valid = entries.slice(0, MAX_ENTRIES).flatMap((each) => {
      const value = parse(typeof each === 'string' ? each : JSON.stringify(each))
      return value === undefined ? [] : [value]
    })
    if (valid.length < entries.length)
      mistakes.push(`${name} takes a list of up to ${MAX_ENTRIES} entries such as ${like}`)
    return valid
  }
  const opened = listed(BY_OPERATOR, parsePorts, '8080/tcp or 60000-61000/udp')
  const trusted = listed('inside_interfaces', parseInterface, 'br-1a2b3c')
  const userPorts = vars['user_ports'] ?? 'members'
  if (userPorts !== 'lan' && userPorts !== 'members')
    mistakes.push('user_ports takes members or lan')
  return {
    lan: [
      ...opened.map((each) => ({ ...each, by: BY_OPERATOR })),
      ...roles.flatMap(({ role, service }) =>
        (service?.lanPorts ?? []).map((each) => ({ ...each, by: role })),
      ),
    ],
    mesh: roles.flatMap(({ service }) => service?.meshPorts ?? []),
    uids: userPorts === 'lan' ? [] : uidRanges(users),
    inside: [...new Set([...INSIDE, ...trusted])],
    mistakes,
  }
}

/** The whole range of generated uids, so that an ordinary new user does not change the firewall. */
function uidRanges(users: readonly Pick<User, 'uid'>[]): [number, number][] {
  const last = UIDS.first + UIDS.count - 1
  const others = users.filter(({ uid }) => uid < UIDS.first || uid > last)
  return [[UIDS.first, last], ...others.map(({ uid }): [number, number] => [uid, uid])]
}
