// Builds a node's published details (hardware and labels) and its health flags. The flags have
// hysteresis, so that a value near a threshold does not cause repeated broadcasts.

import type { Processor } from '../../shared/sys/machine.ts'
import { MAX_ROLES } from '../protocol/election.ts'
import { type Health, MAX_DETAILS_BYTES } from '../protocol/record.ts'
import { MAX_ENTRIES } from './parse-details.ts'
import type { Published } from './published.ts'
import { releaseOf, VERSION } from './release.ts'

export interface Measured {
  readonly loadPerCore: number
  readonly memoryLeft: number | undefined
  readonly diskLeft: number | undefined
  readonly failedUnits: number
  readonly isClockOff: boolean
  readonly isTilted: boolean
}

/**
 * Load per core: the flag is set above the first value and cleared below the second. It uses the
 * 15-minute average. Otherwise all nodes would broadcast at each job's start and end, which is
 * itself a load spike if they share a machine.
 */
const LOAD = [1.5, 1] as const
/** Free fractions: the flag is set below the first value and cleared above the second. */
const MEMORY_LEFT = [0.05, 0.1] as const
const DISK_LEFT = [0.05, 0.08] as const

export function healthOf(now: Measured, before: Health | undefined): Health {
  const load = now.loadPerCore
  return {
    isLoaded: load > LOAD[0] || (load > LOAD[1] && (before?.isLoaded ?? false)),
    isShortOfMemory: isShort(now.memoryLeft, MEMORY_LEFT, before?.isShortOfMemory),
    isShortOfDisk: isShort(now.diskLeft, DISK_LEFT, before?.isShortOfDisk),
    hasFailedUnits: now.failedUnits > 0,
    isClockOff: now.isClockOff,
    isUnhealthy: now.isTilted,
  }
}

function isShort(
  left: number | undefined,
  [on, off]: readonly [number, number],
  before = false,
): boolean {
  return left !== undefined && (left < on || (before && left < off))
}

export interface Machine {
  readonly processor: Processor
  readonly memoryBytes: number
  readonly gpus: readonly { readonly model: string; readonly memoryBytes?: number }[]
  readonly disks: readonly { readonly name: string; readonly bytes: number }[]
  readonly speeds: Readonly<Record<string, number>>
  readonly labels: Readonly<Record<string, string>>
  readonly cluster?: Published | undefined
  readonly failingDisks?: readonly string[]
  readonly maintenance?: boolean
  readonly wifi?: boolean
  readonly battery?: boolean
}

/**
 * Encodes the details as JSON with a fixed key order, so that equal machines have equal digests.
 * Lists are truncated if the result would be too large.
 */
export function detailsOf(machine: Machine): Buffer {
  let most = MAX_ENTRIES
  let bytes = spelled(machine, most)
  for (; bytes.length > MAX_DETAILS_BYTES && most > 0; bytes = spelled(machine, most)) {
    most = Math.floor(most / 2)
  }
  if (bytes.length <= MAX_DETAILS_BYTES || machine.cluster === undefined) return bytes
  // The largest labels leave no room for the messages and target lists of many roles.
  const without = (...keys: string[]): Buffer => {
    const terse = JSON.stringify(machine.cluster, (key, value: unknown) =>
      keys.includes(key) ? undefined : value,
    )
    return spelled({ ...machine, cluster: JSON.parse(terse) as Published }, 0)
  }
  const terse = without('message', 'status', 'targets')
  return terse.length <= MAX_DETAILS_BYTES
    ? terse
    : without('message', 'status', 'targets', 'values', 'artifacts', 'warnings')
}

function spelled(machine: Machine, most: number): Buffer {
  const { processor, memoryBytes, gpus, disks, speeds, labels } = machine
  return Buffer.from(
    JSON.stringify({
      cpu: processor,
      memory: { bytes: memoryBytes },
      gpus: gpus.slice(0, most),
      disks: disks.slice(0, most),
      network: sorted(Object.fromEntries(Object.entries(speeds).slice(0, most))),
      labels: sorted(labels),
      cluster: machine.cluster,
      failingDisks: machine.failingDisks?.length ? machine.failingDisks : undefined,
      maintenance: machine.maintenance || undefined,
      wifi: machine.wifi || undefined,
      battery: machine.battery || undefined,
      release: releaseOf(VERSION ?? ''),
      maxRoles: MAX_ROLES,
    }),
  )
}

function sorted<T>(record: Readonly<Record<string, T>>): Record<string, T> {
  return Object.fromEntries(Object.entries(record).toSorted(([a], [b]) => (a < b ? -1 : 1)))
}
