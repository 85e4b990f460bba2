// Packs what the services would download, as their offline.yml lists it, into the shared cache.
// Builds run side by side, because each spends much of its time waiting for downloads.
import { createHash } from 'node:crypto'
import {
  chmodSync,
  globSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir, totalmem } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { load } from 'js-yaml'
import type { Part } from '../agent/src/cli/image/packed.ts'
import { ClusterError } from '../agent/src/shared/errors.ts'
import { builtInRecipe } from '../tasks/environments/commands/built-in.ts'
import { builderDigest, programDigest } from './builder-inputs.ts'
import { COMPLETE, cached } from './cache.ts'
import { $ } from './command.ts'
import { CACHE_HOME, ROOT } from './paths.ts'
import { ensurePrograms } from './programs.ts'
import { run, say } from './step.ts'

/** An entry of offline.yml. With only a title, it cannot be packed. */
interface Wanted {
  readonly title: string
  readonly distribution?: string
  /** The role's environment, and the template that the role's playbook requests it with. */
  readonly environment?: string
  readonly recipe?: string
  /** A built-in environment that all users get, in clusters that have the marker. */
  readonly shared?: string
  readonly marker?: string
  /** Downloads into the folder that it is given. */
  readonly program?: string
}

/** The builder's input. */
interface Job {
  readonly name: string
  readonly version: string
  readonly recipe: unknown
}

const BUILDER = join(ROOT, 'tasks/environments/cluster-os-env')
/** Shared with `cluster-os env build`. */
const DOWNLOADS = join(CACHE_HOME, 'cluster-os/environments')
/** One for each 2 GiB of memory, which covers a solve or mksquashfs. */
const MAX_BUILDS = Math.max(1, Math.floor(totalmem() / 2 ** 31))

let running = 0
const waiting: (() => void)[] = []

/** Runs `build` when fewer than MAX_BUILDS others do. */
async function inTurn(build: () => Promise<void>): Promise<void> {
  if (running < MAX_BUILDS) running++
  else await new Promise<void>((resolve) => waiting.push(resolve))
  try {
    await build()
  } finally {
    // The next one takes over this turn.
    const next = waiting.shift()
    if (next === undefined) running--
    else next()
  }
}

export const ensureBuilderPrograms = (): Promise<void> =>
  ensurePrograms({ mksquashfs: 'squashfs-tools', '/usr/bin/pip3': 'python3-pip' })

/** Returns the path of the packed file, which is built unless the cache has it. */
export async function packJob(job: Job, title: string): Promise<string> {
  const name = `${job.name}.env`
  const build = async (folder: string): Promise<void> => {
    say(`packing ${title}`)
    await ensureBuilderPrograms()
    const [input, output] = [join(folder, 'job.json'), join(folder, name)]
    writeFileSync(input, JSON.stringify(job))
    // The lab's base image is built meanwhile, on one core, and takes longer.
    await run(['nice', 'sh', BUILDER, 'build-file', input, output, DOWNLOADS], {
      progress: /^(?:solving|installing|compiling|packing)/,
      label: job.name,
      hint: 'it needs conda-forge and PyPI; run this again to go on',
    })
    chmodSync(output, 0o644)
    say(`packed ${title}`)
  }
  const inputs = [job, builderDigest()]
  return join(await cached(`packed/${job.name}`, inputs, (to) => inTurn(() => build(to))), name)
}

/** Its version is the hash of the rendered recipe, as on a node, which so knows the file. */
async function packEnvironment(name: string, template: string, title: string): Promise<string> {
  const text = await render(template)
  const version = createHash('sha256').update(text).digest('hex').slice(0, 10)
  return packJob({ name, version, recipe: JSON.parse(text) }, title)
}

export function packShared(name: string): Promise<string> {
  const recipe = builtInRecipe(name)
  const version = createHash('sha256').update(JSON.stringify(recipe)).digest('hex').slice(0, 10)
  return packJob({ name, version, recipe }, `the environment ${name}`)
}

async function render(template: string): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'cluster-os-recipe-'))
  try {
    const dest = join(folder, 'recipe.json')
    // Several recipes are rendered at once, so none may lock this machine.
    const words = 'exec all -i localhost, -c local --no-lease -m template -a'.split(' ')
    const task = JSON.stringify({ src: basename(template), dest })
    const main = join(ROOT, 'agent/src/bin/cli.ts')
    const env = { NODE_COMPILE_CACHE: join(ROOT, '.cache/compile'), ...process.env }
    await $({ cwd: dirname(template), env })`${process.execPath} ${main} ${words} ${task}`
    return readFileSync(dest, 'utf8')
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

/** A download that fails is left out, and `usb` reports that. */
async function packDownload(role: string, program: string, title: string): Promise<string[]> {
  try {
    const folder = await cached(`packed/${role}`, programDigest(role, program), (to) => {
      say(`downloading ${title}`)
      return run([join(ROOT, 'tasks', role, program), to])
    })
    return readdirSync(folder).flatMap((name) => (name === COMPLETE ? [] : [join(folder, name)]))
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error
    say(`warning: ${title} is left out, so a cluster that uses it needs internet once`)
    return []
  }
}

async function packPart(service: string, wanted: Wanted, distribution: string): Promise<Part> {
  const { environment, recipe, shared, program, ...part } = wanted
  const isWanted = distribution === 'both' || (part.distribution ?? distribution) === distribution
  let files: string[] = []
  if (isWanted && recipe !== undefined) {
    const template = join(ROOT, 'tasks', service, recipe)
    files = [await packEnvironment(`role.${environment}`, template, part.title)]
  } else if (shared !== undefined) {
    files = [await packShared(shared)]
  } else if (isWanted && program !== undefined) {
    files = await packDownload(service, program, part.title)
  }
  return { service, ...part, files }
}

/** The parts, with their files in the cache. `distribution`: one of them, or `both`. */
export function packParts(distribution: string, services?: readonly string[]): Promise<Part[]> {
  const lists = globSync(join(ROOT, 'tasks/*/offline.yml')).toSorted()
  const packing = lists.flatMap((list) => {
    const service = basename(dirname(list))
    if (services?.includes(service) === false) return []
    const entries = load(readFileSync(list, 'utf8')) as Wanted[]
    const fitting = entries.filter(({ marker }) => !marker || services?.includes(marker) !== false)
    return fitting.map((wanted) => packPart(service, wanted, distribution))
  })
  return Promise.all(packing)
}
