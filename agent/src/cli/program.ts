// The command line: its commands, and how one is chosen and run.
import { type CAC, cac } from 'cac'
import type { CommandSpec } from '../cluster/services/service-keys.ts'
import type { CommandContext } from '../engine/api/context.ts'
import type { RunFlags } from '../engine/api/run.ts'
import type { Flags } from '../engine/api/run-flags.ts'
import { escapeLine } from '../engine/output/escape.ts'
import { asLimitError, ClusterError } from '../shared/errors.ts'
import { fileKind } from '../shared/sys/files.ts'
import { nearest } from '../shared/value/did-you-mean.ts'
import { withWarnings } from '../shared/warnings.ts'
import { addAgentRows, addOperatorRows } from './cluster-commands.ts'
import { GUARD, normalise, unguarded } from './common/arguments.ts'
import { withClusterAccess } from './common/cluster-access.ts'
import { OPTIONS, type Option } from './common/options.ts'
import { withSettings } from './common/settings.ts'
import type { CommandRow } from './completion/completion.ts'
import { addOperateRows } from './operate-commands.ts'
import { type Invocation, runVia, viaFlagsIn, withViaOptions } from './remote/via.ts'
import type { ApplyFlags } from './run/apply.ts'
import type { ExecFlags } from './run/exec.ts'
import type { PlanFlags } from './run/plan.ts'
import type { ResumeFlags } from './run/resume.ts'
import { SETUP_OPTIONS, type SetupFlags } from './setup/options.ts'
import type { ExplainFlags } from './tools/explain.ts'
import type { InventoryFlags } from './tools/inventory.ts'
import type { LintFlags } from './tools/lint.ts'
import type { VaultFlags } from './tools/vault.ts'
import { versionCommand, versionText } from './tools/version.ts'

type Values = Record<string, unknown>
type Action = (
  words: readonly string[],
  flags: Values,
  call: Invocation,
) => number | Promise<number>

/** Reads the words of a command line and answers the exit code. */
export async function runCli(argv: readonly string[], base: CommandContext): Promise<number> {
  const context = withClusterAccess(base)
  const cli = cac('cluster-os')
  let chosen: (() => number | Promise<number>) | undefined
  const add: Add = (usage, about, options, action, spec) => {
    const command = Object.assign(cli.command(usage, about), { spec })
    for (const [flags, description] of withViaOptions(command.name, options)) {
      command.option(flags, description)
    }
    // cac says "(default: true)" behind every flag that starts with --no.
    for (const { negated, config } of command.options) if (negated) delete config.default
    command.action((...given: unknown[]) => {
      const flags = unguarded(given.at(-1)) as Values
      const typed = given.slice(0, -1).flat()
      const words = typed
        .filter((word) => word !== undefined)
        .map((word) => String(unguarded(word)))
      const call = { command: command.name, words, flags: flagsOf<Flags>(flags), argv, spec }
      chosen = () => runVia(call, context, () => action(words, flags, call))
    })
  }
  addCommands(add, context)
  add('setup', 'Set up a cluster, guided by questions', SETUP_OPTIONS, async (_words, values) =>
    (await import('./setup/setup.ts')).setupCommand(flagsOf<SetupFlags>(values), context, runCli),
  )
  addOperateRows(add, flagsOf<Flags>, context)
  addAgentRows(add, flagsOf, context)
  addOperatorRows(add, flagsOf, context)
  addAuthoring(add, context, () => cli.commands)
  const all: Option = ['--all', 'list every command, not only the daily ones']
  add('help [command] [action]', 'List the commands, or explain one', [all], ([name], values) =>
    help(name, cli, context, values['all'] === true),
  )
  const isKnown = (name = ''): boolean => cli.commands.some((each) => each.name === name)
  await addRoleCommands(add, argv, isKnown, context)
  const [command = ''] = argv
  const flags = viaFlagsIn(argv)
  if (flags.via !== undefined && /^[a-z][a-z0-9-]*$/.test(command) && !isKnown(command)) {
    // It may be the command of a site's role, which only members know.
    return runVia({ command, words: [], flags, argv, spec: {} }, context, () => 1)
  }
  cli.version(versionText())
  const words = normalise(argv, cli)
  if (words.includes('--help') || words.includes('-h')) {
    const name = words[0]?.startsWith('-') ? undefined : words[0]
    return help(name, cli, context, words.includes('--all'))
  }
  try {
    cli.parse(['node', 'cluster-os', ...words], { run: true })
  } catch (error) {
    throw usageError(error)
  }
  if (chosen !== undefined) return runChosen(chosen, context)
  if (words.includes('--version')) return 0
  if (words[0] !== undefined) throw unknownCommand(words[0], cli)
  await help(undefined, cli, context)
  return 1
}

