// cluster-os config set, unset, enable, edit: changes the active configuration in one step, and
// follows the rollout.
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { ConfigView } from '../../cluster/config/active-config.ts'
import { parseDesired } from '../../cluster/config/document.ts'
import { withoutKey, withValue } from '../../cluster/config/edit.ts'
import { STORED_KEY } from '../../cluster/config/stored-key.ts'
import { putPrivate } from '../../cluster/identity/files/operator-store.ts'
import { providerOf } from '../../cluster/services/providers.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeLine } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import { readText, removeFile } from '../../shared/sys/files.ts'
import { runOnTerminal } from '../../shared/sys/process.ts'
import type { YamlNode } from '../../shared/yaml/node.ts'
import { parseYaml } from '../../shared/yaml/parse.ts'
import { nowS, operatorFolder } from '../common/operator-keys.ts'
import { followRollout } from '../history/rollout.ts'
import { changedRoles } from '../node/own-change.ts'
import { waitLimitMs } from '../node/services.ts'
import { refuseWrongSettings } from '../role-settings/check.ts'
import {
  activeConfig,
  applyDocument,
  type ConfigFlags,
  checkDocument,
  type NewDocument,
} from './config-apply.ts'
import { keyChange, refuseLosses, withServicesNamed } from './config-check.ts'
import { confirmLosses, withPresentCredentials } from './losses.ts'
import { Uids } from './uids.ts'
import { warnOfWipe } from './wipe.ts'

const SOURCE = 'the configuration'

/** `value`: undefined removes the key. */
export async function setConfig(
  key: string,
  value: string | undefined,
  flags: ConfigFlags,
  context: CommandContext,
): Promise<number> {
  waitLimitMs({ ...flags, wait: flags.wait !== false })
  const view = await activeConfig(flags, context)
  if (key === STORED_KEY) throw keyChange()
  const path = key.split('.')
  const document = withSetting(view.documents.at(-1)?.text ?? '', path, value)
  const role = path[0] === 'roles' ? path[1] : undefined
  return changeConfig({ document, name: key, role }, view, flags, context)
}

/** Switches roles on, in one change. */
export async function enableRoles(
  roles: readonly string[],
  flags: ConfigFlags,
  context: CommandContext,
): Promise<number> {
  if (roles.length === 0) {
    throw new ClusterError('USAGE', 'config enable needs the name of a role', {
      hint: `for example: cluster-os config enable ${providerOf('jobs').role}`,
    })
  }
  waitLimitMs({ ...flags, wait: flags.wait !== false })
  const view = await activeConfig(flags, context)
  let document = view.documents.at(-1)?.text ?? ''
  for (const role of roles) document = withSetting(document, ['roles', role, 'state'], 'on')
  return changeConfig({ document, name: roles.join(', ') }, view, flags, context)
}

/** The draft stays, and is named, unless the cluster has accepted it. */
export async function editConfig(flags: ConfigFlags, context: CommandContext): Promise<number> {
  waitLimitMs({ ...flags, wait: flags.wait !== false })
  const view = await activeConfig(flags, context)
  const before = view.documents.at(-1)?.text ?? ''
  const draft = join(operatorFolder(flags, context).path, 'drafts', `${nowS()}.yml`)
  putPrivate(draft, Buffer.from(before))
  const editor = [context.environment('VISUAL'), context.environment('EDITOR'), 'vi'].find(Boolean)
  const code = await runOnTerminal(['/bin/sh', '-c', `${editor} "$@"`, 'editor', draft])
  const document = readText(draft)
  let isKept = document !== before
  try {
    if (code !== 0) {
      throw new ClusterError('USAGE', `${editor} ended with ${code}; nothing was changed`, {
        hint: 'set EDITOR to an editor that is installed and stays in the foreground',
      })
    }
    if (!isKept) {
      context.write('nothing was changed\n')
      return 0
    }
    parseDesired(document, draft)
    const change = { document, name: 'edited', isFile: true }
    const exitCode = await changeConfig(change, view, flags, context)
    isKept = flags.check === true
    return exitCode
  } finally {
    const shown = escapeLine(draft)
    if (isKept)
      context.writeError(`your edits are kept; to apply them: cluster-os config apply ${shown}\n`)
    else removeFile(draft)
  }
}

/**
 * Shows the difference, applies it, and by default waits. `view`: what the change is based on.
 * `role`: the only one that is waited for. `isEarlier`: the document was active before, so its
 * users are the people of that time. `isFile`: it was written as a whole, and may be cut short.
 */
