// cluster-os env: the conda environments of the cluster. The operator's changes are made by
// operate.ts, and an ordinary user's by own-env.ts.
import { createHash } from 'node:crypto'
import {
  addArtifact,
  addFile,
  ClusterError,
  type CommandContext,
  type ConfigView,
  escapeLine,
  fileKind,
  randomToken,
  readPacked,
  refuseStray,
  waitLimitMs,
} from '../../../agent/src/cli/service-api.ts'
import { BUILT_IN, builtInRecipe } from './built-in.ts'
import { ENVIRONMENT, kindOf, shownName } from './kinds.ts'
import {
  addition,
  type Before,
  CHANGES,
  type EnvFlags,
  operate,
  usage,
  withNewest,
} from './operate.ts'
import { isOrdinaryUser, ownEnvCommand, shareCommand, siteVariables } from './own-env.ts'
import { buildPacked, checkOutput } from './packed.ts'
import { type ExportRequest, readProject } from './project.ts'
import { needsExport, sourceOf } from './project-files.ts'
import { hasCredentials, type Recipe, readRecipe } from './recipe.ts'
import { SHARING } from './sharing.ts'
import { type Entry, textOf } from './state.ts'

export { belongingsOf, upgradeNotes } from './sharing.ts'

/** `role.NAME` replaces the environment that a role would have the nodes build. */
const NAME = /^(?:role\.)?[a-z][a-z0-9_-]{0,31}$/
const OWN_NAME = /^[a-z_][a-z0-9_.-]{0,63}\/[a-z][a-z0-9_-]{0,31}$/

export async function command(
  [act = '', name, file]: readonly string[],
  flags: EnvFlags,
  context: CommandContext,
): Promise<number> {
  const [, base, id] = /^(.+)\/([0-9a-f]{10})$/.exec(name ?? '') ?? []
  const version = id === undefined ? {} : { id }
  if (act === 'export') {
    if (name === undefined) throw usage('env export needs a name', 'cluster-os env export physics')
    return run('show', base ?? name, file, { ...flags, ...version, isExport: true }, context)
  }
  if (act === 'show' && flags.lock === true) {
    return run(act, base ?? name, file, { ...flags, ...version }, context)
  }
  return run(act, name, file, flags, context)
}

async function run(
  act: string,
  name: string | undefined,
  file: string | undefined,
  flags: EnvFlags,
  context: CommandContext,
): Promise<number> {
  refuseStray(`env ${act}`, { wait: CHANGES, timeout: CHANGES }, flags)
  waitLimitMs(flags)
  const takesFile = act === 'add' || act === 'build'
  const example = `cluster-os env ${act} physics${takesFile ? ' environment.yml' : ''}`
  const lacksFile = takesFile && file === undefined && name !== BUILT_IN
  if (act !== 'list' && (name === undefined || lacksFile)) {
    throw usage(`env ${act} needs a name${takesFile ? ' and a file' : ''}`, example)
  }
  if (name !== undefined && !NAME.test(name) && (act === 'build' || !OWN_NAME.test(name))) {
    throw usage(`"${name}" is not a valid environment name`, 'lowercase letters, digits, - and _')
  }
  if (SHARING.includes(act)) {
    return shareCommand({ kind: ENVIRONMENT, act, name: name ?? '' }, file, flags, context)
  }
  if (file !== undefined && fileKind(file) !== 'file' && fileKind(file) !== 'folder') {
    throw usage(`${file} is not a file or a folder`, example)
  }
  if (act === 'build') return build(name ?? '', file ?? '', flags, context)
  if (await isOrdinaryUser(flags, context)) {
    if (takesFile && file === undefined) throw usage(`env ${act} needs a name and a file`, example)
    const target = async () => ({ platforms: [], variables: await siteVariables(context) })
    const read = (): Promise<Recipe> => recipeOf(file ?? '', flags, context, target)
    return ownEnvCommand(
      { kind: ENVIRONMENT, act, name: name ?? '', file: file ?? '', readRecipe: read },
      flags,
      context,
    )
  }
  const add = (before: Before) => added(before, file ?? '', flags, context)
  return operate({ kind: ENVIRONMENT, act, name: name ?? '', add }, flags, context)
}

/** With --check it only reads the file, and the edit changes nothing. */
export async function addAsPart(
  name: string,
  file: string,
  view: ConfigView,
  flags: EnvFlags,
  context: CommandContext,
): Promise<(document: string) => string> {
  if (fileKind(file) !== 'file' && fileKind(file) !== 'folder') {
    throw usage(`${file} is not a file or a folder`, 'name an environment.yml, as for env add')
  }
  if (flags.check !== true) {
    return addition(
      { name, add: (before) => added(before, file, flags, context) },
      view,
      flags,
      context,
    )
  }
  if (fileKind(file) !== 'file' || !(await readPacked(file))) await recipeOf(file, flags, context)
  return (document) => document
}

type Target = Pick<ExportRequest, 'platforms' | 'variables'>

