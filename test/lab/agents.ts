// Queries to the agents on a lab's nodes.
import assert from 'node:assert/strict'
import type { MemberView } from '../../agent/src/cluster/node/member-view.ts'
import type { RolesView } from '../../agent/src/cluster/node/role-view.ts'
import { runTime } from '../../agent/src/cluster/reconciler/reports/run-id.ts'
import { $ } from '../../tooling/command.ts'
import type { TestNode } from './nodes.ts'
import { until } from './wait.ts'

/** For a request or a program that has a timeout of its own. It only ends a test that hangs. */
export const DEADLINE_MS = 120_000

/** Straight from the socket: the command line takes ten times as long to start. */
export async function askOn<T>(node: Pick<TestNode, 'sh'>, question: string): Promise<T[]> {
  const ask = `socket(S, 1, 1, 0); connect(S, pack "Sa*", 1, "/run/cluster-os/agent.sock") or exit 1;
    alarm 10; syswrite S, qq({"ask":"${question}"}\\n); print <S>`
  const { exitCode, stdout } = await node.sh(`perl -e '${ask}'`)
  const lines = exitCode === 0 ? stdout.split('\n').filter(Boolean) : []
  return lines.filter((line) => !line.startsWith('{"error"')).map((line) => JSON.parse(line) as T)
}

/** What a node's agent knows; none where it does not answer. */
export function membersOn(node: TestNode): Promise<MemberView[]> {
  return askOn<MemberView>(node, 'members')
}

/** Names of the members that a node holds to be in a state. */
export async function namesOn(node: TestNode, state = 'alive'): Promise<string[]> {
  const members = await membersOn(node)
  return members
    .filter((member) => member.state === state)
    .map(({ hostname }) => hostname)
    .toSorted()
}

/** A node's view of coordinators and voters; undefined if its agent does not answer. */
export async function rolesOn(node: TestNode): Promise<RolesView | undefined> {
  return (await askOn<RolesView>(node, 'roles'))[0]
}

/** Whom anybody knows as coordinator is one and is known to all; not so while another is to come. */
export async function areLed(nodes: readonly TestNode[]): Promise<boolean> {
  const views = await Promise.all(nodes.map(async (node) => (await rolesOn(node))?.roles))
  const acting = views.flatMap((roles = [], at) =>
    roles.flatMap(({ role, term, coordinator, leaseMs = 0 }) =>
      coordinator?.hostname === nodes[at]?.name && leaseMs > 0 ? [`${role} ${term}`] : [],
    ),
  )
  const known = views.map((roles = []) =>
    roles.flatMap(({ role, term }) => (term === undefined ? [] : [`${role} ${term}`])),
  )
  return known.every(
    (tenures) => tenures.length > 0 && tenures.toSorted().join() === acting.toSorted().join(),
  )
}

/** Waits until each of the nodes lists just these as alive. */
export function untilAllList(
  nodes: readonly TestNode[],
  listed: readonly TestNode[],
): Promise<number> {
  const wanted = listed
    .map(({ name }) => name)
    .toSorted()
    .join()
  const seen = () => Promise.all(nodes.map(async (node) => (await namesOn(node)).join()))
  return until(
    `all list ${wanted}`,
    async () => (await seen()).every((names) => names === wanted),
    async () => (await seen()).map((names, at) => `${nodes[at]?.name}: ${names}`).join('; '),
  )
}

/** Seconds since 1970 of the last line of the agent's journal with these words. */
export async function lastSaid(one: TestNode, words: string): Promise<number> {
  const lines = await one.read(`journalctl -u cluster-os -o short-unix | grep '${words}' | tail -1`)
  return Number(lines.split(' ')[0])
}

/** Drops what comes from other nodes; `nft flush ruleset` ends it. */
export async function deafen(one: TestNode, others: readonly TestNode[]): Promise<void> {
  const from = others.map(({ ipv4 }) => ipv4).join(', ')
  const from6 = others.map(({ ipv6 }) => ipv6).join(', ')
  const rules = [
    `ip saddr { ${from} } drop`,
    `ip6 saddr { ${from6} } drop`,
    'ip6 saddr fe80::/10 udp dport 4665 drop',
  ]
  const chain = `chain in { type filter hook input priority 0; ${rules.join('; ')}; }`
  await one.read(`nft 'table inet cut { ${chain}; }'`)
}

/** Of a coordinator's report; see agent/src/cluster/reconciler/reports/parse.ts. */
export interface ToldLine {
  readonly atMs: number
  readonly host?: string
  readonly event?: string
  readonly status?: string
  readonly command?: boolean
  /** The changes to files and units. */
  readonly diff?: unknown
  /** A command's output, for a change without a diff. */
  readonly message?: string
}

