// What a change costs the control plane, by the agents' counters, and the dry run that finds an
// input which a receipt has missed.
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import type { HostPlan } from '../../agent/src/cli/run/plan-roles.ts'
import { isPresent, type MemberView } from '../../agent/src/cluster/node/member-view.ts'
import { askOn } from './agents.ts'
import { type Cluster, statusOn } from './cluster.ts'
import type { TestNode } from './nodes.ts'
import { until } from './wait.ts'

/** A member publishes that it is due well within this time. */
const CALM_LOOKS = 4
const COUNTER = /^cluster_os_(\w+)_total\{role="(.*?)"(?:,\w+="(.*)")?\} (\d+)$/gm

/** By `NODE COUNTER ROLE: LABEL`. */
export type Counts = Record<string, number>

export async function countsOn(nodes: readonly TestNode[]): Promise<Counts> {
  const counts: Counts = {}
  for (const node of nodes) {
    const [answer] = await askOn<{ text: string }>(node, 'metrics')
    for (const [, name, role, label = '', count] of answer?.text.matchAll(COUNTER) ?? []) {
      counts[`${node.name} ${name} ${role}: ${label}`] = Number(count)
    }
  }
  return counts
}

/** Until every role is ready, and no member is due. */
export async function untilCalm(node: TestNode): Promise<void> {
  let [looks, busy] = [0, ['']]
  const isCalm = async (): Promise<boolean> => {
    await sleep(500)
    const { services = [] } = (await statusOn(node)) ?? {}
    const members = (await askOn<MemberView>(node, 'members')).filter(isPresent)
    const due = members.flatMap(({ name, details }) =>
      Object.entries(details?.cluster?.roles ?? {}).flatMap(([role, { isDue }]) =>
        isDue ? [`${name} ${role}`] : [],
      ),
    )
    const unready = services.filter(({ health }) => health !== 'ok')
    busy = [...due, ...unready.map((each) => JSON.stringify(each))]
    looks = members.length > 0 && busy.length === 0 ? looks + 1 : 0
    return looks >= CALM_LOOKS
  }
  await until('no member is due', isCalm, async () => busy.join('\n'))
}

export class Cost {
  readonly counts: Counts

  constructor(counts: Counts) {
    this.counts = counts
  }

  /** The role of each play or visit on a node. Checks come by the clock, and do not count. */
  roles(counter: 'plays' | 'visits', { name }: TestNode): string[] {
    const list = (pattern: string): string[] =>
      Object.entries(this.counts).flatMap(([key, count]) => {
        const role = new RegExp(`^${name} ${pattern}`).exec(key)?.[1]
        return role === undefined ? [] : Array.from({ length: count }, () => role)
      })
    const all = list(`${counter} (.*?):`)
    for (const role of list('plays (.*?): (?:periodic check|drift)$')) {
      if (all.includes(role)) all.splice(all.indexOf(role), 1)
    }
    return all.toSorted()
  }

  assert(counter: 'plays' | 'visits', node: TestNode, roles: readonly string[]): void {
    const message = `${counter} on ${node.name}: ${JSON.stringify(this.counts, null, 1)}`
    assert.deepEqual(this.roles(counter, node), roles, message)
  }
}

export async function costOf(cluster: Cluster, change: () => Promise<unknown>): Promise<Cost> {
  await untilCalm(cluster.first)
  const before = await countsOn(cluster.up)
  await change()
  await untilCalm(cluster.first)
  const rises = Object.entries(await countsOn(cluster.up)).map(
    ([key, count]) => [key, count - (before[key] ?? 0)] as const,
  )
  return new Cost(Object.fromEntries(rises.filter(([, rise]) => rise > 0)))
}

interface RolePlan {
  readonly role: string
  readonly failure?: string
  readonly hosts: Record<string, HostPlan>
}

/** What a dry run of the roles would change or cannot predict, once no member is due. */
export async function pendingChanges(node: TestNode): Promise<string[]> {
  await untilCalm(node)
  const changes: string[] = []
  // One role at a time: all at once would starve a lab.
  for (const { role } of (await statusOn(node))?.services ?? []) {
    let plan: RolePlan | undefined
    // A round ends a dry run.
    const isWhole = async (): Promise<boolean> => {
      ;[plan] = JSON.parse((await node.sh(`cluster-os plan --role ${role} --json`)).stdout)
      return (
        plan !== undefined && !plan.failure && !Object.values(plan.hosts).some(({ lost }) => lost)
      )
    }
    await until(`a dry run of ${role}`, isWhole, async () => JSON.stringify(plan))
    for (const [host, { changed, unknown, failure, events }] of Object.entries(plan?.hosts ?? {})) {
      const isPending = changed > 0 || unknown > 0 || failure
      if (isPending) changes.push(`${role} on ${host}: ${JSON.stringify(events)}`)
    }
  }
  return changes
}

export async function assertNothingPending(node: TestNode): Promise<void> {
  assert.deepEqual(await pendingChanges(node), [])
}
