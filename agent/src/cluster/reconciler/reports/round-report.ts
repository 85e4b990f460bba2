// Writes a round's report as lines of JSON, streamed to this node and two other members, where
// users and the next coordinator can read it. A round leaves no report if it had nothing to do, or
// only met members in backoff, whose failures were already reported.

import { pause, systemClock } from '../../../shared/sys/clock.ts'
import type { Peers } from '../../gate/client.ts'
import type { GateStream } from '../../gate/stream.ts'
import { Store } from '../../identity/files/node-store.ts'
import { runningSettings } from '../../node/settings.ts'
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import { signReport } from './handlers.ts'
import type { ApplyEvent } from './member-report.ts'
import { runName } from './run-id.ts'

export interface ReportBegin {
  readonly role: string
  readonly term: number
  readonly coordinator: NodeId
  readonly hostname: string
  /** Version of the desired state. */
  readonly config: number
}

export type ReportEvent =
  | ApplyEvent
  | { readonly event: 'lost'; readonly message: string }
  /** The round stopped waiting for this member. */
  | { readonly event: 'working' }

export interface Report {
  note(host: string, event: ReportEvent): void
  /** Signs the report, and waits briefly for the members that store it. */
  end(exitCode: number): Promise<void>
}

/** In addition to the coordinator's own copy. */
const COPIES = 2
const END_LIMIT_MS = 3000
/** Limits for the whole report and for each host. Members accept reports of up to 4 MiB. */
const MAX_CHARS = 3 * 1024 * 1024
export const MAX_CHARS_EACH = 256 * 1024
/** A visit's final event is exempt from those limits, up to this length. */
const MAX_ENDING_CHARS = 4096

/** `identity` is the signing node's identity folder. */
export function openReport(
  begin: ReportBegin,
  peers: Peers,
  members: readonly NodeId[],
  identity = runningSettings().identity,
): Report {
  const run = runName(begin.role, begin.coordinator, systemClock.wall())
  let text = ''
  let isOver = false
  const hasRoom = roomForHosts()
  const lanes = new Set<GateStream>()
  const endings: Promise<unknown>[] = []
  let opening: Promise<unknown> | undefined
  /** Hosts in backoff. They are reported only if there is something else to report. */
  const resting = new Map<string, ReportEvent>()
  const write = (fields: object): void => {
    const line = `${JSON.stringify({ atMs: systemClock.wall(), ...fields })}\n`
    text += line
    for (const lane of lanes) lane.write(line)
  }
  const sign = (lane: GateStream): void => {
    endings.push(new Promise((resolve) => lane.once('close', resolve)))
    lane.end(signatureBy(identity, text))
  }
  const keepAt = async (node: NodeId): Promise<boolean> => {
    try {
      const { lane } = await peers.ask(node, { kind: 'report', run })
      lane.on('error', () => lanes.delete(lane)).resume()
      lane.write(text)
      if (isOver) sign(lane)
      else lanes.add(lane)
      return true
    } catch {
      return false
    }
  }
  const keepAtOthers = async (): Promise<void> => {
    const others = members.filter((node) => node !== begin.coordinator)
    for (let count = 0; count < COPIES && others.length > 0;) {
      if (await keepAt(others.shift() as NodeId)) count += 1
    }
  }
  return {
    note: (host, event) => {
      const isRest = event.event === 'settled' && event.did === 'rested'
      if (isRest && opening === undefined) return void resting.set(host, event)
      if (!hasRoom(host, event, text.length)) return
      if (opening === undefined) {
        write({ kind: 'begin', version: 1, run, ...begin })
        for (const [each, rest] of resting) write({ kind: 'event', host: each, ...rest })
        opening = Promise.all([keepAt(begin.coordinator), keepAtOthers()])
      }
      write({ kind: 'event', host, ...event })
    },
    end: async (exitCode) => {
      if (opening === undefined) return
      write({ kind: 'end', exitCode })
      isOver = true
      for (const lane of lanes) sign(lane)
      const ended = opening.then(() => Promise.all(endings))
      await Promise.race([ended, pause(systemClock, END_LIMIT_MS)])
    },
  }
}

/** Tracks each host's quota, and checks whether an event fits a report of `held` characters. */
function roomForHosts(): (host: string, event: ReportEvent, held: number) => boolean {
  const said = new Map<string, number>()
  return (host, event, held) => {
    const chars = JSON.stringify(event).length
    const isEnding = ['settled', 'lost', 'working'].includes(event.event)
    if (isEnding && chars <= MAX_ENDING_CHARS) return true
    const all = (said.get(host) ?? 0) + chars
    if (all > MAX_CHARS_EACH || held + chars > MAX_CHARS) return false
    said.set(host, all)
    return true
  }
}

/** The signature line; empty if the node has no identity, since a new key would prove nothing. */
function signatureBy(identity: string, text: string): string {
  const store = new Store(identity)
  return store.hasIdentity() ? `${signReport(text, store.seed())}\n` : ''
}

/** The report of a dry run: the same lines, neither stored nor signed. */
export function writtenReport(begin: ReportBegin, write: (text: string) => void): Report {
  const line = (fields: object): void =>
    write(`${JSON.stringify({ atMs: systemClock.wall(), ...fields })}\n`)
  line({ kind: 'begin', version: 1, ...begin })
  return {
    note: (host, event) => line({ kind: 'event', host, ...event }),
    end: async (exitCode) => line({ kind: 'end', exitCode }),
  }
}
