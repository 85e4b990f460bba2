// The API of the control socket, for the command line and other programs that run as root. Each
// connection carries one request, answered with lines of JSON.

import { ClusterError, formatWhere } from '../../../shared/errors.ts'
import type { Answer } from '../../../shared/net/unix.ts'
import { type Progress, type Request, ROLE_QUESTIONS } from '../../client/requests.ts'
import type { ConfigView } from '../../config/active-config.ts'
import type { GossipEvent } from '../../gossip/state/types.ts'
import type { MemberView } from '../../node/member-view.ts'
import { readCards } from '../../node/parse-details.ts'
import type { RolesView, RoleView } from '../../node/role-view.ts'
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import type { Work } from '../../reconciler/assignment.ts'
import type { Preview } from '../../rollout/preview.ts'
import type { ServiceStatus } from '../../rollout/summary.ts'
import { parseWake, type Sleep } from '../../sleep/sleep.ts'
import type { Diagnosis } from './doctor.ts'
import type { MemoryParts } from './memory-parts.ts'
import type { LastGood, Risk } from './protection.ts'

export interface Status {
  readonly id: string
  readonly cluster: string
  readonly stage: string
  readonly sinceMs: number
  readonly members: Readonly<Record<string, number>>
  readonly view: string
  readonly port: number
  readonly addresses: readonly string[]
  readonly roles: readonly RoleView[]
  /** Each role's progress across the members. */
  readonly services?: readonly ServiceStatus[]
  /** The active version of the configuration; 0 before the first. */
  readonly config?: number
  /** Local paths to which root keys were written. A root key must not stay on a member. */
  readonly rootKeyPlaces: readonly string[]
  readonly warnings: readonly string[]
  /** Cluster-wide. */
  readonly risks?: readonly Risk[]
  readonly lastGood?: readonly LastGood[]
  /** Of the members on which a role limits memory. */
  readonly memoryMb?: readonly MemoryParts[]
  /** How long the nodes have slept in all. */
  readonly sleptS?: number
}

export interface ControlPort {
  log(line: string): void
  /** Read-only views of the agent and its cluster. */
  readonly overview: {
    status(): Status
    members(withAbsent?: boolean): readonly MemberView[]
    roles(): RolesView
    /** The active configuration and its history. */
    config(): ConfigView
    metrics(): string
    doctor(): Promise<readonly Diagnosis[]>
  }
  readonly coordinating: {
    /** What this node is to do for a role; undefined for one that is unknown or switched off. */
    work(role: string): Work | undefined
    /** Those of the nodes that the running round is to visit now. */
    takeDue(role: string, nodes: readonly NodeId[]): readonly NodeId[]
    /** Asks a role's coordinator to start a round now. Returns the reason if that fails. */
    tell(kind: 'resume', role: string): Promise<string | undefined>
  }
  readonly services: {
    readonly sleep: Pick<Sleep, 'answer' | 'wake'>
    readonly overload: { maxVisits(): number }
    readonly progress: {
      /** Runs the role's `ready` and `publish` now. */
      refresh(role: string): void
    }
    readonly work: { take(role: string, progress: Progress): void }
    readonly publisher: {
      setTargets(role: string, version: string, nodes: readonly string[]): void
    }
    /** The removal playbook of a role that is switched off. */
    removal(role: string): Work | undefined
  }
  /** Reports that this node has drifted from a role; false if it must be reported again. */
  drifted(role: string): Promise<boolean>
  /** Hands a role that this node coordinates to another node. Returns the reason if it cannot. */
  move(role: string, to: string): string | undefined
  /**
   * Reloads the settings and returns those that need a restart. If they are invalid, it throws and
   * the old ones stay active.
   */
  reload(): readonly string[]
  /** What this node would run under an unsigned configuration. Renders and runs nothing. */
  preview(document: string): Preview
  leave(): Promise<void>
  /** Takes statements in base64, and returns a result for each. */
  add(statements: readonly string[]): Promise<readonly string[]>
  /** Returns a function that unsubscribes, or undefined if there are too many listeners. */
  onEvent(listener: (event: TimedEvent) => void): (() => void) | undefined
}

export type TimedEvent = (Exclude<GossipEvent, { kind: 'conflict' }> | ConflictEvent) & {
  readonly at: string
  /** The hostname of the member concerned, if known. */
  readonly hostname?: string
}

/** Another machine uses this node's identity. Carries the addresses of both. */
export interface ConflictEvent {
  readonly kind: 'conflict'
  readonly id: NodeId
  readonly addresses: readonly string[]
  readonly twinAddresses: readonly string[]
}

/** Answers one request. An invalid or failing request gets an error; it never stops the agent. */
export function answerRequest(line: string, answer: Answer, port: ControlPort): void {
  const request = parse(line)
  if (request === undefined) {
    answer.write({ error: 'the request is not understood' })
    return answer.end()
  }
  answerKnown(request, answer, port).catch((error: unknown) => {
    port.log(`control: cannot answer ${request.ask} error=${String(error)}`)
    answer.write({ error: `${request.ask} failed: ${String(error)}` })
    answer.end()
  })
}

