// This folder has the command line's uses of the roles' declared settings. This file loads the
// declarations for a configuration: built-in ones from the installation, a site's from its bundles.
import type { AskFlags } from '../../cluster/client/control-client.ts'
import type { ConfigView } from '../../cluster/config/active-config.ts'
import {
  type Desired,
  type DesiredRole,
  parseDesired,
  withServices,
} from '../../cluster/config/document.ts'
import {
  builtInCatalog,
  type Catalog,
  type RoleSettings,
  settingsOfBundle,
} from '../../cluster/role-settings/catalog.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { ClusterError } from '../../shared/errors.ts'
import { warn } from '../../shared/warnings.ts'
import { fetchBundle } from '../common/bundle-fetch.ts'
import { installationFolder } from '../common/installed-program.ts'

const FETCH_LIMIT_MS = 5000
const UNKNOWN: RoleSettings = { mayRead: () => true }

/** With the services and defaults that the cluster was created with. */
export const activeDesired = (view: ConfigView | undefined): Desired =>
  withServices(
    parseDesired(view?.documents.at(-1)?.text ?? '', 'the configuration'),
    view?.services ?? [],
  )

/** `isNeeded` selects the site's roles whose bundles are fetched. The others accept anything. */
export async function loadCatalog(
  { roles }: Desired,
  isNeeded: (role: DesiredRole) => boolean,
  flags: AskFlags,
  context: CommandContext,
): Promise<Catalog> {
  const catalog = builtInCatalog(installationFolder())
  for (const role of roles.values()) {
    if (role.bundle === undefined) continue
    catalog.set(role.name, isNeeded(role) ? await ofSiteRole(role, flags, context) : UNKNOWN)
  }
  return catalog
}

/** A bundle that is missing or has a broken declaration must not block a change. */
async function ofSiteRole(
  role: DesiredRole,
  flags: AskFlags,
  context: CommandContext,
): Promise<RoleSettings> {
  const bundle = await fetchBundle(role.bundle, flags, context, FETCH_LIMIT_MS).catch(
    () => undefined,
  )
  try {
    return bundle === undefined ? UNKNOWN : settingsOfBundle(bundle)
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error
    warn(`the settings of ${role.name} are not checked: ${error.message}`, error.where)
    return UNKNOWN
  }
}
