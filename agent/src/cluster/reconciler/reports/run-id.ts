// Names of coordinators' rounds: day, time, role, and who coordinated with a little chance, so that
// nobody else has a run of that name. Not here: what a round leaves (handlers.ts).
import { randomToken } from '../../../shared/sys/random.ts'
import { type NodeId, shortOf } from '../../protocol/encoding/node-id.ts'

const RUN = /^[0-9]{8}-[0-9]{6}-([a-z][a-z0-9-]{0,31})-([0-9a-f]{12})[0-9a-f]{4}$/

export function runName(role: string, coordinator: NodeId, atMs: number): string {
  return `${runTime(atMs)}-${role}-${pieceOf(coordinator)}${randomToken(2)}`
}

/** What names of runs begin with. */
export function runTime(atMs: number): string {
  const day = new Date(atMs).toISOString().slice(0, 19).replaceAll(/[-:]/g, '')
  return day.replace('T', '-')
}

export const isRunName = (text: string): boolean => RUN.test(text)

/** Undefined for what is no name of a run. */
export function roleOfRun(run: string): string | undefined {
  return RUN.exec(run)?.[1]
}

/** Whether a run of that name can be one of this coordinator's. */
export function isRunOf(coordinator: NodeId, run: string): boolean {
  return RUN.exec(run)?.[2] === pieceOf(coordinator)
}

const pieceOf = (id: NodeId): string => shortOf(id).slice(0, 12)
