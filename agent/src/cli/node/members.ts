// members, member, events, leave: what the agent of this machine knows of its cluster.
// Names and texts of other nodes are escaped before they are shown.

import type { TimedEvent } from '../../cluster/agent/control/server.ts'
import { type AskFlags, ask, askOnce } from '../../cluster/client/control-client.ts'
import { isPresent, type MemberView } from '../../cluster/node/member-view.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeJson, escapeLine } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import { pause, systemClock } from '../../shared/sys/clock.ts'
import { sizeText } from '../../shared/text/size.ts'
import { table } from '../common/table.ts'
import { memberName } from './health.ts'
import { drainHere } from './role-programs.ts'

export interface MembersFlags extends AskFlags {
  readonly drain?: boolean
  readonly json?: boolean
  readonly watch?: boolean
}

const WATCH_MS = 1000

export async function membersCommand(
  flags: MembersFlags,
  context: CommandContext,
): Promise<number> {
  let before = ''
  do {
    const members = await askMembers(flags, context)
    const shown = flags.json === true ? json(members) : `${table(memberRows(members))}\n`
    if (shown !== before) context.write(shown)
    before = shown
    if (flags.watch === true) await pause(systemClock, WATCH_MS)
  } while (flags.watch === true && !context.signal.aborted)
  return 0
}

export async function memberCommand(
  name: string | undefined,
  flags: MembersFlags,
  context: CommandContext,
): Promise<number> {
  if (name === undefined) {
    throw new ClusterError('USAGE', 'member needs a node', { hint: 'cluster-os member NAME' })
  }
  const member = await memberNamed(name, flags, context)
  if (flags.json === true) context.write(json(member))
  else context.write(`${table(detailRows(member))}\n`)
  return 0
}

/**
 * Finds a member by hostname, id, or an id prefix of at least `minDigits` digits. Throws USAGE
 * unless the match is unique. Of several matches the live one is chosen, unless `minDigits` is
 * above 1, as it is for irreversible commands.
 */
export async function memberNamed(
  name: string,
  flags: AskFlags,
  context: CommandContext,
  minDigits = 1,
): Promise<MemberView> {
  const members = await askMembers(flags, context, true)
  // Names such as db1 are digits of an id too.
  const called = members.filter(({ hostname }) => hostname === name)
  // A node name is unique; but where a mistake is final, one that is a shared hostname is refused.
  const named = members.filter((member) => member.name === name)
  if (named[0] !== undefined && (called.length === 0 || (minDigits === 1 && isPresent(named[0]))))
    return named[0]
  const all = called.length > 0 ? called : members.filter(beginsWith(name, minDigits))
  const present = minDigits > 1 ? [] : all.filter(isPresent)
  const found = present.length > 0 ? present : all
  const [member, other] = found
  if (member === undefined) {
    const digits =
      minDigits > 1
        ? `; an id needs at least ${minDigits} digits here, and all of them for a revoked node`
        : ''
    throw new ClusterError('USAGE', `there is no member ${name}`, {
      hint: `list names and ids: cluster-os members${digits}`,
    })
  }
  if (other !== undefined) {
    throw new ClusterError('USAGE', `${found.length} members are called ${name}`, {
      hint: `name one by its id: ${idsOf(found)}`,
    })
  }
  return member
}

/** Throws unless the member is up. */
export function requireUp(member: MemberView): void {
  if (isPresent(member)) return
  const name = memberName(member)
  const hint =
    member.state === 'asleep' ? `wake it first: cluster-os wake ${name}` : 'switch it on first'
  throw new ClusterError('UNREACHABLE', `${name} is not up`, { hint })
}

export async function eventsCommand(flags: MembersFlags, context: CommandContext): Promise<number> {
  for await (const event of ask<TimedEvent>({ ask: 'events' }, flags, context)) {
    context.write(flags.json === true ? json(event, 0) : `${escapeLine(tell(event))}\n`)
  }
  return 0
}

export async function leaveCommand(flags: MembersFlags, context: CommandContext): Promise<number> {
  if (flags.drain === true) await drainHere(flags, context)
  await askOnce({ ask: 'leave' }, flags, context)
  context.write('left the cluster; to rejoin: systemctl start cluster-os\n')
  return 0
}

/** `withAbsent`: also those that have been down for over a day, or since the agent started. */
export async function askMembers(
  flags: AskFlags,
  context: CommandContext,
  withAbsent = false,
): Promise<MemberView[]> {
  const members: MemberView[] = []
  for await (const member of ask<MemberView>({ ask: 'members', withAbsent }, flags, context)) {
    members.push(member)
  }
  return members
}

