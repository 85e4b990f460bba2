// Decides whose overview `cluster-os help` prints. Each command still checks its own caller.
import { GATE_FOLDER } from '../../cluster/gate/sshd-config.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { ownUid } from '../../shared/sys/durable-write.ts'
import { fileKind } from '../../shared/sys/files.ts'
import { clusterNames } from '../common/operator-keys.ts'

/**
 * True on a node, for an account that is not root and has no operator key. The gate's folder marks
 * a node: /run/cluster-os also appears on any host that a playbook has locked.
 */
export function isUserOnNode(
  context: CommandContext,
  uid = ownUid(),
  gateFolder = GATE_FOLDER,
): boolean {
  if (uid === 0 || fileKind(gateFolder) === undefined) return false
  try {
    return clusterNames(context).length === 0
  } catch {
    // Help must work without a readable home.
    return true
  }
}
