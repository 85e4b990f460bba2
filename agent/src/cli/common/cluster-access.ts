// Connects the engine to the cluster: `-i cluster` and `--operator`. Both load their code only when
// a run uses them.
import type { CommandContext } from '../../engine/api/context.ts'

export function withClusterAccess(context: CommandContext): CommandContext {
  return {
    ...context,
    readMembers: async (draft) =>
      (await import('../../cluster/client/control-client.ts')).membersReader({}, context)(draft),
    operatorLogin: async (flags, inventory) =>
      (await import('./operator-login.ts')).waysByGate(flags, context, inventory),
  }
}
