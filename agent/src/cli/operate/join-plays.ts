// Runs the plays of playbooks/join.yml with the engine, and reads what they report of each machine.
import { join } from 'node:path'
import type { CommandContext } from '../../engine/api/context.ts'
import { makeReport } from '../../engine/api/reporter.ts'
import {
  type Flags,
  inventoryOf,
  keyringOf,
  runOptions,
  sourceOptionsOf,
} from '../../engine/api/run-flags.ts'
import { matchPattern } from '../../engine/inventory/inventory.ts'
import { loadPlaybook } from '../../engine/playbook/load.ts'
import type { RunEvent } from '../../engine/run/events/events.ts'
import { runPlaybook } from '../../engine/run/playbook-run.ts'
import { ClusterError } from '../../shared/errors.ts'
import { writeAtomic } from '../../shared/sys/files.ts'
import { fromPlain, type Plain } from '../../shared/value/plain-json.ts'
import { str } from '../../shared/value/python.ts'
import type { Value } from '../../shared/value/value.ts'
import { installationFolder } from '../common/installed-program.ts'
import { type Login, parseLogin } from '../remote/logins.ts'
import { passwordsOf } from '../remote/ssh-contact.ts'

export interface Machine {
  /** In the inventory. */
  readonly name: string
  readonly login: Login
  /** `architecture`, `installed`, `address`, and `node` and `cluster` of `cluster-os id`. */
  readonly system: Readonly<Record<string, string>>
}

export interface Played {
  /** Those that came through the play. */
  readonly machines: readonly Machine[]
  readonly exitCode: number
}

export interface JoinPlays {
  /** Changes nothing, and shows only failures. */
  inspect(): Promise<Played>
  install(hosts: readonly string[], vars: Readonly<Record<string, Plain>>): Promise<Played>
}

/** With an inventory, `hosts` are patterns in it. `folder`: for temporary files. */
export async function joinPlays(
  hosts: readonly string[],
  given: Flags,
  folder: string,
  context: CommandContext,
): Promise<JoinPlays> {
  const flags =
    given.inventory === undefined ? { ...given, inventory: [inventoryFile(hosts, folder)] } : given
  const keyring = await keyringOf(flags, context)
  const inventory = await inventoryOf(flags, context, keyring)
  const patterns = given.inventory === undefined ? [] : hosts
  const chosen = matchPattern(inventory, patterns.join(',') || 'all', undefined)
  const limited = matchPattern(inventory, flags.limit ?? 'all', undefined)
  const names = chosen.filter((name) => limited.includes(name))
  if (names.length === 0) {
    throw new ClusterError('PATTERN', 'no host is selected', {
      hint: 'see: cluster-os inventory --graph -i INVENTORY',
    })
  }
  const options = await runOptions(flags, context, inventory, keyring)
  const file = join(installationFolder(), 'playbooks/join.yml')
  const playbook = loadPlaybook(file, sourceOptionsOf(flags, keyring, true))
  const play = async (index: number, on: readonly string[], vars: object): Promise<Played> => {
    const shown = makeReport('text', flags.verbosity, context, index === 0)
    const at = { file, line: 1, column: 1 }
    const own = Object.entries(vars).map(
      ([name, value]) => [name, { value: fromPlain(value), at }] as const,
    )
    const { stats, exitCode } = await runPlaybook(
      { ...playbook, plays: playbook.plays.slice(index, index + 1) },
      {
        ...options,
        isCheck: false,
        limit: on.join(','),
        extraVars: new Map([...options.extraVars, ...own]),
        report: (event) => (isShown(event, index) ? shown.report(event) : undefined),
      },
    ).finally(() => shown.stop())
    const reported = on.filter((name) => stats.has(name))
    return { machines: reported.map((name) => machineOf(name, stats.get(name), flags)), exitCode }
  }
  const { password: ssh, becomePassword: sudo } = options.connection
  Object.assign(passwordsOf(context), { ssh, sudo })
  return {
    inspect: () => play(0, names, {}),
    install: (on, vars) => play(1, on, vars),
  }
}

function isShown(event: RunEvent, play: number): boolean {
  if (event.kind === 'result' && ['failed', 'unreachable'].includes(event.status)) return true
  return play > 0 && event.kind !== 'run-end' && event.kind !== 'retry'
}

function inventoryFile(words: readonly string[], folder: string): string {
  const entries = words.map((word) => {
    const { host, user, port } = parseLogin(word)
    const name = port === undefined ? host : `${host.replaceAll(':', '_')}_${port}`
    return [name, { ansible_host: host, ansible_user: user, ansible_port: port }] as const
  })
  const file = join(folder, 'hosts.yml')
  const text = JSON.stringify({ all: { hosts: Object.fromEntries(entries) } })
  writeAtomic(file, Buffer.from(text), 0o600)
  return file
}

function machineOf(
  name: string,
  stats: ReadonlyMap<string, Value> | undefined,
  flags: Flags,
): Machine {
  const said = (key: string): string | undefined => str(stats?.get(key) ?? '').trim() || undefined
  const lines = (said('system') ?? '').split('\n').map((line) => line.split(/ +/))
  const isUnchecked = /^(?:false|no|off|0|f|n)$/i.test(flags.hostKeyChecking ?? '')
  const options = [
    flags.sshArgs,
    said('options') ?? flags.sshCommonArgs,
    isUnchecked ? '-o StrictHostKeyChecking=no' : undefined,
  ]
  return {
    name,
    system: Object.fromEntries(lines.flatMap(([key, value]) => (value ? [[key, value]] : []))),
    login: {
      host: said('host') ?? name,
      user: said('user') ?? flags.user,
      port: Number(said('port') ?? flags.remotePort) || undefined,
      keyFile: said('key') ?? flags.privateKey,
      options: options.filter(Boolean).join(' '),
    },
  }
}
