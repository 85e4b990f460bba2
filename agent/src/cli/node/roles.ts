// roles, role: show each role's coordinator, and hand a role over to another node.

import { currentContact } from '../../cluster/client/contact.ts'
import { type AskFlags, askOnce } from '../../cluster/client/control-client.ts'
import { VOTERS } from '../../cluster/election/reconfiguration.ts'
import { nameOf, type RolesView, type RoleView } from '../../cluster/node/role-view.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeLine } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import { table } from '../common/table.ts'
import { memberNamed } from './members.ts'

export interface RolesFlags extends AskFlags {
  readonly json?: boolean
}

export async function rolesCommand(flags: RolesFlags, context: CommandContext): Promise<number> {
  const view = await askOnce<RolesView>({ ask: 'roles' }, flags, context)
  if (flags.json === true) context.write(`${JSON.stringify(view, null, 2)}\n`)
  else {
    const head = ['ROLE', 'COORDINATOR', 'TERM', 'LEASE', 'SINCE', 'WHY', 'PAUSED UNTIL']
    const voters = view.voters.map((voter) => `${nameOf(voter)}${voter.isHere ? '' : ' (gone)'}`)
    context.write(`${table([head, ...view.roles.map(rowOf)])}\n`)
    context.write(`Voters: ${escapeLine(voters.join(', ') || 'none yet')}\n`)
  }
  return 0
}

/** One role, or all that the cluster runs; USAGE where it does not run that one. */
export async function rolesRun(
  role: string | undefined,
  flags: AskFlags,
  context: CommandContext,
): Promise<readonly RoleView[]> {
  const { roles } = await askOnce<RolesView>({ ask: 'roles' }, flags, context)
  const found = roles.filter((each) => each.role === (role ?? each.role) && each.role !== VOTERS)
  if (role === undefined || found.length > 0) return found
  throw new ClusterError('USAGE', `the cluster runs no role ${role}`, {
    hint: 'see: cluster-os roles',
  })
}

/** Why there was an election. */
const REASONS: Readonly<Record<string, string>> = {
  vacant: 'first election',
  lost: 'coordinator lost',
  resigned: 'coordinator resigned',
  moved: 'handed over',
  raised: 'stale term',
}

function rowOf(view: RoleView): string[] {
  const { role, coordinator, term, leaseMs, since, reason, pausedUntilMs } = view
  const paused = pausedUntilMs === undefined ? '-' : new Date(pausedUntilMs).toISOString()
  if (coordinator === undefined) return [role, 'nobody', '-', '-', '-', '-', paused]
  return [
    role,
    nameOf(coordinator),
    String(term),
    leaseMs === undefined ? '-' : `${(Math.max(0, leaseMs) / 1000).toFixed(1)} s`,
    since === undefined ? '-' : new Date(since * 1000).toISOString(),
    REASONS[reason ?? ''] ?? '-',
    paused,
  ]
}

/** `role NAME move NODE`, where the coordinator is, and `role NAME refresh`. */
export async function roleCommand(
  [role, action, node]: readonly string[],
  flags: RolesFlags,
  context: CommandContext,
): Promise<number> {
  if (role !== undefined && action === 'refresh') {
    await askOnce({ ask: 'refresh', role }, flags, context)
    return 0
  }
  if (role === undefined || action !== 'move' || node === undefined) {
    throw new ClusterError('USAGE', 'role takes a name, "move" and a node', {
      hint: 'cluster-os role voters move node2; list the roles: cluster-os roles',
    })
  }
  const { id } = await memberNamed(node, flags, context)
  const { roles } = await askOnce<RolesView>({ ask: 'roles' }, flags, context)
  const holder = roles.find((each) => each.role === role)?.coordinator
  if (holder !== undefined) await (await currentContact())?.choose((each) => each === holder.id)
  await askOnce({ ask: 'move', role, to: id }, flags, context)
  context.write(`${role} moves to ${node} as soon as its coordinator is idle\n`)
  return 0
}
