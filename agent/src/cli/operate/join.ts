// cluster-os join: makes existing Debian and Ubuntu machines members, over SSH.
import { join } from 'node:path'
import type { Status } from '../../cluster/agent/control/server.ts'
import { withContact } from '../../cluster/client/contact.ts'
import { askOnce } from '../../cluster/client/control-client.ts'
import type { OperatorFolder } from '../../cluster/identity/files/operator-store.ts'
import { MAX_HINTS } from '../../cluster/identity/files/seed-file.ts'
import { isPresent, isUpgrading, type MemberView } from '../../cluster/node/member-view.ts'
import { nodeIdOf } from '../../cluster/protocol/encoding/node-id.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeLine, escapeText } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import { pause, systemClock } from '../../shared/sys/clock.ts'
import { withPrivateFolder } from '../../shared/sys/files.ts'
import type { Plain } from '../../shared/value/plain-json.ts'
import { nowS, type OperatingFlags, operatorFolder, operatorHand } from '../common/operator-keys.ts'
import { withSettings } from '../common/settings.ts'
import { refuseLive } from '../image/live.ts'
import { askMembers } from '../node/members.ts'
import { awaitConverged, type WaitFlags, waitLimitMs } from '../node/services.ts'
import { seedCommand } from '../operator/seed.ts'
import { contactOf } from '../remote/find-contact.ts'
import { hostOf, keepLogins, nextLogins, readLogins } from '../remote/logins.ts'
import { type JoinPlays, joinPlays, type Machine, type Played } from './join-plays.ts'
import { NodePackages } from './node-package.ts'

export interface JoinFlags extends OperatingFlags, WaitFlags {
  readonly package?: readonly string[]
}

const SEEN_WITHIN_MS = 120_000
const POLL_MS = 500
const DAY_S = 86_400

interface Joining {
  readonly plays: JoinPlays
  readonly keys: OperatorFolder
  /** Members from before; none for a new cluster. */
  readonly known: readonly MemberView[]
  readonly flags: JoinFlags
  readonly context: CommandContext
}

/** Exit codes as for a run; a machine that fails does not hold up the others. */
export async function joinCommand(
  hosts: readonly string[],
  given: JoinFlags,
  context: CommandContext,
): Promise<number> {
  const flags = { ...given, wait: given.wait !== false }
  // The engine's --timeout is that of a connection.
  const { timeout: _, ...rest } = given
  if (hosts.length === 0 && given.inventory === undefined) {
    throw new ClusterError('USAGE', 'join needs machines', {
      hint: 'cluster-os join root@host1 root@host2, or: cluster-os join -i INVENTORY',
    })
  }
  waitLimitMs(flags)
  const keys = operatorFolder(flags, context)
  refuseLive(keys.cluster().services)
  const packages = new NodePackages(flags.package ?? [], context)
  return withPrivateFolder(async (folder) => {
    const plays = await joinPlays(hosts, withSettings(rest, context), folder, context)
    const inspected = await plays.inspect()
    const machines = inspected.machines.filter((machine) => isFit(machine, keys, context))
    const code = inspected.exitCode | (machines.length < inspected.machines.length ? 2 : 0)
    if (flags.check === true || machines.length === 0 || context.signal.aborted) return code
    const joining = { plays, keys, known: await knownMembers(keys, flags, context), flags, context }
    const installed = await install(machines, packages, folder, joining)
    const joined = machines.flatMap(({ name, login }) => {
      const id = installed.machines.find((each) => each.name === name)?.system['node']
      return id === undefined ? [] : [{ name, login: { ...login, id }, system: {} }]
    })
    if (joined.length === 0 || context.signal.aborted) return code | installed.exitCode
    return code | installed.exitCode | (await awaitJoined(joined, joining))
  }, 'disk')
}

const isNew = ({ system }: Machine): boolean => (system['cluster'] ?? 'none') === 'none'

/** Prints what is to happen to the machine, or why nothing can. */
function isFit(machine: Machine, keys: OperatorFolder, context: CommandContext): boolean {
  const { architecture, installed, cluster, node } = machine.system
  const isRevoked = keys
    .revocations()
    .some(({ body: { target } }) => target.kind === 'node' && nodeIdOf(target.key) === node)
  const rejoinSteps = 'to join it as a new node, first run there: apt purge cluster-os'
  const refusals: [boolean, string][] = [
    [architecture === undefined, 'it is not a Debian or Ubuntu machine with systemd'],
    [!/^(?:amd64|arm64)$/.test(architecture ?? ''), `there is no package for ${architecture}`],
    [isRevoked, `it was removed from this cluster; ${rejoinSteps}`],
    [
      !isNew(machine) && cluster !== nodeIdOf(keys.cluster().clusterId),
      `it is a member of another cluster; ${rejoinSteps}`,
    ],
  ]
  const [, refusal] = refusals.find(([applies]) => applies) ?? []
  const steps = installed === undefined ? `the package (${architecture}) and a seed` : 'a seed'
  const plan = isNew(machine) ? `needs ${steps}` : 'is a member already'
  if (refusal === undefined) context.write(`${escapeLine(`${machine.name}: ${plan}`)}\n`)
  else context.writeError(`${escapeLine(`${machine.name}: cannot join: ${refusal}`)}\n`)
  return refusal === undefined
}

