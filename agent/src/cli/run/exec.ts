// cluster-os exec: one module on hosts, without a playbook. The words of the command line become a
// play of one task, so that all else is as in a run.

import { resolve } from 'node:path'
import type { CommandContext } from '../../engine/api/context.ts'
import { leaseOf } from '../../engine/api/host-lock.ts'
import { makeReport } from '../../engine/api/reporter.ts'
import {
  type Flags,
  inventoryOf,
  keyringOf,
  runOptions,
  sourceOptionsOf,
} from '../../engine/api/run-flags.ts'
import { type Inventory, matchPattern } from '../../engine/inventory/inventory.ts'
import { findModule } from '../../engine/modules/index.ts'
import { escapeText } from '../../engine/output/escape.ts'
import { compilePlay } from '../../engine/playbook/compile.ts'
import { parsePlaybook } from '../../engine/playbook/parse.ts'
import { Sources } from '../../engine/playbook/sources.ts'
import { runPlaybook } from '../../engine/run/playbook-run.ts'
import { ClusterError } from '../../shared/errors.ts'
import { isJson } from '../../shared/value/plain-json.ts'
import { parseYaml } from '../../shared/yaml/parse.ts'

export interface ExecFlags extends Flags {
  readonly moduleName?: string
  readonly args?: string
  readonly listHosts?: boolean
}

/** Arguments of the module: as a text, or by their names. */
type ExecArguments = string | { readonly [name: string]: string }

export async function execCommand(
  pattern: string | undefined,
  flags: ExecFlags,
  context: CommandContext,
  args: ExecArguments = flags.args ?? '',
): Promise<number> {
  if (pattern === undefined) {
    throw new ClusterError('USAGE', 'exec needs a host pattern', {
      hint: 'cluster-os exec all -m ping -i inventory.yml',
    })
  }
  const keyring = await keyringOf(flags, context)
  const inventory = await inventoryOf(flags, context, keyring)
  const hosts = limited(pattern, flags, inventory)
  if (flags.listHosts === true) {
    context.write(escapeText([`  hosts (${hosts.length}):`, ...hosts.map(indented)].join('\n')))
    context.write('\n')
    return 0
  }
  if (hosts.length === 0) {
    throw new ClusterError('PATTERN', `the pattern ${pattern} matches no host`, {
      hint: 'see: cluster-os inventory --graph',
    })
  }
  const options = await runOptions(flags, context, inventory, keyring)
  const sources = new Sources(sourceOptionsOf({ ...flags, strict: true }, keyring, true))
  const module = flags.moduleName ?? flags.defaultModule ?? 'command'
  const play = oneTaskPlay(pattern, module, args, sources)
  const isReading = findModule(module)?.effect === 'reads'
  const lease = isReading || options.isCheck ? undefined : leaseOf(flags, context, undefined)
  const report = makeReport(flags.output, flags.verbosity, context, true)
  try {
    const playbook = { file: 'exec', plays: [play], sources }
    const summary = await runPlaybook(playbook, { ...options, lease, report: report.report })
    return summary.exitCode
  } finally {
    report.stop()
  }
}

function indented(host: string): string {
  return `    ${host}`
}

function limited(pattern: string, { limit }: ExecFlags, inventory: Inventory): string[] {
  const hosts = matchPattern(inventory, pattern, undefined)
  if (limit === undefined) return hosts
  const chosen = new Set(matchPattern(inventory, limit, undefined))
  return hosts.filter((host) => chosen.has(host))
}

/** `-a` takes a JSON object as well as key=value words or a command. */
function argumentsText(args: ExecArguments): string {
  const isObject = typeof args === 'string' && /^\s*\{/.test(args) && isJson(args)
  if (!isObject) return JSON.stringify(args)
  // YAML 1.1 reads 1e3 as a text unless it is tagged.
  return args
    .replaceAll(/[\r\n\t]/g, ' ')
    .replaceAll(/"(?:\\.|[^"\\])*"|-?[\d.]+[eE][-+]?\d+/g, (word) =>
      word.startsWith('"') ? word : ` !!float ${word}`,
    )
}

/** Written out as YAML, so that places of mistakes point into what was typed. */
function oneTaskPlay(pattern: string, module: string, args: ExecArguments, sources: Sources) {
  const text = [
    `- name: ${JSON.stringify(`${module} on ${pattern}`)}`,
    `  hosts: ${JSON.stringify(pattern)}`,
    '  gather_facts: false',
    `  tasks: [{ ${JSON.stringify(module)}: ${argumentsText(args)} }]`,
  ].join('\n')
  const [root] = parseYaml(text, 'command line')
  const [node] = root === undefined ? [] : parsePlaybook(root)
  if (node?.kind !== 'play') throw new Error('a play was written')
  sources.noteText(text)
  const imported = { whens: [], tags: [], vars: [] }
  return compilePlay(node, { sources, folder: resolve('.'), index: 0, imported })
}
