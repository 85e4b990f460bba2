// cluster-os deploy: a folder becomes a running role in one step. It is packed, compared with what
// runs, signed, uploaded and configured, and then the rollout is followed.
import { join } from 'node:path'
import { type Bundle, buildBundle, readBundle, signBundle } from '../../cluster/bundles/bundle.ts'
import { compareVersions, ROLE_FILE } from '../../cluster/bundles/manifest.ts'
import { agentSocket } from '../../cluster/client/control-client.ts'
import type { ConfigView } from '../../cluster/config/active-config.ts'
import { type DesiredRole, parseDesired } from '../../cluster/config/document.ts'
import { withoutKey, withValue } from '../../cluster/config/edit.ts'
import { groupName } from '../../cluster/node/live-inventory.ts'
import { runningSettings } from '../../cluster/node/settings.ts'
import { BUILT_IN, SERVICES } from '../../cluster/services/builtin-roles.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { runCommand } from '../../engine/api/run.ts'
import { lintRole } from '../../engine/lint/bundle.ts'
import { escapeLine } from '../../engine/output/escape.ts'
import { formatDiff } from '../../engine/output/text.ts'
import { ClusterError, isPosition, type Position } from '../../shared/errors.ts'
import { type TreeFile, writeTree } from '../../shared/sys/directory-tree.ts'
import { withPrivateFolder, writeAtomic } from '../../shared/sys/files.ts'
import { mapWarnings } from '../../shared/warnings.ts'
import { fetchBundle } from '../common/bundle-fetch.ts'
import { nowS, operatorFolder, operatorHand } from '../common/operator-keys.ts'
import { pushBundle } from '../config/bundle-push.ts'
import { activeConfig, type ConfigFlags, differenceTo } from '../config/config-apply.ts'
import { changeConfig, withSetting } from '../config/config-edit.ts'
import { waitLimitMs } from '../node/services.ts'
import { findingText } from '../tools/lint.ts'
import { deployVars } from './deploy-vars.ts'
import { type RoleSource, readRoleSource } from './role-folder.ts'

export interface DeployFlags extends ConfigFlags {
  readonly name?: string
  readonly group?: string
}

interface Choices {
  readonly group: string | undefined
  readonly vars: readonly (readonly [name: string, value: string])[]
}

const FIRST_VERSION = '1.0.0'
const SOURCE = 'the configuration'

/** Exit code 0: the role is ready on every node that is up; 2: it has failed; 4: the time is up. */
export async function deployCommand(
  folder: string | undefined,
  flags: DeployFlags,
  context: CommandContext,
): Promise<number> {
  if (folder === undefined) {
    throw new ClusterError('USAGE', 'deploy needs the folder of a role', {
      hint: 'cluster-os deploy roles/motd',
    })
  }
  waitLimitMs({ ...flags, wait: flags.wait !== false })
  const source = readRoleSource(folder, flags.name)
  const { name } = source
  // Read once, as a file may be a pipe.
  const choices = { group: flags.group, vars: (flags.extraVars ?? []).flatMap(deployVars) }
  return withPrivateFolder(async (work) => {
    pack(source, source.version ?? FIRST_VERSION, join(work, 'checked'), context)
    const view = await activeConfig(flags, context)
    const said = parseDesired(textOf(view), SOURCE).roles.get(name)
    refuseBuiltIn(name, said, flags)
    const running = await fetchBundle(said?.bundle, flags, context)
    const isSame = running !== undefined && flags.force !== true && isRunning(source, running)
    const version = isSame ? running.role.version : nextVersion(source, running, view)
    const staged = join(work, 'role')
    const bytes = pack(source, version, staged)
    const before = running === undefined ? 'new' : `was ${running.role.version}`
    context.write(`${name} ${version}: ${isSame ? 'the files are unchanged' : before}\n`)
    context.write(filesDiff(running?.files ?? [], source.files(version), context))
    const draft = configured(textOf(view), name, said?.bundle ?? '0'.repeat(64), choices)
    if (flags.check === true) {
      const shown = draft.replace('0'.repeat(64), '(the checksum of the new files)')
      context.write(differenceTo(view.documents.at(-1), shown, name, context))
      return mapWarnings(
        (line) => withOrigins(line, source, staged),
        () => predict(readBundle(bytes), staged, draft, flags, context),
      )
    }
    const digest = isSame ? running.digest : await upload(bytes, work, view, flags, context)
    const document = configured(textOf(view), name, digest, choices)
    return changeConfig({ document, name, role: name }, view, flags, context)
  }, 'disk')
}

