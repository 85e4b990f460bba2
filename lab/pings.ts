// The proof that a mesh stands: every node pings every other through the overlay, by IPv4 and by
// IPv6. It asks the nodes themselves and knows nothing of the playbook that made the mesh. Each
// tries by itself: a question from outside takes more of the processors than many pings, and they
// are busy with the mesh.
import { createInterface } from 'node:readline'
import { ClusterError } from '../agent/src/shared/errors.ts'
import { $ } from '../tooling/command.ts'

const INTERFACE = 'cos0'
const PING_LIMIT_SECONDS = 5

type Family = 'IPv4' | 'IPv6'

export interface Target {
  readonly name: string
  readonly container: string
}

interface Addressed extends Target {
  readonly addresses: Readonly<Record<Family, string | undefined>>
  /** Which of these addresses answer it. To be asked once: its visit ends with that. */
  readonly reach: (addresses: readonly string[]) => Promise<ReadonlySet<string>>
}

export interface PingResult {
  readonly lines: string[]
  readonly isComplete: boolean
}

/** A table for people and whether every ping came back, each tried again for so long. */
export async function pingAll(
  targets: readonly Target[],
  seconds = PING_LIMIT_SECONDS,
): Promise<PingResult> {
  const nodes = await Promise.all(targets.map((target) => visit(target, seconds)))
  const width = Math.max(8, ...nodes.map((node) => node.name.length))
  const rows = nodes.map((node) => {
    const { IPv4 = 'no address', IPv6 = 'no address' } = node.addresses
    return `${node.name.padEnd(width)}  ${IPv4.padEnd(15)}  ${IPv6.padEnd(39)}  ${node.container}`
  })
  const reached = new Map(
    await Promise.all(
      nodes.map(async (from) => {
        const others = nodes.filter((to) => to !== from)
        const addresses = others.flatMap((to) => Object.values(to.addresses))
        return [from, await from.reach(addresses.filter((one) => one !== undefined))] as const
      }),
    ),
  )
  const totals: string[] = []
  let isComplete = true
  for (const family of ['IPv4', 'IPv6'] as const) {
    const pairs = nodes.flatMap((from) =>
      nodes.filter((to) => to !== from).map((to) => ({ from, to })),
    )
    const lost = pairs.filter(({ from, to }) => {
      return reached.get(from)?.has(to.addresses[family] ?? '') !== true
    })
    totals.push(`overlay pings by ${family}: ${pairs.length - lost.length} of ${pairs.length}`)
    totals.push(...lost.map(({ from, to }) => `  no answer: ${from.name} to ${to.name}`))
    isComplete &&= lost.length === 0
  }
  return { lines: [...rows, ...totals], isComplete }
}

/** Waits until each reaches each, by both families. */
export async function awaitPings(targets: readonly Target[], limitMs: number): Promise<void> {
  const startMs = performance.now()
  const { lines, isComplete } = await pingAll(targets, Math.ceil(limitMs / 1000))
  const ms = performance.now() - startMs
  if (isComplete && ms <= limitMs) return
  throw new ClusterError(
    'LAB',
    `there is no whole mesh within ${limitMs} ms: ${lines.join('; ')}`,
    {
      hint: 'journalctl -u cluster-os-mesh on the nodes says why: make shell NODE=1',
    },
  )
}

/** Starts no program while it waits. In that file 00 is the scope of a global address. */
const AWAIT_ADDRESSES = `perl -e 'select undef, undef, undef, 0.1
  until open(F, "/proc/net/if_inet6") && grep / 00 \\w+ +${INTERFACE}$/, <F>'
ip -o address show dev ${INTERFACE} scope global`
const PING = 'until ping -q -c 1 -i 0.2 -w 2 "$address" > /dev/null 2>&1; do sleep 0.2; done'
const PING_EACH = `for address; do (${PING}; echo "$address") & done; wait`
/** A line of its own addresses; then, for a line of others, a line of each that has answered. */
const VISIT = `echo $(timeout $1 sh -c "$2"); read -r others; timeout $1 sh -c "$3" sh $others`

/** One way into a node for both questions, as each costs as much as all its pings. */
async function visit(target: Target, seconds: number): Promise<Addressed> {
  const words = [VISIT, 'sh', seconds, AWAIT_ADDRESSES, PING_EACH]
  const piped = $({ nothrow: true, stdio: 'pipe' })
  const child = piped`docker exec -i ${target.container} sh -c ${words}`
  // A node that is gone reads nothing, and has reached nobody.
  child.stdin.on('error', () => undefined)
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
  const own = String((await lines.next()).value)
  const found = (kind: string) => new RegExp(` ${kind} ([0-9a-f.:]+)/`).exec(own)?.[1]
  const reach: Addressed['reach'] = async (addresses) => {
    child.stdin.end(`${addresses.join(' ')}\n`)
    return new Set((await child).stdout.split('\n').slice(1).filter(Boolean))
  }
  return { ...target, addresses: { IPv4: found('inet'), IPv6: found('inet6') }, reach }
}
