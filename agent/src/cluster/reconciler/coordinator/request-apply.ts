// A visit of a coordinator to one member: it is asked by its gate to bring a play about on itself,
// and tells what came of it. Not here: who is visited when (round.ts), and the member's side
// (cluster/reconciler/member/apply.ts).

import { ClusterError } from '../../../shared/errors.ts'
import { type Clock, pause } from '../../../shared/sys/clock.ts'
import { linesOf } from '../../../shared/sys/lines.ts'
import type { Peers } from '../../gate/client.ts'
import { GateRefusal, type GateStream, LATER } from '../../gate/stream.ts'
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import type { TokenView } from '../assignment.ts'
import type { ApplyEvent } from '../reports/member-report.ts'
import { readApplyEvent } from '../reports/parse.ts'
import type { RoleSecret } from '../role-secrets.ts'

export type ApplyResult = Extract<ApplyEvent, { event: 'settled' }>

/**
 * How a visit ended; `lost` says why there was none, or none that came to its end: `isCut` where
 * the member may be in the midst of it. One that is at work for longer is left so, once: `isNew`.
 */
export type ApplyRequestEnd =
  | { readonly settled: ApplyResult }
  | { readonly lost: string; readonly isCut: boolean }
  | { readonly isWorking: true; readonly isNew: boolean }
  /** The member applies another role first, and publishes when it has. */
  | { readonly waiting: string }

export interface RoundView {
  readonly token: TokenView
  readonly basis: string
  readonly agreement?: string | undefined
  /** Of a role whose machines share one. */
  readonly secret?: RoleSecret | undefined
  /** Something has changed since the round began, so that the next one is due. */
  readonly isMoreDue: boolean
  /** Members that are there. */
  readonly nodes: ReadonlySet<NodeId>
  /** Those that came a moment ago, and may not have their tunnels and gates yet. */
  readonly newcomers: readonly NodeId[]
}

export interface ApplyRequest {
  readonly clock: Clock
  readonly peers: Peers
  readonly node: NodeId
  readonly play: number
  /** A later play is for this member too. */
  readonly hasMore?: boolean
  /** The named secrets that are for this member. */
  readonly secrets?: Readonly<Record<string, RoleSecret>> | undefined
  readonly isCheck: boolean
  /** Also where it has failed a moment ago. */
  readonly isPressing: boolean
  /** As it is now: members that see another cluster, or another term, are asked again. */
  readonly view: () => Promise<RoundView>
  readonly onEvent: (event: ApplyEvent) => void
}

/** Nobody waits for it any longer once more is due. */
const PATIENCE_MS = 30_000
/** While it is waited for, so often is looked at whether that is still of use. */
const LOOK_MS = 3000
/** What news take to reach all, many times over; a member that was busy ends what it did. */
const AGREE_LIMIT_MS = 15_000
const AGAIN_MS = 500
const PASSING = ['differs', 'busy', 'fenced', 'unproven', 'starting', 'paused']
/** Differences are the longest; see cluster/reconciler/reports/member-report.ts. */
export const LINE_MOST = 256 * 1024

/**
 * Throws what `view` does, as this node may have the role no more: one member's word ends nothing.
 */
export async function requestApply(options: ApplyRequest): Promise<ApplyRequestEnd> {
  const { clock, isCheck } = options
  const untilMs = clock.now() + AGREE_LIMIT_MS
  for (;;) {
    const end = await once(options)
    const isPassing = 'refused' in end && PASSING.includes(end.refused)
    if (!('refused' in end)) return end
    if (end.refused === 'waiting') return { waiting: end.message }
    const isNew = end.refused === LATER.refused
    if ((isNew || end.refused === 'working') && !isCheck) return { isWorking: true, isNew }
    const isOver = clock.now() > untilMs && end.isJoining !== true
    if (!isPassing || isOver) return { lost: end.message, isCut: end.isCut === true }
    await pause(clock, AGAIN_MS)
  }
}

interface Refused {
  readonly refused: string
  readonly message: string
  /** By our own view, and not by its word: it is waited for as long as it is a newcomer. */
  readonly isJoining?: true
  /** The member may be in the midst of it. */
  readonly isCut?: boolean
}

async function once(options: ApplyRequest): Promise<ApplyRequestEnd | Refused> {
  const { peers, node, play, isCheck: check, isPressing: pressing, onEvent } = options
  const { token, basis, agreement, secret, isMoreDue, newcomers } = await options.view()
  let lane: GateStream | undefined
  let settled: ApplyResult | undefined
  let refused: Refused | undefined
  let isGone = false
  const cancel = lookAgain(options, {
    // Who has not even begun to answer may hang, or the way to it.
    later: () => (lane === undefined ? peers.letGo(node) : lane.refuse(LATER)),
    gone: () => {
      isGone = true
      peers.letGo(node)
    },
  })
  try {
    const shared = {
      ...(agreement === undefined ? {} : { agreement }),
      ...(secret === undefined ? {} : { secret }),
      ...(options.secrets === undefined ? {} : { secrets: options.secrets }),
      ...(options.hasMore === true ? { more: true } : {}),
    }
    const question = { kind: 'act', token, basis, play, check, pressing, ...shared }
    lane = (await peers.ask(node, question)).lane
    for await (const line of linesOf(lane, LINE_MOST)) {
      const event = readApplyEvent(line)
      if (event?.event === 'settled') settled = event
      else if (event?.event === 'refused') refused = { ...event, refused: event.reason }
      else if (event !== undefined) onEvent(event)
      // The member keeps its changes until it has this word; see
      // cluster/reconciler/member/unreported-changes.ts.
      const isOver = settled !== undefined || refused !== undefined
      if (isOver && !lane.writableEnded) lane.end(settled === undefined ? '' : 'heard\n')
    }
  } catch (error) {
    if (isGone) return { lost: 'it is dead', isCut: lane !== undefined }
    if (error instanceof GateRefusal) {
      const { reason, message } = error
      // Of a connection that was lost nobody knows whether the answer had begun there.
      return { refused: reason, message, isCut: lane !== undefined || reason === 'gone' }
    }
    if (!(error instanceof ClusterError)) throw error
    const { message } = error
    if (newcomers.includes(node)) {
      // The next round has it too.
      if (isMoreDue) return { isWorking: true, isNew: false }
      return { refused: 'starting', message, isJoining: true }
    }
    // Who refuses at once is just starting; who does not answer is away.
    if (/refused/.test(message)) return { refused: 'starting', message }
    return { lost: message, isCut: false }
  } finally {
    cancel()
  }
  if (refused !== undefined) return refused
  if (settled !== undefined) return { settled }
  return { lost: 'it ended before the play did', isCut: true }
}

/**
 * One machine that hangs, or has much to do, holds up no others: what it does goes on there, and is
 * looked at `later`. Of one that is `gone` the connection would stand for up to 20 s.
 */
function lookAgain(
  { clock, node, view }: ApplyRequest,
  found: { later(): void; gone(): void },
): () => void {
  const dueMs = clock.now() + PATIENCE_MS
  let isOver = false
  const look = async (): Promise<void> => {
    // Who has the role no more hears that when it asks next.
    const seen = await view().catch(() => undefined)
    if (isOver) return
    cancel = clock.after(LOOK_MS, () => void look())
    if (seen?.nodes.has(node) === false) found.gone()
    else if (seen?.isMoreDue === true && clock.now() >= dueMs) found.later()
  }
  let cancel = clock.after(LOOK_MS, () => void look())
  return () => {
    isOver = true
    cancel()
  }
}
