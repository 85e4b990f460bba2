// Decides whether a block device may be overwritten as an installer stick.

import type { CommandContext } from '../../engine/api/context.ts'
import { escapeLine } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import { sizeText } from '../../shared/text/size.ts'
import { runTool } from './tools.ts'

/** A row of `lsblk --json --bytes`. */
export interface Device {
  readonly path: string
  readonly type: string
  readonly size: number
  readonly rm: boolean
  readonly ro: boolean
  readonly tran: string | null
  readonly model: string | null
  readonly mountpoint: string | null
  readonly 'log-sec': number
  readonly children?: readonly Device[]
}

const COLUMNS = 'NAME,PATH,TYPE,SIZE,RM,RO,TRAN,MODEL,MOUNTPOINT,LOG-SEC'

async function listDevices(...paths: readonly string[]): Promise<Device[]> {
  const listed = await runTool(['lsblk', '--json', '--bytes', '--output', COLUMNS, ...paths])
  return (JSON.parse(listed) as { blockdevices: Device[] }).blockdevices
}

export async function readDevice(path: string): Promise<Device> {
  return (await listDevices(path))[0] as Device
}

/** Empty where devices cannot be listed. */
export async function removableDevices(): Promise<Device[]> {
  const all = await listDevices().catch(() => [])
  return all.filter(({ type, rm, tran }) => type === 'disk' && (rm || tran === 'usb'))
}

export function checkDevice(device: Device, neededBytes: number): void {
  const refuse = (why: string, hint: string): never => {
    throw new ClusterError('USAGE', `${device.path} ${why}`, { hint })
  }
  const mounted = mountsOf(device)
  if (device.type === 'part') refuse('is a partition', 'name the whole stick, such as /dev/sdb')
  if (!device.rm && device.tran !== 'usb') {
    refuse('is not a removable device', 'list the devices: lsblk -d -o PATH,SIZE,TRAN,MODEL')
  }
  if (mounted.length > 0) refuse(`is mounted at ${mounted.join(', ')}`, 'unmount it first')
  if (device.ro) refuse('is read-only', 'check its write-protect switch')
  if (device['log-sec'] !== 512) refuse('does not have 512-byte sectors', 'use another stick')
  if (device.size < neededBytes) {
    refuse(`has only ${sizeText(device.size)}`, `the stick needs ${sizeText(neededBytes)}`)
  }
}

function mountsOf({ mountpoint, children = [] }: Device): string[] {
  return [...(mountpoint === null ? [] : [mountpoint]), ...children.flatMap(mountsOf)]
}

export async function confirmErase(device: Device, context: CommandContext): Promise<void> {
  const what = `${device.path} (${escapeLine(device.model ?? 'no model')}, ${sizeText(device.size)})`
  const question = `Everything on ${what} will be erased. Type its path to confirm: `
  if ((await context.ask?.(question, false))?.trim() === device.path) return
  throw new ClusterError('USAGE', `erasing ${what} was not confirmed; nothing was written`, {
    hint: 'type its path when asked on a terminal, or add --force',
  })
}
