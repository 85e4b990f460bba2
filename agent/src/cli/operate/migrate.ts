// The step of `cluster-os upgrade` that comes before any node gets the package.
import { askOnce } from '../../cluster/client/control-client.ts'
import type { ConfigView } from '../../cluster/config/active-config.ts'
import { type Desired, parseDesired, withServices } from '../../cluster/config/document.ts'
import { migrated } from '../../cluster/config/migration.ts'
import { SERVICE_FACTS } from '../../cluster/services/builtin-roles.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeLine } from '../../engine/output/escape.ts'
import { type ConfigFlags, differenceTo } from '../config/config-apply.ts'
import { changeConfig } from '../config/config-edit.ts'

const loadNotice = (
  role: string,
  name: string,
): Promise<{ upgradeNotice(desired: Desired): string[] }> =>
  import(`../../../../tasks/${role}/commands/${name}.ts`)

/** What the services that are on want the operator to know. */
export async function upgradeNotices(text: string, services: readonly string[]): Promise<string[]> {
  const desired = withServices(parseDesired(text, 'the configuration'), services)
  const notices = SERVICE_FACTS.map(async ({ role, upgrade_notice: module }) => {
    const { isOff, bundle } = desired.roles.get(role) ?? { isOff: true }
    if (module === undefined || isOff || bundle !== undefined) return []
    return (await loadNotice(role, module)).upgradeNotice(desired)
  })
  return (await Promise.all(notices)).flat()
}

/** Signs the configuration that the new release needs, if it differs. `--check` only shows it. */
export async function migrateConfig(flags: ConfigFlags, context: CommandContext): Promise<void> {
  const view = await askOnce<ConfigView>({ ask: 'config' }, flags, context)
  const active = view.documents.at(-1)
  for (const line of await upgradeNotices(active?.text ?? '', view.services ?? [])) {
    context.write(`${escapeLine(line)}\n`)
  }
  const document = migrated(active?.text ?? '', view.services ?? [])
  if (document === (active?.text ?? '')) return
  const name = 'the upgrade'
  context.write('a default has changed, so the configuration names what this cluster uses:\n')
  if (flags.check === true) context.write(differenceTo(active, document, name, context))
  else
    await changeConfig(
      { document, name, isEarlier: true },
      view,
      { ...flags, wait: false },
      context,
    )
}
