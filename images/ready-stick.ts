// The release's ready stick: the live system and the installer behind one menu, with the files of
// the default services and no seed. A PC that starts from it shows rootfs/.../welcome.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { liveText } from '../agent/src/cli/image/live.ts'
import { packedFor } from '../agent/src/cli/image/sources.ts'
import { type Stick, stickBytes, writeStick } from '../agent/src/cli/image/stick.ts'
import { choicesOf } from '../agent/src/cli/operator/cluster.ts'
import { withPrivateFolder } from '../agent/src/shared/sys/files.ts'
import { run, say } from '../tooling/step.ts'
import type { ImageFiles } from './image.ts'

/** The installer's scripts take a stick with this file although it has no seed. */
const READY = `Start a PC from this stick, with the one-time boot menu of its firmware.
The stick holds no secret, and nothing is ever written to it.
`

export const readyStickName = ({ name }: ImageFiles): string => `${name}-stick.img`

/** It waits for a key, however long, so a forgotten stick starts nothing. */
async function writeStart(files: ImageFiles, folder: string): Promise<string> {
  const entries = [
    ['Run Cluster-OS from memory, and leave the disks as they are', files.live.loaders, 'live'],
    ['Install Cluster-OS on a disk', files.netboot, 'installer'],
  ] as const
  const lines = ['search --no-floppy --file /live.cpio --set root', 'set timeout=-1']
  for (const [title, loaders, archive] of entries) {
    await run(['tar', '-xf', loaders, '-C', folder])
    const options = readFileSync(join(folder, 'options'), 'utf8').trim()
    const commands = [`linux /vmlinuz ${options}`, `initrd /initrd.img /${archive}.cpio`]
    lines.push(`menuentry '${title}' {`, ...commands, '}')
  }
  const at = (name: string): string => join(folder, name)
  writeFileSync(at('grub.cfg'), `${lines.join('\n')}\n`)
  const named = [
    'root',
    'start.img',
    'grub.cfg',
    'vmlinuz',
    'initrd.img',
    'live.cpio',
    'installer.cpio',
  ]
  mkdirSync(at('root'))
  await run(['mount', '-o', 'ro,loop', files.live.root, at('root')])
  try {
    await run([join(import.meta.dirname, 'installer/write-start'), ...named.map(at)])
  } finally {
    await run(['umount', at('root')])
  }
  return at('start.img')
}

export async function writeReadyStick(files: ImageFiles, target: string): Promise<void> {
  const { image, live } = files
  const services = choicesOf({ verbosity: 0 })
  const { packed, notes } = await packedFor(image, services)
  for (const note of notes) say(note)
  const contents = { image, root: live.root, artifacts: [], packed }
  const texts = {
    'live.txt': liveText(contents, services, []),
    'ready.txt': READY.replaceAll('\n', '\r\n'),
  }
  await withPrivateFolder(async (folder) => {
    const stick: Stick = { ...contents, texts, installer: await writeStart(files, folder) }
    const bytes = stickBytes(stick)
    await run(['truncate', `--size=${bytes}`, target])
    await writeStick(stick, target, bytes, say)
  }, 'disk')
}
