// cluster-os banner: the lines above the login prompt of the node image. They show the machine's
// name, its addresses and its place in the cluster, or why it has not joined.
import type { Status } from '../../cluster/agent/control/server.ts'
import { askIfThere } from '../../cluster/client/control-client.ts'
import { isLinkLocal, isOurs } from '../../cluster/node/interfaces.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { interfaceAddresses } from '../../shared/net/interfaces.ts'
import { machineName } from '../../shared/sys/machine.ts'
import { table } from '../common/table.ts'
import { type DoctorFlags, diagnoses } from '../node/doctor.ts'

/** More would scroll the name off a console of 25 lines. */
const PROBLEMS_SHOWN = 2

export async function bannerCommand(flags: DoctorFlags, context: CommandContext): Promise<number> {
  const status = await askIfThere<Status>({ ask: 'status' }, flags, context)
  const problems = (await diagnoses(flags, context)).filter(({ isNote }) => isNote !== true)
  const addresses = interfaceAddresses()
    .filter(({ interfaceName, host }) => isOurs(interfaceName) && !isLinkLocal(host))
    .map(({ interfaceName, host }) => `${host} (${interfaceName})`)
  const rows = [
    ['name', machineName()],
    ['addresses', addresses.join(', ') || 'none: no DHCP answer by cable or wifi'],
    ['cluster', clusterState(status)],
    ...(status?.services ?? [])
      .filter(({ isOff }) => isOff !== true)
      .map(({ role, ready, nodes }) => [role, `${ready}/${nodes} ready`]),
    ...problems.slice(0, PROBLEMS_SHOWN).flatMap(({ what, mend }) => [
      ['problem', what],
      ['fix', mend],
    ]),
  ]
  context.write(`${table(rows)}\n`)
  return 0
}

function clusterState(status: Status | undefined): string {
  if (status === undefined) return 'not joined'
  const alive = status.members['alive'] ?? 0
  return alive > 1 ? `joined, ${alive} nodes up` : 'no other node is up'
}
