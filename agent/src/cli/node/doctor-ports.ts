// For cluster-os doctor: the ports that this node offers to the LAN, and who has declared them.
import type { Diagnosis } from '../../cluster/agent/control/doctor.ts'
import { type AskFlags, askOnce } from '../../cluster/client/control-client.ts'
import { readSettings } from '../../cluster/node/settings.ts'
import type { Work } from '../../cluster/reconciler/assignment.ts'
import { MESH } from '../../cluster/services/builtin-roles.ts'
import { BY_OPERATOR, type PortPolicy } from '../../cluster/services/mesh/ports.ts'
import type { PortRange } from '../../cluster/services/service-keys.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { runProgram } from '../../shared/sys/process.ts'

export interface LanPorts {
  readonly offered: readonly string[]
  readonly found: readonly Diagnosis[]
}

interface Listener {
  readonly protocol: string
  readonly host: string
  readonly port: number
  readonly program: string
  readonly uid: number
}

const LIMIT_MS = 10_000
/** An unconnected UDP socket from here on is taken for a client's: ip_local_port_range. */
const FIRST_EPHEMERAL = 32_768
const DHCP_CLIENTS = [68, 546]

const NOT_LOADED: Diagnosis = {
  what: "the cluster's firewall is not loaded, so the LAN can reach internal services",
  mend: 'systemctl restart cluster-os-firewall; for the cause, see journalctl -u cluster-os-firewall',
}

const run = (line: string) => runProgram(['sh', '-c', line], { timeoutMs: LIMIT_MS })
const isSsh = ({ port, program, uid }: Listener) => uid === 0 && (port === 22 || program === 'sshd')
const named = (each: Listener, by: string) => `${each.port}/${each.protocol} (${by})`

/** Undefined on a node that has not applied the mesh. */
export async function askLanPorts(
  flags: AskFlags,
  context: CommandContext,
): Promise<LanPorts | undefined> {
  const { localData, isHere } = await askOnce<Work>({ ask: 'work', role: MESH }, flags, context)
  const policy = localData?.['cluster_os_ports'] as PortPolicy | undefined
  if (policy === undefined || isHere !== true) return undefined
  const [sockets, addresses, tunnel, rules] = await Promise.all([
    run('ss -Htulnpe'),
    run('ip -brief address'),
    run('wg show cos0 listen-port'),
    run('nft list chain inet cluster_os addresses'),
  ])
  if (!rules.stdout.includes('drop')) return { offered: [], found: [NOT_LOADED] }
  const own = Object.entries({ agent: readSettings().port, [MESH]: Number(tunnel.stdout) })
    .filter(([, port]) => port > 0)
    .map(([by, port]) => ({ protocol: 'udp' as const, first: port, last: port, by }))
  return lanPorts({ ...policy, lan: [...own, ...policy.lan] }, sockets.stdout, addresses.stdout)
}

/** From the output of `ss -Htulnpe` and of `ip -brief address`. */
export function lanPorts(policy: PortPolicy, sockets: string, addresses: string): LanPorts {
  const internal = addresses.split('\n').flatMap((line) => {
    const [name = '', , ...own] = line.split(/\s+/)
    return policy.inside.includes(name.replace(/@.*/, '')) ? own.map((a) => a.split('/')[0]) : []
  })
  const open = listenersIn(sockets).filter((each) => {
    const [host = '', device = ''] = each.host.split('%')
    const isInternal =
      /^(?:::ffff:)?127\./.test(host) || internal.includes(host.replace('::ffff:', ''))
    const isUsers = policy.uids.some(([first, last]) => each.uid >= first && each.uid <= last)
    const isClient =
      each.protocol === 'udp' && (each.port >= FIRST_EPHEMERAL || DHCP_CLIENTS.includes(each.port))
    const isListed = [...policy.mesh, ...policy.lan].some((range) => covers(range, each))
    return !(isInternal || policy.inside.includes(device) || isUsers || isClient || isListed)
  })
  const ssh = open.filter(isSsh).map((each) => named(each, 'SSH'))
  const others = new Set(
    open.filter((each) => !isSsh(each)).map((e) => named(e, `${e.program}, uid ${e.uid}`)),
  )
  const declared = policy.lan.map(
    ({ first, last, protocol, by }) =>
      `${first === last ? first : `${first}-${last}`}/${protocol} (${by})`,
  )
  const undeclared: Diagnosis = {
    what: `no role has declared these ports, which listen on the LAN: ${[...others].join(', ')}`,
    mend: `stop the programs, or list the ports in vars.${BY_OPERATOR} of the configuration`,
    isNote: true,
  }
  const mistakes = policy.mistakes.map((what) => ({ what, mend: 'cluster-os config edit' }))
  return {
    offered: [...new Set([...ssh, ...declared, ...others])],
    found: [...mistakes, ...(others.size > 0 ? [undeclared] : [])],
  }
}

const covers = ({ protocol, first, last }: PortRange, each: Listener): boolean =>
  protocol === each.protocol && each.port >= first && each.port <= last

function listenersIn(sockets: string): Listener[] {
  const lines = sockets.matchAll(/^(tcp|udp) +\S+ +\d+ +\d+ +(\S+):(\d+) (.*)$/gm)
  return [...lines].map(([, protocol = '', host = '', port, rest = '']) => ({
    protocol,
    host: host.replaceAll(/[[\]]/g, ''),
    port: Number(port),
    program: /users:\(\("(.*?)",pid=/.exec(rest)?.[1] ?? 'kernel',
    uid: Number(/ uid:(\d+) ino:\d+ sk:/.exec(rest)?.[1] ?? 0),
  }))
}
