// The configuration of the gate's own sshd, whole: nothing of the system's is read. Not here: who
// may come in (key-lists.ts), and the service that runs it (agent/package/cluster-os-gate.service).
import { LEADER_LEASES_MOST } from '../protocol/election.ts'

export interface SshdOptions {
  /** Where the agent puts what sshd reads. */
  readonly folder: string
  /** Of this node in the overlay. */
  readonly addresses: readonly string[]
  readonly port: number
  /** Connections are taken by this interface alone; any where there is none. */
  readonly interfaceName: string | undefined
  /** Has no rights but to the gate's socket. */
  readonly account: string
}

/** As the package has them; the relay names the folder too (agent/package/gate). */
export const GATE_FOLDER = '/run/cluster-os-gate'
export const GATE_ACCOUNT = '_cluster-os'

export const HOST_KEY = 'host_key'
export const USER_KEY = 'user_key'
export const AUTHORIZED_KEYS = 'authorized_keys'
export const KNOWN_HOSTS = 'known_hosts'
export const SSHD_CONFIG = 'sshd_config'
export const SOCKET = 'socket'
export const FENCE = 'fence.nft'

/** `hasPenalties`: sshd knows PerSourcePenalties, as from OpenSSH 9.8; older ones refuse it. */
export function sshdConfig(options: SshdOptions, hasPenalties: boolean): string {
  const { folder, addresses, port, interfaceName, account } = options
  const scope = interfaceName === undefined ? '' : ` rdomain ${interfaceName}`
  return [
    '# Written by the agent of Cluster-OS; see docs/reference/gate.md.',
    ...addresses.map((address) => `ListenAddress [${address}]:${port}${scope}`),
    `HostKey ${folder}/${HOST_KEY}`,
    `AuthorizedKeysFile ${folder}/${AUTHORIZED_KEYS}`,
    `AllowUsers ${account}`,
    // An agent that somebody has started by hand may have no account for it.
    `PermitRootLogin ${account === 'root' ? 'forced-commands-only' : 'no'}`,
    // Only members get this far, and one that was slow or not yet listed must not be shut out.
    ...(hasPenalties ? ['PerSourcePenalties no'] : []),
    ...FIXED,
    '',
  ].join('\n')
}

const FIXED = [
  'AuthenticationMethods publickey',
  'PubkeyAcceptedAlgorithms ssh-ed25519',
  'PasswordAuthentication no',
  'KbdInteractiveAuthentication no',
  'HostbasedAuthentication no',
  // Without PAM there is no session of logind for each connection, and no message of the day.
  'UsePAM no',
  'StrictModes yes',
  'DisableForwarding yes',
  'PermitTTY no',
  'PermitTunnel no',
  'PermitUserRC no',
  'PermitUserEnvironment no',
  'Compression no',
  // A connection carries one stream, which carries many (mux.ts).
  'MaxSessions 1',
  'MaxAuthTries 2',
  'LoginGraceTime 10',
  'UnusedConnectionTimeout 10',
  // Of who has shown no key yet: each place has as many as a member that begins rounds of all roles
  // at once; of more than two such some are dropped, and above 100 all.
  `MaxStartups ${2 * LEADER_LEASES_MOST}:30:100`,
  `PerSourceMaxStartups ${LEADER_LEASES_MOST}`,
  'ClientAliveInterval 15',
  'ClientAliveCountMax 3',
  'UseDNS no',
  'PidFile none',
  // Who comes and goes is no news; the agent tells what is.
  'LogLevel ERROR',
]
