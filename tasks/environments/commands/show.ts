// cluster-os env list and env show.
import { join } from 'node:path'
import { table } from '../../../agent/src/cli/common/table.ts'
import { reasonLines } from '../../../agent/src/cli/node/services.ts'
import { sizeText } from '../../../agent/src/cluster/artifacts/store.ts'
import type { CommandContext } from '../../../agent/src/engine/api/context.ts'
import { escapeJson, escapeLine } from '../../../agent/src/engine/output/escape.ts'
import { ClusterError } from '../../../agent/src/shared/errors.ts'
import { fileKind, readText, realPath } from '../../../agent/src/shared/sys/files.ts'
import { isInstalled, type NodeState, type VersionState, versionStates } from './state.ts'
import { entriesOf, type View } from './view.ts'

const WORDS: Readonly<Record<string, string>> = {
  mounted: 'mounted read-only',
  unpacked: 'unpacked to the disk, as loop mounts do not work there',
  blocked: 'not built',
  'over the limit': "not offered, as it is over its user's limit",
}

const countOf = ({ nodes }: VersionState): string =>
  `${nodes.filter(isInstalled).length}/${nodes.length}`

export const useLine = (name: string): string =>
  `use it: module load ${name}, and for jobs: --constraint=env_${name.replace('/', '.')}`

export function usageLine(own: View['own'], limit: { count: number; gib: number }): string {
  const versions = [...own.values()].flatMap((each) => each.versions)
  const used = versions.reduce((sum, { bytes = 0 }) => sum + bytes, 0)
  return `your own: ${own.size} of ${limit.count} environments, ${sizeText(used)} of ${limit.gib} GiB`
}

/** USAGE where there is no such environment. */
export function versionsOf(view: View, name: string): VersionState[] {
  const entries = entriesOf(view, name)
  if (entries !== undefined) return versionStates(name, entries, view.nodes)
  throw new ClusterError('USAGE', `there is no environment ${name}`, {
    hint: 'see: cluster-os env list',
  })
}

export function listEnvironments(view: View, isJson: boolean, { write }: CommandContext): void {
  const names = [...[...view.configured.keys()].toSorted(), ...[...view.own.keys()].toSorted()]
  const all = names.map((name) => ({ name, versions: versionsOf(view, name) }))
  if (isJson) return write(`${escapeJson(JSON.stringify(all, null, 2))}\n`)
  if (all.length === 0) return write('no environments; add one: cluster-os env add NAME FILE\n')
  const rows = all.flatMap(({ name, versions }) =>
    versions.map((each) => [name, each.version, each.state, countOf(each)]),
  )
  write(`${table([['NAME', 'VERSION', 'STATE', 'NODES'], ...rows])}\n`)
}

const reasonOf = ({ node, state, error }: NodeState): { node: string; reason: string } => ({
  node,
  reason: error === undefined ? (WORDS[state] ?? state) : `${state}: ${error}`,
})

export function showEnvironment(
  view: View,
  name: string,
  { json, lock }: { readonly json?: boolean; readonly lock?: boolean },
  { write }: CommandContext,
): void {
  const versions = versionsOf(view, name)
  if (lock === true) return write(lockOf(name, versions))
  if (json === true) return write(`${escapeJson(JSON.stringify({ name, versions }, null, 2))}\n`)
  const lines = versions.flatMap((each) => [
    `${name}/${each.version}: ${each.state}, on ${countOf(each)} nodes`,
    `  ${each.prefix}${each.bytes === undefined ? '' : `, ${sizeText(each.bytes)}`}`,
    ...reasonLines(each.nodes.map(reasonOf)).map((line) => `  ${line}`),
  ])
  if (versions.some(({ state }) => state === 'in use')) lines.push(useLine(name))
  write(lines.map((line) => `${escapeLine(line)}\n`).join(''))
}

function lockOf(name: string, versions: readonly VersionState[]): string {
  const { prefix } = versions.find(({ state }) => state === 'in use') ?? {}
  const file = prefix && join(prefix, '.cluster-os/lock.txt')
  // In a user's environment it may be a link to any file.
  if (file && fileKind(file) === 'file' && realPath(file).startsWith(`${realPath(prefix)}/`)) {
    return readText(file).split('\n').map(escapeLine).join('\n')
  }
  throw new ClusterError('USAGE', `${name} is not mounted on this machine`, {
    hint: `run it on a node that has it: cluster-os env show ${name}`,
  })
}
