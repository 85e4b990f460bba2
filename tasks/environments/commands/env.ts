// cluster-os env: the conda environments of the cluster. `add`, `remove` and `rollback` edit the
// configuration; the role `environments` does the rest. An ordinary user's command is own-env.ts.
import { createHash } from 'node:crypto'
import { dirname, resolve } from 'node:path'
import { refuseStray } from '../../../agent/src/cli/common/subcommands.ts'
import { addArtifact, addFile } from '../../../agent/src/cli/config/artifact.ts'
import {
  activeConfig,
  applyDocument,
  type ConfigFlags,
} from '../../../agent/src/cli/config/config-apply.ts'
import { readPacked } from '../../../agent/src/cli/image/packed.ts'
import { askMembers } from '../../../agent/src/cli/node/members.ts'
import { waitLimitMs } from '../../../agent/src/cli/node/services.ts'
import type { ConfigView } from '../../../agent/src/cluster/config/active-config.ts'
import { parseDesired, withServices } from '../../../agent/src/cluster/config/document.ts'
import { withoutKey, withValue } from '../../../agent/src/cluster/config/edit.ts'
import type { CommandContext } from '../../../agent/src/engine/api/context.ts'
import { escapeLine } from '../../../agent/src/engine/output/escape.ts'
import { ClusterError } from '../../../agent/src/shared/errors.ts'
import { fileKind } from '../../../agent/src/shared/sys/files.ts'
import { randomToken } from '../../../agent/src/shared/sys/random.ts'
import { isOrdinaryUser, ownEnvCommand } from './own-env.ts'
import { buildPacked } from './packed.ts'
import { hasCredentials, type Recipe, readRecipe } from './recipe.ts'
import { listEnvironments, showEnvironment, versionsOf } from './show.ts'
import {
  type Entry,
  environmentsIn,
  fieldsOf,
  fromStick,
  ROLE,
  type VersionState,
} from './state.ts'
import { entriesOf, operatorView, ownerOf, readNodes, type View } from './view.ts'

export interface EnvFlags extends ConfigFlags {
  readonly channel?: readonly string[]
  readonly cuda?: string
  readonly rebuild?: boolean
  readonly lock?: boolean
  readonly out?: string
  readonly id?: string
}

const CHANGES = ['add', 'remove', 'rollback']
/** `role.NAME` replaces the environment that a role would have the nodes build. */
const NAME = /^(?:role\.)?[a-z][a-z0-9_-]{0,31}$/
const OWN_NAME = /^[a-z_][a-z0-9_.-]{0,63}\/[a-z][a-z0-9_-]{0,31}$/
/** Each version is a mount on every node, and about 150 bytes of the configuration. */
const MAX_ENVIRONMENTS = 256
/** Nodes that write no reports can publish the state of so many. */
const MAX_WITHOUT_REPORTS = 12
const REMOVED = 'environments_removed'

const usage = (message: string, hint: string): ClusterError =>
  new ClusterError('USAGE', message, { hint })

export async function command(
  [act = '', name, file]: readonly string[],
  flags: EnvFlags,
  context: CommandContext,
): Promise<number> {
  refuseStray(`env ${act}`, { wait: CHANGES, timeout: CHANGES }, flags)
  waitLimitMs(flags)
  const takesFile = act === 'add' || act === 'build'
  const example = `cluster-os env ${act} science${takesFile ? ' environment.yml' : ''}`
  if (act !== 'list' && (name === undefined || (takesFile && file === undefined))) {
    throw usage(`env ${act} needs a name${takesFile ? ' and a file' : ''}`, example)
  }
  if (name !== undefined && !NAME.test(name) && (act === 'build' || !OWN_NAME.test(name))) {
    throw usage(`"${name}" is not a valid environment name`, 'lowercase letters, digits, - and _')
  }
  if (file !== undefined && fileKind(file) !== 'file') throw usage(`${file} is not a file`, example)
  if (act === 'build') return build(name ?? '', file ?? '', flags, context)
  if (await isOrdinaryUser(flags, context)) {
    const read = (): Recipe => recipeOf(file ?? '', flags, context)
    return ownEnvCommand(
      { act, name: name ?? '', file: file ?? '', readRecipe: read },
      flags,
      context,
    )
  }
  return operate(act, name, file, flags, context)
}

