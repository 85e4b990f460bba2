// Environments that are packed on this machine, in the shared cache. Lab nodes get them as from the
// installer stick, and then build none.
import { chmodSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { readPacked } from '../agent/src/cli/image/packed.ts'
import { LargeFile } from '../agent/src/shared/sys/large-files.ts'
import { BUILT_IN } from '../tasks/environments/commands/built-in.ts'
import { readRecipe } from '../tasks/environments/commands/recipe.ts'
import { builderDigest } from '../tooling/builder-inputs.ts'
import { keyOf } from '../tooling/cache.ts'
import { $ } from '../tooling/command.ts'
import { ensureBuilderPrograms, packJob, packParts, packShared } from '../tooling/pack.ts'
import { run } from '../tooling/step.ts'
import { labDistribution } from './agents.ts'
import type { NodeDescription } from './node.ts'
import { ROOT } from './site.ts'

const MAIN = join(ROOT, 'agent/src/bin/cli.ts')

export const LAB_ENVIRONMENT = 'demo'

/** Where the installer leaves them. */
export const PACKED = '/var/lib/cluster-os-image/packed'

/** Call it before the nodes start, as a build beside them would starve them. */
export async function packedFor(services: readonly string[]): Promise<string[]> {
  return (await packParts(labDistribution(), services)).flatMap(({ files }) => files)
}

/** All the files that a new lab with these services needs. They are packed concurrently. */
export async function packedForLab(
  services: readonly string[],
  shared = (): Promise<string> => packShared(BUILT_IN),
): Promise<string[]> {
  if (!services.includes('environments')) return []
  return (await Promise.all([packedFor(services), shared()])).flat()
}

/**
 * Offers the image of `science` as `demo` too, through the record that a recovery leaves. Paths
 * inside it still lead to `science`. Call it before the agents start.
 */
export async function addSecondName(
  nodes: readonly Pick<NodeDescription, 'container'>[],
  files: readonly string[],
): Promise<void> {
  const file = files.find((each) => basename(each) === `${BUILT_IN}.env`)
  if (file === undefined) return
  const key = `${LAB_ENVIRONMENT}/${(await readPacked(file))?.version}`
  const input = JSON.stringify({ [key]: new LargeFile(file).digest('sha256') })
  const script = 'mkdir -p "$0" && cat >"$0/stick-recovered-v1.json"'
  for (const { container } of nodes) {
    await $({ input })`docker exec -i ${container} sh -c ${script} /var/lib/cluster-os-environments`
  }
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
  r: 'examples/environments/r.yml',
  ray: 'examples/ray/environment.yml',
  'role.kubernetes': 'tasks/kubernetes/upstream/environment.yml',
  'role.tools': 'tasks/tools/environment.yml',
  'role.jupyter': 'tasks/jupyterhub/jupyter-linux-64.lock',
  'role.vscode': 'tasks/jupyterhub/vscode.yml',
}
export type KnownEnvironment = keyof typeof SOURCES | 'science'

/** Built once for each recipe and builder. Gives the packed file's path. */
export async function packedFile(name: KnownEnvironment): Promise<string> {
  if (name === 'science') return await packShared(name)
  const options = { replacements: [], cuda: '', note: (): void => undefined }
  const recipe = readRecipe(join(ROOT, SOURCES[name]), options)
  const version = keyOf([recipe, builderDigest()]).slice(0, 10)
  return await packJob({ name, version, recipe }, `the environment ${name}`)
}
