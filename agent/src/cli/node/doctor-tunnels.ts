// Members that are alive and that no tunnel reaches, for cluster-os doctor: a firewall that lets
// gossip through, and WireGuard not, leaves them without a gate and without roles. So does an
// interface that is gone or down. Tunnels are told of to root alone, who asks here. Not here: what
// the agent knows (cluster/agent/control/doctor.ts).
import type { Diagnosis } from '../../cluster/agent/control/doctor.ts'
import type { AskFlags } from '../../cluster/client/control-client.ts'
import type { MemberView } from '../../cluster/node/member-view.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { systemClock } from '../../shared/sys/clock.ts'
import { fileStamp, readTextIfThere } from '../../shared/sys/files.ts'
import { runProgram } from '../../shared/sys/process.ts'
import { askMembers } from './members.ts'

/** Written whenever the tunnels are told where members are (tasks/wireguard/cos0-mesh). */
const TOLD = '/run/cos0.endpoints'
/** New ones try every five seconds. */
const SETTLING_MS = 30_000
/** A tunnel that works has a new key after two minutes, and none is used for more than three. */
const RECENT_S = 180
const LIMIT_MS = 10_000
const NAMES_MOST = 5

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
    return told === undefined ? [] : [broken(state === undefined ? 'gone' : 'down')]
  }
  if (nowMs - (told?.modifiedMs ?? 0) < SETTLING_MS) return []
  const { stdout } = await runProgram(['sh', '-c', TUNNELS], { timeoutMs: LIMIT_MS })
  return silentAmong(await askMembers(flags, context), stdout, nowMs / 1000)
}

/** `said`: the port, and then of each tunnel its key and when it last had a handshake. */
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
  const more = names.length > NAMES_MOST ? ` and ${names.length - NAMES_MOST} others` : ''
  return [
    {
      what: `members are alive, and no tunnel reaches them: ${names.slice(0, NAMES_MOST).join(', ')}${more}`,
      mend:
        `is UDP port ${port} open both ways between them and this machine? WireGuard needs it besides ` +
        'the port of the agents. If it is open, see journalctl -u cluster-os-mesh on those nodes',
    },
  ]
}
