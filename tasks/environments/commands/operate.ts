// The operator's side of `env` and `data`. `add`, `remove` and `rollback` edit the configuration; the
// role `environments` does the rest.
import {
  activeConfig,
  applyDocument,
  askMembers,
  ClusterError,
  type CommandContext,
  type ConfigFlags,
  type ConfigView,
  escapeLine,
  parseDesired,
  withoutKey,
  withServices,
  withValue,
} from '../../../agent/src/cli/service-api.ts'
import { ENVIRONMENT, type Kind, kindOf, shownName } from './kinds.ts'
import { listEnvironments, showEnvironment, versionsOf } from './show.ts'
import {
  type Entry,
  environmentsIn,
  fieldsOf,
  fromStick,
  ROLE,
  type VersionState,
  versionStates,
} from './state.ts'
import { entriesOf, operatorView, ownerOf, readNodes, type View } from './view.ts'

export interface EnvFlags extends ConfigFlags {
  readonly channel?: readonly string[]
  readonly cuda?: string
  readonly cpuLevel?: string
  readonly extra?: readonly string[]
  readonly dependencyGroup?: readonly string[]
  readonly environment?: string
  readonly rebuild?: boolean
  readonly lock?: boolean
  /** `env export` is a form of `env show`. */
  readonly isExport?: boolean
  readonly public?: boolean
  readonly out?: string
  readonly id?: string
}

export const CHANGES = ['add', 'remove', 'rollback', 'share', 'unshare']
/** Each version is a mount on every node, and about 150 bytes of the configuration. */
const MAX_ENVIRONMENTS = 256
/** Nodes that write no reports can publish the state of so many. */
const MAX_WITHOUT_REPORTS = 12
const REMOVED = 'environments_removed'

export const usage = (message: string, hint: string): ClusterError =>
  new ClusterError('USAGE', message, { hint })

interface Operation {
  readonly kind: Kind
  readonly act: string
  readonly name: string
  readonly add: (before: Before) => Promise<readonly Entry[]>
}

export async function operate(
  { kind, act, name, add }: Operation,
  flags: EnvFlags,
  context: CommandContext,
): Promise<number> {
  const view = await activeConfig(flags, context)
  const text = view.documents.at(-1)?.text ?? ''
  const all = operatorView(text, await readNodes(await askMembers(flags, context), flags, context))
  if (act === 'list') {
    listEnvironments(all, kind, flags.json === true, context)
    return 0
  }
  if (act === 'show') {
    showEnvironment(all, name, flags, context)
    return 0
  }
  const [owner, shown] = [ownerOf(name), shownName(name)]
  const title = `${kind.command} ${shown}`
  if (owner !== undefined && act !== 'remove') {
    throw usage(`only ${owner} can ${act} ${shown}`, `run it on a node as ${owner}`)
  }
  const isNew = act === 'add' && !all.configured.has(name)
  if (isNew) refuseTooMany(all)
  const versions = isNew ? [] : versionsOf(all, name)
  if (owner !== undefined) {
    const document = withRemoval(text, all, name)
    return applyDocument({ document, name: title }, view, flags, context)
  }
  const before = { name, entries: entriesOf(all, name) ?? [], versions, nodes: all.nodes }
  const after = act === 'add' ? await add(before) : act === 'rollback' ? rolledBack(before) : []
  // Packing and copying may take an hour, and others may have changed the configuration since.
  const latest = await activeConfig(flags, context)
  const document = withoutStick(withEnvironment(latest, name, after), all, name)
  const code = await applyDocument({ document, name: title }, latest, flags, context)
  if (act !== 'remove' && (flags.wait !== true || code !== 0)) {
    context.write(`for its state on each node: cluster-os ${kind.command} show ${shown}\n`)
  } else if (act === 'add' && kind === ENVIRONMENT) {
    const nodes = await readNodes(await askMembers(flags, context), flags, context)
    const note = versionStates(name, after, nodes)[0]?.note
    if (note !== undefined) context.writeError(`note: ${escapeLine(note)}\n`)
  }
  return code
}

/** `add` as part of a larger change. Gives the edit of that change's document. */
export async function addition(
  { name, add }: Pick<Operation, 'name' | 'add'>,
  view: ConfigView,
  flags: EnvFlags,
  context: CommandContext,
): Promise<(document: string) => string> {
  const nodes = await readNodes(await askMembers(flags, context), flags, context)
  const all = operatorView(view.documents.at(-1)?.text ?? '', nodes)
  if (!all.configured.has(name)) refuseTooMany(all)
  const versions = all.configured.has(name) ? versionsOf(all, name) : []
  const after = await add({ name, entries: entriesOf(all, name) ?? [], versions, nodes })
  return (text) => withoutStick(withEnvironment(view, name, after, text), all, name)
}

function refuseTooMany({ configured, nodes }: View): void {
  if (configured.size >= MAX_ENVIRONMENTS) {
    throw usage(
      `a cluster has at most ${MAX_ENVIRONMENTS} environments and data sets`,
      'remove one first',
    )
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

export interface Before {
  readonly name: string
  readonly entries: readonly Entry[]
  readonly versions: readonly VersionState[]
  readonly nodes: View['nodes']
}

/** The new version, and the one in use: a version that fails never pushes that one out. */
export function withNewest({ entries, versions }: Before, entry: Entry): readonly Entry[] {
  const others = entries.filter(({ version }) => version !== entry.version)
  const isInUse = ({ version }: Entry): boolean =>
    versions.some((each) => each.version === version && each.state === 'in use')
  const previous = others.find(isInUse) ?? others.at(-1)
  const hasNeverWorked = entries.length === 1 && versions[0]?.state === 'failed'
  return previous === undefined || hasNeverWorked ? [entry] : [entry, previous]
}

function rolledBack({ name, entries: [newest, previous], versions }: Before): readonly Entry[] {
  if (newest === undefined || previous === undefined) {
    const hint = `to remove it: cluster-os ${kindOf(name).command} remove ${shownName(name)}`
    throw usage(`${shownName(name)} has no earlier version`, hint)
  }
  return versions[0]?.state === 'failed' ? [previous] : [previous, newest]
}

/** No entries remove the environment. Adding the first one switches the role on. */
function withEnvironment(
  view: ConfigView,
  name: string,
  entries: readonly Entry[],
  text = view.documents.at(-1)?.text ?? '',
): string {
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
