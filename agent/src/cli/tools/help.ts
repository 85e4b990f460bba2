// cluster-os help: the commands by job, or one command with its actions, flags and examples.
import { join } from 'node:path'
import type { CommandSpec } from '../../cluster/services/service-keys.ts'
import { installationFolder } from '../common/installed-program.ts'
import { ACTIONS, ALIASES, DAILY, EXAMPLES, FOR_USERS, GROUPS, INTERNAL } from './help-topics.ts'

export interface HelpRow {
  /** Of a role's command. */
  readonly spec?: CommandSpec
  readonly name: string
  /** `config [action] [...words]`. */
  readonly rawName: string
  readonly description: string
  readonly options: readonly { readonly rawName: string; readonly description: string }[]
}

const USAGE = 'Usage: cluster-os COMMAND [FLAGS]\n'
const MORE = 'The actions, flags and examples of a command: cluster-os help COMMAND\n'

const FIRST_STEPS = [
  ['cluster-os setup', 'make a cluster of your machines'],
  ['cluster-os status', 'see the cluster'],
  ['cluster-os deploy roles/motd', 'run a role on it'],
] as const

function section(title: string, rows: readonly (readonly [string, string])[], least = 0): string {
  const width = Math.max(least, ...rows.map(([left]) => left.length))
  const lines = rows.map(([left, right]) => `  ${left.padEnd(width)}  ${right}`.trimEnd())
  return rows.length === 0 ? '' : `\n${title}:\n${lines.join('\n')}\n`
}

export function userOverview(): string {
  return [
    USAGE,
    section('Commands', FOR_USERS),
    '\nJobs have commands of their own: sbatch, srun, squeue and scancel.\n',
    MORE,
    'The commands for operators and for playbooks: cluster-os help --all\n',
  ].join('')
}

export function overview(commands: readonly HelpRow[], isAll: boolean): string {
  const shown = commands.filter(({ name }) => !INTERNAL.includes(name) && !(name in ALIASES))
  const grouped = Object.values(GROUPS).flat()
  const other = shown.map(({ name }) => name).filter((name) => !grouped.includes(name))
  const width = Math.max(...shown.map(({ name }) => name.length))
  const listed = isAll ? GROUPS : DAILY
  const groups = Object.entries({ ...listed, Other: other }).map(([title, names]) => {
    const rows = names.flatMap((name) => shown.filter((command) => command.name === name))
    return section(
      title,
      rows.map((row) => [row.name, describe(row)]),
      width,
    )
  })
  return [
    USAGE,
    section('First steps', FIRST_STEPS),
    ...groups,
    '\nFrom outside the cluster, name a member once with --via HOST; join does that for you.\n',
    MORE,
    isAll ? '' : 'All commands: cluster-os help --all\n',
    `The shipped playbooks are in ${join(installationFolder(), 'playbooks')}\n`,
  ].join('')
}

function describe({ name, description }: HelpRow): string {
  const [alias] = Object.entries(ALIASES).find(([, command]) => command === name) ?? []
  return alias === undefined ? description : `${description} (alias: ${alias})`
}

export function commandHelp(command: HelpRow): string {
  const topic = ALIASES[command.name] ?? command.name
  const flags = command.options.map(({ rawName, description }) => [rawName, description] as const)
  const examples = (command.spec?.examples ?? EXAMPLES[topic] ?? []).map(
    (words) => [`cluster-os ${command.name} ${words}`, ''] as const,
  )
  return [
    `${command.description}\n\nUsage: cluster-os ${command.rawName} [FLAGS]\n`,
    section('Actions', command.spec?.actions ?? Object.entries(ACTIONS[topic] ?? {})),
    section('Examples', examples),
    section('Options', [...flags, ['-h, --help', 'show this help']]),
  ].join('')
}
