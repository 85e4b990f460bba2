// The active configuration, and what the site's own roles in it offer to the command line.
import { type AskFlags, askOnce } from '../../cluster/client/control-client.ts'
import type { ConfigView } from '../../cluster/config/active-config.ts'
import { type Desired, parseDesired } from '../../cluster/config/document.ts'
import type { Work } from '../../cluster/reconciler/assignment.ts'
import type { ServiceSpec } from '../../cluster/services/service-keys.ts'
import type { CommandContext } from '../../engine/api/context.ts'

/** `site` has the roles that are on. The paths of their programs are absolute. */
export async function askSiteServices(
  flags: AskFlags,
  context: CommandContext,
): Promise<{ desired: Desired; site: Map<string, ServiceSpec> }> {
  const { documents } = await askOnce<ConfigView>({ ask: 'config' }, flags, context)
  const desired = parseDesired(documents.at(-1)?.text ?? '', 'the configuration')
  const site = new Map<string, ServiceSpec>()
  for (const { name: role, bundle, isOff } of desired.roles.values()) {
    if (isOff || bundle === undefined) continue
    // The agent refuses while it lacks the bundle, which `status` reports.
    const work = await askOnce<Work>({ ask: 'work', role }, flags, context).catch(() => undefined)
    if (work?.service !== undefined) site.set(role, work.service)
  }
  return { desired, site }
}
