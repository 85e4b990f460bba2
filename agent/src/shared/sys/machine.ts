// This machine's hardware and health, read from the kernel.
import { existsSync, readdirSync, readFileSync, statfsSync } from 'node:fs'
import {
  availableParallelism,
  cpus,
  hostname,
  loadavg,
  machine,
  release,
  totalmem,
  version,
} from 'node:os'

export const machineName = (): string => hostname()

/** The running kernel's release, build and command line. */
export const kernel = (): string[] => [release(), version(), textOf('/proc/cmdline')]

export interface Processor {
  readonly model: string
  readonly cores: number
  /** As `uname -m` prints it. */
  readonly architecture?: string
  /** Of x86-64 only: 1 to 4. */
  readonly level?: number
}

/** The flags that levels 2, 3 and 4 of the x86-64 psABI add, by their names in Linux. */
const LEVEL_FLAGS = [
  'cx16 lahf_lm popcnt pni sse4_1 sse4_2 ssse3',
  'avx avx2 bmi1 bmi2 f16c fma abm movbe xsave',
  'avx512f avx512bw avx512cd avx512dq avx512vl',
]

/** Undefined if the text of /proc/cpuinfo has no x86 flags. */
export function levelIn(cpuinfo: string): number | undefined {
  const flags = /^flags\s*:(.*)$/m.exec(cpuinfo)?.[1]?.split(' ')
  if (flags === undefined) return undefined
  const lacking = LEVEL_FLAGS.findIndex((all) => all.split(' ').some((one) => !flags.includes(one)))
  return 1 + (lacking < 0 ? LEVEL_FLAGS.length : lacking)
}

export function processor(): Processor {
  const all = cpus()
  const [model, architecture] = [all[0]?.model.trim() ?? 'unknown', machine()]
  const level = architecture === 'x86_64' ? levelIn(textOf('/proc/cpuinfo')) : undefined
  return { model, cores: all.length, architecture, ...(level !== undefined && { level }) }
}

/** The cores that this process may use, and its CPU time, with the kernel's work for it. */
export const ownCpu = {
  cores: (): number => availableParallelism(),
  usedMs: (): number => {
    const { user, system } = process.cpuUsage()
    return (user + system) / 1000
  },
}

/** Programs have waited for a CPU during most of the last minutes. False if Linux does not say. */
export const isOverloaded = (): boolean =>
  Number(/avg300=(\d+)/.exec(textOf('/proc/pressure/cpu'))?.[1]) >= 50

/** The battery of a mouse or a keyboard has the scope Device. */
export function hasBattery(folder = '/sys/class/power_supply'): boolean {
  const read = (name: string, file: string): string => textOf(`${folder}/${name}/${file}`).trim()
  return namesIn(folder).some(
    (name) => read(name, 'type') === 'Battery' && read(name, 'scope') !== 'Device',
  )
}

/** Whether only wireless ones among these interfaces have a link. */
export function isOnWifi(names: readonly string[], folder = '/sys/class/net'): boolean {
  const linked = names.filter((name) => textOf(`${folder}/${name}/carrier`).trim() === '1')
  return linked.length > 0 && linked.every((name) => existsSync(`${folder}/${name}/phy80211`))
}

export const memoryBytes = (): number => totalmem()

/** Load of the last quarter of an hour. */
export const load = (): number => loadavg()[2] ?? 0

/**
 * Share of memory that is still to be had, by the kernel's estimate; undefined when it says none.
 */
export function memoryLeft(): number | undefined {
  const text = textOf('/proc/meminfo')
  const kib = (name: string) => Number(new RegExp(`^${name}: +(\\d+) kB`, 'm').exec(text)?.[1])
  const share = kib('MemAvailable') / kib('MemTotal')
  return Number.isFinite(share) ? share : undefined
}

/** Share of the disk under a path that is free to us. */
export function diskLeft(path: string): number | undefined {
  try {
    const { bavail, blocks } = statfsSync(path)
    return blocks === 0 ? undefined : bavail / blocks
  } catch {
    return undefined
  }
}

export function diskSpace(path: string): { totalBytes: number; freeBytes: number } {
  const { bavail, blocks, bsize } = statfsSync(path)
  return { totalBytes: blocks * bsize, freeBytes: bavail * bsize }
}

