// An upgrade switches nothing on. `status` suggests the built-in roles and the defaults that a new
// cluster would have, until the configuration names them.
import type { Status } from '../../cluster/agent/control/server.ts'
import { askOnce } from '../../cluster/client/control-client.ts'
import type { ConfigView } from '../../cluster/config/active-config.ts'
import { parseDesired } from '../../cluster/config/document.ts'
import { RELEASED } from '../../cluster/services/released.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import type { WaitFlags } from './services.ts'

export interface Offers {
  /** Built-in roles that the cluster could have, and has never switched on or off. */
  readonly availableRoles: readonly string[]
  readonly availableSettings: readonly string[]
}

const NOTHING: Offers = { availableRoles: [], availableSettings: [] }

const PURPOSES: Readonly<Record<string, string>> = RELEASED.purposes
const DEFAULTS = new Map(RELEASED.newDefaults.flatMap(({ vars }) => Object.entries<unknown>(vars)))

/** A setting that is named after the role of jobs is useless without it. */
const isUseful = (name: string, on: readonly string[]): boolean =>
  on.includes(name.startsWith(RELEASED.jobsRole) ? RELEASED.jobsRole : RELEASED.accountsRole)

export async function askOffers(
  { services = [] }: Status,
  flags: WaitFlags,
  context: CommandContext,
): Promise<Offers> {
  const on = services.filter(({ isOff }) => isOff !== true).map(({ role }) => role)
  const bases: string[] = [RELEASED.accountsRole, ...Object.values(RELEASED.addedLater)]
  if (!on.some((role) => bases.includes(role))) return NOTHING
  return offersOf(on, await askOnce<ConfigView>({ ask: 'config' }, flags, context))
}

/** `on`: the roles that are on. */
export function offersOf(
  on: readonly string[],
  view: { documents: readonly { text: string }[]; services?: readonly string[] },
): Offers {
  const absent = Object.entries(RELEASED.addedLater)
    .filter(([name, base]) => on.includes(base) && !on.includes(name))
    .map(([name]) => name)
  const settings = RELEASED.newDefaults
    .filter(({ marker }) => !view.services?.includes(marker))
    .flatMap(({ vars }) => Object.keys(vars))
    .filter((name) => isUseful(name, on))
  if (absent.length === 0 && settings.length === 0) return NOTHING
  try {
    const { roles, vars } = parseDesired(view.documents.at(-1)?.text ?? '', 'the configuration')
    const named = [vars, ...[...roles.values()].map((role) => role.vars)].flatMap(Object.keys)
    return {
      availableRoles: absent.filter((name) => !roles.has(name)),
      availableSettings: settings.filter((name) => !named.includes(name)),
    }
  } catch {
    // The cluster's version may know keys that this command does not.
    return NOTHING
  }
}

const howToSet = (name: string): string =>
  `${PURPOSES[name]}: cluster-os config set vars.${name} ${String(DEFAULTS.get(name))}`

export function suggestions({ availableRoles: roles, availableSettings }: Offers): string[] {
  const names = roles.join(', ').replace(/, (?=[^,]*$)/, ' and ')
  const enable = `this cluster can also have ${names}: cluster-os config enable ${roles.join(' ')}`
  return [...(roles.length > 0 ? [enable] : []), ...availableSettings.map(howToSet)]
}
