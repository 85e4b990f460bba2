// cluster-os config settings: lists the settings of roles with their values, defaults and help.
import { type AskFlags, askIfThere } from '../../cluster/client/control-client.ts'
import type { ConfigView } from '../../cluster/config/active-config.ts'
import type { Desired } from '../../cluster/config/document.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeJson, escapeLine } from '../../engine/output/escape.ts'
import { type Settings, SPECS_FILE } from '../../engine/settings/declaration.ts'
import { defaultOf, formOf, valueText } from '../../engine/settings/describe.ts'
import { ClusterError } from '../../shared/errors.ts'
import { nearest } from '../../shared/value/did-you-mean.ts'
import { warn } from '../../shared/warnings.ts'
import { activeDesired, loadCatalog } from './load.ts'

/** Without `role`: those of all roles that are on. */
export async function listSettings(
  role: string | undefined,
  flags: AskFlags & { readonly json?: boolean },
  context: CommandContext,
): Promise<number> {
  const view = await askIfThere<ConfigView>({ ask: 'config' }, flags, context)
  if (view === undefined) warn('no agent answers, so only the defaults are shown')
  const desired = activeDesired(view)
  const isListed = (name: string): boolean =>
    role === undefined
      ? view === undefined || desired.roles.get(name)?.isOff === false
      : name === role
  const catalog = await loadCatalog(desired, ({ name }) => isListed(name), flags, context)
  if (role !== undefined && !catalog.has(role)) {
    const close = nearest(role, catalog.keys())
    throw new ClusterError('USAGE', `there is no role ${role}`, {
      hint: close ? `did you mean ${close}?` : `one of ${[...catalog.keys()].join(', ')}`,
    })
  }
  const rows = [...catalog].flatMap(([name, { settings = {} }]) =>
    isListed(name) ? rowsOf(name, settings, desired) : [],
  )
  if (flags.json === true) context.write(`${escapeJson(JSON.stringify(rows, null, 2))}\n`)
  else if (rows.length === 0)
    context.write(`no settings found; a role declares them in ${SPECS_FILE}\n`)
  else context.write([...new Set(rows.map(rowText))].join('\n'))
  return 0
}

const plain = (markdown: string): string => markdown.replaceAll(/`|\*\*/g, '')

/** `key` is where the value is set, or else where it belongs. */
function rowsOf(role: string, settings: Settings, { vars, roles }: Desired) {
  const own = roles.get(role)?.vars ?? {}
  const listed = Object.entries(settings).filter(([, { context }]) => context.set_by === undefined)
  return listed.map(([name, setting]) => {
    const isShared = Object.hasOwn(vars, name) || setting.context.read_by !== undefined
    const isTopLevel = isShared && !Object.hasOwn(own, name)
    return {
      role,
      name,
      key: isTopLevel ? `vars.${name}` : `roles.${role}.vars.${name}`,
      value: (isTopLevel ? vars : own)[name],
      type: setting.type,
      unit: setting.context.unit,
      takes: formOf(setting),
      default: setting.default,
      defaultText: plain(defaultOf(setting)),
      help: plain(setting.description ?? ''),
    }
  })
}

function rowText({
  key,
  value,
  help,
  takes,
  defaultText,
}: ReturnType<typeof rowsOf>[number]): string {
  const title = value === undefined ? `${key} (not set)` : `${key} = ${valueText(value)}`
  const lines = [title, help, `takes: ${takes}`, `default: ${defaultText}`].filter(Boolean)
  return `${lines.map((line) => escapeLine(line)).join('\n    ')}\n`
}
