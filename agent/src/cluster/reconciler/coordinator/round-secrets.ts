// The secrets that a coordinator brings to the members in one round: the role's shared one, and the
// named ones, each for its own audience.
import { hostsOf, type Inventory } from '../../../engine/inventory/inventory.ts'
import { systemClock } from '../../../shared/sys/clock.ts'
import { nodeIn } from '../../client/gate-client.ts'
import type { Peers } from '../../gate/client.ts'
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import type { TokenView, Work } from '../assignment.ts'
import { NEVER_ROTATED, type RoleSecret } from '../role-secrets.ts'
import { chooseSharedSecret } from './shared-secret.ts'

export type NamedSecrets = Readonly<Record<string, RoleSecret>>

export interface RoundSecrets {
  readonly shared: RoleSecret | undefined
  readonly namedFor: (host: string) => NamedSecrets | undefined
}

interface Round {
  readonly work: Work
  readonly token: TokenView
  readonly inventory: Inventory
}

/** `hosts`: those that the playbook is for. Closes `peers` when it fails. */
export async function roundSecrets(
  { work, token, inventory }: Round,
  hosts: readonly string[],
  peers: Peers,
  signal: AbortSignal,
): Promise<RoundSecrets> {
  const agree = (among: readonly string[], without: string, name?: string): Promise<RoleSecret> => {
    const ask = async (node: NodeId): Promise<unknown> => {
      const question = { kind: 'secret', token, ...(name === undefined ? {} : { name }) }
      const { head, lane } = await peers.ask(node, question)
      lane.destroy()
      return head['secret']
    }
    const isAgreed = work.agreedSecrets?.includes(name ?? '') === true
    const machines = isAgreed ? [token.coordinator] : among.map((host) => nodeIn(inventory, host))
    return chooseSharedSecret({
      clock: systemClock,
      role: work.role,
      machines,
      without,
      ask,
      signal,
    })
  }
  const named = new Map<string, Record<string, RoleSecret>>()
  try {
    for (const [name, { group = 'all', rotate }] of Object.entries(work.service?.secrets ?? {})) {
      const inside = inventory.groups.has(group) ? hostsOf(inventory, group) : []
      const audience = hosts.filter((host) => inside.includes(host))
      const without = rotate === 'never' ? NEVER_ROTATED : (work.without ?? '')
      const secret = await agree(audience, without, name)
      for (const host of audience) named.set(host, { ...named.get(host), [name]: secret })
    }
    const shared = work.secrecy && (await agree(hosts, work.secrecy.without))
    return { shared, namedFor: (host) => named.get(host) }
  } catch (error) {
    peers.close()
    throw error
  }
}
