// What a round of a role's coordinator did, as lines of JSON that this node and two other members
// keep while it goes on: whoever coordinates next, and any person, finds it there. A round that had
// nothing to do leaves none, nor does one in which members rest: that they failed was told before.
// Not here: keeping reports (handlers.ts) and showing them (cli/history/runs.ts).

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
  /** Others did not wait for it. */
  | { readonly event: 'working' }

export interface Report {
  note(host: string, event: ReportEvent): void
  /** Signs it; waits a moment for those who keep it. */
  end(exitCode: number): Promise<void>
}

/** Beside the coordinator. */
const COPIES = 2
const END_LIMIT_MS = 3000
/** Those who keep it take 4 MiB; of these one host fills no more than its part. */
const CHARS_MOST = 3 * 1024 * 1024
export const CHARS_MOST_EACH = 256 * 1024
/** How a visit ended is told all the same, where it is short. */
const ENDING_CHARS_MOST = 4096

/** `identity`: the folder of the one who signs it. */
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
  /** Told beside what is new. */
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
    for (let count = 0; count < COPIES && others.length > 0; ) {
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

/** Whether a report of so many characters has room for what a host says, by all that it has said. */
function roomForHosts(): (host: string, event: ReportEvent, held: number) => boolean {
  const said = new Map<string, number>()
  return (host, event, held) => {
    const chars = JSON.stringify(event).length
    const isEnding = ['settled', 'lost', 'working'].includes(event.event)
    if (isEnding && chars <= ENDING_CHARS_MOST) return true
    const all = (said.get(host) ?? 0) + chars
    if (all > CHARS_MOST_EACH || held + chars > CHARS_MOST) return false
    said.set(host, all)
    return true
  }
}

/** The last line. Where there is no identity none is made, as it would be nobody's. */
function signatureBy(identity: string, text: string): string {
  const store = new Store(identity)
  return store.hasIdentity() ? `${signReport(text, store.seed())}\n` : ''
}

/** The same lines for who only wants to know what would be done. */
export function writtenReport(begin: ReportBegin, write: (text: string) => void): Report {
  const line = (fields: object): void =>
    write(`${JSON.stringify({ atMs: systemClock.wall(), ...fields })}\n`)
  line({ kind: 'begin', version: 1, ...begin })
  return {
    note: (host, event) => line({ kind: 'event', host, ...event }),
    end: async (exitCode) => line({ kind: 'end', exitCode }),
  }
}