/** Reads the roles' commands only if the words need them. A name that is taken is left out. */
async function addRoleCommands(
  add: Add,
  argv: readonly string[],
  isKnown: (name?: string) => boolean,
  context: CommandContext,
): Promise<void> {
  // Completion gets bash's line, or the words after `--`. The last word is unfinished.
  const typed = argv[0] === 'complete' ? context.environment('COMP_LINE') : undefined
  const line = typed?.split(/ +/) ?? argv.slice(1)
  const wanted = argv[0] === 'complete' ? line.slice(1, -1)[0] : argv[argv[0] === 'help' ? 1 : 0]
  const isFound = (): boolean => wanted !== 'help' && isKnown(wanted)
  if (isFound() || wanted === '--version') return
  const { builtInCommands, siteCommands, runRoleCommand } = await import('./role-commands.ts')
  for (const find of [builtInCommands, siteCommands]) {
    for (const spec of isFound() ? [] : await find(context)) {
      const run: Action = (_words, _values, call) => runRoleCommand(spec, call, context)
      const usage = `${spec.name} ${spec.usage}`.trim()
      if (!isKnown(spec.name)) add(usage, spec.about, spec.options, run, spec)
    }
  }
}

async function help(
  name: string | undefined,
  cli: CAC,
  context: CommandContext,
  isAll = false,
): Promise<number> {
  const command = cli.commands.find((each) => each.name === name)
  if (name !== undefined && command === undefined) throw unknownCommand(name, cli)
  const { commandHelp, overview, userOverview } = await import('./tools/help.ts')
  if (command !== undefined) {
    context.write(commandHelp(command))
    return 0
  }
  const { isUserOnNode } = await import('./tools/help-reader.ts')
  context.write(!isAll && isUserOnNode(context) ? userOverview() : overview(cli.commands, isAll))
  return 0
}

/** A command's code is read when it is asked for: the start of the others is not slowed by it. */
const load = {
  run: () => import('../engine/api/run.ts'),
  runs: () => import('./history/runs.ts'),
  plan: () => import('./run/plan.ts'),
  apply: () => import('./run/apply.ts'),
  exec: () => import('./run/exec.ts'),
  facts: () => import('./run/facts.ts'),
  executor: () => import('./run/executor.ts'),
  inventory: () => import('./tools/inventory.ts'),
  lint: () => import('./tools/lint.ts'),
  explain: () => import('./tools/explain.ts'),
  schema: () => import('./tools/schema.ts'),
  completion: () => import('./completion/completion.ts'),
  resume: () => import('./run/resume.ts'),
  doc: () => import('./tools/doc.ts'),
  vault: () => import('./tools/vault.ts'),
}

type Add = (
  usage: string,
  about: string,
  options: readonly Option[],
  action: Action,
  spec?: CommandSpec,
) => void

/** What is done with whole playbooks. */
function addRuns(add: Add, context: CommandContext): void {
  add('run [...playbooks]', 'Run playbooks', OPTIONS.run, async (words, values) => {
    const flags = settled<RunFlags>(values, context)
    // As people say it who think of a round of a coordinator.
    if (words[0] === 'show' && words.length === 2 && fileKind('show') === undefined) {
      const json = flags.output !== undefined && flags.output !== 'text'
      return (await load.runs()).runsCommand(words[1], { json }, context)
    }
    return (await load.run()).runCommand(words, flags, context)
  })
  add(
    'plan [...playbooks]',
    'Predict a run, and save it as a plan',
    OPTIONS.plan,
    async (words, values) =>
      (await load.plan()).planCommand(words, settled<PlanFlags>(values, context), context),
  )
  add(
    'apply [plan]',
    'Apply a saved plan, unless it is stale',
    OPTIONS.apply,
    async (words, values) =>
      (await load.apply()).applyCommand(words[0], settled<ApplyFlags>(values, context), context),
  )
  add(
    'resume [run]',
    'Continue an interrupted run, or start a round of a role',
    OPTIONS.resume,
    async (words, values) =>
      (await load.resume()).resumeCommand(words[0], flagsOf<ResumeFlags>(values), context),
  )
}