async function operate(
  act: string,
  name: string | undefined,
  file: string | undefined,
  flags: EnvFlags,
  context: CommandContext,
): Promise<number> {
  const view = await activeConfig(flags, context)
  const text = view.documents.at(-1)?.text ?? ''
  const all = operatorView(text, await readNodes(await askMembers(flags, context), flags, context))
  if (act === 'list' || name === undefined) {
    listEnvironments(all, flags.json === true, context)
    return 0
  }
  if (act === 'show') {
    showEnvironment(all, name, flags, context)
    return 0
  }
  const owner = ownerOf(name)
  if (owner !== undefined && act !== 'remove') {
    throw usage(`only ${owner} can ${act} ${name}`, `run it on a node as ${owner}`)
  }
  const isNew = act === 'add' && !all.configured.has(name)
  if (isNew) refuseTooMany(all)
  const versions = isNew ? [] : versionsOf(all, name)
  if (owner !== undefined) {
    const document = withRemoval(text, all, name)
    return applyDocument({ document, name: `env ${name}` }, view, flags, context)
  }
  const before = { name, entries: entriesOf(all, name) ?? [], versions }
  const after =
    act === 'add'
      ? await added(before, file ?? '', flags, context)
      : act === 'rollback'
        ? rolledBack(before)
        : []
  const document = withoutStick(withEnvironment(view, name, after), all, name)
  const code = await applyDocument({ document, name: `env ${name}` }, view, flags, context)
  if (act !== 'remove' && (flags.wait !== true || code !== 0)) {
    context.write(`for its state on each node: cluster-os env show ${name}\n`)
  }
  return code
}

function refuseTooMany({ configured, nodes }: View): void {
  if (configured.size >= MAX_ENVIRONMENTS) {
    throw usage(`a cluster has at most ${MAX_ENVIRONMENTS} environments`, 'remove one first')
  }
  const old = nodes.find(({ values }) => 'versions' in values && !('format' in values))
  if (old !== undefined && configured.size >= MAX_WITHOUT_REPORTS) {
    const message = `${old.name} runs a release that takes at most ${MAX_WITHOUT_REPORTS} environments`
    throw usage(message, 'upgrade it first: cluster-os upgrade')
  }
}

/** Nodes remove the user's environment for good, so earlier removals that are done are dropped. */
function withRemoval(text: string, { own }: View, name: string): string {
  const listed = parseDesired(text, 'the configuration').roles.get(ROLE)?.vars[REMOVED]
  const open = [...own].filter(
    ([each, { created }]) => each === name || fieldsOf(listed)[each] === created,
  )
  const value = open.map(([each, { created }]) => `${each}: ${created}`).join(', ')
  return withValue(text, ['roles', ROLE, 'vars', REMOVED], `{${value}}`)
}

/** Else the stick's version would return whenever the configuration lacks that name. */
function withoutStick(text: string, { nodes }: View, name: string): string {
  const [entry] = fromStick(nodes).get(name) ?? []
  const path = ['roles', ROLE, 'vars', `${REMOVED}_from_stick`, name]
  return entry === undefined ? text : withValue(text, path, `"${entry.version}"`)
}

interface Before {
  readonly name: string
  readonly entries: readonly Entry[]
  readonly versions: readonly VersionState[]
}

