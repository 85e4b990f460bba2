// Environments that are packed on this machine, in the shared cache. Lab nodes get them as from the
// installer stick, and then build none.
import { chmodSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { readRecipe } from '../tasks/environments/commands/recipe.ts'
import { builderDigest } from '../tooling/builder-inputs.ts'
import { keyOf } from '../tooling/cache.ts'
import { $ } from '../tooling/command.ts'
import { ensureBuilderPrograms, packJob, packParts } from '../tooling/pack.ts'
import { run } from '../tooling/step.ts'
import { labDistribution } from './agents.ts'
import type { NodeDescription } from './node.ts'
import { ROOT } from './site.ts'

const MAIN = join(ROOT, 'agent/src/bin/cli.ts')

/** Where the installer leaves them. */
export const PACKED = '/var/lib/cluster-os-image/packed'

/** Call it before the nodes start, as a build beside them would starve them. */
export async function packedFor(services: readonly string[]): Promise<string[]> {
  return (await packParts(labDistribution(), services)).flatMap(({ files }) => files)
}

/** All the files that a new lab with these services needs. They are packed concurrently. */
export async function packedForLab(services: readonly string[]): Promise<string[]> {
  if (!services.includes('environments')) return []
  return (await Promise.all([packedFor(services), packedFile('demo')])).flat()
}

export async function copyPacked(
  node: Pick<NodeDescription, 'container'>,
  files: readonly string[],
): Promise<void> {
  await $`docker exec ${node.container} mkdir -p ${PACKED}`
  for (const file of files) await $`docker cp ${file} ${node.container}:${PACKED}/${basename(file)}`
}

/** `env build` on this machine, into a folder. Gives the packed file's path. */
export async function buildHere(
  folder: string,
  name: string,
  text: string,
  version: string,
): Promise<string> {
  await ensureBuilderPrograms()
  const [file, out] = [join(folder, `${name}.yml`), join(folder, `${name}.env`)]
  writeFileSync(file, text)
  const words = [MAIN, 'env', 'build', name, file, '--out', out, '--id', version]
  await run([process.execPath, ...words])
  chmodSync(out, 0o644)
  return out
}

/** The files of the environments that labs use. */
const SOURCES = {
  demo: 'examples/environments/demo.yml',
  mpich: 'examples/environments/mpich.yml',
  pytorch: 'examples/environments/pytorch.yml',
  ray: 'examples/ray/environment.yml',
  'role.kubernetes': 'tasks/kubernetes/upstream/environment.yml',
  'role.tools': 'tasks/tools/environment.yml',
  'role.jupyter': 'tasks/jupyterhub/jupyter-linux-64.lock',
  'role.vscode': 'tasks/jupyterhub/vscode.yml',
}
export type KnownEnvironment = keyof typeof SOURCES

/** Built once for each recipe and builder. Gives the packed file's path. */
export async function packedFile(name: KnownEnvironment): Promise<string> {
  const options = { replacements: [], cuda: '', note: (): void => undefined }
  const recipe = readRecipe(join(ROOT, SOURCES[name]), options)
  const version = keyOf([recipe, builderDigest()]).slice(0, 10)
  return await packJob({ name, version, recipe }, `the environment ${name}`)
}