export async function changeConfig(
  given: NewDocument & {
    readonly role?: string | undefined
    readonly isEarlier?: boolean
    readonly isFile?: boolean
  },
  view: ConfigView,
  flags: ConfigFlags,
  context: CommandContext,
): Promise<number> {
  const now = await activeConfig(flags, context)
  if (now.version !== view.version) {
    throw new ClusterError('DESIRED', `version ${now.version} has become active meanwhile`, {
      hint: 'nothing was changed; see cluster-os config diff, and try again',
    })
  }
  const uids = new Uids(now, flags, context)
  const filled = given.isEarlier
    ? withPresentCredentials(given.document, now, true, context)
    : uids.filledIn(given.document)
  const document = uids.recorded(withServicesNamed(filled, now))
  const change = { ...given, document }
  await refuseLosses(document, now, flags, context)
  if (given.isEarlier !== true) await refuseWrongSettings(document, now, flags, context)
  warnOfWipe(document, now)
  const isWhole = given.isFile === true || given.isEarlier === true
  await confirmLosses({ document, isWhole }, now, flags, context)
  const inForce = now.documents.at(-1)
  if (flags.check === true) return checkDocument(change, now, flags, context)
  const { timeout: _, ...rest } = flags
  await applyDocument(change, now, { ...rest, wait: false }, context)
  if (flags.wait === false) return 0
  const isNew = inForce?.text !== document
  const rollout = {
    version: (now.version ?? 0) + Number(isNew),
    isNew,
    role: given.role,
    changed: changedRoles(now, document),
  }
  return followRollout(rollout, { ...flags, wait: true }, context)
}

/**
 * The text with one key set, or removed where `value` is undefined; comments stay. A value is a
 * number, a boolean, null, a list or a mapping where it reads as one, and otherwise a string.
 */
export function withSetting(
  text: string,
  path: readonly string[],
  value: string | undefined,
): string {
  if (!path.every((name) => /^\w[\w-]*$/.test(name))) {
    throw new ClusterError('USAGE', `${JSON.stringify(path.join('.'))} is not a key`, {
      hint: 'write names with dots between them: roles.motd.vars.greeting',
    })
  }
  const line = value === undefined ? undefined : yamlLine(value)
  const wanted = plainOf(text) ?? {}
  let parent = wanted
  for (const name of path.slice(0, -1)) parent = childOf(parent, name, path)
  const last = path.at(-1) ?? ''
  if (line !== undefined) Object.assign(parent, { [last]: plainOf(line) })
  else if (!Object.hasOwn(parent, last)) {
    throw new ClusterError('USAGE', `${path.join('.')} is not set`, {
      hint: 'see: cluster-os config show',
    })
  } else Reflect.deleteProperty(parent, last)
  let changed = line === undefined ? withoutKey(text, path) : withValue(text, path, line)
  if (line === undefined && path.length > 1 && Object.keys(parent).length === 0) {
    changed = withValue(text, path.slice(0, -1), '{}')
  }
  if (isDeepStrictEqual(plainOf(changed) ?? {}, wanted)) return changed
  throw new ClusterError('DESIRED', `${path.join('.')} is written in a way that cannot be set`, {
    hint: 'edit it by hand: cluster-os config edit',
  })
}

function childOf(parent: object, name: string, path: readonly string[]): object {
  const child: unknown = (Object.hasOwn(parent, name) ? Reflect.get(parent, name) : null) ?? {}
  if (typeof child !== 'object' || Array.isArray(child)) {
    throw new ClusterError('USAGE', `${name} in ${path.join('.')} is not a mapping`, {
      hint: 'set it as a whole; see: cluster-os config show',
    })
  }
  Object.assign(parent, { [name]: child })
  return child as object
}

function yamlLine(value: string): string {
  const isNumber = /^-?\d+(?:\.\d+)?$/.test(value) && String(Number(value)) === value
  if (isNumber || /^(?:true|false|null)$/.test(value)) return value
  if (!/^(?:\[.*\]|\{(?![{%]).*\}|".*")$/.test(value)) return JSON.stringify(value)
  parseYaml(value, 'the value')
  return value
}

function plainOf(text: string): object | null {
  const plain = (node: YamlNode): unknown => {
    if (node.kind === 'scalar') return node.value
    if (node.kind === 'sequence') return node.items.map(plain)
    return Object.fromEntries(node.entries.map(({ key, value }) => [key.text, plain(value)]))
  }
  const [root] = parseYaml(text, SOURCE)
  return root === undefined ? null : (plain(root) as object | null)
}