function recipeOf(file: string, { channel = [], cuda = '' }: EnvFlags, context: CommandContext) {
  const replacements = channel.map((word): [string, string] => {
    const [, from, to] = /^([^=]+)=(.+)$/.exec(word) ?? []
    if (from !== undefined && to !== undefined) return [from, to]
    throw usage(`--channel ${word} is not OLD=NEW`, 'for instance: --channel defaults=conda-forge')
  })
  if (!/^(?:\d+(?:\.\d+)*)?$/.test(cuda))
    throw usage(`--cuda ${cuda} is not a valid version`, '--cuda 12.4')
  const notes = new Set<string>()
  const recipe = readRecipe(file, { replacements, cuda, note: (line) => notes.add(line) })
  for (const line of notes) context.writeError(`${escapeLine(line)}\n`)
  return recipe
}

/** The new version, and the one in use: a version that fails never pushes that one out. */
async function added(
  { name, entries, versions }: Before,
  file: string,
  flags: EnvFlags,
  context: CommandContext,
): Promise<readonly Entry[]> {
  const [newest] = entries
  const packed = await readPacked(file)
  let entry: Entry
  if (packed === undefined) {
    const source = await addRecipe(recipeOf(file, flags, context), flags, context)
    const isKept = flags.rebuild !== true && versions[0]?.state !== 'failed'
    if (newest?.source === source && isKept) return entries
    entry = { version: newVersion(), source }
  } else {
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
  const others = entries.filter(({ version }) => version !== entry.version)
  const isInUse = ({ version }: Entry): boolean =>
    versions.some((each) => each.version === version && each.state === 'in use')
  const previous = others.find(isInUse) ?? others.at(-1)
  const hasNeverWorked = entries.length === 1 && versions[0]?.state === 'failed'
  return previous === undefined || hasNeverWorked ? [entry] : [entry, previous]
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

function rolledBack({ name, entries: [newest, previous], versions }: Before): readonly Entry[] {
  if (newest === undefined || previous === undefined) {
    throw usage(`${name} has no earlier version`, `to remove it: cluster-os env remove ${name}`)
  }
  return versions[0]?.state === 'failed' ? [previous] : [previous, newest]
}

/** No entries remove the environment. Adding the first one switches the role on. */
function withEnvironment(view: ConfigView, name: string, entries: readonly Entry[]): string {
  const text = view.documents.at(-1)?.text ?? ''
  const desired = withServices(parseDesired(text, 'the configuration'), view.services ?? [])
  const role = desired.roles.get(ROLE)
  if (entries.length > 0 && (role?.isOff === true || role?.bundle !== undefined)) {
    const what = role.isOff ? 'is switched off' : 'is a role of your own'
    throw new ClusterError('DESIRED', `no node would install it: the role ${ROLE} ${what}`, {
      hint: `change roles.${ROLE} in the configuration first`,
    })
  }
  const expected = environmentsIn(text)
  if (JSON.stringify(expected.get(name)) === JSON.stringify(entries)) return text
  const path = ['roles', ROLE, 'vars', ROLE, name]
  const value = JSON.stringify(entries)
    .replaceAll(/"([\w-]+)":/g, '$1: ')
    .replaceAll(',', ', ')
  const changed = entries.length === 0 ? withoutKey(text, path) : withValue(text, path, value)
  if (entries.length === 0) expected.delete(name)
  else expected.set(name, entries)
  const found = environmentsIn(changed)
  const isSame = ([key, each]: [string, unknown]): boolean =>
    JSON.stringify(found.get(key)) === JSON.stringify(each)
  if (found.size === expected.size && [...expected].every(isSame)) return changed
  throw new ClusterError(
    'DESIRED',
    `roles.${ROLE} is written in a way that cannot be edited here`,
    {
      hint: 'write it without anchors: cluster-os config show > cluster.yml',
    },
  )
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
  if (fileKind(out) !== undefined) throw usage(`${out} exists`, 'name another file with --out')
  if (fileKind(dirname(resolve(out))) !== 'folder') {
    throw usage(`there is no folder ${dirname(out)}`, 'name another file with --out')
  }
  const recipe = recipeOf(file, flags, context)
  if (!(await buildPacked({ name, version, recipe }, out))) return 1
  context.write(
    `written: ${escapeLine(out)}\nadd it: cluster-os env add ${name} ${escapeLine(out)}\n`,
  )
  return 0
}
