// cluster-os banner: the lines above the login prompt of the node image. They show the machine's
// name, its addresses and its place in the cluster, or why it has not joined.
import type { Status } from '../../cluster/agent/control/server.ts'
import { askIfThere } from '../../cluster/client/control-client.ts'
import { isLinkLocal, isOurs } from '../../cluster/node/interfaces.ts'
import type { ServiceStatus } from '../../cluster/rollout/summary.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { interfaceAddresses } from '../../shared/net/interfaces.ts'
import { machineName } from '../../shared/sys/machine.ts'
import { table } from '../common/table.ts'
import { type DoctorFlags, diagnoses } from '../node/doctor.ts'

/** More would scroll the name off a console of 25 lines. */
const PROBLEMS_SHOWN = 2
/** Of a console's 80, after the service's name. */
const TEXT_COLUMNS = 64

export const ownAddresses = () =>
  interfaceAddresses().filter(
    ({ interfaceName, host }) => isOurs(interfaceName) && !isLinkLocal(host),
  )

export async function bannerCommand(flags: DoctorFlags, context: CommandContext): Promise<number> {
  const status = await askIfThere<Status>({ ask: 'status' }, flags, context)
  const problems = (await diagnoses(flags, context)).filter(({ isNote }) => isNote !== true)
  const addresses = ownAddresses().map(({ interfaceName, host }) => `${host} (${interfaceName})`)
  const rows = [
    ['name', machineName()],
    ['addresses', addresses.join(', ') || 'none: no DHCP answer by cable or wifi'],
    ['cluster', clusterState(status)],
    ...serviceRows(status?.services ?? []),
    ...problems.slice(0, PROBLEMS_SHOWN).flatMap(({ what, mend }) => [
      ['problem', what],
      ['fix', mend],
    ]),
  ]
  context.write(`${table(rows)}\n`)
  return 0
}

/** One row for each service. A note that begins with a URL gives its address. */
export function serviceRows(services: readonly ServiceStatus[]): string[][] {
  return services
    .filter(({ isOff }) => isOff !== true)
    .map(({ role, health, ready, nodes, failed, pending, notes = [] }) => {
      const why = (failed[0] ?? pending[0])?.reason ?? ''
      const url = notes.flatMap(({ reason }) => /^https?:\/\/[^\s,]+/.exec(reason) ?? [])[0]
      const state = health === 'failed' ? 'failed' : `${ready}/${nodes} ready`
      const text = [state, health === 'ok' ? url : why].filter(Boolean).join(': ')
      return [role, text.length > TEXT_COLUMNS ? `${text.slice(0, TEXT_COLUMNS - 3)}...` : text]
    })
}

export function clusterState(status: Pick<Status, 'members'> | undefined): string {
  if (status === undefined) return 'not joined'
  const alive = status.members['alive'] ?? 0
  if (alive > 1) return `joined, ${alive} nodes up`
  return status.members['dead'] ? 'no other node is up' : 'first node, waiting for others'
}
