// cluster-os status: the cluster on one screen. Health in a line, the problems, the nodes and the
// services.

import { MEMORY_PARTS } from '../../cluster/agent/control/memory-parts.ts'
import type { Status } from '../../cluster/agent/control/server.ts'
import { currentContact } from '../../cluster/client/contact.ts'
import { askOnce } from '../../cluster/client/control-client.ts'
import { isPresent, type MemberView } from '../../cluster/node/member-view.ts'
import { nameOf, type RoleView } from '../../cluster/node/role-view.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeJson, escapeLine } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import { pause, systemClock } from '../../shared/sys/clock.ts'
import { fileKind } from '../../shared/sys/files.ts'
import { sizeText } from '../../shared/text/size.ts'
import { table } from '../common/table.ts'
import { type Health, healthOf, memberName } from './health.ts'
import { askMembers } from './members.ts'
import { awaitConverged, serviceRows, type WaitFlags, waitLimitMs } from './services.ts'

export interface StatusFlags extends WaitFlags {
  readonly json?: boolean
  readonly watch?: boolean
  readonly verbosity: number
}

interface NodeRow {
  readonly name: string
  readonly id: string
  readonly state: string
  readonly address: string | null
  readonly cpus: number | null
  readonly memoryBytes: number | null
  /** Their models. */
  readonly gpus: readonly string[]
  readonly notes: readonly string[]
}

interface Screen extends Status, Health {
  readonly nodes: readonly NodeRow[]
}

const WATCH_MS = 1000
const QUIET_POLLS = 10
/** In a larger cluster, nodes with nothing to report are only counted. */
const NODES_SHOWN = 30
const CLEAR = '\u001b[H\u001b[2J'
const COLOURS = { healthy: 'green', converging: 'yellow', degraded: 'red' } as const

export async function statusCommand(flags: StatusFlags, context: CommandContext): Promise<number> {
  waitLimitMs(flags)
  const code = flags.wait === true ? await awaitConverged(flags, context) : 0
  if (flags.wait === true && code === 0) await awaitQuietMembers(flags, context)
  const look = async (): Promise<string> => {
    const screen = await askScreen(flags, context)
    if (flags.json !== true) return screenText(screen, flags.verbosity > 0, context)
    const text = JSON.stringify(screen, (key, value: unknown) => steady(key, value, flags), 2)
    return `${escapeJson(text)}\n`
  }
  let shown = await look()
  const start = flags.watch === true && flags.json !== true && context.isTerminal ? CLEAR : ''
  context.write(`${start}${shown}`)
  while (flags.watch === true && !context.signal.aborted) {
    await pause(systemClock, WATCH_MS)
    const now = await look().catch((error: unknown) => {
      if (!(error instanceof ClusterError) || flags.json === true) throw error
      return `no answer; trying again: ${escapeLine(error.message)}\n`
    })
    if (now !== shown && !context.signal.aborted) context.write(`${start || '\n'}${now}`)
    shown = now
  }
  return code
}

/** After any member's change, the agent calls the cluster converging for two seconds. */
async function awaitQuietMembers(flags: StatusFlags, context: CommandContext): Promise<void> {
  for (let polls = 0; polls < QUIET_POLLS && !context.signal.aborted; polls += 1) {
    if ((await askOnce<Status>({ ask: 'status' }, flags, context)).stage !== 'converge') return
    await pause(systemClock, WATCH_MS)
  }
}

/** These two differ on every poll, which --watch would print as a change. */
function steady(key: string, value: unknown, { watch }: StatusFlags): unknown {
  return watch === true && (key === 'leaseMs' || key === 'sinceMs') ? undefined : value
}

async function askScreen(flags: StatusFlags, context: CommandContext): Promise<Screen> {
  const told = await askOnce<Status>({ ask: 'status' }, flags, context)
  const members = await askMembers(flags, context, true)
  const isHere = (await currentContact()) === undefined
  const status = { ...told, warnings: [...told.warnings, ...(isHere ? rootKeyWarnings(told) : [])] }
  return { ...status, ...healthOf(status, members), nodes: members.map(nodeRow) }
}

/** Checked by the command, because the agent cannot see home folders. */
function rootKeyWarnings({ rootKeyPlaces }: Status): string[] {
  return rootKeyPlaces
    .filter((place) => fileKind(place) !== undefined)
    .map((place) => `the root key is on this member, at ${place}: move it off the cluster`)
}

function nodeRow(member: MemberView): NodeRow {
  const { id, state, addresses, details } = member
  return {
    name: memberName(member),
    id,
    state,
    address: addresses[0]?.replaceAll(/^\[|\]?:\d+$/g, '') ?? null,
    cpus: details?.cpu?.cores ?? null,
    memoryBytes: details?.memory?.bytes ?? null,
    gpus: details?.gpus?.map(({ model = 'unknown' }) => model) ?? [],
    notes: isPresent(member) ? member.health : [],
  }
}

