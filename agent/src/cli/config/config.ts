// cluster-os config: shows the active configuration, earlier versions, and their differences.

import { askOnce } from '../../cluster/client/control-client.ts'
import type { ConfigView } from '../../cluster/config/active-config.ts'
import { parseDesired } from '../../cluster/config/document.ts'
import type { StoredDocument } from '../../cluster/config/history.ts'
import { utcText } from '../../cluster/identity/dates.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeLine } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import { readText } from '../../shared/sys/files.ts'
import { CONFIG_ACTIONS } from '../common/options.ts'
import { actionOf, refuseStray } from '../common/subcommands.ts'
import { table } from '../common/table.ts'
import { waitLimitMs } from '../node/services.ts'
import { listSettings } from '../role-settings/list.ts'
import { activeConfig, applyConfig, type ConfigFlags, differenceTo } from './config-apply.ts'
import { changeConfig, editConfig, enableRoles, setConfig } from './config-edit.ts'
import { sealCommand } from './seal.ts'

/** The words that the editing actions take, and their number. */
const FORMS: Readonly<Record<string, readonly [string, number]>> = {
  set: ['KEY VALUE', 2],
  unset: ['KEY', 1],
  edit: ['no word', 0],
}
const EDITING = [...Object.keys(FORMS), 'enable', 'revert']

/** Flags that mean something to some actions only. */
const OWN_FLAGS: Readonly<Record<string, readonly string[]>> = {
  check: ['apply', ...EDITING],
  diff: ['apply', 'history', ...EDITING],
  samePerson: ['apply', 'set', 'edit', 'revert'],
  wait: ['apply', ...EDITING],
  timeout: ['apply', ...EDITING],
  passwordFile: ['apply', ...EDITING],
  force: ['apply', ...Object.keys(FORMS), 'revert'],
  replaces: ['apply'],
  json: ['show', 'settings', 'history'],
}

/** `given`: a file, a version of the history, or a key and its value. Answers the exit code. */
export async function configCommand(
  action: string | undefined,
  given: readonly string[],
  flags: ConfigFlags,
  context: CommandContext,
): Promise<number> {
  const act = actionOf('config', action, CONFIG_ACTIONS)
  refuseStray(`config ${act}`, OWN_FLAGS, flags)
  if (flags.diff === true && flags.check !== true && act !== 'history') {
    throw new ClusterError('USAGE', '--diff needs --check', {
      hint: 'to see what a change has done: cluster-os logs ROLE --diff',
    })
  }
  // After `--`, a value may begin with a dash.
  const words = given.filter((_, at) => at !== given.indexOf('--'))
  if (act === 'enable') return enableRoles(words, flags, context)
  const [which, value] = words
  const [form, count] = FORMS[act] ?? ['at most one word', Math.min(words.length, 1)]
  if (words.length !== count) {
    throw new ClusterError('USAGE', `config ${act} takes ${form}`, {
      hint: 'quote a value with spaces; see: cluster-os help config',
    })
  }
  if (act === 'edit') return editConfig(flags, context)
  if (act === 'set' || act === 'unset') return setConfig(which ?? '', value, flags, context)
  if (act === 'revert') return revert(which, flags, context)
  if (act === 'apply') return applyConfig(which, flags, context)
  if (act === 'settings') return listSettings(which, flags, context)
  if (act === 'seal') return sealCommand(which, flags, context)
  const view = await askOnce<ConfigView>({ ask: 'config' }, flags, context)
  if (view.warning !== undefined) context.writeError(`warning: ${view.warning}\n`)
  if (act === 'history') history(which, view, flags, context)
  else if (act === 'show') show(which, view, flags, context)
  else diff(which, view, context)
  return 0
}

/** Signs an earlier document as a new version; by default the one before the active one. */
async function revert(
  given: string | undefined,
  flags: ConfigFlags,
  context: CommandContext,
): Promise<number> {
  waitLimitMs({ ...flags, wait: flags.wait !== false })
  const view = await activeConfig(flags, context)
  const which = given ?? String(Math.max((view.version ?? 0) - 1, 0))
  const document = versionOf(which, view).text
  return changeConfig({ document, name: `version ${which}`, isEarlier: true }, view, flags, context)
}

function changes(
  shown: readonly StoredDocument[],
  { documents }: ConfigView,
  context: CommandContext,
): void {
  for (const document of shown) {
    const { version, date, operator, key = 'not stored', text } = document
    const before = documents[documents.indexOf(document) - 1]
    const title = `version ${version}, signed ${utcText(date)} by ${operator}, key ${key}`
    context.write(`${escapeLine(title)}\n`)
    // The difference then includes the changes of other versions, perhaps by other operators.
    if ((before?.version ?? 0) < version - 1) {
      context.write(`this member does not have version ${version - 1}\n`)
    }
    context.write(`${differenceTo(before, text, `version ${version}`, context)}\n`)
  }
}

/** All versions, or the one named. Two documents can have the same version. */
function history(
  which: string | undefined,
  view: ConfigView,
  flags: ConfigFlags,
  context: CommandContext,
): void {
  const only = which === undefined ? undefined : versionOf(which, view).version
  const newest = view.documents
    .filter(({ version }) => only === undefined || version === only)
    .toReversed()
  if (flags.json === true) return context.write(`${JSON.stringify(newest, null, 2)}\n`)
  if (flags.diff === true) return changes(newest, view, context)
  const rows = newest.map(({ version, date, operator, digest, key }) => [
    String(version),
    utcText(date),
    operator,
    digest.slice(0, 16),
    key?.slice(0, 20) ?? '-',
  ])
  context.write(`${table([['VERSION', 'SIGNED', 'OPERATOR', 'SHA256', 'KEY'], ...rows])}\n`)
}

/** What is shown can be changed and applied, byte for byte. */
function show(
  which: string | undefined,
  view: ConfigView,
  { json }: ConfigFlags,
  context: CommandContext,
): void {
  const shown = which === undefined ? view.documents.at(-1) : versionOf(which, view)
  if (json === true) context.write(`${JSON.stringify(shown ?? null, null, 2)}\n`)
  else context.write(shown?.text ?? '# this cluster has no configuration yet\n')
}

/** What a file would change; what has changed since a version; or what the last one has changed. */
function diff(which: string | undefined, view: ConfigView, context: CommandContext): void {
  const inForce = view.documents.at(-1)
  if (which !== undefined && !/^\d+$/.test(which)) {
    const text = readText(which)
    parseDesired(text, which)
    return context.write(differenceTo(inForce, text, which, context))
  }
  const before = which === undefined ? view.documents.at(-2) : versionOf(which, view)
  const header = `version ${inForce?.version ?? 0}`
  context.write(differenceTo(before, inForce?.text ?? '', header, context))
}

function versionOf(which: string, { documents }: ConfigView): StoredDocument {
  const found = documents.findLast(({ version }) => String(version) === which)
  if (found !== undefined) return found
  throw new ClusterError('USAGE', `this member has no version ${which}`, {
    hint: 'list the stored versions: cluster-os config history',
  })
}