function addCommands(add: Add, context: CommandContext): void {
  addRuns(add, context)
  add('exec [pattern]', 'Run one module on hosts', OPTIONS.exec, async (words, values) =>
    (await load.exec()).execCommand(words[0], settled<ExecFlags>(values, context), context),
  )
  add(
    'facts [pattern] [...names]',
    'Show the facts of hosts',
    OPTIONS.facts,
    async (words, values) =>
      (await load.facts()).factsCommand(words, settled<ExecFlags>(values, context), context),
  )
  add('inventory [group]', 'Show the inventory', OPTIONS.inventory, async (words, values) =>
    (await load.inventory()).inventoryCommand(
      words[0],
      settled<InventoryFlags>(values, context),
      context,
    ),
  )
  add(
    'vault [action] [...files]',
    'Encrypt, decrypt and edit files',
    OPTIONS.vault,
    async (words, values) =>
      (await load.vault()).vaultCommand(
        words[0],
        words.slice(1),
        settled<VaultFlags>(values, context),
        context,
      ),
  )
  const listen: Option = ['--listen', 'serve several controllers on the socket that systemd passes']
  add(
    'executor',
    'Run plays on this host for a controller (internal)',
    [listen],
    async (_words, values) =>
      (await load.executor()).executorCommand(
        { isListening: values['listen'] === true },
        process.argv[1] ?? '',
        context,
      ),
  )
  add('version', 'Print the version', OPTIONS.version, (_words, values) =>
    versionCommand({ digest: values['digest'] === true }, process.argv[1] ?? '', context),
  )
}

/** Commands for those who write playbooks, which need no host. */
function addAuthoring(
  add: Add,
  context: CommandContext,
  commands: () => readonly CommandRow[],
): void {
  add(
    'lint [...files]',
    'Check playbooks without connecting to hosts',
    OPTIONS.lint,
    async (words, values) =>
      (await load.lint()).lintCommand(words, settled<LintFlags>(values, context), context),
  )
  add(
    'explain [...words]',
    'Show where the value of a variable comes from',
    OPTIONS.explain,
    async (words, values) =>
      (await load.explain()).explainCommand(words, settled<ExplainFlags>(values, context), context),
  )
  add(
    'doc [name]',
    'Explain a module, an action or a keyword',
    OPTIONS.doc,
    async (words, values) =>
      (await load.doc()).docCommand(words[0], { list: values['list'] === true }, context),
  )
  add(
    'schema [kind]',
    'Print the JSON schema of playbooks, tasks or config, for editors',
    [],
    async (words) => (await load.schema()).schemaCommand(words[0], context),
  )
  add(
    'completion [shell]',
    'Print the completion script for bash, zsh or fish',
    [],
    async (words) => (await load.completion()).completionCommand(words[0], context),
  )
  add(
    'complete [...words]',
    'Print candidates for the completion scripts (internal)',
    [],
    async (words) => (await load.completion()).completeCommand(words, commands(), context),
  )
}

/** Runs a command with its warnings on standard error. */
async function runChosen(
  command: () => number | Promise<number>,
  context: CommandContext,
): Promise<number> {
  try {
    const report = (line: string): void => context.writeError(`warning: ${escapeLine(line)}\n`)
    return await withWarnings(report, command)
  } catch (error) {
    throw asLimitError(error)
  }
}

function settled<T extends Flags>(values: Values, context: CommandContext): T {
  return withSettings(flagsOf<T>(values), context)
}

const LISTS = [
  'inventory',
  'extraVars',
  'tags',
  'skipTags',
  'probe',
  'vaultId',
  'vaultPasswordFile',
  'skipRule',
  'enableRule',
  'hint',
  'package',
  'artifact',
  'env',
  'data',
  'eraseDisk',
  'to',
  'channel',
  'extra',
  'hours',
  'dependencyGroup',
]

/** cac gives one text, or a list when a flag was repeated; a single-valued flag takes the last. */
function flagsOf<T extends { verbosity: number }>(values: Values): T {
  const flags: Values = {}
  for (const [name, value] of Object.entries(values)) {
    if (name === '--' || name.length === 1) continue
    if (LISTS.includes(name)) flags[name] = Array.isArray(value) ? value : [value]
    else flags[name] = Array.isArray(value) && name !== 'verbose' ? value.at(-1) : value
  }
  const verbose = values['verbose']
  flags['verbosity'] = Array.isArray(verbose) ? verbose.length : verbose === true ? 1 : 0
  return flags as T
}

function usageError(error: unknown): unknown {
  if (!(error instanceof Error) || error.name !== 'CACError') return error
  const message = error.message.replaceAll(GUARD, '')
  return new ClusterError('USAGE', message[0]?.toLowerCase() + message.slice(1), {
    hint: 'see: cluster-os COMMAND --help',
    cause: error,
  })
}

function unknownCommand(word: string, cli: CAC): ClusterError {
  const bare = word.replace(GUARD, '')
  const close = nearest(
    bare,
    cli.commands.map(({ name }) => name),
  )
  return new ClusterError('USAGE', `there is no command ${bare}`, {
    hint: close === undefined ? commandHint(bare) : `did you mean ${close}?`,
  })
}

/** ansible-playbook begins with its playbook, and ansible with a pattern. */
function commandHint(word: string): string {
  if (/\.ya?ml$/.test(word)) return `to run a playbook: cluster-os run ${word}`
  const general = 'see: cluster-os --help'
  return word.startsWith('-') ? general : `${general}; to run a module: cluster-os exec ${word}`
}