function screenText(screen: Screen, isVerbose: boolean, { paint }: CommandContext): string {
  const { health, nodes, services = [], warnings, problems } = screen
  const troubles = [
    ...problems.flatMap(({ what, fix }) => [
      ['problem', what],
      ['', `  ${fix}`],
    ]),
    ...warnings.map((text) => ['warning', text]),
  ]
  const next = health === 'converging' ? ['follow it: cluster-os status --wait'] : []
  if (warnings.length > 0) next.push('for the warnings, see also: cluster-os doctor')
  const sections = [
    `${paint(COLOURS[health], health)}: ${headline(screen)}`,
    table(troubles),
    nodesText(nodes, isVerbose),
    table([...services.flatMap(serviceRows), ...copyRows(screen), ...sleepRows(screen)]),
    table(isVerbose ? memoryRows(screen) : []),
    table(isVerbose ? detailRows(screen) : []),
    table(next.map((text) => ['next', text])),
  ]
  return `${sections.filter((text) => text !== '').join('\n\n')}\n`
}

function copyRows({ lastGood = [] }: Screen): string[][] {
  const texts = lastGood.map(({ role, kind, atS }) => {
    const minutes = Math.max(Math.floor((systemClock.wall() / 1000 - atS) / 60), 0)
    const age = minutes < 120 ? `${minutes} min old` : `${Math.floor(minutes / 60)} h old`
    return { name: role === kind ? kind : `${role} ${kind}`, age: atS === 0 ? 'up to date' : age }
  })
  return [...Map.groupBy(texts, ({ age }) => age)].map(([age, own]) => [
    'copies',
    `${age}: ${own.map(({ name }) => name).join(', ')}`,
  ])
}

const sleepRows = ({ sleptS }: Screen): string[][] =>
  sleptS === undefined ? [] : [['sleep', `${(sleptS / 3600).toFixed(1)} node-hours saved`]]

function headline({ nodes, services }: Screen): string {
  const staying = nodes.filter(({ state }) => state !== 'left')
  const up = staying.filter(({ state }) => state === 'alive' || state === 'suspect')
  const sum = (of: (node: NodeRow) => number | null): number =>
    up.reduce((all, node) => all + (of(node) ?? 0), 0)
  const asleep = nodes.filter(({ state }) => state === 'asleep').length
  const gpus = sum((node) => node.gpus.length)
  const ready = services?.filter(({ health }) => health === 'ok').length
  return [
    `${up.length} of ${staying.length} nodes up`,
    ...(asleep === 0 ? [] : [`${asleep} asleep`]),
    ...(services === undefined ? [] : [`${ready} of ${services.length} services ready`]),
    `${sum((node) => node.cpus)} CPUs`,
    sizeText(sum((node) => node.memoryBytes)),
    ...(gpus === 0 ? [] : [`${gpus} ${gpus === 1 ? 'GPU' : 'GPUs'}`]),
  ].join(', ')
}

function nodesText(nodes: readonly NodeRow[], isVerbose: boolean): string {
  const isAll = isVerbose || nodes.length <= NODES_SHOWN
  const shown = nodes.filter(
    ({ state, notes }) =>
      isAll || !['alive', 'asleep'].includes(state) || notes.some((note) => note !== 'loaded'),
  )
  const rows = shown.map(({ name, state, address, cpus, memoryBytes, gpus, notes }) => [
    name,
    state,
    address ?? '-',
    String(cpus ?? '?'),
    memoryBytes === null ? '?' : sizeText(memoryBytes),
    [...Map.groupBy(gpus, String)].map(([model, own]) => `${own.length} x ${model}`).join(', ') ||
      '-',
    notes.map((note) => (note === 'loaded' ? 'high CPU load' : note)).join(', '),
  ])
  const head = ['NODE', 'STATE', 'ADDRESS', 'CPUS', 'MEMORY', 'GPUS', 'NOTES']
  const rest = `${nodes.length - shown.length} nodes have nothing to report; -v lists them`
  return [...(rows.length > 0 ? [table([head, ...rows])] : []), ...(isAll ? [] : [rest])].join('\n')
}

function memoryRows({ memoryMb = [] }: Status): string[][] {
  const parts = ['system', ...MEMORY_PARTS] as const
  const rows = memoryMb.map((each) => [each.node, ...parts.map((part) => `${each[part] ?? '-'}`)])
  return rows.length === 0 ? [] : [['MiB FOR', ...parts.map((part) => part.toUpperCase())], ...rows]
}

/** Of the member that was asked. */
function detailRows(status: Status): string[][] {
  const counts = Object.entries(status.members).map(([state, count]) => `${count} ${state}`)
  return [
    ['node', status.id],
    ['cluster', status.cluster],
    ['stage', status.stage === 'serve' ? 'serve (ready)' : status.stage],
    ['members', counts.join(', ')],
    ['view', `${status.view} (membership hash)`],
    ['addresses', status.addresses.join(' ')],
    ...status.roles.map((role) => ['role', inShort(role)]),
    ['since', new Date(Math.round(status.sinceMs / 1000) * 1000).toISOString()],
  ]
}

/** `mesh: coordinator node2, term 3`. */
function inShort({ role, coordinator, term, isGone }: RoleView): string {
  if (coordinator === undefined) return `${role}: no coordinator`
  return `${role}: coordinator ${nameOf(coordinator)}${isGone === true ? ' (gone)' : ''}, term ${term}`
}