export interface BlockDevice {
  readonly name: string
  readonly bytes: number
  readonly isRotational: boolean
}

export function blockDevices(): BlockDevice[] {
  return namesIn('/sys/block')
    .filter((name) => !/^(?:loop|ram|zram|dm-|md|sr)/.test(name))
    .map((name) => ({
      name,
      bytes: Number(textOf(`/sys/block/${name}/size`)) * 512,
      isRotational: textOf(`/sys/block/${name}/queue/rotational`).trim() === '1',
    }))
    .filter(({ bytes }) => bytes > 0)
}

/** Those without an address too. */
export function interfaceNames(): string[] {
  // Where interfaces may be bonded a file lies among them.
  return namesIn('/sys/class/net').filter((name) => name !== 'bonding_masters')
}

/** Megabits a second of interfaces that say so. */
export function interfaceSpeeds(): Record<string, number> {
  const speeds = interfaceNames().map((name): [string, number] => [
    name,
    Number(textOf(`/sys/class/net/${name}/speed`)),
  ])
  return Object.fromEntries(speeds.filter(([, speed]) => speed > 0))
}

/** The kernel's index of an interface, or 0 if it is missing. Recreating it changes the index. */
export const interfaceNumber = (name: string): number =>
  Number(textOf(`/sys/class/net/${name}/ifindex`))

export interface Gpu {
  readonly model: string
  readonly memoryBytes?: number
}

const NVIDIA_GPUS = '/proc/driver/nvidia/gpus'

export const hasNvidia = (): boolean => namesIn(NVIDIA_GPUS).length > 0

/** The memory of NVIDIA's GPUs stands in no file; this program of its driver knows it. */
export const ASK_NVIDIA: [string, ...string[]] = [
  'nvidia-smi',
  '--query-gpu=pci.bus_id,memory.total',
  '--format=csv,noheader,nounits',
]

/** Bytes by the end of the GPU's PCI address, from lines like `00000000:3B:00.0, 81559` (MiB). */
export function nvidiaMemory(said: string): ReadonlyMap<string, number> {
  const lines = said.matchAll(/^[\da-f]*:([\da-f]+:[\da-f]+\.\d), (\d+)$/gim)
  return new Map([...lines].map(([, at = '', mib]) => [at.toLowerCase(), Number(mib) * 2 ** 20]))
}

/** By the drivers' own files: NVIDIA's names its models, AMD's its memory. */
export function gpus(memory: ReadonlyMap<string, number>): Gpu[] {
  const nvidia = namesIn(NVIDIA_GPUS).map((name) => {
    const text = textOf(`${NVIDIA_GPUS}/${name}/information`)
    const model = /^Model:\s*(.+)$/m.exec(text)?.[1]?.trim() ?? 'NVIDIA'
    const bytes = memory.get(name.slice(name.indexOf(':') + 1).toLowerCase())
    return bytes === undefined ? { model } : { model, memoryBytes: bytes }
  })
  const amd = namesIn('/sys/class/drm')
    .filter((name) => /^card\d+$/.test(name))
    .map((name) => `/sys/class/drm/${name}/device`)
    .filter((device) => textOf(`${device}/vendor`).trim() === '0x1002')
    .map((device) => {
      const bytes = Number(textOf(`${device}/mem_info_vram_total`))
      const model = textOf(`${device}/product_name`).trim() || 'AMD'
      return bytes > 0 ? { model, memoryBytes: bytes } : { model }
    })
  return [...nvidia, ...amd]
}

/** The graphics cards on the PCI bus, with a driver or without, and each render device's card. */
export function displayDevices(sys = '/sys'): string[] {
  const [pci, drm] = [`${sys}/bus/pci/devices`, `${sys}/class/drm`]
  const cards = namesIn(pci)
    .filter((slot) => textOf(`${pci}/${slot}/class`).startsWith('0x03'))
    .map((slot) => `${slot} ${textOf(`${pci}/${slot}/modalias`)}`)
  const renderers = namesIn(drm)
    .filter((name) => name.startsWith('renderD'))
    .map((name) => `${name} ${textOf(`${drm}/${name}/device/uevent`)}`)
  return [...cards, ...renderers]
}

function textOf(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}

function namesIn(path: string): string[] {
  return existsSync(path) ? readdirSync(path).toSorted() : []
}
