// `strict_serial` of role.yml, the coordinator's part: which hosts of a play are down, and which
// batches go first. The member's part, waiting until it is ready, is member/await-ready.ts.
import type { Draft } from '../../../engine/inventory/builder.ts'
import { LIVE } from '../../../engine/inventory/inventory.ts'
import type { Stage } from '../../../engine/run/play-hosts.ts'
import { groupName, labelGroup } from '../../node/live-inventory.ts'
import { isPresent, type MemberView } from '../../node/member-view.ts'
import { reportOf } from '../../placement/placement.ts'
import type { PlaybookView } from '../assignment.ts'

export interface RoundStage extends Stage {
  /** Set for a strict play. `down`: its hosts that are down, and so in none of its batches. */
  readonly strict?: { readonly down: readonly string[] }
}

type Groups = Readonly<Record<string, readonly { readonly name: string; readonly state: string }[]>>

/** Adds the nodes that are down to an inventory, each in the groups that it was last in. */
export function addDownNodes(
  draft: Draft,
  work: PlaybookView,
  members: readonly MemberView[],
): void {
  const add = (name: string, group: string): void =>
    draft.addHost(name, group, undefined, { file: LIVE, line: 1, column: 1 })
  const groups = (work.localData?.['cluster_os_groups'] ?? {}) as Groups
  for (const [group, nodes] of Object.entries(groups)) {
    for (const { name } of nodes.filter(({ state }) => state === 'down')) {
      add(name, group)
      if (group !== 'all') continue
      const { roles = [], details } = members.find((each) => each.name === name) ?? {}
      const labels = Object.entries(details?.labels ?? {}).map((pair) => labelGroup(...pair))
      for (const each of [...roles.map(groupName), ...labels]) add(name, each)
    }
  }
}

/**
 * Marks the plays that have `serial`. `withDown`: the same plays with the nodes that are down.
 * Batches with a host that has failed, is not ready or is still applying go first: they get the
 * fix, and no working host is touched until they work again.
 */
export function strictStages(
  stages: readonly Stage[],
  withDown: readonly Stage[],
  role: string,
  members: readonly MemberView[],
): RoundStage[] {
  const broken = members.filter(isPresent).filter((member) => {
    const { state, isReady } = reportOf(member, role) ?? {}
    return state === 'failed' || state === 'applying' || isReady === false
  })
  const isBroken = (batch: readonly string[]): boolean =>
    broken.some(({ name, hostname }) => batch.includes(name ?? hostname))
  return stages.map(({ play, batches }, at) => {
    if (!play.keywords.has('serial')) return { play, batches }
    const up = new Set(batches.flat())
    const down = (withDown[at]?.batches.flat() ?? []).filter((host) => !up.has(host))
    const inOrder = [...batches.filter(isBroken), ...batches.filter((each) => !isBroken(each))]
    return { play, batches: inOrder, strict: { down } }
  })
}
