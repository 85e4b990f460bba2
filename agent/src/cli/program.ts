// The command line: which commands there are, and how their words are read. cac parses; values are
// kept from it as texts, because it makes numbers of what looks like one. Not here: the flags
// (cli/common/options.ts) and what commands do (commands/).

import { type CAC, cac } from 'cac'
import type { CommandContext } from '../engine/api/context.ts'
import type { RunFlags } from '../engine/api/run.ts'
import type { Flags } from '../engine/api/run-flags.ts'
import { escapeLine } from '../engine/output/escape.ts'
import { asLimitError, ClusterError } from '../shared/errors.ts'
import { fileKind } from '../shared/sys/files.ts'
import { nearest } from '../shared/value/did-you-mean.ts'
import { withWarnings } from '../shared/warnings.ts'
import { addAgentRows, addOperatorRows } from './cluster-commands.ts'
import { respelt } from './common/ansible-flags.ts'
import { withClusterAccess } from './common/cluster-access.ts'
import { OPTIONS, type Option } from './common/options.ts'
import { withSettings } from './common/settings.ts'
import type { CommandRow } from './completion/completion.ts'
import { addOperateRows } from './operate-commands.ts'
import { runVia, withViaOptions } from './remote/via.ts'
import type { ApplyFlags } from './run/apply.ts'
import type { ExecFlags } from './run/exec.ts'
import type { PlanFlags } from './run/plan.ts'
import type { ResumeFlags } from './run/resume.ts'
import type { ExplainFlags } from './tools/explain.ts'
import type { InventoryFlags } from './tools/inventory.ts'
import type { LintFlags } from './tools/lint.ts'
import type { VaultFlags } from './tools/vault.ts'
import { versionCommand, versionText } from './tools/version.ts'

/** Kept before a value so that cac takes it neither for a number nor for a flag. */
const GUARD = '\u0000'

type Values = Record<string, unknown>
type Action = (words: readonly string[], flags: Values) => number | Promise<number>

/** Reads the words of a command line and answers the exit code. */
export async function runCli(argv: readonly string[], base: CommandContext): Promise<number> {
  const context = withClusterAccess(base)
  const cli = cac('cluster-os')
  let chosen: (() => number | Promise<number>) | undefined
  const add: Add = (usage, about, options, action) => {
    const command = cli.command(usage, about)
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
      const call = { command: command.name, words, flags: flagsOf<Flags>(flags), argv }
      chosen = () => runVia(call, context, () => action(words, flags))
    })
  }
  addCommands(add, context)
  addOperateRows(add, flagsOf<Flags>, context)
  addAgentRows(add, flagsOf, context)
  addOperatorRows(add, flagsOf, context)
  addAuthoring(add, context, () => cli.commands)
  add('help [command]', 'List the commands, or explain one', [], ([name]) =>
    help(name, cli, context),
  )
  cli.version(versionText())
  const words = normalise(argv, cli)
  if (words.includes('--help') || words.includes('-h')) {
    return help(words[0]?.startsWith('-') ? undefined : words[0], cli, context)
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

async function help(name: string | undefined, cli: CAC, context: CommandContext): Promise<number> {
  const command = cli.commands.find((each) => each.name === name)
  if (name !== undefined && command === undefined) throw unknownCommand(name, cli)
  const { commandHelp, overview } = await import('./tools/help.ts')
  context.write(command === undefined ? overview(cli.commands) : commandHelp(command))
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

type Add = (usage: string, about: string, options: readonly Option[], action: Action) => void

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
    'Print the JSON schema of playbooks or tasks, for editors',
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

/** What was typed, and where nothing was, what the settings say. */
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
  'eraseDisk',
  'to',
  'channel',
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

/** `-f5` becomes `-f 5`, `-vvv` three flags, and values are guarded from becoming numbers. */
function normalise(argv: readonly string[], cli: CAC): string[] {
  const valued = new Set<string>()
  for (const { options } of commandsMeant(argv[0], cli)) {
    for (const { rawName } of options) {
      if (!rawName.includes('<')) continue
      for (const name of rawName.replace(/<.*/, '').split(',')) valued.add(name.trim())
    }
  }
  const known = flagsKnown(argv[0], cli)
  const words: string[] = []
  for (let index = 0; index < argv.length; index += 1) {
    const word = respelt(argv[index] as string, known)
    if (word === undefined) continue
    if (word === '--') return [...words, ...argv.slice(index).map(guard)]
    const long = /^(--[^=]+)=([\s\S]*)$/.exec(word)
    const short = /^(-[A-Za-z])([\s\S]+)$/.exec(word)
    if (long !== null && valued.has(long[1] as string)) {
      words.push(long[1] as string, guard(long[2] as string))
    } else if (valued.has(word)) {
      const value = argv[(index += 1)]
      if (value === undefined) {
        throw new ClusterError('USAGE', `${word} needs a value`, { hint: 'see: cluster-os --help' })
      }
      words.push(word, guard(value))
    } else if (short !== null && valued.has(short[1] as string)) {
      words.push(short[1] as string, guard(short[2] as string))
    } else if (short !== null && !word.startsWith('--')) {
      for (const letter of word.slice(1)) words.push(`-${letter}`)
    } else if (word.startsWith('--') && !known.has(word)) {
      throw unknownFlag(word, known)
    } else if (/^--(?!no-)/.test(word)) {
      // cac knows a switch by its camel-case name only; `--syntax-check site.yml` would lose the file.
      words.push(word.replaceAll(/(?<=\w)-(\w)/g, (_, letter: string) => letter.toUpperCase()))
    } else {
      words.push(/^-(?!\d)/.test(word) || words.length === 0 ? word : guard(word))
    }
  }
  return words
}

/** The command of this name, or all when there is none. */
function commandsMeant(command: string | undefined, cli: CAC): CAC['commands'] {
  const named = cli.commands.filter(({ name }) => name === command)
  return named.length > 0 ? named : cli.commands
}

/** Flags of the command, or of all when it is not known. */
function flagsKnown(command: string | undefined, cli: CAC): ReadonlySet<string> {
  const names = new Set(['--help', '--version'])
  for (const { options } of commandsMeant(command, cli)) {
    for (const { rawName } of options) {
      for (const [flag] of rawName.matchAll(/(?<![\w-])-[A-Za-z]\b|--[a-z][a-z0-9-]*/g))
        names.add(flag)
    }
  }
  return names
}

function unknownFlag(word: string, known: ReadonlySet<string>): ClusterError {
  const bare = word.replace(/=.*/s, '')
  const close = nearest(bare, known)
  return new ClusterError('USAGE', `there is no flag ${bare}`, {
    hint: close === undefined ? 'see: cluster-os COMMAND --help' : `did you mean ${close}?`,
  })
}

function guard(value: string): string {
  return `${GUARD}${value}`
}

function unguarded(value: unknown): unknown {
  if (typeof value === 'string') return value.replace(GUARD, '')
  if (Array.isArray(value)) return value.map(unguarded)
  if (typeof value !== 'object' || value === null) return value
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, unguarded(item)]))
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
