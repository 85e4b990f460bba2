// The files that let services start without internet. `make image` lists them in NAME.packed.json,
// and the installer copies them from the stick to the node.
import { dirname, join } from 'node:path'
import { firstDistribution } from '../../cluster/services/first-choices.ts'
import { ClusterError } from '../../shared/errors.ts'
import { readTextIfThere } from '../../shared/sys/files.ts'
import { fileBytes, openToRead } from '../../shared/sys/large-files.ts'

/** What one service would otherwise download. */
export interface Part {
  readonly service: string
  readonly title: string
  /** It is needed only by clusters of this distribution. */
  readonly distribution?: string
  /** It is only for clusters that have this among their services. */
  readonly marker?: string
  /** Beside the image. None where it was not packed. */
  readonly files: readonly string[]
}

export interface PackedIndex {
  readonly format: 1
  readonly parts: readonly Part[]
}

/** What a file of `env build` says about itself, in its last block. */
export interface Packed {
  readonly name: string
  readonly version: string
  readonly platform: string
}

const TRAILER_BYTES = 4096
const MAGIC = 'cluster-os environment 1\n'
const SQUASHFS = 'hsqs'

export const indexFileOf = (image: string): string => image.replace(/\.img\.zst$/, '.packed.json')

/** Undefined for an image of an earlier release. */
export function readIndex(image: string): PackedIndex | undefined {
  const file = indexFileOf(image)
  const text = readTextIfThere(file)
  if (text === undefined) return undefined
  try {
    const index = JSON.parse(text) as PackedIndex
    const names = index.parts.flatMap(({ files }) => files)
    if (index.format === 1 && names.every((name) => /^\w[\w.+-]*$/.test(name))) return index
  } catch {
    // Reported below.
  }
  throw new ClusterError('FILE_UNREADABLE', `${file} is damaged, or is of a later release`, {
    hint: 'copy it again, and use the cluster-os of that release',
  })
}

/** Services that are off get their files too, as they may be switched on later. */
export function choosePacked(
  image: string,
  { parts }: PackedIndex,
  services: readonly string[],
): { readonly files: string[]; readonly missing: Part[] } {
  const fitting = parts.filter(
    ({ distribution, marker }) =>
      (distribution === undefined || distribution === firstDistribution(services)) &&
      (marker === undefined || services.includes(marker)),
  )
  return {
    files: fitting.flatMap(({ files }) => files.map((name) => join(dirname(image), name))),
    missing: fitting.filter(
      ({ service, files }) => files.length === 0 && services.includes(service),
    ),
  }
}

/** Undefined for a file that is not an image. */
export async function readPacked(path: string): Promise<Packed | undefined> {
  const file = await openToRead(path)
  try {
    const read = async (position: number, length: number): Promise<string> =>
      (await file.read(Buffer.alloc(length), 0, length, position)).buffer.toString('latin1')
    if ((await read(0, SQUASHFS.length)) !== SQUASHFS) return undefined
    const trailer = await read(Math.max(0, fileBytes(path) - TRAILER_BYTES), TRAILER_BYTES)
    const about = /^\{"name": "([\w.-]+)", "version": "([0-9a-f]{10})", "platform": "([\w-]+)"\} +$/
    const [, name, version = '', platform = ''] = about.exec(trailer.slice(MAGIC.length)) ?? []
    if (trailer.startsWith(MAGIC) && name !== undefined) return { name, version, platform }
    throw new ClusterError('ENVIRONMENT', `${path} is truncated, or is not from env build`, {
      hint: 'copy it again',
    })
  } finally {
    await file.close()
  }
}

/** The files of `--env` and `--data`, by their names on the stick. */
export async function siteFiles(files: readonly string[]): Promise<Map<string, string>> {
  const named = new Map<string, string>()
  for (const file of files) {
    const { name, platform } = (await readPacked(file)) ?? {}
    const refuse = (problem: string, hint: string): ClusterError =>
      new ClusterError('USAGE', `${file} ${problem}`, { hint })
    if (name === undefined) {
      throw refuse(
        'is not a packed environment or data set',
        `pack it first: cluster-os env build NAME ${file}, or data build NAME FOLDER`,
      )
    }
    if (platform !== 'linux-64' && platform !== 'any')
      throw refuse(`is for ${platform}`, 'build it on an x86-64 machine')
    if (name.startsWith('role.')) {
      throw refuse(
        "is a service's own",
        `once the cluster runs: cluster-os env add ${name} ${file}`,
      )
    }
    if (named.has(`${name}.env`)) throw refuse(`is a second version of ${name}`, 'give only one')
    named.set(`${name}.env`, file)
  }
  return named
}
