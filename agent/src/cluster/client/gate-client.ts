// The way to members' gates for programs that root runs on a member: with the keys and lists that its
// agent keeps. Not here: what members are asked.

import type { CommandContext } from '../../engine/api/context.ts'
import type { Inventory } from '../../engine/inventory/inventory.ts'
import { systemClock } from '../../shared/sys/clock.ts'
import type { ConfigView } from '../config/active-config.ts'
import { Peers } from '../gate/client.ts'
import { GATE_ACCOUNT, GATE_FOLDER } from '../gate/sshd-config.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import { contactFinder } from './contact.ts'
import { type AskFlags, askOnce } from './control-client.ts'

/** Which member a host of the inventory is. */
export function nodeIn(inventory: Inventory, host: string): NodeId {
  return inventory.hosts.get(host)?.vars.get('cluster_os_node')?.value as NodeId
}

/** To be closed. `folder`: where the agent has its gate. */
export function peersOf(self: NodeId, folder = GATE_FOLDER): Peers {
  const find = contactFinder()
  const through = find && (async () => (await find())?.gate())
  return new Peers({ clock: systemClock, self, folder, account: GATE_ACCOUNT, through })
}

/** As the agent here says. */
export async function peersHere(
  flags: AskFlags,
  context: CommandContext,
): Promise<{ readonly peers: Peers; readonly self: NodeId }> {
  const { gate } = await askOnce<ConfigView>({ ask: 'config' }, flags, context)
  return { peers: peersOf(gate.self, gate.folder), self: gate.self }
}
