// Periodically measures this machine's health for its record. Failed units and clock
// synchronisation come from systemd, which is asked rarely because that spawns processes. Without
// systemd they count as healthy. Hardware is rescanned too, because links come up and drivers load
// after the agent starts.

import type { Clock } from '../../shared/sys/clock.ts'
import { fileStamp } from '../../shared/sys/files.ts'
import {
  ASK_NVIDIA,
  blockDevices,
  diskLeft,
  gpus,
  hasBattery,
  hasNvidia,
  interfaceNames,
  interfaceSpeeds,
  isOnWifi,
  load,
  memoryBytes,
  memoryLeft,
  nvidiaMemory,
  processor,
} from '../../shared/sys/machine.ts'
import { runProgram } from '../../shared/sys/process.ts'
import type { Health } from '../protocol/record.ts'
import { Debounced } from './debounce.ts'
import { detailsOf, healthOf, type Machine } from './details.ts'
import { isOurs } from './interfaces.ts'
import type { Published } from './published.ts'
import { MAINTENANCE_FILE } from './settings.ts'
import { failingDisks } from './smart.ts'

/** Also delays the first check, so that a machine can finish booting. */
const LOOK_EVERY_MS = 60_000
/** Infrequent, because each query starts systemd-timedated, which writes to the journal. */
const CLOCK_EVERY_MS = 30 * 60_000
const SMART_EVERY_LOOKS = 15
/** The number of consecutive equal measurements needed to publish a change. */
const STEADY = 3
const PROGRAM_MS = 5000
/** systemd keeps a link here for each running service, so a failing service changes the folder. */
const UNITS = '/run/systemd/units'

export class HealthMonitor {
  readonly #clock: Clock
  readonly #hardware: (gpuMemory: ReadonlyMap<string, number>) => Hardware
  #labels: Readonly<Record<string, string>>
  #details: Uint8Array
  #found: Hardware | undefined
  #published: Published | undefined
  /** Cached from the last scan, because counting cores reads a file for each. */
  #cores = 1
  readonly #health = new Debounced<Health>(STEADY)
  /** Cached after the first success: the query takes a second, and its result does not change. */
  #gpuMemory: ReadonlyMap<string, number> | undefined
  #failedUnits = 0
  #failingDisks: readonly string[] = []
  #maintenance = isInMaintenance()
  /** The modification time of UNITS when systemd last reported no failed units. */
  #noFailuresMs: number | undefined
  #isClockOff = false
  #clockMs = Number.NEGATIVE_INFINITY
  #lookMs: number
  #looks = 0

  constructor(clock: Clock, labels: Readonly<Record<string, string>>, hardware = hardwareHere) {
    this.#clock = clock
    this.#labels = labels
    this.#hardware = hardware
    this.#lookMs = clock.now() + LOOK_EVERY_MS
    this.#details = this.#look()
  }

  /** Returns the details with new labels. The health state is unaffected. */
  relabel(labels: Readonly<Record<string, string>>): Uint8Array {
    this.#labels = labels
    this.#details = this.#look()
    return this.#details
  }

  /** The details with what this node now publishes about its roles. */
  publish(published: Published | undefined): Uint8Array {
    this.#published = published
    this.#details = this.#look(this.#found)
    return this.#details
  }

  #look(hardware = this.#hardware(this.#gpuMemory ?? new Map())): Uint8Array {
    this.#found = hardware
    this.#cores = Math.max(hardware.processor.cores, 1)
    return detailsOf({
      ...hardware,
      labels: this.#labels,
      cluster: this.#published,
      failingDisks: this.#failingDisks,
      maintenance: this.#maintenance,
    })
  }

  /** `isTilted`: this process stalled recently. */
  measure(isTilted: boolean): { readonly health: Health; readonly details: Uint8Array } {
    if (this.#clock.now() >= this.#lookMs) {
      this.#lookMs = this.#clock.now() + LOOK_EVERY_MS
      this.#details = this.#look()
      void this.#askSystemd()
      if (this.#looks++ % SMART_EVERY_LOOKS === 0) void this.#askSmart()
      if (this.#gpuMemory === undefined && hasNvidia()) void this.#askNvidia()
    }
    if (this.#maintenance !== isInMaintenance()) {
      this.#maintenance = !this.#maintenance
      this.#details = this.#look(this.#found)
    }
    const health = healthOf(
      {
        loadPerCore: load() / this.#cores,
        memoryLeft: memoryLeft(),
        diskLeft: diskLeft('/var'),
        failedUnits: this.#failedUnits,
        isClockOff: this.#isClockOff,
        isTilted,
      },
      this.#health.measured,
    )
    return { health: this.#health.take(health), details: this.#details }
  }

  async #askSmart(): Promise<void> {
    const names = this.#found?.disks.map(({ name }) => name) ?? []
    this.#failingDisks = await failingDisks(names, this.#failingDisks)
    this.#details = this.#look(this.#found)
  }

  async #askNvidia(): Promise<void> {
    const answer = await said(ASK_NVIDIA)
    if (answer === undefined) return
    this.#gpuMemory = nvidiaMemory(answer)
    this.#details = this.#look()
  }

  async #askSystemd(): Promise<void> {
    const isClockDue = this.#clock.now() >= this.#clockMs
    const unitsMs = fileStamp(UNITS)?.modifiedMs
    // Also ask with each clock check, because units such as timers fail without changing UNITS.
    if (isClockDue || unitsMs === undefined || unitsMs !== this.#noFailuresMs) {
      const failed = await said(['systemctl', 'list-units', '--failed', '--no-legend', '--plain'])
      this.#failedUnits = failed?.split('\n').filter((line) => line.trim() !== '').length ?? 0
      this.#noFailuresMs = failed?.trim() === '' ? unitsMs : undefined
    }
    if (!isClockDue) return
    this.#clockMs = this.#clock.now() + CLOCK_EVERY_MS
    const synchronised = await said(['timedatectl', 'show', '-p', 'NTPSynchronized', '--value'])
    this.#isClockOff = synchronised?.trim() === 'no'
  }
}

function isInMaintenance(): boolean {
  try {
    return fileStamp(MAINTENANCE_FILE) !== undefined
  } catch {
    // An unprivileged agent, running beside the machine's own, cannot read that folder.
    return false
  }
}

type Hardware = Omit<Machine, 'labels'>

/** Interfaces of containers come and go, and their speeds mean nothing. */
function hardwareHere(gpuMemory: ReadonlyMap<string, number>): Hardware {
  return {
    processor: processor(),
    memoryBytes: memoryBytes(),
    gpus: gpus(gpuMemory),
    disks: blockDevices().map(({ name, bytes }) => ({ name, bytes })),
    speeds: Object.fromEntries(Object.entries(interfaceSpeeds()).filter(([name]) => isOurs(name))),
    wifi: isOnWifi(interfaceNames().filter(isOurs)),
    battery: hasBattery(),
  }
}

/** A program's output, or undefined if it is missing or fails. */
async function said(argv: readonly [string, ...string[]]): Promise<string | undefined> {
  try {
    const { code, stdout } = await runProgram(argv, { timeoutMs: PROGRAM_MS })
    return code === 0 ? stdout : undefined
  } catch {
    return undefined
  }
}
