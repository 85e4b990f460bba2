// Recovering a backup into a cluster with other keys.
import {
  ADMINS,
  type Cluster,
  type CommandContext,
  clusterNames,
  type Desired,
  isLive,
  LIVE,
  lineOf,
  migrated,
  openValue,
  operatorFolder,
  parseDesired,
  sealValue,
  withEntries,
  withSetting,
} from '../../../agent/src/cli/service-api.ts'

/** Those that this operator has keys of. Borrowed PCs get no permanent cluster's files. */
export const origins = (own: Cluster, context: CommandContext): Cluster[] =>
  clusterNames(context)
    .map((cluster) => operatorFolder({ cluster }, context).cluster())
    .filter(({ services }) => isLive(services) || !isLive(own.services))

type Keys = Pick<Cluster, 'discoverySecret' | 'services'>

/**
 * The saved configuration for the cluster `to`, which keeps its own end time. Another cluster
 * cannot verify the bundles of `from`, so their roles are left out.
 */
export function carriedOver(
  saved: string,
  active: Desired,
  from: Keys,
  to: Keys,
): { text: string; leftOut: string[] } {
  const { roles } = parseDesired(saved, 'the saved configuration')
  const own = active.roles.get(LIVE.role)
  let text = migrated(saved, from.services ?? [])
  if (own !== undefined || roles.has(LIVE.role)) {
    text = withSetting(text, ['roles', LIVE.role], own && JSON.stringify({ vars: own.vars }))
  }
  if (Buffer.compare(from.discoverySecret, to.discoverySecret) === 0) return { text, leftOut: [] }
  const leftOut = [...roles.values()].filter(({ bundle }) => bundle).map(({ name }) => name)
  for (const name of leftOut) text = withSetting(text, ['roles', name], undefined)
  text = text.replaceAll(/sealed:1:[\w-]{38,}/g, (sealed) => {
    const value = openValue(sealed, from.discoverySecret)
    return value === undefined ? sealed : sealValue(value, to.discoverySecret)
  })
  return { text: withOperatorLogins(text, active), leftOut }
}

/** Another hash would reset the account, and so end the login in which the recovery runs. */
function withOperatorLogins(saved: string, active: Desired): string {
  if (active.operatorKey === undefined) return saved
  const { users = [] } = parseDesired(saved, 'the saved configuration')
  const entries = (active.users ?? [])
    .filter(({ groups }) => groups.includes(ADMINS))
    .map((own) => {
      const { password, invitation } = own
      const former = users.find(({ name }) => name === own.name) ?? own
      const groups = [...new Set([...former.groups, ...own.groups])]
      return [own.name, lineOf({ ...former, groups, password, invitation })] as const
    })
  return withEntries(saved, 'users', new Map(entries))
}
