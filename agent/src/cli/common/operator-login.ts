// Logs in to members through their gates with an operator's key, instead of a personal account.
// Each login is one connection to an SSH server that accepts a key generated for this run.
import type { Duplex } from 'node:stream'
import { nodeIn, peersHere } from '../../cluster/client/gate-client.ts'
import type { Peers } from '../../cluster/gate/client.ts'
import { keyBlob, privateKeyFile } from '../../cluster/gate/openssh-keys.ts'
import { operatorProof } from '../../cluster/gate/operator-auth.ts'
import { GateRefusal } from '../../cluster/gate/stream.ts'
import { publicKeyOf, SEED_BYTES } from '../../cluster/identity/keys.ts'
import type { NodeId } from '../../cluster/protocol/encoding/node-id.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import type { SshWay } from '../../engine/connection/ssh-options.ts'
import type { Inventory } from '../../engine/inventory/inventory.ts'
import { ClusterError } from '../../shared/errors.ts'
import { randomBuffer } from '../../shared/sys/random.ts'
import { type OperatingFlags, operatorFolder, operatorHand } from './operator-keys.ts'

/** The way to each host that is a member. Asks for the password of the key. */
export async function waysByGate(
  flags: OperatingFlags,
  context: CommandContext,
  inventory: Inventory,
): Promise<(host: string) => SshWay | undefined> {
  if (![...inventory.hosts.keys()].some((host) => nodeIn(inventory, host) !== undefined)) {
    throw new ClusterError('USAGE', '--operator is for members, and the inventory has none', {
      hint: 'on a member: -i cluster',
    })
  }
  const folder = operatorFolder(flags, context)
  const { secret } = await operatorHand(folder, folder.cluster(), flags, context)
  const { peers } = await peersHere({}, context)
  const wayTo = gateWays(peers, secret)
  return (host) => {
    const node: NodeId | undefined = nodeIn(inventory, host)
    return node === undefined ? undefined : wayTo(node, host)
  }
}

/** `secret`: of the operator. */
export function gateWays(peers: Peers, secret: Uint8Array): (node: NodeId, host: string) => SshWay {
  const own = new Uint8Array(randomBuffer(SEED_BYTES))
  const pair = { secret: own, publicKey: publicKeyOf(own) }
  const [privateKey, key] = [privateKeyFile(pair), keyBlob(pair.publicKey)]
  return (node, host) => {
    const open = (): Promise<Duplex> => login(peers, { node, host, secret }, key)
    return { open, privateKey }
  }
}

const HINTS: Readonly<Record<string, string>> = {
  rights:
    'is the operator key valid (cluster-os operator list), and of this cluster? Of a new operator ' +
    'members need the statement first: cluster-os statement add ~/.cluster-os/NAME/operator.statement',
  unknown: 'its package is older, and has no logins: upgrade it',
  gone: 'the connection was lost: try again',
}

interface Visited {
  readonly node: NodeId
  readonly host: string
  /** Of the operator. */
  readonly secret: Uint8Array
}

async function login(peers: Peers, visited: Visited, key: string): Promise<Duplex> {
  const { node, host, secret } = visited
  try {
    const hello = await peers.ask(node, { kind: 'hello' })
    hello.lane.resume().end()
    const proof = operatorProof(secret, String(hello.head['nonce']), node)
    return (await peers.ask(node, { kind: 'login', key, ...proof })).lane
  } catch (error) {
    if (!(error instanceof GateRefusal)) throw error
    throw new ClusterError('UNREACHABLE', `${host}: its gate refuses: ${error.message}`, {
      hint: HINTS[error.reason] ?? 'see there: journalctl -u cluster-os',
      where: { host },
      cause: error,
    })
  }
}
