// cluster-os data: folders that nodes keep on their own disks. They are versioned, spread and
// mounted as environments are, so only packing and the choice of nodes are here.
import { join, resolve } from 'node:path'
import {
  activeConfig,
  addFile,
  ClusterError,
  type CommandContext,
  environment,
  escapeLine,
  fileBytes,
  fileKind,
  hashFile,
  parseDesired,
  randomToken,
  readPacked,
  refuseStray,
  removeFile,
  waitLimitMs,
} from '../../../agent/src/cli/service-api.ts'
import { awaitNodes, refuseUnfit } from './data-nodes.ts'
import { DATA_SET, shownName, storedName, useLine } from './kinds.ts'
import { type Before, CHANGES, type EnvFlags, operate, usage, withNewest } from './operate.ts'
import { isOrdinaryUser, ownEnvCommand, shareCommand } from './own-env.ts'
import { checkOutput, packFolder } from './packed.ts'
import { SHARING } from './sharing.ts'
import { type Entry, environmentsIn } from './state.ts'

interface DataFlags extends EnvFlags {
  readonly group?: string
}

const NAME = /^(?:[a-z_][a-z0-9_.-]{0,63}\/)?[a-z][a-z0-9_-]{0,31}$/

export async function command(
  [act = '', typed, source]: readonly string[],
  flags: DataFlags,
  context: CommandContext,
): Promise<number> {
  refuseStray(`data ${act}`, { wait: CHANGES, timeout: CHANGES }, flags)
  waitLimitMs(flags)
  // Paths and constraints have USER.NAME.
  const given = act === 'add' ? typed : typed?.replace(/^([^/]+)\.([^/.]+)$/, '$1/$2')
  checkWords(act, given, SHARING.includes(act) ? undefined : source)
  const [name, folder] = [storedName(given ?? ''), resolve(source ?? '')]
  if (SHARING.includes(act))
    return shareCommand({ kind: DATA_SET, act, name }, source, flags, context)
  if (act === 'build') return build(name, folder, flags, context)
  if (await isOrdinaryUser(flags, context)) {
    if (flags.group !== undefined) throw usage('only the operator chooses nodes', 'omit --group')
    if (act === 'add' && fileKind(folder) !== 'folder') {
      throw usage(`${source} is not a folder`, 'put the file into a folder, and add that')
    }
    const own = { kind: DATA_SET, act, name, file: folder, readRecipe: () => ({ folder }) }
    return ownEnvCommand(own, flags, context)
  }
  const add = (before: Before) => added(before, folder, flags, context)
  const code = await operate({ kind: DATA_SET, act, name, add }, flags, context)
  if (code !== 0 || flags.wait !== true) return code
  const [newest] = environmentsIn(await activeText(flags, context)).get(name) ?? []
  if (newest === undefined) return 0
  if ((await awaitNodes(name, newest, flags, context)) !== 0) return 1
  context.write(`${given}/${newest.version} is in use\n${useLine(name)}\n`)
  return 0
}

function checkWords(act: string, name: string | undefined, source: string | undefined): void {
  const takesFolder = act === 'add' || act === 'build'
  const example = `cluster-os data ${act} digits${takesFolder ? ' ./digits' : ''}`
  if (act !== 'list' && (name === undefined || takesFolder !== (source !== undefined))) {
    throw usage(`data ${act} takes a name${takesFolder ? ' and a folder' : ''}`, example)
  }
  if (name !== undefined && (!NAME.test(name) || (act === 'build' && name.includes('/')))) {
    const hint = 'up to 32 lowercase letters, digits, - and _, starting with a letter'
    throw usage(`"${name}" is not a valid name for a data set`, hint)
  }
  if (source !== undefined && fileKind(source) === undefined) {
    throw usage(`there is no folder ${source}`, example)
  }
}

const activeText = async (flags: DataFlags, context: CommandContext): Promise<string> =>
  (await activeConfig(flags, context)).documents.at(-1)?.text ?? ''

/** A new version stays on the nodes of the last, unless `--group` names others. */
async function added(
  before: Before,
  source: string,
  flags: DataFlags,
  context: CommandContext,
): Promise<readonly Entry[]> {
  const { name, entries } = before
  const group = flags.group ?? entries[0]?.group ?? 'all'
  const { groups = {} } = parseDesired(await activeText(flags, context), 'the configuration')
  const known = ['all', ...Object.keys(groups)]
  if (!known.includes(group)) {
    throw usage(`the configuration has no group ${group}`, `it has: ${known.join(', ')}`)
  }
  const isFolder = fileKind(source) === 'folder'
  // /tmp may be in memory.
  const draft = join(environment('TMPDIR') ?? '/var/tmp', `cluster-os-${randomToken(8)}.data`)
  const file = isFolder ? draft : source
  try {
    if (isFolder && !(await packFolder(name, source, file, context.signal))) {
      throw new ClusterError('ENVIRONMENT', `${source} was not packed`, {
        hint: 'nothing was changed',
      })
    }
    const packed = await readPacked(file)
    if (packed?.name !== name) {
      const hint = `give a folder, or the file of: cluster-os data build ${shownName(name)} FOLDER`
      throw usage(`${source} is not the packed data set ${shownName(name)}`, hint)
    }
    const entry = await entryOf(file, { version: packed.version, group }, entries, context)
    await refuseUnfit(entry, flags, context)
    const images = { any: await addFile(file, flags, context, entry.images?.['any']) }
    return withNewest(before, { ...entry, images }).map((each) => ({ ...each, group }))
  } finally {
    removeFile(draft)
  }
}

/** A file may name a version that nodes hold and yet differ, so the space check needs its hash. */
export async function entryOf(
  file: string,
  named: Entry,
  held: readonly Entry[],
  context: CommandContext,
): Promise<Entry> {
  const bytes = fileBytes(file)
  const same = held.find((each) => each.version === named.version && each.bytes === bytes)
  // Any other file is refused at once if it does not fit.
  const hashed = same && { ...same, images: { any: await hashFile(file, context) } }
  return { ...hashed, ...named, bytes }
}

async function build(
  name: string,
  folder: string,
  { out = `${shownName(name)}.data` }: DataFlags,
  { write, signal }: CommandContext,
): Promise<number> {
  checkOutput(out)
  if (!(await packFolder(name, folder, out, signal))) return 1
  const file = escapeLine(out)
  write(`written: ${file}\nadd it: cluster-os data add ${shownName(name)} ${file}\n`)
  write(`or put it on the installer stick: cluster-os usb --data ${file}\n`)
  return 0
}
