// The API accepts only the mesh. On the operator's machine, kubectl runs `cluster-os kubeconfig
// --tunnel` as its credential plugin, which starts a process that forwards a local port over SSH.
import { createHash } from 'node:crypto'
import type { Duplex } from 'node:stream'
import {
  ClusterError,
  type CommandContext,
  connectTcp,
  currentContact,
  ownCommand,
  pause,
  SshContact,
  serveLoopback,
  startDetached,
  systemClock,
} from '../../../agent/src/cli/service-api.ts'

export interface TunnelFlags {
  readonly tunnel?: string | number
  readonly stay?: boolean
  readonly via?: string
  readonly viaOptions?: string
  readonly cluster?: string
}

type Fields = Readonly<Record<string, unknown>>

export interface Kubeconfig {
  readonly clusters: readonly { readonly name: string; readonly cluster: Fields }[]
  readonly users: readonly { readonly name: string; readonly user: Fields }[]
  readonly contexts: readonly { readonly name: string; readonly context: Fields }[]
  readonly 'current-context': string
}

const NAME = 'cluster-os-tunnel'
const CREDENTIAL = 'CLUSTER_OS_KUBE_CREDENTIAL'
const API_VERSION = 'client.authentication.k8s.io/v1'
/** Every node forwards this port to a server that works. */
const NODE_PORT = 6445
const IDLE_MS = 3_600_000

function tunnelCommand(
  port: number,
  { via, viaOptions, cluster }: TunnelFlags,
): [string, ...string[]] {
  const given = Object.entries({ via, 'via-options': viaOptions, cluster })
  const flags = given.flatMap(([name, value]) => (value === undefined ? [] : `--${name}=${value}`))
  return [...ownCommand(), 'kubeconfig', `--tunnel=${port}`, ...flags]
}

/** Adds a context with the tunnel, and makes it the current one. Each cluster has its own port. */
export function withTunnel(config: Kubeconfig, flags: TunnelFlags): Kubeconfig {
  const [cluster = {}, user = {}] = [config.clusters[0]?.cluster, config.users[0]?.user]
  const digest = createHash('sha256').update(String(cluster['certificate-authority-data'])).digest()
  const port = 20_000 + (digest.readUInt16BE() % 10_000)
  const pem = (key: string): string => Buffer.from(String(user[key]), 'base64').toString()
  const status = {
    clientCertificateData: pem('client-certificate-data'),
    clientKeyData: pem('client-key-data'),
  }
  const value = JSON.stringify({ apiVersion: API_VERSION, kind: 'ExecCredential', status })
  const [command, ...args] = tunnelCommand(port, flags)
  const exec = {
    apiVersion: API_VERSION,
    interactiveMode: 'Never',
    command,
    args,
    env: [{ name: CREDENTIAL, value }],
  }
  return {
    ...config,
    clusters: [
      ...config.clusters,
      { name: NAME, cluster: { ...cluster, server: `https://127.0.0.1:${port}` } },
    ],
    users: [...config.users, { name: NAME, user: { exec } }],
    contexts: [...config.contexts, { name: NAME, context: { cluster: NAME, user: NAME } }],
    'current-context': NAME,
  }
}

const isOpen = (port: number): Promise<boolean> =>
  connectTcp({ address: '127.0.0.1', port, timeoutMs: 5000 }).then(
    (socket) => Boolean(socket.destroy()),
    () => false,
  )

export async function openTunnel(flags: TunnelFlags, context: CommandContext): Promise<number> {
  const [port, credential] = [Number(flags.tunnel), context.environment(CREDENTIAL)]
  if (!credential) {
    throw new ClusterError('USAGE', '--tunnel is for kubectl to use', { hint: 'leave it out' })
  }
  let ended: Promise<boolean> | undefined
  while (!(await isOpen(port))) {
    context.signal.throwIfAborted()
    ended ??= startDetached([...tunnelCommand(port, flags), '--stay']).then(() => true)
    // Another kubectl may have started one at the same moment.
    if (!(await Promise.race([ended, pause(systemClock, 100)])) || (await isOpen(port))) continue
    throw new ClusterError('UNREACHABLE', 'no tunnel to the cluster could be opened', {
      hint: 'cluster-os status has to work here without asking for a password',
    })
  }
  context.write(`${credential}\n`)
  return 0
}

/** Ends when it has not been used for an hour, or when no member answers. */
export async function serveTunnel(flags: TunnelFlags, context: CommandContext): Promise<number> {
  const contact = await currentContact()
  if (!(contact instanceof SshContact)) return 4
  await contact.shell()
  const sockets = new Set<Duplex>()
  let untilMs = systemClock.now() + IDLE_MS
  const connect = async () => (await contact.shell()).connect(NODE_PORT)
  const forward = async (socket: Duplex): Promise<void> => {
    const { input, output } = await connect().catch(() => {
      contact.close()
      return connect()
    })
    socket.once('close', () => output.end())
    input.pipe(socket).pipe(output.on('error', () => socket.destroy()))
  }
  const server = await serveLoopback(Number(flags.tunnel), (socket) => {
    sockets.add(socket.on('error', () => undefined).once('close', () => sockets.delete(socket)))
    untilMs = systemClock.now() + IDLE_MS
    forward(socket).catch(() => {
      socket.destroy()
      untilMs = 0
    })
  })
  const isUsed = (): boolean => sockets.size > 0 || systemClock.now() < untilMs
  while (isUsed() && !context.signal.aborted) await pause(systemClock, 1000)
  server.close()
  for (const socket of sockets) socket.destroy()
  return 0
}
