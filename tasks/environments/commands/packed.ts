// `env build` makes a packed environment on this machine.
import { join, resolve } from 'node:path'
import { installationFolder } from '../../../agent/src/cli/common/installed-program.ts'
import { ClusterError } from '../../../agent/src/shared/errors.ts'
import { environment, homeFolder } from '../../../agent/src/shared/sys/env.ts'
import { fileKind, withPrivateFolder, writeAtomic } from '../../../agent/src/shared/sys/files.ts'
import { runOnTerminal } from '../../../agent/src/shared/sys/process.ts'
import type { Recipe } from './recipe.ts'

const TOOL = 'tasks/environments/cluster-os-env'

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
