// Packs what the services would download, as their offline.yml lists it.
import { createHash } from 'node:crypto'
import {
  existsSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { load } from 'js-yaml'
import type { Part } from '../agent/src/cli/image/packed.ts'
import { ClusterError } from '../agent/src/shared/errors.ts'
import { $ } from './command.ts'
import { ROOT } from './paths.ts'
import { ensurePrograms } from './programs.ts'
import { CACHE, run, say } from './step.ts'

/** An entry of offline.yml. Without a recipe or a program, it cannot be packed. */
interface Wanted {
  readonly title: string
  readonly distribution?: string
  /** The role's environment, and the template that the role's playbook requests it with. */
  readonly environment?: string
  readonly recipe?: string
  /** Downloads into the folder that it is given. */
  readonly program?: string
}

const PACKED = join(CACHE, 'packed')
const BUILDER = join(ROOT, 'tasks/environments')

const digest = (...files: readonly string[]): string =>
  files
    .reduce((hash, file) => hash.update(readFileSync(file)), createHash('sha256'))
    .digest('hex')
    .slice(0, 10)

/** Of the builder's module and all that it imports, so that a change in them packs again. */
export function builderDigest(folder = join(BUILDER, 'controller')): string {
  const files = new Set([join(folder, 'build.py')])
  for (const file of files) {
    const imports = readFileSync(file, 'utf8').matchAll(/^ *from \.(\w*) import (.*)/gm)
    for (const [, module = '', names = ''] of imports) {
      for (const name of (module || names).split(', ')) files.add(join(folder, `${name}.py`))
    }
  }
  return digest(...files)
}

/** The files that `make` writes into a folder of the cache, unless that exists. */
async function cached(name: string, make: (folder: string) => Promise<void>): Promise<string[]> {
  const [folder, part] = [join(PACKED, name), join(PACKED, `${name}.part`)]
  if (!existsSync(folder)) {
    rmSync(part, { recursive: true, force: true })
    mkdirSync(part, { recursive: true })
    await make(part)
    renameSync(part, folder)
  }
  return readdirSync(folder).map((file) => join(folder, file))
}

/** Its version is the hash of the rendered recipe, as on a node, which so knows the file. */
async function packEnvironment(name: string, template: string, title: string): Promise<string[]> {
  const [recipe, job] = [join(PACKED, `${name}.json`), join(PACKED, `${name}.job`)]
  mkdirSync(PACKED, { recursive: true })
  const words = ['exec', 'all', '-i', 'localhost,', '-c', 'local', '-m', 'template', '-a']
  const task = JSON.stringify({ src: basename(template), dest: recipe })
  await $({
    cwd: dirname(template),
  })`${process.execPath} ${join(ROOT, 'agent/src/bin/cli.ts')} ${words} ${task}`
  const version = digest(recipe)
  return cached(`${name}-${version}-${builderDigest()}`, async (folder) => {
    say(`packing ${title}`)
    await ensurePrograms({ mksquashfs: 'squashfs-tools', '/usr/bin/pip3': 'python3-pip' })
    writeFileSync(
      job,
      JSON.stringify({ name, version, recipe: JSON.parse(readFileSync(recipe, 'utf8')) }),
    )
    const paths = [job, join(folder, `${name}.env`), join(ROOT, '.cache/cluster-os/environments')]
    await run(['sh', join(BUILDER, 'cluster-os-env'), 'build-file', ...paths], {
      progress: /^(?:solving|installing|compiling|packing)/,
      hint: 'it needs conda-forge and PyPI; run this again to go on',
    })
  })
}

/** A download that fails is left out, and `usb` reports that. */
async function packDownload(program: string, title: string): Promise<string[]> {
  const beside = readdirSync(dirname(program)).map((name) => join(dirname(program), name))
  try {
    return await cached(`${basename(dirname(program))}-${digest(...beside)}`, (folder) => {
      say(`downloading ${title}`)
      return run([program, folder])
    })
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error
    say(`warning: ${title} is left out, so a cluster that uses it needs internet once`)
    return []
  }
}

/** The parts, with their files in the cache. A `distribution` leaves the other one out. */
export async function packParts(
  distribution: string,
  services?: readonly string[],
): Promise<Part[]> {
  const parts: Part[] = []
  for (const list of globSync(join(ROOT, 'tasks/*/offline.yml')).toSorted()) {
    const folder = dirname(list)
    if (services?.includes(basename(folder)) === false) continue
    for (const { environment, recipe, program, ...part } of load(
      readFileSync(list, 'utf8'),
    ) as Wanted[]) {
      const isWanted = distribution === '' || (part.distribution ?? distribution) === distribution
      let files: string[] = []
      if (isWanted && recipe !== undefined) {
        files = await packEnvironment(`role.${environment}`, join(folder, recipe), part.title)
      } else if (isWanted && program !== undefined) {
        files = await packDownload(join(folder, program), part.title)
      }
      parts.push({ service: basename(folder), ...part, files })
    }
  }
  return parts
}