/** The lines of round reports since that time, as read on one member. */
export async function reportedSince(one: TestNode, sinceS: number): Promise<ToldLine[]> {
  const all = JSON.parse(await one.read('cluster-os runs --json')) as { run: string }[]
  // A round that was under way may have found it.
  const runs = all.filter(({ run }) => run >= runTime(1000 * (sinceS - 60)))
  // The only copy may be on the node whose tunnels are being repaired.
  const reports = await Promise.all(runs.map(({ run }) => one.sh(`cluster-os runs ${run} --json`)))
  const texts = reports.flatMap(({ stdout }) => stdout.split('\n').filter((line) => line !== ''))
  return texts
    .map((line) => JSON.parse(line) as ToldLine)
    .filter(({ atMs }) => atMs / 1000 > sinceS)
}

/** In the tunnels. */
export const overlayOf = (one: TestNode): Promise<string> =>
  one.read("ip -4 -o address show cos0 | sed 's,.* inet \\([^/]*\\).*,\\1,'")

/** All lines of the agent's journal and of its units', with what systemd says of them. */
export function unitsSaid(one: TestNode, sinceS: number): Promise<string> {
  return one.read(`journalctl -q -o cat --since @${sinceS.toFixed(3)} -u 'cluster-os*'`)
}

/** Seconds of a processor by process; systemd counts none where cgroups are v1 and v2 mixed. */
async function usedSeconds(one: TestNode): Promise<Map<string, number>> {
  const units = '$(grep -ls cluster-os /proc/[0-9]*/cgroup)'
  const lines = await one.read(`for of in ${units}; do cat "\${of%cgroup}stat"; done; true`)
  const used = [...lines.matchAll(/^(\d+) .*\) (.*)$/gm)].map(([, pid = '', behind = '']) => {
    // Its own and that of its children that have ended: user, system, in hundredths.
    const ticks = behind.split(' ').slice(11, 15)
    return [pid, ticks.reduce((sum, each) => sum + Number(each), 0) / 100] as const
  })
  return new Map(used)
}

/**
 * Returns a function that gives the CPU seconds used by the agent and its units from now on. A
 * process that exits in the meantime is not subtracted from the total.
 */
export async function beginUse(one: TestNode): Promise<() => Promise<number>> {
  const before = await usedSeconds(one)
  return async () => {
    const after = [...(await usedSeconds(one))]
    return after.reduce((sum, [pid, seconds]) => sum + seconds - (before.get(pid) ?? 0), 0)
  }
}

/** Partitions the network between the two halves. */
export async function split(half: readonly TestNode[], other: readonly TestNode[]): Promise<void> {
  await Promise.all([
    ...half.map((one) => deafen(one, other)),
    ...other.map((one) => deafen(one, half)),
  ])
}

/** Lines of the agent's journal with these words, from a time in seconds since 1970 on. */
export async function loggedSince(one: TestNode, sinceS: number, words: string): Promise<string[]> {
  const since = `--since @${sinceS.toFixed(3)}`
  const lines = await one.read(`journalctl -u cluster-os -o cat ${since} | grep '${words}' || true`)
  return lines.split('\n').filter((line) => line !== '')
}

/** How often a role went from one node to another since then, according to all their logs. */
export async function handOvers(
  nodes: readonly TestNode[],
  role: string,
  sinceS: number,
): Promise<number> {
  const words = `${role} has a coordinator`
  const lines = (await Promise.all(nodes.map((one) => loggedSince(one, sinceS, words)))).flat()
  const byTerm = new Map(
    lines.map((line): [number, string] => {
      const [, id = '', term] = /id=(\S+) term=(\d+)/.exec(line) ?? []
      return [Number(term), id]
    }),
  )
  const ids = [...byTerm].toSorted(([a], [b]) => a - b).map(([, id]) => id)
  return ids.filter((id, at) => at > 0 && id !== ids[at - 1]).length
}

/** Writes a file on a node, for root alone. */
export async function put({ container }: TestNode, bytes: Buffer, path: string): Promise<void> {
  await $({ input: bytes })`docker exec -i ${container} sh -c ${`umask 077; cat > ${path}`}`
}

/** Of what `ping` has printed, line by line; the last one may still be on its way when it is ended. */
export function assertNoneLost(printed: string): void {
  const answered = [...printed.matchAll(/icmp_seq=(\d+) ttl/g)].map(([, number]) => Number(number))
  const expected = answered.map((_, at) => at + 1)
  const first = expected.findIndex((number, at) => answered[at] !== number)
  const found = `after ${first} answers in turn come ${answered.slice(first, first + 8).join(' ')}`
  assert.deepEqual(answered, expected, found)
  const sent = Number(/(\d+) packets transmitted/.exec(printed)?.[1])
  assert.ok(sent > 0 && sent - answered.length <= 1, printed.slice(-200))
}
