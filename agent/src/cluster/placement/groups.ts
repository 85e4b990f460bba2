// Group membership, including the choice of nodes for groups with a `count`.
import type { Group, Groups } from '../config/groups.ts'
import { groupName, labelGroup } from '../node/live-inventory.ts'
import type { MemberView } from '../node/member-view.ts'
import { briefOf, type Choices } from '../node/published.ts'

/** What groups select by; also known of a member that is down. */
export interface Selectable {
  readonly id: string
  readonly name: string
  readonly labels: Readonly<Record<string, string>>
}

function matches({ nodes, labels = {} }: Group, node: Selectable): boolean {
  const hasLabels = Object.entries(labels).every(([name, value]) => node.labels[name] === value)
  return hasLabels && (nodes?.includes(node.name) ?? true)
}

/** The groups of the configuration that a node is in. */
export function groupsOf(node: Selectable, groups: Groups, choices?: Choices): string[] {
  return Object.entries(groups).flatMap(([name, group]) => {
    const chosen = Object.hasOwn(choices?.groups ?? {}, name) ? choices?.groups[name] : undefined
    const isIn =
      group.count === undefined ? matches(group, node) : chosen?.includes(briefOf(node.id))
    return isIn === true ? [name] : []
  })
}

/** Whether a member is in a group of the live inventory; every member is in `undefined`. */
export function isInGroup(member: MemberView, group = 'all'): boolean {
  if (group === 'all' || member.groups?.includes(group) === true) return true
  if (group === 'gpu') return (member.details?.gpus?.length ?? 0) > 0
  const labels = Object.entries(member.details?.labels ?? {}).map((pair) => labelGroup(...pair))
  return [...member.roles.map(groupName), ...labels].includes(group)
}

export interface Candidates {
  /** Members that are up, in the order in which they are chosen. */
  readonly present: readonly Selectable[]
  /** How long a chosen node has been down; Infinity once it has left or was revoked. */
  readonly downMs: (brief: string) => number
}

/** The next choice for each group by count. It changes only what has to change. */
export function choose(
  groups: Groups,
  before: Choices['groups'],
  { present, downMs }: Candidates,
): Record<string, readonly string[]> {
  const up = new Map(present.map((node) => [briefOf(node.id), node]))
  const counted = Object.entries(groups).flatMap(([name, group]) => {
    const { count, replaceAfterMs } = group
    if (count === undefined) return []
    const kept = (Object.hasOwn(before, name) ? (before[name] ?? []) : []).filter((brief) => {
      const node = up.get(brief)
      return node === undefined ? Number.isFinite(downMs(brief)) : matches(group, node)
    })
    const spare = [...up].filter(([brief, node]) => !kept.includes(brief) && matches(group, node))
    const isOverdue = (brief: string): boolean => !up.has(brief) && downMs(brief) >= replaceAfterMs
    // An overdue member keeps its place until there is a node to take it.
    const inOrder = [
      ...kept.filter((brief) => !isOverdue(brief)),
      ...spare.map(([brief]) => brief),
      ...kept.filter(isOverdue),
    ]
    const next = inOrder.slice(0, count)
    const stable = [...kept.filter((brief) => next.includes(brief)), ...next]
    return [[name, [...new Set(stable)]] as const]
  })
  return Object.fromEntries(counted)
}
