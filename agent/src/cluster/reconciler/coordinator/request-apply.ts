// A visit: the coordinator asks one member, through its gate, to apply a play to itself, and reads
// the result.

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
 * How a visit ended. `lost` is the reason why it did not start or finish; with `isCut`, the member
 * may be in the middle of the play. `isWorking` means that a slow member was left to finish alone;
 * `isNew` is true only for the visit that stopped waiting.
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
  /** The role's shared secret, if it has one. */
  readonly secret?: RoleSecret | undefined
  /** Something has changed since the round began, so that the next one is due. */
  readonly isMoreDue: boolean
  /** Members that are up. */
  readonly nodes: ReadonlySet<NodeId>
  /** Members that have just joined, and may not have their tunnels and gates yet. */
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
  readonly ignoreBackoff: boolean
  /** The current view, for retrying a member that disagrees on the membership or the term. */
  readonly view: () => Promise<RoundView>
  readonly onEvent: (event: ApplyEvent) => void
}

/** After this long, stop waiting for a member if another round is due. */
const PATIENCE_MS = 30_000
/** How often to check whether a member is still worth waiting for. */
const POLL_MS = 3000
/**
 * How long transient refusals are retried: many times the gossip delay, and enough for a busy
 * member to stop its previous run.
 */
const AGREE_LIMIT_MS = 15_000
const RETRY_MS = 500
const TRANSIENT = ['differs', 'busy', 'fenced', 'unproven', 'starting', 'paused']
/** Lines with diffs are the longest; see cluster/reconciler/reports/member-report.ts. */
export const MAX_LINE = 256 * 1024

/**
 * Throws if `view` does, for example when this node has lost the role. A member's refusal alone
 * never ends the round.
 */
export async function requestApply(options: ApplyRequest): Promise<ApplyRequestEnd> {
  const { clock, isCheck } = options
  const untilMs = clock.now() + AGREE_LIMIT_MS
  for (;;) {
    const end = await once(options)
    const isPassing = 'refused' in end && TRANSIENT.includes(end.refused)
    if (!('refused' in end)) return end
    if (end.refused === 'waiting') return { waiting: end.message }
    const isNew = end.refused === LATER.refused
    if ((isNew || end.refused === 'working') && !isCheck) return { isWorking: true, isNew }
    const isOver = clock.now() > untilMs && end.isJoining !== true
    if (!isPassing || isOver) return { lost: end.message, isCut: end.isCut === true }
    await pause(clock, RETRY_MS)
  }
}

interface Refused {
  readonly refused: string
  readonly message: string
  /** Retry while the member is a newcomer. This comes from our view, not from its answer. */
  readonly isJoining?: true
  /** The member may be in the middle of the play. */
  readonly isCut?: boolean
}

async function once(options: ApplyRequest): Promise<ApplyRequestEnd | Refused> {
  const { peers, node, play, isCheck: check, ignoreBackoff: pressing, onEvent } = options
  const { token, basis, agreement, secret, isMoreDue, newcomers } = await options.view()
  let lane: GateStream | undefined
  let settled: ApplyResult | undefined
  let refused: Refused | undefined
  let isGone = false
  const cancel = lookAgain(options, {
    // If no answer has begun, the member or the connection may be hung, so disconnect.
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
    for await (const line of linesOf(lane, MAX_LINE)) {
      const event = readApplyEvent(line)
      if (event?.event === 'settled') settled = event
      else if (event?.event === 'refused') refused = { ...event, refused: event.reason }
      else if (event !== undefined) onEvent(event)
      // Acknowledge the result. The member stores its changes until then; see
      // cluster/reconciler/member/unreported-changes.ts.
      const isOver = settled !== undefined || refused !== undefined
      if (isOver && !lane.writableEnded) lane.end(settled === undefined ? '' : 'heard\n')
    }
  } catch (error) {
    if (isGone) return { lost: 'it is dead', isCut: lane !== undefined }
    if (error instanceof GateRefusal) {
      const { reason, message } = error
      // After a lost connection, it is unknown whether the member had started the play.
      return { refused: reason, message, isCut: lane !== undefined || reason === 'gone' }
    }
    if (!(error instanceof ClusterError)) throw error
    const { message } = error
    if (newcomers.includes(node)) {
      // The next round visits this member too.
      if (isMoreDue) return { isWorking: true, isNew: false }
      return { refused: 'starting', message, isJoining: true }
    }
    // A refused connection means that the gate is starting; no answer, that the member is down.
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
 * Keeps a slow or hung member from delaying the others. It calls `later` to stop waiting while the
 * play continues on the member, and `gone` if the member has died, since its connection would take
 * up to 20 s to time out.
 */
function lookAgain(
  { clock, node, view }: ApplyRequest,
  found: { later(): void; gone(): void },
): () => void {
  const dueMs = clock.now() + PATIENCE_MS
  let isOver = false
  const look = async (): Promise<void> => {
    // If this node has lost the role, the next request finds that out.
    const seen = await view().catch(() => undefined)
    if (isOver) return
    cancel = clock.after(POLL_MS, () => void look())
    if (seen?.nodes.has(node) === false) found.gone()
    else if (seen?.isMoreDue === true && clock.now() >= dueMs) found.later()
  }
  let cancel = clock.after(POLL_MS, () => void look())
  return () => {
    isOver = true
    cancel()
  }
}
