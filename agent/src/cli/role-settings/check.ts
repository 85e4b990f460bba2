// Checks the variables of a configuration: of a new one before it is signed, and of the active one
// for `doctor`.
import { isDeepStrictEqual } from 'node:util'
import type { Diagnosis } from '../../cluster/agent/control/doctor.ts'
import { defaultServices } from '../../cluster/bundles/builtin.ts'
import { type AskFlags, askOnce } from '../../cluster/client/control-client.ts'
import type { ConfigView } from '../../cluster/config/active-config.ts'
import {
  type Desired,
  type DesiredRole,
  parseDesired,
  withServices,
} from '../../cluster/config/document.ts'
import {
  checkSettings,
  doubtfulValues,
  type Finding,
  sideEffects,
} from '../../cluster/role-settings/check-config.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { ClusterError } from '../../shared/errors.ts'
import { warn } from '../../shared/warnings.ts'
import { activeDesired, loadCatalog } from './load.ts'

/** Throws DESIRED for a new wrong value. Warns of unknown names, unlikely values and side effects. */
export async function refuseWrongSettings(
  document: string,
  view: ConfigView,
  flags: AskFlags,
  context: CommandContext,
): Promise<void> {
  const desired = withServices(parseDesired(document, 'the document'), view.services ?? [])
  const { findings, warnings } = await introduced(desired, activeDesired(view), flags, context)
  const refused = findings.find(({ kind }) => kind === 'value')
  for (const finding of findings) if (finding !== refused) warn(finding.message)
  if (refused === undefined) {
    for (const warning of warnings) warn(warning)
    return
  }
  throw new ClusterError('DESIRED', refused.message, {
    hint: `nothing was changed; see: cluster-os config settings ${refused.role}`,
  })
}

/** Without the cluster, a new mistake cannot be told from a stored one, so none is refused. */
export async function warnOfSettings(document: string, context: CommandContext): Promise<void> {
  const desired = withServices(parseDesired(document, 'the document'), defaultServices())
  const catalog = await loadCatalog(desired, () => false, {}, context)
  for (const { message } of checkSettings(desired, catalog)) warn(message)
  for (const doubt of doubtfulValues(desired, catalog)) warn(doubt)
}

/** They are notes, because a role that fails on a value reports that itself. */
export async function settingNotes(flags: AskFlags, context: CommandContext): Promise<Diagnosis[]> {
  const view = await askOnce<ConfigView>({ ask: 'config' }, flags, context)
  const initial = activeDesired({ ...view, documents: [] })
  const { findings } = await introduced(activeDesired(view), initial, flags, context)
  return findings.map(({ key, role, message }) => ({
    what: message,
    mend: `see cluster-os config settings ${role}; to remove it: cluster-os config unset ${key}`,
    isNote: true,
  }))
}

async function introduced(
  desired: Desired,
  before: Desired,
  flags: AskFlags,
  context: CommandContext,
): Promise<{ findings: Finding[]; warnings: string[] }> {
  const isAffected = ({ name, vars }: DesiredRole): boolean =>
    !isDeepStrictEqual([desired.vars, vars], [before.vars, before.roles.get(name)?.vars ?? {}])
  const hasSameNames = isDeepStrictEqual(
    [desired.groups, desired.users],
    [before.groups, before.users],
  )
  if (hasSameNames && ![...desired.roles.values()].some(isAffected))
    return { findings: [], warnings: [] }
  const catalog = await loadCatalog(desired, isAffected, flags, context)
  return {
    findings: checkSettings(desired, catalog, before),
    warnings: [
      ...doubtfulValues(desired, catalog, before),
      ...sideEffects(desired, catalog, before),
    ],
  }
}