function idsOf(members: readonly MemberView[]): string {
  return members.map(({ id, state }) => `${shortened(id)} (${state})`).join(', ')
}

function shortened(id: string): string {
  return id.slice(0, 20)
}

function beginsWith(name: string, minDigits: number): (member: MemberView) => boolean {
  const digits = name.replace(/^ed25519:/, '')
  return ({ id }) => digits.length >= minDigits && id.startsWith(`ed25519:${digits}`)
}

function memberRows(members: readonly MemberView[]): string[][] {
  const rows = members.map((member) => [
    `${member.name ?? (member.hostname || '-')}${member.isSelf ? ' *' : ''}`,
    shortened(member.id),
    member.state,
    member.addresses[0] ?? '-',
    member.roles.join(',') || '-',
    isPresent(member) ? member.health.join(', ') || 'healthy' : '-',
  ])
  return [['NAME', 'NODE', 'STATE', 'ADDRESS', 'NODE-ROLES', 'STATUS'], ...rows]
}

function machineRows({ details }: MemberView): string[][] {
  const { cpu: { architecture, level } = {}, wifi, battery } = details ?? {}
  if (architecture === undefined) return []
  const words = [architecture, level && `level ${level}`, wifi && 'on wifi', battery && 'battery']
  return [['machine', words.filter(Boolean).join(', ')]]
}

function detailRows(member: MemberView): string[][] {
  const { details } = member
  const gpus = details?.gpus?.map(({ model, memoryBytes }) => sized(model, memoryBytes)) ?? []
  const disks = details?.disks?.map(({ name, bytes }) => sized(name, bytes)) ?? []
  const speeds = Object.entries(details?.network ?? {}).map(([name, speed]) => `${name} ${speed}`)
  const labels = Object.entries(details?.labels ?? {}).map(([name, value]) => `${name}=${value}`)
  return [
    ['node', member.id],
    ['name', member.name ?? (member.hostname || '-')],
    ...((member.name ?? member.hostname) === member.hostname
      ? []
      : [['hostname', member.hostname]]),
    ...((member.groups?.length ?? 0) === 0 ? [] : [['groups', member.groups?.join(', ') ?? '']]),
    ['state', member.state],
    ['status', member.health.join(', ') || 'healthy'],
    ['start', `${member.boot}.${member.incarnation}`],
    ['addresses', member.addresses.join(' ') || '-'],
    ['mesh', [member.overlayIpv4 ?? [], member.overlayIpv6].flat().join(' ')],
    ...(member.twinAddresses === undefined
      ? []
      : [['also at', `${member.twinAddresses.join(' ')}: two machines use its identity`]]),
    ['node roles', member.roles.join(', ') || '-'],
    ['coordinator', member.mayCoordinate ? 'eligible' : 'not eligible'],
    ['cpu', `${details?.cpu?.cores ?? '?'} x ${details?.cpu?.model ?? '?'}`],
    ...machineRows(member),
    ['memory', size(details?.memory?.bytes)],
    ['gpus', gpus.join(', ') || '-'],
    ['disks', disks.join(', ') || '-'],
    ['network', speeds.length > 0 ? `${speeds.join(', ')} Mbit/s` : '-'],
    ['labels', labels.join(', ') || '-'],
    ['agent', member.agentDigest ?? '-'],
  ]
}

/** `sda 931.5 GiB`; the size is left out where it is not known. */
function sized(name = 'unknown', bytes?: number): string {
  return bytes === undefined ? name : `${name} ${size(bytes)}`
}

function size(bytes: number | undefined): string {
  return typeof bytes === 'number' ? sizeText(bytes) : '?'
}

function tell(event: TimedEvent): string {
  if (event.kind === 'conflict') {
    return `${event.at} this identity is in use on another machine: ${event.twinAddresses.join()}`
  }
  const { hostname, id } = event
  const who = hostname === undefined || hostname === '' ? id : `${hostname} (${shortened(id)})`
  if (event.kind === 'updated') return `${event.at} ${who} has a new record`
  if (event.kind === 'equivocal') return `${event.at} ${who} has signed two records of one version`
  const reason = event.reason === undefined ? '' : `; ${event.reason}`
  const before = event.before === undefined ? '' : `, was ${event.before}`
  return `${event.at} ${who} is ${event.state}${before}${reason}`
}

function json(value: unknown, indent = 2): string {
  return `${escapeJson(JSON.stringify(value, null, indent))}\n`
}