const textOf = ({ documents }: ConfigView): string => documents.at(-1)?.text ?? ''

function refuseBuiltIn(name: string, said: DesiredRole | undefined, flags: DeployFlags): void {
  const isService = SERVICES.includes(name) && said?.bundle === undefined && flags.name !== name
  if (!isService && !BUILT_IN.some((role) => role.name === name)) return
  throw new ClusterError('BUNDLE', `the role ${name} is built in`, {
    hint: `give yours another name: --name site-${name}${isService ? `; to replace the service: --name ${name}` : ''}`,
  })
}

/** Replaces the paths below the staged folder by those of the user's files. */
const withOrigins = (text: string, { origins }: RoleSource, staged: string): string =>
  origins.reduce((all, [below, from]) => all.replaceAll(join(staged, below), from), text)

/** The unsigned bundle. With `context` it is checked too, and errors point into the user's files. */
function pack(source: RoleSource, version: string, to: string, context?: CommandContext): Buffer {
  const original = (text: string): string => withOrigins(text, source, to)
  const placed = (at: Position): Position => ({ ...at, file: original(at.file) })
  writeTree(to, source.files(version))
  try {
    const bytes = buildBundle(to)
    if (context === undefined || source.isData) return bytes
    const { role } = readBundle(bytes)
    const playbooks = [role.playbook, role.service?.remove].filter((path) => path !== undefined)
    const findings = mapWarnings(original, () => lintRole(to, ...playbooks))
    if (findings.length === 0) return bytes
    for (const finding of findings) {
      const at = finding.at && placed(finding.at)
      context.writeError(
        findingText({ ...finding, at, message: original(finding.message) }, context),
      )
    }
    throw new ClusterError('BUNDLE', `members cannot run ${role.name}; nothing was changed`, {
      hint: 'fix the errors above; docs/extend/roles.md lists what a role may do',
    })
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error
    const { code, message, hint, where } = error
    const at = where !== undefined && isPosition(where) ? placed(where) : where
    throw new ClusterError(code, original(message), { hint, where: at, cause: error })
  }
}

function isRunning(source: RoleSource, { role, files }: Bundle): boolean {
  const own = source.files(role.version)
  const isThere = (file: TreeFile): boolean => files.some((each) => isSameFile(each, file))
  const isNewer = compareVersions(source.version ?? '0.0.0', role.version) > 0
  return !isNewer && own.length === files.length && own.every(isThere)
}

const isSameFile = (a: TreeFile, b: TreeFile): boolean =>
  a.path === b.path &&
  a.isExecutable === b.isExecutable &&
  Buffer.compare(a.content, b.content) === 0

/** That of role.yml where it is newer than the one that runs; else the next patch version. */
function nextVersion(source: RoleSource, running: Bundle | undefined, view: ConfigView): string {
  const next = running?.role.version.replace(/\d+$/, (patch) => String(Number(patch) + 1))
  const candidates = [source.version, next, view.floors[source.name]]
  const known = candidates.filter((version) => version !== undefined)
  return known.toSorted(compareVersions).at(-1) ?? FIRST_VERSION
}

