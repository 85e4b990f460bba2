// The flags that several commands have in common, read into options. They are spelt as Ansible
// spells them.

import { delimiter, join, resolve } from 'node:path'
import { ClusterError, type Position } from '../../shared/errors.ts'
import { homeFolder } from '../../shared/sys/env.ts'
import { readText } from '../../shared/sys/files.ts'
import type { Value } from '../../shared/value/value.ts'
import { warn } from '../../shared/warnings.ts'
import { parseYaml } from '../../shared/yaml/parse.ts'
import { type Inventory, loadInventory } from '../inventory/inventory.ts'
import { parseKeyValues } from '../playbook/key-value-args.ts'
import { findKeyword } from '../playbook/keywords.ts'
import type { Placed } from '../playbook/model.ts'
import { type SourceOptions, variablesOf } from '../playbook/sources.ts'
import type { RunOptions } from '../run/options.ts'
import type { ConnectionDefaults } from '../run/targets/connection-settings.ts'
import { Keyring } from '../vault/keyring.ts'
import { readPasswords } from '../vault/passwords.ts'
import type { CommandContext } from './context.ts'

/** What the command line gave, each a text or a list of texts. */
export interface Flags {
  readonly inventory?: readonly string[]
  readonly limit?: string
  readonly extraVars?: readonly string[]
  readonly tags?: readonly string[]
  readonly skipTags?: readonly string[]
  readonly forks?: string
  readonly check?: boolean
  readonly diff?: boolean
  readonly verbosity: number
  readonly forceHandlers?: boolean
  readonly connection?: string
  readonly user?: string
  readonly privateKey?: string
  readonly sshCommonArgs?: string
  readonly become?: boolean
  readonly becomeUser?: string
  readonly becomeMethod?: string
  readonly askBecomePass?: boolean
  readonly askPass?: boolean
  readonly timeout?: string
  readonly taskTimeout?: string
  readonly rolesPath?: string
  readonly output?: string
  readonly vaultId?: readonly string[]
  readonly vaultPasswordFile?: readonly string[]
  readonly askVaultPass?: boolean
  /** Of lint. */
  readonly skipRule?: string | readonly string[]
  readonly enableRule?: string | readonly string[]
  /** From settings alone: NAME.retry is written, and where. */
  readonly retryFiles?: boolean
  readonly retryFolder?: string
  readonly waitLease?: string
  /** Of a caller with a host lock of its own: where root keeps it. */
  readonly leaseFolder?: string
  /** False with --no-lease. */
  readonly lease?: boolean
  /** From settings alone. */
  readonly sshArgs?: string
  readonly hostKeyChecking?: string
  readonly gathering?: string
  readonly managed?: string
  readonly remotePort?: string
  readonly anyErrorsFatal?: boolean
  readonly strategy?: string
  readonly noLog?: boolean
  readonly shell?: string
  readonly privateRoleVars?: boolean
  readonly errorOnMissingHandler?: string
  readonly patternMismatch?: string
  readonly collectionsPath?: string
  readonly defaultModule?: string
  readonly becomeExe?: string
  readonly becomeFlags?: string
  readonly sshExtraArgs?: string
  /** Refuse at load what this engine lacks, even where no host would reach it. */
  readonly strict?: boolean
  /** The file of settings, Ansible's before ours. */
  readonly configFile?: string
  /** Members are reached by their gates, by the key of an operator. */
  readonly operator?: boolean
  /** Whose: a folder in ~/.cluster-os. */
  readonly cluster?: string
  readonly runProbes?: boolean
  readonly probe?: readonly string[]
}

/** The values of --output for commands that report a run. */
export const OUTPUTS = ['text', 'json', 'jsonl', 'junit'] as const

const FORKS_DEFAULT = 20

/**
 * The passwords of vaults, read once; nothing is asked for unless the flags say so. With `isShown`
 * what comes out of them may be printed.
 */
export async function keyringOf(
  flags: Flags,
  context: CommandContext,
  isShown = false,
): Promise<Keyring> {
  const sources = {
    ids: flags.vaultId ?? [],
    files: flags.vaultPasswordFile ?? [],
    isAsked: flags.askVaultPass === true,
  }
  const passwords = await readPasswords(sources, context.askSecret)
  return isShown
    ? new Keyring(passwords)
    : new Keyring(passwords, (text) => context.secrets.add(text))
}

