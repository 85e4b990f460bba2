// The text of docs/reference/role-settings.md.
import { CLUSTER_WIDE, readDeclarations } from '../../cluster/role-settings/catalog.ts'
import type { Setting } from '../../engine/settings/declaration.ts'
import { defaultOf, formOf } from '../../engine/settings/describe.ts'
import { installationFolder } from '../common/installed-program.ts'

const HEAD = `# Settings of the built-in roles

\`make docs\` writes this page from each role's \`meta/argument_specs.yml\`.

[Set one](../operate/configuration.md#changing-settings) as \`roles.ROLE.vars.NAME\`, or as \`vars.NAME\` if several
roles read it. \`cluster-os config settings\` shows the values of your cluster. Those that the inventory sets are for
[playbooks run by hand](playbooks/shipped.md).
`
const COLUMNS = '| setting | takes | default | meaning |\n|---|---|---|---|\n'

export function settingsPage(): string {
  const sections = [...readDeclarations(installationFolder())].map(([role, settings]) => {
    const rows = Object.entries(settings).map(([name, setting]) => row(role, name, setting))
    return `## ${role}\n\n${rows.length === 0 ? 'It has no settings.\n' : COLUMNS + rows.join('')}`
  })
  return [HEAD, ...sections].join('\n')
}

function row(role: string, name: string, setting: Setting): string {
  const { set_by: setter, read_by: readers } = setting.context
  const meaning = [
    setting.description,
    setter && `Set by ${setter}.`,
    readers && `${role === CLUSTER_WIDE ? 'Read' : 'Also read'} by \`${readers.join('`, `')}\`.`,
  ]
  const cells = [
    `\`${name}\``,
    formOf(setting),
    defaultOf(setting),
    meaning.filter(Boolean).join(' '),
  ]
  return `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |\n`
}
