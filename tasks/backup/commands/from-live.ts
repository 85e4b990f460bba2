// Recovering the backup of a live cluster, into the next live cluster or into a permanent one.
import { clusterNames, operatorFolder } from '../../../agent/src/cli/common/operator-keys.ts'
import { withSetting } from '../../../agent/src/cli/config/config-edit.ts'
import { type Desired, parseDesired } from '../../../agent/src/cluster/config/document.ts'
import { openValue, sealValue } from '../../../agent/src/cluster/config/sealed.ts'
import type { Cluster } from '../../../agent/src/cluster/identity/files/cluster-file.ts'
import { isLive, RELEASED } from '../../../agent/src/cluster/services/released.ts'
import type { CommandContext } from '../../../agent/src/engine/api/context.ts'

const { role: LIVE } = RELEASED.live

/** Those that this operator has keys of. */
export const liveClusters = (context: CommandContext): Cluster[] =>
  clusterNames(context)
    .map((cluster) => operatorFolder({ cluster }, context).cluster())
    .filter(({ services }) => isLive(services))

type Secret = Pick<Cluster, 'discoverySecret'>

/**
 * The saved configuration for the cluster `to`, which keeps its own end time. Another cluster
 * cannot verify the bundles of `from`, so their roles are left out.
 */
export function carriedOver(
  saved: string,
  active: Desired,
  from: Secret,
  to: Secret,
): { text: string; leftOut: string[] } {
  const { roles } = parseDesired(saved, 'the saved configuration')
  const own = active.roles.get(LIVE)
  let text = saved
  if (own !== undefined || roles.has(LIVE)) {
    text = withSetting(text, ['roles', LIVE], own && JSON.stringify({ vars: own.vars }))
  }
  if (Buffer.compare(from.discoverySecret, to.discoverySecret) === 0) return { text, leftOut: [] }
  const leftOut = [...roles.values()].filter(({ bundle }) => bundle).map(({ name }) => name)
  for (const name of leftOut) text = withSetting(text, ['roles', name], undefined)
  text = text.replaceAll(/sealed:1:[\w-]{38,}/g, (sealed) => {
    const value = openValue(sealed, from.discoverySecret)
    return value === undefined ? sealed : sealValue(value, to.discoverySecret)
  })
  return { text, leftOut }
}