export async function inventoryOf(
  flags: Flags,
  context: CommandContext,
  keyring: Keyring,
): Promise<Inventory> {
  return loadInventory([...inventorySources(flags)], keyring, context.readMembers)
}

/** Without any there is still the machine itself, as localhost. */
export function inventorySources(flags: Flags): readonly string[] {
  return flags.inventory ?? []
}

/** Everything about a run but what it reports to. */
export async function runOptions(
  flags: Flags,
  context: CommandContext,
  inventory: Inventory,
  keyring: Keyring,
): Promise<Omit<RunOptions, 'report'>> {
  return {
    inventory,
    inventorySources: absoluteSources(flags),
    limit: flags.limit,
    forks: wholeNumber('--forks', flags.forks) ?? FORKS_DEFAULT,
    isCheck: flags.check === true,
    isDiff: flags.diff === true,
    tags: splitList(flags.tags),
    skipTags: splitList(flags.skipTags),
    extraVars: extraVarsOf(flags.extraVars ?? [], keyring),
    rolesPath: rolesPathOf(flags),
    connection: await connectionOf(flags, context),
    wayTo: flags.operator === true ? await context.operatorLogin?.(flags, inventory) : undefined,
    verbosity: flags.verbosity,
    isForcingHandlers: flags.forceHandlers === true,
    isMissingHandlerIgnored: isNo(flags.errorOnMissingHandler),
    patternMismatch: patternMismatchOf(flags),
    taskLimitMs: taskLimitOf(flags),
    signal: context.signal,
    ask: context.ask,
    reloadInventory: () => inventoryOf(flags, context, keyring),
    managed: flags.managed,
    configFile: flags.configFile,
    probes:
      flags.runProbes === true || flags.probe !== undefined
        ? { names: flags.probe ?? [] }
        : undefined,
  }
}

function patternMismatchOf({ patternMismatch: word }: Flags): RunOptions['patternMismatch'] {
  if (word === undefined || word === 'error' || word === 'warning' || word === 'ignore') return word
  throw new ClusterError('SETTINGS', `host_pattern_mismatch cannot be ${JSON.stringify(word)}`, {
    hint: 'one of error, warning, ignore',
  })
}

/** None unless it is asked for, as in Ansible, where 0 is the word for it. */
function taskLimitOf({ taskTimeout }: Flags): number | undefined {
  if (taskTimeout === '0') return undefined
  const seconds = wholeNumber('--task-timeout', taskTimeout)
  return seconds === undefined ? undefined : seconds * 1000
}

/**
 * Where authors' files are found and how they are read. Unless a person started the run, loading is
 * strict and templates are confined to the playbook's folder.
 */
export function sourceOptionsOf(flags: Flags, keyring: Keyring, isByHand = false): SourceOptions {
  const gathering = flags.gathering ?? 'implicit'
  if (!['implicit', 'explicit', 'smart'].includes(gathering)) {
    throw new ClusterError('SETTINGS', `gathering cannot be ${JSON.stringify(gathering)}`, {
      hint: 'one of implicit, explicit, smart',
    })
  }
  return {
    extraVars: extraVarsOf(flags.extraVars ?? [], keyring),
    inventorySources: absoluteSources(flags),
    rolesPath: rolesPathOf(flags),
    isGatheringImplicit: gathering !== 'explicit',
    isLenient: isByHand && flags.strict !== true,
    isByHand,
    playDefaults: playDefaultsOf(flags),
    collectionsPath: flags.collectionsPath?.split(delimiter) ?? [
      join(homeFolder(), '.ansible/collections'),
      '/usr/share/ansible/collections',
    ],
    hasPrivateRoleVars: flags.privateRoleVars === true,
    keyring,
  }
}

/** On a member, as by hand, what this engine lacks fails only a task that is reached. */
export const memberSourceOptions = (
  keyring: Keyring,
  flags: Flags = { verbosity: 0 },
): SourceOptions => ({
  ...sourceOptionsOf(flags, keyring),
  isLenient: true,
})

