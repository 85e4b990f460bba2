// Connects the engine to the cluster: `-i cluster` and `--operator`. Both load their code only when
// a run uses them.
import type { CommandContext } from './context.ts'

export function withClusterAccess(context: CommandContext): CommandContext {
  return {
    ...context,
    readMembers: async (draft) => (await import('./asking.ts')).membersReader({}, context)(draft),
    operatorLogin: async (flags, inventory) =>
      (await import('./logins.ts')).waysByGate(flags, context, inventory),
  }
}
