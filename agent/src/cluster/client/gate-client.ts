// Connects root's programs on a member to other members' gates, using the keys and member lists
// that the local agent maintains.

import type { CommandContext } from '../../engine/api/context.ts'
import type { Inventory } from '../../engine/inventory/inventory.ts'
import { systemClock } from '../../shared/sys/clock.ts'
import type { ConfigView } from '../config/active-config.ts'
import { Peers } from '../gate/client.ts'
import { GATE_ACCOUNT, GATE_FOLDER } from '../gate/sshd-config.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import { contactFinder } from './contact.ts'
import { type AskFlags, askOnce } from './control-client.ts'

/** The node id of an inventory host. */
export function nodeIn(inventory: Inventory, host: string): NodeId {
  return inventory.hosts.get(host)?.vars.get('cluster_os_node')?.value as NodeId
}

/** The caller must close the result. `folder` is the agent's gate folder. */
export function peersOf(self: NodeId, folder = GATE_FOLDER): Peers {
  const find = contactFinder()
  const through = find && (async () => (await find())?.gate())
  return new Peers({ clock: systemClock, self, folder, account: GATE_ACCOUNT, through })
}

/** Like peersOf, but asks the agent for its id and gate folder. */
export async function peersHere(
  flags: AskFlags,
  context: CommandContext,
): Promise<{ readonly peers: Peers; readonly self: NodeId }> {
  const { gate } = await askOnce<ConfigView>({ ask: 'config' }, flags, context)
  return { peers: peersOf(gate.self, gate.folder), self: gate.self }
}