async function knownMembers(
  keys: OperatorFolder,
  flags: JoinFlags,
  context: CommandContext,
): Promise<readonly MemberView[]> {
  try {
    const { cluster } = await askOnce<Status>({ ask: 'status' }, flags, context)
    return cluster === nodeIdOf(keys.cluster().clusterId) ? await askMembers(flags, context) : []
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error
    if (error.code !== 'AGENT') context.writeError(`warning: ${escapeText(error.message)}\n`)
    return []
  }
}

async function install(
  machines: readonly Machine[],
  packages: NodePackages,
  folder: string,
  joining: Joining,
): Promise<Played> {
  const { plays, keys, flags, context } = joining
  const cluster = keys.cluster()
  const fresh = machines.filter(isNew)
  // The password is asked for before the long steps.
  if (fresh.length > 0) await operatorHand(keys, cluster, flags, context)
  const hosts: Record<string, Plain> = {}
  for (const machine of machines) {
    const { installed, architecture = '' } = machine.system
    const file = installed ? {} : { package: await packages.fileFor(architecture, folder) }
    hosts[machine.name] = { is_new: isNew(machine), ...file }
  }
  const seed = join(folder, 'seed.yml')
  if (fresh.length > 0) await writeSeed(seed, machines, joining)
  const vars = { join_hosts: hosts, join_seed: seed, join_cluster: nodeIdOf(cluster.clusterId) }
  return plays.install(Object.keys(hosts), vars)
}

/** It admits as many machines as are new, and names members for networks without multicast. */
async function writeSeed(
  out: string,
  machines: readonly Machine[],
  { keys, known, flags, context }: Joining,
): Promise<void> {
  const addresses = [
    ...known.filter(isPresent).map((member) => hostOf(member.addresses[0] ?? '')),
    ...machines.map(({ system }) => system['address'] ?? ''),
  ]
  const hint = [...new Set(addresses)].filter((each) => /^[\d.]+$/.test(each)).slice(0, MAX_HINTS)
  // A lone first member is accepted by the second, so its seed must still be valid then.
  const wantedS = known.length === 0 ? 365 * DAY_S : DAY_S
  const leftS = keys.cluster().operator.body.notAfter - nowS() - 60
  const { force: _, ...own } = flags
  const seedFlags = { out, hint, mostJoins: String(machines.filter(isNew).length) }
  const expires = `${Math.max(Math.min(wantedS, leftS), 60)}s`
  const name = `join-${systemClock.wall().toFixed(0)}`
  await seedCommand(
    'create',
    name,
    { ...own, ...seedFlags, expires },
    { ...context, write: () => 0 },
  )
}

async function awaitJoined(joined: readonly Machine[], joining: Joining): Promise<number> {
  const { known, flags, context } = joining
  if (known.length > 0) return awaitMembers(joined, joining)
  const logins = joined.map(({ login }) => login)
  const contact = await contactOf(logins, flags, context)
  return withContact(
    () => Promise.resolve(contact),
    () => awaitMembers(joined, joining),
  ).finally(() => contact.close())
}

async function awaitMembers(
  joined: readonly Machine[],
  { keys, flags, context }: Joining,
): Promise<number> {
  const untilMs = systemClock.now() + SEEN_WITHIN_MS
  const waiting = new Set(joined)
  let members: readonly MemberView[] = []
  context.write('\n')
  while (waiting.size > 0 && systemClock.now() < untilMs && !context.signal.aborted) {
    await pause(systemClock, POLL_MS)
    members = await askMembers(flags, context)
    for (const machine of waiting) {
      const member = members.find(({ id, state }) => id === machine.login.id && state === 'alive')
      if (member === undefined) continue
      context.write(
        `${escapeLine(`${machine.name} is a member, as ${member.name ?? member.hostname}`)}\n`,
      )
      waiting.delete(machine)
    }
  }
  const logins = [...readLogins(keys.path), ...joined.map(({ login }) => login)]
  if (logins[0] !== undefined) keepLogins(keys.path, nextLogins(logins[0], logins, members))
  for (const { name, login } of waiting) {
    const advice = `is the cluster's UDP port open? See: cluster-os doctor --via ${login.host}`
    context.writeError(`${escapeLine(`${name} is not seen by the cluster; ${advice}`)}\n`)
  }
  if (isUpgrading(members)) {
    context.writeError(
      'the nodes have different packages, and apply no role until they match: cluster-os upgrade\n',
    )
    return 4
  }
  if (waiting.size > 0) return 4
  const code = flags.wait === true ? await awaitConverged(flags, context) : 0
  if (code === 0) context.write('Next: cluster-os status, cluster-os selftest\n')
  return code
}
