// `--via`: runs a command with a member as its contact. Most commands run here and ask through it;
// those that inspect the member's own machine run there.
import { withContact } from '../../cluster/client/contact.ts'
import type { CommandSpec } from '../../cluster/services/service-keys.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeText } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import type { Option } from '../common/option.ts'
import type { ViaFlags } from './find-contact.ts'
import type { SshContact } from './ssh-contact.ts'

const VIA: readonly Option[] = [
  ['--via <host>', 'work through this member by SSH, [USER@]HOST[:PORT]; it is remembered'],
  ['--via-options <args>', 'with --via: options of ssh, such as "-i KEY -J JUMP"'],
  ['--cluster <name>', 'the cluster to use, if ~/.cluster-os has several'],
]

/** Commands that never involve a cluster, or only this machine, or only through other commands. */
const LOCAL =
  /^(?:agent|act|coordinate|key|executor|version|help|vault|lint|doc|schema|complete|completion|setup|usb|first-boot|banner|hook)$/
/** Commands that run on the member. */
const THERE = /^(?:selftest|doctor|id|leave|reload|sleep|bundle list)(?: |$)/
/** Commands about one machine: a remembered contact could be any. */
const NAMED_ONLY = ['id', 'leave', 'reload', 'sleep']

/** The options of a command, with those of remote operation. */
export function withViaOptions(command: string, options: readonly Option[]): readonly Option[] {
  if (LOCAL.test(command)) return options
  return [...options, ...VIA.filter(([flags]) => !options.some(([own]) => own === flags))]
}

export interface Invocation {
  readonly command: string
  /** The words that are neither flags nor their values. */
  readonly words: readonly string[]
  readonly flags: ViaFlags
  /** All that was typed. */
  readonly argv: readonly string[]
  /** Of a role's command. A program is about one machine, and runs there. */
  readonly spec?: Pick<CommandSpec, 'bundled'> | undefined
}

/** Returns the exit code. */
export async function runVia(
  { command, words, flags, argv, spec }: Invocation,
  context: CommandContext,
  run: () => number | Promise<number>,
): Promise<number> {
  if (flags.viaOptions !== undefined && flags.via === undefined) {
    throw new ClusterError('USAGE', '--via-options needs --via', { hint: 'add --via HOST' })
  }
  const isNamedOnly = spec ? spec.bundled === undefined : NAMED_ONLY.includes(command)
  const isThere = spec ? spec.bundled !== 'operator' : THERE.test([command, ...words].join(' '))
  if (LOCAL.test(command) || (isNamedOnly && flags.via === undefined)) return run()
  let finding: Promise<SshContact | undefined> | undefined
  const find = (): Promise<SshContact | undefined> =>
    (finding ??= import('./find-contact.ts').then((each) => each.findContact(flags, context)))
  try {
    const contact = isThere ? await find() : undefined
    if (contact !== undefined) return await runThere(argv, contact, context)
    return await withContact(find, run)
  } finally {
    await finding?.then((contact) => contact?.close()).catch(() => undefined)
  }
}

export function withoutVia(argv: readonly string[]): string[] {
  const own = /^--(?:via|via-options|cluster)$/
  return argv.filter(
    (word, at) => !own.test(word.replace(/=.*/s, '')) && !own.test(argv[at - 1] ?? ''),
  )
}

/** The flags of remote operation, for a command whose other flags only the member knows. */
export function viaFlagsIn(argv: readonly string[]): ViaFlags {
  const entries = argv.flatMap((word, at) => {
    const [, name, value = argv[at + 1]] =
      /^--(via|via-options|cluster)(?:=(.*))?$/s.exec(word) ?? []
    return name === undefined ? [] : [[name.replace('-o', 'O'), value] as const]
  })
  return Object.fromEntries(entries)
}

async function runThere(
  argv: readonly string[],
  contact: SshContact,
  { write, writeError, signal }: CommandContext,
): Promise<number> {
  const shell = await contact.shell()
  const code = await shell.show(['cluster-os', ...withoutVia(argv)], {
    write: (text) => write(escapeText(text)),
    writeError: (text) => writeError(escapeText(text)),
    signal,
  })
  if (code !== undefined || signal.aborted) return code ?? 130
  throw new ClusterError('UNREACHABLE', `${shell.name}: the connection was lost`, {
    hint: 'run the command again; another member is used if this one is down',
  })
}
