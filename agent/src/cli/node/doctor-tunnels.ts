// For cluster-os doctor: finds live members that no tunnel reaches, and that so get no gate and no
// roles. Either a firewall passes gossip but not WireGuard, or the interface is missing or down.
// The command checks this itself, because only root can query the tunnels.
import type { Diagnosis } from '../../cluster/agent/control/doctor.ts'
import type { Status } from '../../cluster/agent/control/server.ts'
import { type AskFlags, askOnce } from '../../cluster/client/control-client.ts'
import { FIREWALL_TABLE } from '../../cluster/gate/firewall.ts'
import type { MemberView } from '../../cluster/node/member-view.ts'
import { readSettings, SETTINGS_FILE } from '../../cluster/node/settings.ts'
import { MESH } from '../../cluster/services/builtin-roles.ts'
import { hasMeshUnit } from '../../cluster/services/mesh/mesh.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { systemClock } from '../../shared/sys/clock.ts'
import { fileStamp, readTextIfThere } from '../../shared/sys/files.ts'
import { runProgram } from '../../shared/sys/process.ts'
import { askMembers } from './members.ts'

/** Written whenever the tunnels' endpoints are set (tasks/wireguard/cos0-mesh). */
const TOLD = '/run/cos0.endpoints'
/** New ones try every five seconds. */
const SETTLING_MS = 30_000
const FIRST_MESH_MS = 60_000
/** A tunnel that works has a new key after two minutes, and none is used for more than three. */
const RECENT_S = 180
const LIMIT_MS = 10_000
const MAX_NAMES = 5

const FLAGS = '/sys/class/net/cos0/flags'
/** Among them; netdevice(7). */
const IFF_UP = 1
const TUNNELS = 'wg show cos0 listen-port; wg show cos0 latest-handshakes'

const broken = (how: 'gone' | 'down'): Diagnosis => ({
  what: `the mesh interface cos0 is ${how}`,
  mend: 'the agent restores it within a minute; if not, see journalctl -u cos0',
})

export async function silentTunnels(
  flags: AskFlags,
  context: CommandContext,
): Promise<readonly Diagnosis[]> {
  const nowMs = systemClock.wall()
  const told = fileStamp(TOLD)
  const state = readTextIfThere(FLAGS)
  if ((Number(state ?? 0) & IFF_UP) === 0) {
    if (told !== undefined) return [broken(state === undefined ? 'gone' : 'down')]
    if (!hasMeshUnit(readSettings(SETTINGS_FILE))) return []
    return neverUp(await askOnce<Status>({ ask: 'status' }, flags, context), nowMs)
  }
  if (nowMs - (told?.modifiedMs ?? 0) < SETTLING_MS) return []
  const { stdout } = await runProgram(['sh', '-c', TUNNELS], { timeoutMs: LIMIT_MS })
  return silentAmong(await askMembers(flags, context), stdout, nowMs / 1000)
}

/** For a node that makes a mesh, and has had none since it was started. */
export function neverUp(
  { sinceMs, services = [] }: Pick<Status, 'sinceMs' | 'services'>,
  nowMs: number,
): readonly Diagnosis[] {
  const isWanted = services.some(({ role, isOff }) => role === MESH && isOff !== true)
  if (!isWanted || nowMs - sinceMs < FIRST_MESH_MS) return []
  const mend = 'see why: journalctl -u cluster-os-mesh -u cos0'
  return [{ what: 'the mesh has never come up on this node, so it can apply no role', mend }]
}

/** Only root may read the firewall. */
export async function fencedSenders(): Promise<readonly Diagnosis[]> {
  const list = ['nft', 'list', 'table', 'inet', FIREWALL_TABLE] as const
  const { stdout } = await runProgram(list, { timeoutMs: LIMIT_MS })
  const [, network, count = '0'] = /ip saddr (\S+) counter packets (\d+)/.exec(stdout) ?? []
  if (count === '0') return []
  return [
    {
      what: `${count} packets from the mesh's network ${network} arrived outside the mesh and were dropped`,
      mend:
        'other machines with such an address cannot reach this one; if the site uses that ' +
        'network, create the cluster with another: cluster-os cluster init --ipv4',
      isNote: true,
    },
  ]
}

/** `said` has a line with the port, then one for each tunnel: its key and its last handshake. */
export function silentAmong(
  members: readonly Pick<MemberView, 'id' | 'hostname' | 'state' | 'wireguardKey'>[],
  said: string,
  dateS: number,
): readonly Diagnosis[] {
  const [port, ...lines] = said.split('\n')
  const heard = new Map(lines.map((line) => line.split('\t') as [string, string]))
  const names = members
    .filter(({ state, wireguardKey = '' }) => {
      const atS = heard.get(wireguardKey)
      return state === 'alive' && atS !== undefined && dateS - Number(atS) > RECENT_S
    })
    .map(({ hostname, id }) => hostname || id)
  if (names.length === 0) return []
  const more = names.length > MAX_NAMES ? ` and ${names.length - MAX_NAMES} others` : ''
  return [
    {
      what: `members are alive, and no tunnel reaches them: ${names.slice(0, MAX_NAMES).join(', ')}${more}`,
      mend:
        `is UDP port ${port} open both ways between them and this machine? WireGuard needs it besides ` +
        'the port of the agents. If it is open, see journalctl -u cluster-os-mesh on those nodes',
    },
  ]
}
