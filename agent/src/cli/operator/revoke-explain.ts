// revoke --explain: shows what remains of a revoked node on each member, by subsystem. It polls
// until nothing remains, for at most ten seconds.

import type { Traces } from '../../cluster/agent/control/revocation-audit.ts'
import type { AskFlags } from '../../cluster/client/control-client.ts'
import { peersOf } from '../../cluster/client/gate-client.ts'
import type { Peers } from '../../cluster/gate/client.ts'
import { askText } from '../../cluster/gate/read-reply.ts'
import type { MemberView } from '../../cluster/node/member-view.ts'
import { nameOf } from '../../cluster/node/role-view.ts'
import type { NodeId } from '../../cluster/protocol/encoding/node-id.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { pause, systemClock } from '../../shared/sys/clock.ts'
import { table } from '../common/table.ts'
import { askMembers } from '../node/members.ts'

const LIMIT_MS = 10_000
const RETRY_MS = 1000
/** Members in other states would not answer. */
const REACHED = ['alive', 'suspect']
const ARTEFACTS = ['gossip', 'tunnel', 'ssh', 'election'] as const

/** Answers 1 where somebody still has something of it, or could not be asked. */
export async function explainRevocation(
  node: NodeId,
  flags: AskFlags,
  context: CommandContext,
): Promise<number> {
  const members = await askMembers(flags, context, true)
  const others = members.filter(({ id }) => id !== node)
  const living = others.filter(({ state }) => REACHED.includes(state))
  // An unreachable member may lack the revocation, and still work with the revoked node.
  const away = others.filter((member) => !living.includes(member))
  const self = members.find(({ isSelf }) => isSelf)?.id ?? node
  const peers = peersOf(self)
  const startMs = systemClock.now()
  const found: (Traces | undefined)[] = living.map(() => undefined)
  const look = async ({ id }: MemberView, at: number): Promise<void> => {
    // A clean member stays clean. If a member does not answer, use its previous answer.
    if (!isClean(found[at])) found[at] = (await tracesAt(peers, id, node)) ?? found[at]
  }
  try {
    for (;;) {
      await Promise.all(living.map(look))
      const isOver = found.every(isClean)
      if (!isOver && systemClock.now() - startMs < LIMIT_MS) {
        await pause(systemClock, RETRY_MS)
        continue
      }
      const rows = [...living, ...away].map((member, at) => [
        `${nameOf(member)}${at < living.length ? '' : ` (${member.state})`}`,
        ...ARTEFACTS.map((name) => tell(found[at], name)),
      ])
      const head = ['MEMBER', 'GOSSIP', 'TUNNELS', 'SSH', 'ELECTIONS']
      context.writeError('what each member still accepts from that node:\n')
      context.write(`${table([head, ...rows])}\n`)
      return isOver && away.length === 0 ? 0 : 1
    }
  } finally {
    peers.close()
  }
}

const isClean = (traces: Traces | undefined): boolean =>
  ARTEFACTS.every((name) => traces?.[name] === '')

async function tracesAt(peers: Peers, at: NodeId, node: NodeId): Promise<Traces | undefined> {
  try {
    return readTraces(await askText(peers, at, { kind: 'traces', node }))
  } catch {
    return undefined
  }
}

/** Undefined for what no member would say. */
export function readTraces(text: string): Traces | undefined {
  try {
    const said = JSON.parse(text) as Traces
    return ARTEFACTS.every((name) => typeof said[name] === 'string') ? said : undefined
  } catch {
    return undefined
  }
}

function tell(traces: Traces | undefined, name: keyof Traces): string {
  if (traces === undefined) return 'not asked'
  return traces[name] || 'nothing'
}
