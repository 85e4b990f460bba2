// Run ids of rounds: date, time, role, the coordinator's short id and a random suffix, so that they
// are unique in the cluster.
import { randomToken } from '../../../shared/sys/random.ts'
import { type NodeId, shortOf } from '../../protocol/encoding/node-id.ts'

const RUN = /^[0-9]{8}-[0-9]{6}-([a-z][a-z0-9-]{0,31})-([0-9a-f]{12})[0-9a-f]{4}$/

export function runName(role: string, coordinator: NodeId, atMs: number): string {
  return `${runTime(atMs)}-${role}-${pieceOf(coordinator)}${randomToken(2)}`
}

/** The timestamp prefix of a run id. */
export function runTime(atMs: number): string {
  const day = new Date(atMs).toISOString().slice(0, 19).replaceAll(/[-:]/g, '')
  return day.replace('T', '-')
}

export const isRunName = (text: string): boolean => RUN.test(text)

/** Undefined for an invalid run id. */
export function roleOfRun(run: string): string | undefined {
  return RUN.exec(run)?.[1]
}

/** Whether the run id contains this coordinator's short id. */
export function isRunOf(coordinator: NodeId, run: string): boolean {
  return RUN.exec(run)?.[2] === pieceOf(coordinator)
}

const pieceOf = (id: NodeId): string => shortOf(id).slice(0, 12)
