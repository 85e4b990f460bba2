// The complete configuration of the gate's own sshd, which ignores the system's. It is run by
// agent/package/cluster-os-gate.service.
import { MAX_LEADER_LEASES } from '../protocol/election.ts'

export interface SshdOptions {
  /** The folder in which the agent writes sshd's files. */
  readonly folder: string
  /** This node's mesh addresses. */
  readonly addresses: readonly string[]
  readonly port: number
  /** Accept connections on this interface only. Undefined accepts them on any. */
  readonly interfaceName: string | undefined
  /** An unprivileged account with access to the gate's socket. */
  readonly account: string
}

/** These must match the package. The relay (agent/package/gate) also hard-codes the folder. */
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
    // An agent that was started by hand may have no dedicated account.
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
  // Without PAM, a connection creates no logind session and prints no message of the day.
  'UsePAM no',
  'StrictModes yes',
  'DisableForwarding yes',
  'PermitTTY no',
  'PermitTunnel no',
  'PermitUserRC no',
  'PermitUserEnvironment no',
  'Compression no',
  // One SSH session carries all streams (mux.ts).
  'MaxSessions 1',
  'MaxAuthTries 2',
  'LoginGraceTime 10',
  'UnusedConnectionTimeout 10',
  // Unauthenticated connections. One source may open enough to start rounds of all roles at once.
  // Above twice that in total some are dropped, and above 100 all are.
  `MaxStartups ${2 * MAX_LEADER_LEASES}:30:100`,
  `PerSourceMaxStartups ${MAX_LEADER_LEASES}`,
  'ClientAliveInterval 15',
  'ClientAliveCountMax 3',
  'UseDNS no',
  'PidFile none',
  // Do not log routine connections. The agent logs the events that matter.
  'LogLevel ERROR',
]