/** Changed files line by line; new, removed and binary ones by name. */
function filesDiff(
  before: readonly TreeFile[],
  after: readonly TreeFile[],
  { paint }: CommandContext,
): string {
  const paths = [...new Set([...before, ...after].map(({ path }) => path))].toSorted()
  const lines = paths.map((path) => {
    const [old, now] = [before, after].map((files) => files.find((file) => file.path === path))
    if (old === undefined || now === undefined) {
      return `${old === undefined ? 'new' : 'removed'}: ${escapeLine(path)}\n`
    }
    const [was = '', is = ''] = [old, now].map(({ content }) => Buffer.from(content).toString())
    const bare = (text: string): string =>
      path === ROLE_FILE ? withoutKey(text, ['version']) : text
    if (isSameFile(old, now)) return ''
    if (was === is || `${was}${is}`.includes('\0')) return `changed: ${escapeLine(path)}\n`
    const headers = { beforeHeader: `${path} (running)`, afterHeader: path }
    return formatDiff({ before: bare(was), after: bare(is), ...headers }, paint)
  })
  return lines.join('')
}

/** The configuration with the role on, this bundle, and what the flags set. */
function configured(text: string, name: string, digest: string, flags: Choices): string {
  const said = parseDesired(text, SOURCE).roles.get(name)
  const path = ['roles', name]
  const start = said === undefined && !/^roles:/m.test(text) && !/^\s*\{/m.test(text)
  let document = start
    ? `${text.replace(/(?<=[^\n])$/, '\n')}roles:\n  ${name}:\n    bundle: ${digest}\n`
    : withValue(text, [...path, 'bundle'], digest)
  if (said?.bundle === digest) document = text
  if (said?.isOff === true) document = withoutKey(document, [...path, 'state'])
  if (flags.group !== undefined) document = withSetting(document, [...path, 'group'], flags.group)
  for (const [key, value] of flags.vars)
    document = withSetting(document, [...path, 'vars', key], value)
  parseDesired(document, SOURCE)
  return document
}

/** Signs the bundle and stores it on members; returns its digest. */
async function upload(
  bytes: Buffer,
  work: string,
  { gate }: ConfigView,
  flags: DeployFlags,
  context: CommandContext,
): Promise<string> {
  const keys = operatorFolder(flags, context)
  const signed = signBundle(bytes, await operatorHand(keys, keys.cluster(), flags, context), nowS())
  const [file, { digest }] = [join(work, 'signed.bundle'), readBundle(signed)]
  writeAtomic(file, signed, 0o600)
  const settings = { ...runningSettings(), gate: gate.folder, socket: agentSocket(flags, context) }
  // One copy is enough to go on, and the configuration is refused without any.
  await pushBundle({ file, digest }, settings, context)
  return digest
}

/** The variables that an agent adds to a play, and the inventory lacks. */
const AGENT_VARIABLE =
  /\bcluster_os_(?:artifacts|artifact_folder|departed|groups|group_names|node_id|published|roles|users|user_groups)\b/

/** Runs the playbook on the members in check mode. */
async function predict(
  { role, files }: Bundle,
  folder: string,
  document: string,
  flags: DeployFlags,
  context: CommandContext,
): Promise<number> {
  const { roles, vars } = parseDesired(document, SOURCE)
  const said = roles.get(role.name)
  const needs = Object.keys({ ...role.service?.secrets, ...said?.secrets })
  if (role.hasSecret || role.service?.leader !== undefined || needs.length > 0) {
    context.write('no prediction for the nodes: the role needs a leader or secrets to run\n')
    return 0
  }
  for (const { content } of files) {
    const name = AGENT_VARIABLE.exec(Buffer.from(content).toString('latin1'))?.[0]
    if (name === undefined) continue
    context.write(`no prediction for the nodes: the role reads ${name}, which only agents have\n`)
    return 0
  }
  const limit = said?.group === undefined ? {} : { limit: groupName(said.group) }
  const extraVars = [JSON.stringify({ ...vars, ...said?.vars })]
  const { timeout: _, ...own } = flags
  const run = { inventory: ['cluster'], operator: true, diff: true, extraVars }
  return runCommand([join(folder, role.playbook)], { ...own, ...run, ...limit }, context)
}
