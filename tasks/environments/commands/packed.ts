// Packed environments: `env build` makes one on this machine, and `env add` reads what it is.
import { join, resolve } from 'node:path'
import { installationFolder } from '../../../agent/src/cli/common/installed-program.ts'
import { ClusterError } from '../../../agent/src/shared/errors.ts'
import { environment, homeFolder } from '../../../agent/src/shared/sys/env.ts'
import { fileKind, withPrivateFolder, writeAtomic } from '../../../agent/src/shared/sys/files.ts'
import { fileBytes, openToRead } from '../../../agent/src/shared/sys/large-files.ts'
import { runOnTerminal } from '../../../agent/src/shared/sys/process.ts'
import type { Recipe } from './recipe.ts'

export interface Packed {
  readonly name: string
  readonly version: string
  readonly platform: string
}

/** As tasks/environments/controller/packed.py writes it. */
const TRAILER_BYTES = 4096
const MAGIC = 'cluster-os environment 1\n'
const SQUASHFS = 'hsqs'
const TOOL = 'tasks/environments/cluster-os-env'

/** Undefined for a file that is no image. */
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

/** The builder prints its progress and its errors. Returns whether it has succeeded. */
export function buildPacked(
  job: { readonly name: string; readonly version: string; readonly recipe: Recipe },
  output: string,
): Promise<boolean> {
  if (fileKind('/proc/self/ns/mnt') === undefined) {
    throw new ClusterError('USAGE', 'env build needs Linux', {
      hint: "run it on a machine of the nodes' architecture, or let a node build: cluster-os env add",
    })
  }
  const caches = environment('XDG_CACHE_HOME') ?? join(homeFolder(), '.cache')
  const cache = join(caches, 'cluster-os', 'environments')
  return withPrivateFolder(async (folder) => {
    const file = join(folder, 'job.json')
    writeAtomic(file, Buffer.from(JSON.stringify(job)), 0o600)
    return (
      (await runOnTerminal([
        'sh',
        join(installationFolder(), TOOL),
        'build-file',
        file,
        resolve(output),
        cache,
      ])) === 0
    )
  })
}