/** No `file` is the built-in environment. `target` is called only for a project. */
async function recipeOf(
  file: string,
  flags: EnvFlags,
  context: CommandContext,
  target: () => Target | Promise<Target> = () => ({ platforms: [], variables: {} }),
): Promise<Recipe> {
  const { channel = [], cuda = '', cpuLevel } = flags
  if (cpuLevel !== undefined && !/^[1-4]$/.test(cpuLevel)) {
    throw usage(`--cpu-level ${cpuLevel} is not an x86-64 level`, 'give 1, 2, 3 or 4')
  }
  if (file === '') {
    const choices = [...channel, cuda, cpuLevel ?? '', ...Object.values(choicesOf(flags))]
    if (choices.every((each) => each.length === 0)) return builtInRecipe(BUILT_IN)
    throw usage(
      `the built-in ${BUILT_IN} is already solved`,
      'leave the option out, or give a file',
    )
  }
  const replacements = channel.map((word): [string, string] => {
    const [, from, to] = /^([^=]+)=(.+)$/.exec(word) ?? []
    if (from !== undefined && to !== undefined) return [from, to]
    throw usage(`--channel ${word} is not OLD=NEW`, 'for instance: --channel defaults=conda-forge')
  })
  if (!/^(?:\d+(?:\.\d+)*)?$/.test(cuda))
    throw usage(`--cuda ${cuda} is not a valid version`, '--cuda 12.4')
  const notes = new Set<string>()
  const show = (line: string): void => context.writeError(`${escapeLine(line)}\n`)
  const source = sourceOf(file, show)
  const choices = choicesOf(flags)
  let recipe: Recipe
  if (needsExport(source)) {
    const request = { ...choices, ...(await target()) }
    const { signal } = context
    recipe = await readProject(source, { replacements, cuda, note: show, request, signal })
  } else {
    if (Object.values(choices).some((each) => each.length > 0)) {
      const message = `${source} has no extras, dependency groups or environments to choose from`
      throw usage(message, 'leave the option out')
    }
    recipe = readRecipe(source, { replacements, cuda, note: (line) => notes.add(line) })
    for (const line of notes) show(line)
  }
  if (cpuLevel === undefined) return recipe
  if (recipe.explicit.length > 0) throw alreadySolved(file)
  return { ...recipe, cpu_level: Number(cpuLevel) }
}

const names = (lists: readonly string[]): string[] => lists.join().split(',').filter(Boolean)

function choicesOf(flags: EnvFlags): Omit<ExportRequest, keyof Target> {
  const { extra = [], dependencyGroup = [], environment = '' } = flags
  return { extras: names(extra), groups: names(dependencyGroup), environment }
}

const alreadySolved = (file: string): ClusterError =>
  usage(
    `--cpu-level does not apply to ${file}, which is already solved`,
    'give its environment.yml, or its pixi.toml without pixi.lock',
  )

async function added(
  before: Before,
  file: string,
  flags: EnvFlags,
  context: CommandContext,
): Promise<readonly Entry[]> {
  const { name, entries, versions } = before
  const [newest] = entries
  const packed = fileKind(file) === 'file' ? await readPacked(file) : undefined
  let entry: Entry
  if (packed === undefined) {
    const listed = before.nodes.flatMap(({ values }) => textOf(values['platform']) ?? [])
    const target = (): Target => ({ platforms: [...new Set(listed)].toSorted(), variables: {} })
    const source = await addRecipe(await recipeOf(file, flags, context, target), flags, context)
    const isKept = flags.rebuild !== true && versions[0]?.state !== 'failed'
    if (newest?.source === source && isKept) return entries
    entry = { version: newVersion(), source }
  } else {
    if (flags.cpuLevel !== undefined) throw alreadySolved(file)
    if (kindOf(packed.name) !== ENVIRONMENT) {
      throw usage(`${file} is a data set`, `cluster-os data add ${shownName(packed.name)} FILE`)
    }
    if (packed.name !== name) {
      const hint = `its paths hold that name: cluster-os env add ${packed.name} FILE`
      throw usage(`${file} was built as ${packed.name}`, hint)
    }
    const { version, platform } = packed
    const { images = {} } = entries.find((each) => each.version === version) ?? {}
    const image = await addFile(file, flags, context)
    if ((images[platform] ?? image) !== image) {
      throw usage(`${name}/${version} has another image for ${platform}`, 'build it without --id')
    }
    entry = { version, images: { ...images, [platform]: image } }
  }
  return withNewest(before, entry)
}

const newVersion = (): string => randomToken(5)

function addRecipe(recipe: Recipe, flags: EnvFlags, context: CommandContext): Promise<string> {
  if (hasCredentials(recipe)) {
    throw new ClusterError('ENVIRONMENT', 'an address in the file holds a password or a token', {
      hint: 'every member would get it; build here, and add the result: cluster-os env build',
    })
  }
  const bytes = Buffer.from(JSON.stringify(recipe))
  const sha256 = createHash('sha256').update(bytes).digest('hex')
  return addArtifact({ sha256, bytes: bytes.length, pieces: [bytes] }, flags, context)
}

async function build(
  name: string,
  file: string,
  flags: EnvFlags,
  context: CommandContext,
): Promise<number> {
  const { id: version = newVersion(), out = `${name}-${version}.env` } = flags
  if (!/^[0-9a-f]{10}$/.test(version)) {
    throw usage(
      `--id ${version} is not a valid version`,
      "take it from the other architecture's file",
    )
  }
  checkOutput(out)
  const recipe = await recipeOf(file, flags, context)
  if (!(await buildPacked({ name, version, recipe }, out))) return 1
  context.write(
    `written: ${escapeLine(out)}\nadd it: cluster-os env add ${name} ${escapeLine(out)}\n`,
  )
  return 0
}
