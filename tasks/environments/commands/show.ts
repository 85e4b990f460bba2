// `list` and `show` of `cluster-os env` and `cluster-os data`.

import { dirname, join } from 'node:path'
import {
  ClusterError,
  type CommandContext,
  escapeJson,
  escapeLine,
  fileKind,
  readText,
  realPath,
  reasonLines,
  sizeText,
  table,
} from '../../../agent/src/cli/service-api.ts'
import { DATA_SET, type Kind, kindOf, shownName, useLine } from './kinds.ts'
import type { EnvFlags } from './operate.ts'
import { portableFile } from './portable.ts'
import { isInstalled, type NodeState, type VersionState, versionStates } from './state.ts'
import { type Access, entriesOf, type View } from './view.ts'

const WORDS: Readonly<Record<string, string>> = {
  mounted: 'mounted read-only',
  unpacked: 'unpacked to the disk, as loop mounts do not work there',
  blocked: 'not built',
  'over the limit': "not offered, as it is over its user's limit",
}

const countOf = ({ nodes }: VersionState): string =>
  `${nodes.filter(isInstalled).length}/${nodes.length}`

export function usageLine(own: View['own'], limit: { count: number; gib: number }): string {
  const versions = [...own.values()].flatMap((each) => each.versions)
  const used = versions.reduce((sum, { bytes = 0 }) => sum + bytes, 0)
  const hasData = [...own.keys()].some((name) => kindOf(name) === DATA_SET)
  const what = hasData ? 'environments and data sets' : 'environments'
  return `your own: ${own.size} of ${limit.count} ${what}, ${sizeText(used)} of ${limit.gib} GiB`
}

export function accessLine(stored: string, access: Access): string {
  const name = shownName(stored)
  if (access.public) return `${name} is shared with everybody`
  if (access.groups.length > 0) return `${name} is shared with ${access.groups.join(', ')}`
  return `${name} is private; to share it: cluster-os ${kindOf(stored).command} share ${name} GROUP`
}

/** USAGE where there is no such environment. */
export function versionsOf(view: View, name: string): VersionState[] {
  const entries = entriesOf(view, name)
  if (entries !== undefined) return versionStates(name, entries, view.nodes)
  const { noun, command } = kindOf(name)
  throw new ClusterError('USAGE', `there is no ${noun} ${shownName(name)}`, {
    hint: `see: cluster-os ${command} list`,
  })
}

export function listEnvironments(
  view: View,
  kind: Kind,
  isJson: boolean,
  { write }: CommandContext,
): void {
  const names = [...[...view.configured.keys()].toSorted(), ...[...view.own.keys()].toSorted()]
  const all = names
    .filter((name) => kindOf(name) === kind)
    .map((name) => ({
      name: shownName(name),
      versions: versionsOf(view, name),
      ...view.own.get(name)?.access,
    }))
  if (isJson) return write(`${escapeJson(JSON.stringify(all, null, 2))}\n`)
  if (all.length === 0) {
    return write(`no ${kind.noun}s; add one: cluster-os ${kind.command} add NAME ${kind.source}\n`)
  }
  const rows = all.flatMap(({ name, versions }) =>
    versions.map((each) => {
      const size = each.bytes === undefined ? '-' : sizeText(each.bytes)
      return [name, each.version, each.state, countOf(each), size, each.group ?? 'all']
    }),
  )
  const head = [
    'NAME',
    'VERSION',
    'STATE',
    'NODES',
    ...(kind === DATA_SET ? ['SIZE', 'GROUP'] : []),
  ]
  write(`${table([head, ...rows.map((row) => row.slice(0, head.length))])}\n`)
  for (const [name, { access }] of view.own) {
    const isShared = kindOf(name) === kind && (access.public || access.groups.length > 0)
    if (isShared) write(`note: ${escapeLine(accessLine(name, access))}\n`)
  }
}

function reasonOf({ node, state, error, neededCpuLevel }: NodeState): {
  node: string
  reason: string
} {
  if (neededCpuLevel !== undefined) {
    const fix = 'to solve for all nodes, add its environment.yml with --rebuild'
    return { node, reason: `the CPU is below x86-64 level ${neededCpuLevel}; ${fix}` }
  }
  return { node, reason: error === undefined ? (WORDS[state] ?? state) : `${state}: ${error}` }
}

export function showEnvironment(
  view: View,
  stored: string,
  { json, lock, isExport, id }: EnvFlags,
  { write, writeError }: CommandContext,
): void {
  const [name, versions] = [shownName(stored), versionsOf(view, stored)]
  if (lock === true || isExport === true) {
    const inUse = versions.find(({ state }) => state === 'in use')
    const version = id ?? inUse?.version ?? ''
    // A version that is no longer listed stays mounted for a while.
    const prefix = join(dirname(versions[0]?.prefix ?? ''), version)
    const files = filesOf(name, id, prefix)
    if (isExport !== true) return write(escaped(files.lock))
    const { text, notes } = portableFile(`${name}/${version}`, prefix, files)
    for (const note of notes) writeError(`note: ${escapeLine(note)}\n`)
    return write(escaped(text))
  }
  const { access } = view.own.get(stored) ?? {}
  if (json === true)
    return write(`${escapeJson(JSON.stringify({ name, versions, ...access }, null, 2))}\n`)
  const lines = versions.flatMap((each) => [
    `${name}/${each.version}: ${each.state}, on ${countOf(each)} nodes`,
    `  ${each.prefix}${each.bytes === undefined ? '' : `, ${sizeText(each.bytes)}`}`,
    ...reasonLines(each.nodes.map(reasonOf)).map((line) => `  ${line}`),
    ...(each.note === undefined ? [] : [`  note: ${each.note}`]),
  ])
  if (versions.some(({ state }) => state === 'in use')) lines.push(useLine(stored))
  if (access !== undefined) lines.push(accessLine(stored, access))
  write(lines.map((line) => `${escapeLine(line)}\n`).join(''))
}

const escaped = (text: string): string => text.split('\n').map(escapeLine).join('\n')

function filesOf(
  name: string,
  id: string | undefined,
  prefix: string,
): { lock: string; activation: string } {
  const read = (name: string): string => {
    const file = join(prefix, '.cluster-os', name)
    // In a user's environment it may be a link to any file.
    const isInside = fileKind(file) === 'file' && realPath(file).startsWith(`${realPath(prefix)}/`)
    return isInside ? readText(file) : ''
  }
  const lock = read('lock.txt')
  if (lock !== '') return { lock, activation: read('activate.sh') }
  throw new ClusterError('USAGE', `${name}${id ? `/${id}` : ''} is not mounted on this machine`, {
    hint: `run it on a node that has it: cluster-os env show ${name}`,
  })
}
