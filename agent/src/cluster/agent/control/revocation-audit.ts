// Reports what remains of a revoked node on this machine. Any member may ask through the gate;
// `revoke --explain` asks all members.
import { join } from 'node:path'
import type { Clock } from '../../../shared/sys/clock.ts'
import { readTextIfThere } from '../../../shared/sys/files.ts'
import { runProgram } from '../../../shared/sys/process.ts'
import type { Calls } from '../../gate/handlers.ts'
import { RateLimit, TOO_SOON } from '../../gate/rate-limit.ts'
import { KNOWN_HOSTS } from '../../gate/sshd-config.ts'
import { GateRefusal } from '../../gate/stream.ts'
import type { MemberView } from '../../node/member-view.ts'
import type { RolesView } from '../../node/role-view.ts'
import { rootUnit } from '../../node/transient-unit.ts'
import { type NodeId, parseNodeId } from '../../protocol/encoding/node-id.ts'

/** For each subsystem: what remains, or why the check failed. Empty if nothing remains. */
export interface Traces {
  readonly gossip: string
  readonly tunnel: string
  readonly ssh: string
  readonly election: string
}

export interface TracesPort {
  readonly clock: Clock
  /** The gate's folder. */
  readonly folder: string
  readonly overview: { members(): readonly MemberView[]; roles(): RolesView }
  /** The command that prints the keys of all WireGuard peers. Tests replace it. */
  readonly tunnels?: readonly [string, ...string[]]
}

/** Rate limit, because each request starts several processes. */
const MIN_INTERVAL_MS = 1000
const LIMIT_MS = 10_000
/** Listing WireGuard peers needs privileges that the agent lacks, so it runs in a root unit. */
const TUNNELS = rootUnit(
  'cluster-os-traces.service',
  ['--pipe'],
  ['sh', '-c', 'test ! -e /sys/class/net/cos0 || exec wg show cos0 peers'],
)

/** The request is `{ node }`; the answer is a line of JSON. */
export function answerTraces(calls: Calls, port: TracesPort): void {
  const asked = new RateLimit(port.clock, MIN_INTERVAL_MS)
  let isAsked = false
  calls.add('traces', {
    for: 'members',
    answer: async ({ ask, lane }) => {
      const node = parseNodeId(String(ask['node']))
      if (node === undefined) throw new GateRefusal({ refused: 'unknown' })
      // One request at a time: a second unit with the same name would fail to list the tunnels.
      if (isAsked || !asked.isDue()) throw new GateRefusal(TOO_SOON)
      isAsked = true
      try {
        const traces = await tracesOf(node, port)
        lane.begin({})
        lane.write(`${JSON.stringify(traces)}\n`)
      } finally {
        isAsked = false
      }
    },
  })
}

async function tracesOf(node: NodeId, port: TracesPort): Promise<Traces> {
  const { folder, overview, tunnels = TUNNELS } = port
  const [peers, sessions] = await Promise.all([
    look(tunnels),
    look(['pgrep', '-f', `/usr/lib/cluster-os/gate ${node}`]),
  ])
  const members = overview.members()
  const { roles, voters } = overview.roles()
  const own = members.find(({ id }) => id === node)
  const keys = members.filter(({ id }) => id !== node).map(({ wireguardKey }) => wireguardKey)
  const foreign = peers.words.filter((key) => !keys.includes(key))
  const held = roles.filter(({ coordinator }) => coordinator?.id === node).map(({ role }) => role)
  const isKnownHost = readTextIfThere(join(folder, KNOWN_HOSTS))?.includes(`${node},`) === true
  return {
    gossip: own === undefined || own.state === 'revoked' ? '' : `it is ${own.state}`,
    tunnel: peers.failure ?? tunnelOf(foreign, own?.wireguardKey),
    ssh: [
      ...(isKnownHost ? ['its key is valid'] : []),
      ...(sessions.words.length > 0 ? [`sessions are open: ${sessions.words.length}`] : []),
      ...(sessions.failure === undefined ? [] : [sessions.failure]),
    ].join(', '),
    election: [
      ...(voters.some(({ id }) => id === node) ? ['it votes'] : []),
      ...held.map((role) => `it coordinates ${role}`),
    ].join(', '),
  }
}

function tunnelOf(foreign: readonly string[], key: string | undefined): string {
  if (foreign.length === 0) return ''
  if (foreign.length === 1 && foreign[0] === key) return 'its tunnel is up'
  return `a peer that is not a member: ${foreign.join(' ')}`
}

interface Found {
  readonly words: readonly string[]
  /** Set if the check failed. An empty `words` then proves nothing. */
  readonly failure?: string
}

async function look(argv: readonly [string, ...string[]]): Promise<Found> {
  try {
    const { code, stdout, stderr } = await runProgram(argv, { timeoutMs: LIMIT_MS })
    // pgrep exits with 1 and no message if nothing matches.
    const hasChecked = code === 0 || (code === 1 && stderr === '')
    if (!hasChecked) return failed(stderr.trim() || `it ended with ${code}`)
    return { words: stdout.split(/\s+/).filter((word) => word !== '') }
  } catch (error) {
    return failed(error instanceof Error ? error.message : String(error))
  }
}

function failed(why: string): Found {
  return { words: [], failure: `cannot be checked: ${why}` }
}
