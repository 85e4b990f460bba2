// cluster-os usb: checks a node image, a seed and a target, and makes a stick of them.
import { basename, dirname, resolve } from 'node:path'
import { utcText } from '../../cluster/identity/dates.ts'
import { refuseOverwrite } from '../../cluster/identity/files/operator-store.ts'
import { readSeed, type Seed } from '../../cluster/identity/files/seed-file.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeLine } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import { fileKind, readText, removeFile, writeAtomic } from '../../shared/sys/files.ts'
import { fileBytes, renameFile } from '../../shared/sys/large-files.ts'
import { nowS, placeOf } from '../common/operator-keys.ts'
import { checkDevice, confirmErase, readDevice } from './device.ts'
import { liveStick, refuseLive, refusePermanent } from './live.ts'
import { checkedSerials, checkSource, packedFor, verify } from './sources.ts'
import { type Stick, stickBytes, writeStick } from './stick.ts'
import { checkTools, runTool } from './tools.ts'

export interface UsbFlags {
  readonly seed?: string
  readonly out?: string
  readonly artifact?: readonly string[]
  readonly data?: readonly string[]
  readonly env?: readonly string[]
  readonly eraseDisk?: readonly string[]
  readonly userData?: string
  readonly force?: boolean
  readonly live?: boolean
  readonly config?: string
}

const USAGE = 'cluster-os usb cluster-os-VERSION-BASE-amd64.img.zst --seed seed.yml -o /dev/sdX'
const ERASE_HEAD = `# The installer uses a machine's only blank disk, and asks in every other case.
# A disk whose serial number is listed below is ERASED without a question. One number a line.
`

export async function usbCommand(
  image: string | undefined,
  flags: UsbFlags,
  context: CommandContext,
): Promise<number> {
  const { seed, out } = flags
  if (image === undefined || seed === undefined || out === undefined) {
    throw new ClusterError('USAGE', 'usb needs an image, --seed and -o', { hint: USAGE })
  }
  const progress = (line: string): void => context.write(`${escapeLine(line)}\n`)
  const target = placeOf(out)
  const plain = stickOf(resolve(image), seed, flags)
  const parsed = readSeed(seed)
  const [validUntil, services] = [checkExpiry(parsed, seed), parsed.services ?? []]
  const site = [...(flags.env ?? []), ...(flags.data ?? [])]
  const { own, packed, notes } = await packedFor(plain.image, services, site)
  checkKind(services, flags)
  const whole = { ...plain, packed }
  const stick = flags.live === true ? liveStick(whole, parsed, flags.config) : whole
  for (const file of [stick.image, ...stick.artifacts, ...packed.values()]) checkFitsFat(file)
  notes.forEach(progress)
  checkTools()
  const bytes = stickBytes(stick)
  const device = fileKind(target) === 'other' ? await readDevice(target) : undefined
  if (device === undefined) checkFile(target, flags)
  else checkDevice(device, bytes)
  progress('verifying the image')
  const carried = own.filter((file) => [...stick.packed.values()].includes(file))
  for (const file of [stick.installer, stick.image, ...carried]) verify(file)
  if (device === undefined) await writeFile(stick, target, bytes, progress)
  else {
    if (flags.force !== true) await confirmErase(device, context)
    await writeStick(stick, device.path, device.size, progress)
  }
  progress(`${target} is ready. It admits machines until ${validUntil}: keep it like a password.`)
  return 0
}

function checkKind(services: readonly string[], flags: UsbFlags): void {
  if (flags.live === true) refusePermanent(services)
  else refuseLive(services)
  const { config, eraseDisk, userData } = flags
  const [stray] = Object.entries(
    flags.live === true
      ? { '--erase-disk': eraseDisk, '--user-data': userData }
      : { '--config': config },
  ).filter(([, value]) => value !== undefined && value.length > 0)
  if (stray === undefined) return
  const kind = flags.live === true ? 'a live' : "an installer's"
  throw new ClusterError('USAGE', `${stray[0]} is not for ${kind} stick`, { hint: 'leave it out' })
}

function checkFitsFat(file: string): void {
  if (fileBytes(file) < 2 ** 32) return
  throw new ClusterError('USAGE', `${file} has 4 GiB or more, which FAT cannot hold`, {
    hint: 'copy it to one node later; the others fetch it from there',
  })
}

const forWindows = (text: string): string => text.replaceAll(/\r?\n/g, '\r\n')

/** Throws unless the image and its installer exist. */
export function installerOf(image: string): string {
  if (!image.endsWith('.img.zst')) {
    throw new ClusterError('USAGE', `${image} is not a node image`, { hint: USAGE })
  }
  const installer = image.replace(/\.img\.zst$/, '-installer.img')
  for (const file of [image, installer]) checkSource(file)
  return installer
}

function stickOf(image: string, seed: string, flags: UsbFlags): Omit<Stick, 'packed'> {
  const installer = installerOf(image)
  const artifacts = (flags.artifact ?? []).map((file) => resolve(file))
  for (const file of artifacts) checkSource(file)
  checkNames(artifacts.map((file) => basename(file)))
  const serials = checkedSerials(flags.eraseDisk)
  const texts = {
    'seed.yml': forWindows(readText(seed)),
    'erase-disks.txt': forWindows(ERASE_HEAD + serials.map((serial) => `${serial}\n`).join('')),
    ...(flags.userData !== undefined && { 'user-data': readText(flags.userData) }),
  }
  return { installer, image, artifacts, texts }
}

/** FAT ignores case, and mtools reads brackets and asterisks as patterns. */
function checkNames(names: readonly string[]): void {
  const lower = names.map((name) => name.toLowerCase())
  const bad = lower.findIndex((name, at) => !/^\w[\w.+-]*$/.test(name) || lower.indexOf(name) < at)
  if (bad < 0) return
  throw new ClusterError('USAGE', `an artifact on the stick cannot be named ${names[bad]}`, {
    hint: 'give each a name of its own, of letters, digits and . _ + -',
  })
}

/** Returns the time until which it is valid. */
function checkExpiry({ delegation }: Seed, file: string): string {
  const { notAfter } = delegation.body
  if (notAfter > nowS()) return utcText(notAfter)
  throw new ClusterError('SEED', `the seed ${file} expired on ${utcText(notAfter)}`, {
    hint: 'make a new one with: cluster-os seed create -o FILE',
  })
}

export function checkFile(target: string, { force }: UsbFlags): void {
  // A mistyped device would otherwise become a file in memory.
  if (dirname(target) === '/dev' || fileKind(target) === 'folder') {
    throw new ClusterError('USAGE', `${target} is neither a device nor a place for a file`, {
      hint: 'list the devices: lsblk -d -o PATH,SIZE,TRAN,MODEL',
    })
  }
  refuseOverwrite([target], force === true)
}

/** The file gets its name only when it is complete. */
async function writeFile(
  stick: Stick,
  target: string,
  bytes: number,
  progress: (line: string) => void,
): Promise<void> {
  const part = `${target}.part`
  writeAtomic(part, Buffer.alloc(0), 0o600)
  try {
    await runTool(['truncate', `--size=${bytes}`, part])
    await writeStick(stick, part, bytes, progress)
    renameFile(part, target)
  } catch (error) {
    removeFile(part)
    throw error
  }
}