async function answerKnown(request: Request, answer: Answer, port: ControlPort): Promise<void> {
  switch (request.ask) {
    case 'events': {
      const end = port.onEvent((event) => void answer.write(event))
      if (end !== undefined) return answer.onGone(end)
      answer.write({ error: 'too many clients are following events' })
      break
    }
    case 'leave':
      await port.leave()
      answer.write({ left: true })
      break
    case 'status':
      answer.write(port.overview.status())
      break
    case 'members':
      for (const member of port.overview.members(request.withAbsent)) answer.write(member)
      break
    case 'roles':
      answer.write(port.overview.roles())
      break
    case 'work':
    case 'removal':
    case 'refresh':
    case 'due':
    case 'resume':
    case 'drifted':
    case 'move':
    case 'progress':
    case 'targets':
      answer.write(await answerRole(request, port))
      break
    case 'config':
      answer.write(port.overview.config())
      break
    case 'preview':
      answer.write(port.preview(request.document))
      break
    case 'metrics':
      answer.write({ text: port.overview.metrics() })
      break
    case 'reload':
      answer.write(reloaded(port))
      break
    case 'doctor':
      answer.write({ found: await port.overview.doctor() })
      break
    case 'sleep':
      answer.write({ reasons: port.services.sleep.answer(request) })
      break
    case 'wake':
      await port.services.sleep.wake(request)
      answer.write({ told: true })
      break
    case 'add':
      answer.write({ taken: await port.add(request.statements) })
      break
  }
  return answer.end()
}

const unless = (error: string | undefined, done: object): object =>
  error === undefined ? done : { error }

async function answerRole(
  request: Extract<Request, { role: string }>,
  port: ControlPort,
): Promise<unknown> {
  const { role } = request
  switch (request.ask) {
    case 'work':
      return port.coordinating.work(role) ?? { error: `there is no role ${role}` }
    case 'removal':
      return port.services.removal(role) ?? { error: `${role} has nothing to remove` }
    case 'refresh':
      if (port.coordinating.work(role) === undefined) return { error: `there is no role ${role}` }
      port.services.progress.refresh(role)
      return { taken: true }
    case 'due':
      return {
        nodes: port.coordinating.takeDue(role, request.nodes),
        maxVisits: port.services.overload.maxVisits(),
      }
    case 'resume':
      return unless(await port.coordinating.tell('resume', role), { resumed: true })
    case 'drifted':
      return (await port.drifted(role))
        ? { told: true }
        : { error: 'the report was not accepted; send it again later' }
    case 'move':
      return unless(port.move(role, request.to), { moved: true })
    case 'progress':
      port.services.work.take(role, request.progress)
      return { taken: true }
    case 'targets':
      port.services.publisher.setTargets(role, request.version, request.nodes)
      return { taken: true }
  }
}

function reloaded(port: ControlPort): unknown {
  try {
    const waiting = port.reload()
    return waiting.length > 0 ? { reloaded: true, waiting } : { reloaded: true }
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error
    const where = error.where === undefined ? '' : ` at ${formatWhere(error.where)}`
    return { error: `the settings are unchanged: ${error.message}${where}` }
  }
}

const WORDS = [
  'status',
  'metrics',
  'events',
  'leave',
  'doctor',
  'reload',
  'roles',
  'config',
  ...ROLE_QUESTIONS,
  'move',
  'progress',
  'targets',
  'due',
  'add',
  'preview',
]

function parse(line: string): Request | undefined {
  try {
    const value = JSON.parse(line) as Readonly<Record<string, unknown>>
    const { ask, role, to, statements, document } = value
    if (ask === 'wake') return parseWake(value)
    if (ask === 'sleep') return parseSleep(value)
    if (ask === 'members') return { ask, withAbsent: value['withAbsent'] === true }
    if (typeof ask !== 'string' || !WORDS.includes(ask)) return undefined
    const question = ROLE_QUESTIONS.find((each) => each === ask)
    if (question !== undefined) {
      return typeof role === 'string' ? { ask: question, role } : undefined
    }
    if (ask === 'preview') return typeof document === 'string' ? { ask, document } : undefined
    if (ask === 'move') {
      return typeof role === 'string' && typeof to === 'string' ? { ask, role, to } : undefined
    }
    if (ask === 'progress' || ask === 'targets' || ask === 'due') return parseFromUnit(value)
    if (ask !== 'add') return { ask } as Request
    const isGood = Array.isArray(statements) && statements.every((one) => typeof one === 'string')
    return isGood ? { ask, statements } : undefined
  } catch {
    return undefined
  }
}

function parseFromUnit(value: Readonly<Record<string, unknown>>): Request | undefined {
  const { ask, role, progress, version, nodes } = value
  const isWhole =
    ask === 'progress'
      ? typeof (progress as Progress | undefined)?.version === 'string'
      : Array.isArray(nodes) && (ask === 'due' || typeof version === 'string')
  return typeof role === 'string' && isWhole ? (value as Request) : undefined
}

function parseSleep(value: Readonly<Record<string, unknown>>): Request | undefined {
  const step = (['check', 'begin', 'cancel'] as const).find((each) => each === value['step'])
  const cards = readCards(value['cards'])
  return step && cards && { ask: 'sleep', step, cards }
}
