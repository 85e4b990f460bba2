// The commands that roles add with `commands` in role.yml: docs/extend/hooks.md.
import { resolve } from 'node:path'
import { SHARED_FOLDER } from '../cluster/services/builtin-roles.ts'
import { providerOf } from '../cluster/services/providers.ts'
import type { CommandSpec } from '../cluster/services/service-keys.ts'
import type { CommandContext } from '../engine/api/context.ts'
import { ClusterError } from '../shared/errors.ts'
import { fileKind } from '../shared/sys/files.ts'
import { runOnTerminal } from '../shared/sys/process.ts'
import { loadBundled } from './common/bundled.ts'
import { SOCKET, WAITING, WHOSE } from './common/cluster-options.ts'
import { installationFolder } from './common/installed-program.ts'
import { actionOf, refuseStray } from './common/subcommands.ts'
import { type Invocation, withoutVia } from './remote/via.ts'

export type RoleCommand = CommandSpec & { readonly role: string }

/** Help and completion must not hang with the agent. */
const LOOKUP_MS = 3000

/** Defined by the build, so that the bundle parses no role.yml when it starts. */
declare const CLUSTER_OS_COMMANDS: RoleCommand[] | undefined

export async function builtInCommands(): Promise<RoleCommand[]> {
  if (typeof CLUSTER_OS_COMMANDS !== 'undefined') return CLUSTER_OS_COMMANDS
  const { readBuiltIn } = await import('../cluster/bundles/builtin.ts')
  return [...readBuiltIn(installationFolder())].flatMap(([role, installed]) =>
    (installed.role.service?.commands ?? []).map((spec) => {
      const waiting = spec.waits === true ? WAITING : []
      const signing = spec.bundled === 'operator' ? [...waiting, ...WHOSE, SOCKET] : []
      return { ...spec, role, options: [...spec.options, ...signing] }
    }),
  )
}

/** Only this machine's agent is asked: another machine must not name a program to run here. */
export async function siteCommands(context: CommandContext): Promise<RoleCommand[]> {
  if (!context.environment('CLUSTER_OS_SOCKET') && !fileKind(SHARED_FOLDER)) return []
  const { askSiteServices } = await import('./common/site-services.ts')
  const signal = AbortSignal.timeout(LOOKUP_MS)
  const found = await askSiteServices({}, { ...context, signal }).catch(() => undefined)
  return [...(found?.site ?? [])].flatMap(([role, { commands = [] }]) =>
    commands.filter(({ bundled }) => bundled === undefined).map((spec) => ({ ...spec, role })),
  )
}

export async function upgradeNotes(flags: object, context: CommandContext): Promise<string> {
  const { role, command } = providerOf('upgrade_notes')
  return (await (await loadBundled(role, command)).upgradeNotes?.(flags, context)) ?? ''
}

export async function runRoleCommand(
  { role, name, program, verbs, options }: RoleCommand,
  { words, flags, argv }: Invocation,
  context: CommandContext,
): Promise<number> {
  const title = verbs.length === 0 ? name : `${name} ${actionOf(name, words[0], verbs)}`
  for (const [flag, about] of options) {
    const only = about.split(': ')[0]?.split(', ') ?? []
    const key = flag.replace(/^--| .*/g, '').replace(/-./g, (dash) => dash.slice(1).toUpperCase())
    if (only.every((verb) => verbs.includes(verb))) refuseStray(title, { [key]: only }, flags)
  }
  if (program === undefined) return (await loadBundled(role, name)).command(words, flags, context)
  const path = resolve(SHARED_FOLDER, 'tasks', role, program)
  if (fileKind(path) !== 'file') {
    throw new ClusterError('USAGE', `${title} works on a node`, { hint: 'run it there as root' })
  }
  const typed = withoutVia(argv).slice(1)
  return (await runOnTerminal(['env', `CLUSTER_OS_ROLE=${role}`, path, ...typed])) ?? 1
}
