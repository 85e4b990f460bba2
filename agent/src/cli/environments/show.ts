// cluster-os env list and env show.
import { join } from 'node:path'
import type { MemberView } from '../../cluster/node/member-view.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeJson, escapeLine } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import { readTextIfThere } from '../../shared/sys/files.ts'
import { table } from '../common/table.ts'
import { reasonLines } from '../node/services.ts'
import {
  type Entry,
  isInstalled,
  type NodeState,
  type VersionState,
  versionStates,
} from './state.ts'

const WORDS: Readonly<Record<string, string>> = {
  mounted: 'mounted read-only',
  unpacked: 'unpacked to the disk, as loop mounts do not work there',
  blocked: 'not built',
}

const countOf = ({ nodes }: VersionState): string =>
  `${nodes.filter(isInstalled).length}/${nodes.length}`

export function listEnvironments(
  environments: ReadonlyMap<string, readonly Entry[]>,
  members: readonly MemberView[],
  isJson: boolean,
  { write }: CommandContext,
): void {
  const all = [...environments]
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, entries]) => ({ name, versions: versionStates(name, entries, members) }))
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
  name: string,
  versions: readonly VersionState[],
  { json, lock }: { readonly json?: boolean; readonly lock?: boolean },
  { write }: CommandContext,
): void {
  if (lock === true) return write(lockOf(name, versions))
  if (json === true) return write(`${escapeJson(JSON.stringify({ name, versions }, null, 2))}\n`)
  const lines = versions.flatMap((each) => [
    `${name}/${each.version}: ${each.state}, on ${countOf(each)} nodes`,
    `  ${each.prefix}`,
    ...reasonLines(each.nodes.map(reasonOf)).map((line) => `  ${line}`),
  ])
  if (versions.some(({ state }) => state === 'in use')) {
    lines.push(`use it: module load ${name}, and for jobs: --constraint=env_${name}`)
  }
  write(lines.map((line) => `${escapeLine(line)}\n`).join(''))
}

function lockOf(name: string, versions: readonly VersionState[]): string {
  const { prefix } = versions.find(({ state }) => state === 'in use') ?? {}
  const text = prefix && readTextIfThere(join(prefix, '.cluster-os/lock.txt'))
  if (text) return text.split('\n').map(escapeLine).join('\n')
  throw new ClusterError('USAGE', `${name} is not mounted on this machine`, {
    hint: `run it on a node that has it: cluster-os env show ${name}`,
  })
}
