// An upgrade switches no role on. `status` suggests the built-in roles that a cluster lacks, until
// its configuration names them.
import type { Status } from '../../cluster/agent/control/server.ts'
import { askOnce } from '../../cluster/client/control-client.ts'
import type { ConfigView } from '../../cluster/config/active-config.ts'
import { parseDesired } from '../../cluster/config/document.ts'
import { RELEASED } from '../../cluster/services/released.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import type { WaitFlags } from './services.ts'

export async function askAvailableRoles(
  { services = [] }: Status,
  flags: WaitFlags,
  context: CommandContext,
): Promise<string[]> {
  const on = services.filter(({ isOff }) => isOff !== true).map(({ role }) => role)
  const absent = Object.entries(RELEASED.addedLater)
    .filter(([name, base]) => on.includes(base) && !on.includes(name))
    .map(([name]) => name)
  if (absent.length === 0) return []
  const { documents } = await askOnce<ConfigView>({ ask: 'config' }, flags, context)
  try {
    const { roles } = parseDesired(documents.at(-1)?.text ?? '', 'the configuration')
    return absent.filter((name) => !roles.has(name))
  } catch {
    // The cluster's version may know keys that this command does not.
    return []
  }
}

export const suggestion = (roles: readonly string[]): string =>
  `this cluster can also have ${roles.join(', ').replace(/, (?=[^,]*$)/, ' and ')}: cluster-os config enable ${roles.join(' ')}`
