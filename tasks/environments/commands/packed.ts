// Packs an environment or a data set into a file, on this machine.
import { dirname, join, resolve } from 'node:path'
import {
  ClusterError,
  environment,
  fileKind,
  homeFolder,
  installationFolder,
  runOnTerminal,
  withPrivateFolder,
  writeAtomic,
} from '../../../agent/src/cli/service-api.ts'
import { usage } from './operate.ts'
import type { Recipe } from './recipe.ts'

const TOOL = 'tasks/environments/cluster-os-env'

/** It prints its progress and its errors. Returns whether it has succeeded. */
const runTool = async (words: readonly string[], signal?: AbortSignal): Promise<boolean> =>
  (await runOnTerminal(['sh', join(installationFolder(), TOOL), ...words], signal)) === 0

export const packFolder = (
  name: string,
  folder: string,
  output: string,
  signal: AbortSignal,
): Promise<boolean> => runTool(['pack-folder', name, folder, resolve(output)], signal)

export function checkOutput(out: string): void {
  if (fileKind(out) !== undefined) throw usage(`${out} exists`, 'name another file with --out')
  if (fileKind(dirname(resolve(out))) !== 'folder') {
    throw usage(`there is no folder ${dirname(out)}`, 'name another file with --out')
  }
}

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
    return runTool(['build-file', file, resolve(output), cache])
  })
}