/** Settings that are the defaults of play keywords. */
function playDefaultsOf(flags: Flags): Map<string, Placed> {
  const at = { file: flags.configFile ?? 'settings', line: 1, column: 1 }
  const strategy = flags.strategy?.replace(/^(?:ansible\.builtin\.|mitogen_)/, '')
  const isKnown =
    strategy === undefined || findKeyword('strategy', 'play')?.choices?.includes(strategy)
  if (isKnown !== true)
    warn(`the strategy ${strategy} of the settings is not supported; using linear`)
  const given: Record<string, Value | undefined> = {
    any_errors_fatal: flags.anyErrorsFatal,
    strategy: isKnown === true ? strategy : undefined,
    no_log: flags.noLog,
    port: wholeNumber('remote_port', flags.remotePort),
    become_exe: flags.becomeExe,
    become_flags: flags.becomeFlags,
    module_defaults:
      flags.shell === undefined
        ? undefined
        : new Map([['shell', new Map([['executable', flags.shell]])]]),
  }
  return new Map(
    Object.entries(given).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, { value, at }] as const],
    ),
  )
}

function rolesPathOf(flags: Flags): string[] {
  const given = flags.rolesPath
  if (given !== undefined) return given.split(delimiter).map((path) => resolve(path))
  return [join(homeFolder(), '.ansible/roles'), '/usr/share/ansible/roles', '/etc/ansible/roles']
}

async function connectionOf(flags: Flags, context: CommandContext): Promise<ConnectionDefaults> {
  const password = flags.askPass === true ? await context.askSecret('SSH password: ') : undefined
  const becomePassword =
    flags.askBecomePass === true ? await context.askSecret('BECOME password: ') : undefined
  const seconds = wholeNumber('--timeout', flags.timeout)
  return {
    connection: flags.connection,
    // Whom a gate lets in where nobody else is named.
    user: flags.user ?? (flags.operator === true ? 'root' : undefined),
    privateKey: flags.privateKey,
    sshArgs: flags.sshArgs,
    sshCommonArgs: flags.sshCommonArgs,
    sshExtraArgs: flags.sshExtraArgs,
    become: flags.become === true,
    becomeUser: flags.becomeUser,
    becomeMethod: flags.becomeMethod,
    becomePassword,
    password,
    connectLimitMs: seconds === undefined ? undefined : seconds * 1000,
    isHostKeyChecked: !isNo(flags.hostKeyChecking),
  }
}

function isNo(setting: string | undefined): boolean {
  return /^(?:false|no|off|0|f|n)$/i.test(setting ?? '')
}

export function wholeNumber(name: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined
  if (/^[1-9]\d*$/.test(text)) return Number(text)
  throw new ClusterError(
    'USAGE',
    `${name} takes a whole number above 0, not ${JSON.stringify(text)}`,
    {
      hint: `for instance ${name} 10`,
    },
  )
}

/** `a,b` given once or several times. */
function splitList(given: readonly string[] | undefined): string[] {
  return (given ?? []).flatMap((text) => text.split(',')).filter((word) => word !== '')
}

/** -e: `key=value` words, JSON or YAML in the argument, or `@file`. Later ones win. */
export function extraVarsOf(given: readonly string[], keyring: Keyring): Map<string, Placed> {
  const vars = new Map<string, Placed>()
  for (const [index, text] of given.entries()) {
    const origin = `-e #${index + 1}`
    for (const [name, placed] of extraVarsIn(text, origin, keyring)) vars.set(name, placed)
  }
  return vars
}

function extraVarsIn(text: string, origin: string, keyring: Keyring): ReadonlyMap<string, Placed> {
  const at: Position = { file: origin, line: 1, column: 1 }
  if (text.startsWith('@')) {
    const file = resolve(text.slice(1))
    return variablesOf(firstNode(readText(file), file, keyring))
  }
  if (/^\s*[[{]/.test(text)) return variablesOf(firstNode(text, origin))
  return parseKeyValues(text, at).named
}

function firstNode(text: string, file: string, keyring?: Keyring) {
  const [node] = parseYaml(text, file, keyring, 'warn')
  if (node === undefined) throw new Error('parseYaml gives a document for any text')
  return node
}

function absoluteSources(flags: Flags): string[] {
  return inventorySources(flags).map((source) => (source.includes(',') ? source : resolve(source)))
}
