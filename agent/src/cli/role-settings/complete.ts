// Shell completion for `config`: roles, the keys of their settings, and the choices of a value.
import { askOnce } from '../../cluster/client/control-client.ts'
import type { ConfigView } from '../../cluster/config/active-config.ts'
import { operatorNames } from '../../cluster/role-settings/catalog.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { findSetting } from '../../engine/settings/declaration.ts'
import { valueText } from '../../engine/settings/describe.ts'
import { activeDesired, loadCatalog } from './load.ts'

/** The words are those after `config`. */
export async function configCandidates(
  [action = '', key, ...more]: readonly string[],
  begun: string,
  context: CommandContext,
): Promise<string[]> {
  if (!['set', 'unset', 'settings', 'enable'].includes(action)) return []
  const view = await askOnce<ConfigView>({ ask: 'config' }, {}, context).catch(() => undefined)
  const catalog = await loadCatalog(
    activeDesired(view),
    ({ name }) => `roles.${name}.`.startsWith((key ?? begun).split('.', 2).join('.')),
    {},
    context,
  )
  if (action === 'settings' || action === 'enable') return [...catalog.keys()]
  const keys = new Map(
    [...catalog].flatMap(([role, { settings }]) =>
      operatorNames(settings).flatMap((name) =>
        [`vars.${name}`, `roles.${role}.vars.${name}`].map(
          (each) => [each, findSetting(settings, name)] as const,
        ),
      ),
    ),
  )
  if (key === undefined) return [...keys.keys()]
  const setting = action === 'set' && more.length === 0 ? keys.get(key) : undefined
  return (setting?.type === 'bool' ? [true, false] : (setting?.choices ?? [])).map(valueText)
}
