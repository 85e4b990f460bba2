// Fetches round reports from the members that store them, through their gates.

import { type AskFlags, ask } from '../../cluster/client/control-client.ts'
import { peersHere } from '../../cluster/client/gate-client.ts'
import type { Peers } from '../../cluster/gate/client.ts'
import { askText } from '../../cluster/gate/read-reply.ts'
import type { MemberView } from '../../cluster/node/member-view.ts'
import type { NodeId } from '../../cluster/protocol/encoding/node-id.ts'
import { readStored } from '../../cluster/reconciler/reports/parse.ts'
import { roleOfRun, runTime } from '../../cluster/reconciler/reports/run-id.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { ClusterError } from '../../shared/errors.ts'
import { systemClock } from '../../shared/sys/clock.ts'
import { readTold, type Told } from './format-report.ts'

/** So many members are asked: each round lies with three. */
const MAX_ASKED = 20
/** Of members that are well. */
const CLOCKS_APART_MS = 3_600_000

export interface Kept {
  readonly run: string
  /** The members that have the report, the longest copy first. */
  readonly copies: readonly { readonly node: NodeId; readonly bytes: number }[]
}

export class Rounds {
  readonly #peers: Peers
  readonly #nodes: readonly NodeId[]

  constructor(peers: Peers, nodes: readonly NodeId[]) {
    this.#peers = peers
    this.#nodes = nodes
  }

  /** The latest last; of one role, or of all. */
  async kept(role?: string): Promise<readonly Kept[]> {
    const told = this.#nodes.map(async (node) => {
      // Skip an unreachable member: other members have copies of its reports.
      const text = await askText(this.#peers, node, { kind: 'reports' }).catch(() => '')
      return readStored(text).map((each) => ({ ...each, node }))
    })
    const all = (await Promise.all(told)).flat().toSorted((a, b) => b.bytes - a.bytes)
    return [...Map.groupBy(all, ({ run }) => run)]
      .map(([run, copies]) => ({ run, copies }))
      .filter(({ run }) => role === undefined || roleOfRun(run) === role)
      .toSorted((a, b) => (placeOf(a.run) < placeOf(b.run) ? -1 : 1))
  }

  /** A copy that its coordinator has signed, or else the longest. */
  async told({ run, copies }: Kept): Promise<Told> {
    let longest: Told = { run, lines: [], isSigned: false }
    for (const { node } of copies) {
      const question = { kind: 'reported', run }
      const text = await askText(this.#peers, node, question).catch(() => '')
      const told = readTold(run, text)
      if (told.isSigned) return told
      if (told.lines.length > longest.lines.length) longest = told
    }
    return longest
  }

  close(): void {
    this.#peers.close()
  }
}

export async function openRounds(flags: AskFlags, context: CommandContext): Promise<Rounds> {
  const { peers, self } = await peersHere(flags, context)
  const living: NodeId[] = []
  for await (const { id, state } of ask<MemberView>({ ask: 'members' }, flags, context)) {
    if (state === 'alive' && id !== self) living.push(id)
  }
  return new Rounds(peers, [self, ...living].slice(0, MAX_ASKED))
}

/** In the order of their times; one that is still to come is nobody's word, and comes first. */
function placeOf(run: string): string {
  const isToCome = run > runTime(systemClock.wall() + CLOCKS_APART_MS)
  return `${isToCome ? 0 : 1} ${run}`
}

export function unknownRun(run: string): ClusterError {
  return new ClusterError('USAGE', `no reachable member has the run ${run}`, {
    hint: 'list recent runs: cluster-os runs',
  })
}
