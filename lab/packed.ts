// Environments that are packed on this machine and cached in .cache. Lab nodes get them as from the
// installer stick, and then build none.
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { $ } from '../tooling/command.ts'
import { builderDigest, packParts } from '../tooling/pack.ts'
import { ensurePrograms } from '../tooling/programs.ts'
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
  await ensurePrograms({ mksquashfs: 'squashfs-tools', '/usr/bin/pip3': 'python3-pip' })
  const [file, out] = [join(folder, `${name}.yml`), join(folder, `${name}.env`)]
  writeFileSync(file, text)
  const words = [MAIN, 'env', 'build', name, file, '--out', out, '--id', version]
  const env = { ...process.env, XDG_CACHE_HOME: join(ROOT, '.cache') }
  execFileSync(process.execPath, words, { env, stdio: ['ignore', 'ignore', 'inherit'] })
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

/** Built once for each text of its file and of the builder. Gives the packed file's path. */
export async function packedFile(name: KnownEnvironment): Promise<string> {
  const text = readFileSync(join(ROOT, SOURCES[name]), 'utf8')
  const builder = builderDigest()
  const version = createHash('sha256').update(text).update(builder).digest('hex').slice(0, 10)
  const folder = join(ROOT, '.cache/packed-environments', version)
  const file = join(folder, `${name}.env`)
  mkdirSync(folder, { recursive: true })
  return existsSync(file) ? file : buildHere(folder, name, text, version)
}
