// The nodes that are to get a data set: whether they have the space, and how far they are.

import { text } from 'node:stream/consumers'
import {
  type Artifacts,
  askEach,
  askMembers,
  ClusterError,
  type CommandContext,
  escapeLine,
  isPresent,
  type MemberView,
  pause,
  reasonLines,
  sizeText,
  systemClock,
  type WaitFlags,
  waitLimitMs,
} from '../../../agent/src/cli/service-api.ts'
import { shownName } from './kinds.ts'
import { type Entry, nodeState } from './state.ts'
import { readNodes } from './view.ts'

/** As in controller/data_sets.py. */
const RESERVE_BYTES = 2 * 2 ** 30
const POLL_MS = 2000

interface Store {
  readonly member: MemberView
  /** Releases without data sets do not send it. */
  readonly freeBytes: unknown
  readonly index: ReturnType<Artifacts['index']>
}

const nameOf = ({ name, hostname }: MemberView): string => name ?? hostname
const isIn = ({ groups = [] }: MemberView, group = 'all'): boolean =>
  group === 'all' || groups.includes(group)

/** A node that does not answer is left out: it checks its space itself before it fetches. */
async function askStores(
  members: readonly MemberView[],
  flags: WaitFlags,
  context: CommandContext,
): Promise<Store[]> {
  const stores = await askEach(members, flags, context, async (peers, member) => {
    const { head, lane } = await peers.ask(member.id, { kind: 'artifact-index' })
    const index = JSON.parse(await text(lane.end())) as Store['index']
    return { member, freeBytes: head['freeBytes'], index }
  })
  return [...stores.values()]
}

export async function refuseUnfit(
  { bytes = 0, group, images }: Entry,
  flags: WaitFlags,
  context: CommandContext,
): Promise<void> {
  const members = (await askMembers(flags, context)).filter(isPresent)
  const stores = await askStores(members, flags, context)
  const old = stores.find(({ freeBytes }) => typeof freeBytes !== 'number')
  if (old !== undefined) {
    throw new ClusterError('USAGE', `${nameOf(old.member)} runs a release without data sets`, {
      hint: 'upgrade it first: cluster-os upgrade',
    })
  }
  if (!members.some((member) => isIn(member, group))) {
    throw new ClusterError('USAGE', `no node of the group ${group} is up to take it`, {
      hint: 'see: cluster-os members',
    })
  }
  const needed = bytes + RESERVE_BYTES
  const full = stores
    .filter(({ member, freeBytes }) => isIn(member, group) && Number(freeBytes) < needed)
    .filter(({ index }) => !index.some((each) => each.sha256 === images?.['any'] && each.bytes))
    .map(({ member, freeBytes }) => `${nameOf(member)} has ${sizeText(Number(freeBytes))}`)
  if (full.length === 0) return
  const message = `it needs ${sizeText(needed)} free on each node, but ${full.toSorted().join(', ')}`
  throw new ClusterError('ENVIRONMENT', message, {
    hint: 'nothing was changed; make space, or choose nodes with --group',
  })
}

/** Until the nodes of its group have it in use, and the others not. Returns the exit code. */
export async function awaitNodes(
  name: string,
  { version, group, images }: Entry,
  flags: WaitFlags,
  context: CommandContext,
): Promise<number> {
  const deadline = systemClock.now() + waitLimitMs(flags)
  for (let shown = ''; ; await pause(systemClock, POLL_MS)) {
    context.signal.throwIfAborted()
    const members = await askMembers(flags, context)
    const chosen = members.filter((each) => isIn(each, group))
    const late = (await readNodes(members, flags, context))
      .map((node) => nodeState(node, name, version))
      .filter(({ node, isDefault }) => isDefault !== chosen.some((each) => nameOf(each) === node))
    if (late.length === 0) return 0
    const fetching = late.filter(({ state }) => state === 'fetching').map(({ node }) => node)
    const asked = chosen.filter((each) => fetching.includes(nameOf(each)))
    const stores = await askStores(asked, flags, context)
    const reasons = late.map(({ node, state, error }) => {
      const { index = [] } = stores.find(({ member }) => nameOf(member) === node) ?? {}
      const detail = error ?? index.find(({ sha256 }) => sha256 === images?.['any'])?.pending
      return { node, reason: detail === undefined ? state : `${state}: ${detail}` }
    })
    const lines = reasonLines(reasons).map((line) => `${shownName(name)} on ${escapeLine(line)}\n`)
    if (lines.join('') !== shown) context.writeError((shown = lines.join('')))
    if (late.some(({ state }) => state === 'failed')) return 1
    if (systemClock.now() < deadline) continue
    context.writeError('timed out; the nodes go on\n')
    return 1
  }
}
