// Writes a stick: the bootable installer, then a FAT partition with the node image, the seed and
// the site's files. images/installer/install reads that partition, or `live` beside it.
import { basename, join } from 'node:path'
import { withPrivateFolder, writeAtomic } from '../../shared/sys/files.ts'
import { fileBytes } from '../../shared/sys/large-files.ts'
import { runTool } from './tools.ts'

export interface Stick {
  readonly installer: string
  readonly image: string
  readonly isLive?: boolean
  /** The live system, on a stick that has the node image too. */
  readonly root?: string
  readonly artifacts: readonly string[]
  /** The files of the folder `packed`, by their names there. */
  readonly packed: ReadonlyMap<string, string>
  /** Small files by name, which people may edit on any system. */
  readonly texts: Readonly<Record<string, string>>
}

const MIB = 2 ** 20
/** For the FAT itself, and for files that are added later. */
const SPARE_BYTES = 128 * MIB
/** Microsoft basic data: Windows mounts no other type. */
const DATA_PARTITION = 'EBD0A0A2-B9E5-4433-87C0-68B6B72699C7'
/**
 * Some BIOSes boot only a disk with an active MBR entry, and UEFI forbids that flag on the
 * protective one. So a second entry is active, of type 0 and one sector long.
 */
const ACTIVE_ENTRY = Buffer.from('80000100000001000000000001000000', 'hex')
const SECOND_ENTRY_OFFSET = 462

const mebibytes = (bytes: number): number => Math.ceil(bytes / MIB)

export function stickBytes({ installer, image, root, artifacts, packed }: Stick): number {
  const all = [installer, image, ...(root ? [root] : []), ...artifacts, ...packed.values()]
  const files = all.reduce((sum, file) => sum + fileBytes(file), 0)
  return mebibytes(files * 1.01 + SPARE_BYTES) * MIB
}

/** `target` is a file or a device of `bytes` bytes. */
export async function writeStick(
  stick: Stick,
  target: string,
  bytes: number,
  progress: (line: string) => void,
): Promise<void> {
  const startMib = mebibytes(fileBytes(stick.installer))
  const sizeMib = Math.floor(bytes / MIB) - startMib - 1
  const start = String(startMib * 2048)
  progress(`writing the ${stick.isLive ? 'boot loader' : 'installer'}`)
  await runTool(['dd', `if=${stick.installer}`, `of=${target}`, 'bs=4M', 'conv=notrunc,fsync'])
  const sfdisk = ['sfdisk', '--quiet', '--no-reread', '--no-tell-kernel'] as const
  await runTool([...sfdisk, '--relocate', 'gpt-bak-std', target])
  await runTool(
    [...sfdisk, '--wipe-partitions=always', '-N', '1', target],
    `start=${start}, size=${sizeMib * 2048}, type=${DATA_PARTITION}, name=CLUSTER-OS\n`,
  )
  await runTool(
    ['dd', `of=${target}`, 'bs=1', `seek=${SECOND_ENTRY_OFFSET}`, 'conv=notrunc'],
    ACTIVE_ENTRY,
  )
  const format = ['-I', '--mbr=n', '-F', '32', '-n', 'CLUSTER-OS', '-h', start, '--offset', start]
  // Clusters of 1 KiB on a small file, because FAT32 needs 65,525 of them.
  const cluster = sizeMib < 512 ? '2' : '8'
  await runTool(['mkfs.vfat', ...format, '-s', cluster, target, String(sizeMib * 1024)])
  const volume = ['-i', `${target}@@${startMib * MIB}`]
  const copy = async (file: string, to: string): Promise<void> => {
    progress(`writing ${to} (${mebibytes(fileBytes(file))} MiB)`)
    await runTool(['mcopy', ...volume, file, `::${to}`])
  }
  await runTool(['mmd', ...volume, '::artifacts', '::packed'])
  await copy(stick.image, stick.isLive ? 'root.squashfs' : 'node.img.zst')
  if (stick.root !== undefined) await copy(stick.root, 'root.squashfs')
  for (const file of stick.artifacts) await copy(file, `artifacts/${basename(file)}`)
  for (const [name, file] of stick.packed) await copy(file, `packed/${name}`)
  await withPrivateFolder(async (folder) => {
    for (const [name, text] of Object.entries(stick.texts)) {
      writeAtomic(join(folder, name), Buffer.from(text), 0o600)
      await runTool(['mcopy', ...volume, join(folder, name), `::${name}`])
    }
  })
  progress('flushing')
  await runTool(['sync', target])
}
