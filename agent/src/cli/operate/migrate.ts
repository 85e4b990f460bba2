// The step of `cluster-os upgrade` that comes before any node gets the package.
import { askOnce } from '../../cluster/client/control-client.ts'
import type { ConfigView } from '../../cluster/config/active-config.ts'
import { migrated } from '../../cluster/config/migration.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { type ConfigFlags, differenceTo } from '../config/config-apply.ts'
import { changeConfig } from '../config/config-edit.ts'

/** Signs the configuration that the new release needs, if it differs. `--check` only shows it. */
export async function migrateConfig(flags: ConfigFlags, context: CommandContext): Promise<void> {
  const view = await askOnce<ConfigView>({ ask: 'config' }, flags, context)
  const active = view.documents.at(-1)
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
