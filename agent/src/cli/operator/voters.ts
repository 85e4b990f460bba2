// voters: lists the nodes that elect coordinators, and replaces them when too many are gone.

import { askOnce, isNoAgent } from '../../cluster/client/control-client.ts'
import { refuseOverwrite } from '../../cluster/identity/files/operator-store.ts'
import { makeReset } from '../../cluster/identity/issue.ts'
import type { MemberView } from '../../cluster/node/member-view.ts'
import type { RolesView } from '../../cluster/node/role-view.ts'
import { parseNodeId } from '../../cluster/protocol/encoding/node-id.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { ClusterError } from '../../shared/errors.ts'
import {
  handOut,
  nowS,
  type OperatingFlags,
  operatorFolder,
  operatorHand,
} from '../common/operator-keys.ts'
import { table } from '../common/table.ts'
import { memberNamed } from '../node/members.ts'
import type { RolesFlags } from '../node/roles.ts'

export interface VotersFlags extends OperatingFlags, RolesFlags {
  readonly to?: readonly string[]
}

/** `voters`, and `voters reset --to NODE`, by the key of an operator. */
export async function votersCommand(
  action: string | undefined,
  flags: VotersFlags,
  context: CommandContext,
): Promise<number> {
  if (action === 'reset') return resetVoters(flags, context)
  if (action !== undefined) {
    throw new ClusterError('USAGE', `voters has no action ${action}`, {
      hint: 'cluster-os voters lists them; cluster-os voters reset --to NODE names others',
    })
  }
  const { voters, version, areEnough } = await askOnce<RolesView>({ ask: 'roles' }, flags, context)
  if (flags.json === true) {
    context.write(`${JSON.stringify({ version, areEnough, voters }, null, 2)}\n`)
    return 0
  }
  const rows = voters.map(({ hostname, id, isHere }) => [
    hostname || '-',
    id.slice(0, 20),
    isHere ? 'here' : 'gone',
  ])
  context.write(`${table([['NAME', 'NODE', 'STATE'], ...rows])}\n`)
  if (!areEnough) context.write('Nobody can be elected: too few voters are up.\n')
  return 0
}

type Voter = Pick<MemberView, 'id' | 'hostname' | 'mayCoordinate'>

/** A full id also works without an agent, as the keys may be on a machine outside the cluster. */
async function voterNamed(
  name: string,
  flags: VotersFlags,
  context: CommandContext,
): Promise<Voter> {
  try {
    return await memberNamed(name, flags, context)
  } catch (error) {
    const id = parseNodeId(name)
    if (id === undefined || !isNoAgent(error)) throw error
    context.writeError(
      `no local agent is running to check whether ${id} is a member that may coordinate\n`,
    )
    return { id, hostname: '', mayCoordinate: true }
  }
}

async function resetVoters(flags: VotersFlags, context: CommandContext): Promise<number> {
  const names = flags.to ?? []
  if (names.length % 2 === 0) {
    throw new ClusterError('USAGE', `the number of voters must be odd, not ${names.length}`, {
      hint: 'cluster-os voters reset --to node1 --to node2 --to node3',
    })
  }
  const members = await Promise.all(names.map((name) => voterNamed(name, flags, context)))
  const ids = [...new Set(members.map(({ id }) => id))].toSorted()
  if (ids.length < names.length) {
    throw new ClusterError('USAGE', 'a voter is named twice', { hint: 'name each once' })
  }
  const barred = members.find(({ mayCoordinate }) => !mayCoordinate)
  if (barred !== undefined) {
    throw new ClusterError('USAGE', `${barred.hostname || barred.id} may not coordinate`, {
      hint: 'its seed does not allow it; see: cluster-os member NODE',
    })
  }
  const folder = operatorFolder(flags, context)
  const date = nowS()
  const file = folder.resetFile(date)
  refuseOverwrite([file], flags.force === true)
  const hand = await operatorHand(folder, folder.cluster(), flags, context)
  await handOut(file, makeReset(hand, ids, date), flags, context)
  return 0
}
