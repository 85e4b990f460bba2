// file: attributes and times of everything below a folder. A tree may have millions of entries, so
// the host reports only their distinct states, and find(1) selects the entries to change.
import { quoteWord, quoteWords } from '../../connection/quote.ts'
import type { Change, Effect } from '../../host/change.ts'
import type { FileState, Host } from '../../host/host.ts'
import { parseStat } from '../../host/parse.ts'
import {
  asksAttributes,
  modeAfterChown,
  planAttributes,
  realPath,
} from '../common/file-attributes.ts'
import { known } from '../common/module.ts'
import { entriesBelow, isWithin, LIST_LIMIT_MS } from '../common/walk.ts'
import type { FileParams } from './file-args.ts'
import { isOff, touchCommands, type WantedTime, wantedTimes, withTimes } from './file-touch.ts'

interface Survey {
  /** Each entry in check mode; otherwise one without a path for each distinct state. */
  readonly entries: readonly { readonly path?: string; readonly state: FileState }[]
  /** The real paths that the links lead to. */
  readonly targets: readonly string[]
}

/** The change includes the folder itself. */
export async function planRecursion(
  host: Host,
  params: FileParams,
  folder: string,
): Promise<Change[]> {
  const times = await wantedTimes(host, params)
  if (!asksAttributes(params) && times.length === 0) return []
  const { roots, entries } = await surveyAll(host, folder, params.follow, times)
  const predicted: Effect[] = []
  const chmods = { files: new Set<string>(), folders: new Set<string>() }
  let isAnyOff = false
  for (const { path, state } of entries) {
    const { desired, after } = await planAttributes(host, path ?? folder, state, params, false)
    if (desired === undefined && !times.some((time) => isOff(time, state))) continue
    isAnyOff = true
    if (path !== undefined)
      predicted.push({ kind: 'file', path, state: withTimes(host, after, times) })
    const left = modeAfterChown(state, after)
    if (after.mode === left) continue
    // Five digits clear the set-id bits of folders too; with fewer chmod keeps them.
    const chmod = `chmod ${after.mode.toString(8).padStart(5, '0')}`
    const rule = `-perm ${left.toString(8)} -exec ${chmod} {} +`
    chmods[state.type === 'directory' ? 'folders' : 'files'].add(rule)
  }
  if (!isAnyOff) return []
  const actions = [
    ...chownActions(params),
    ...(chmods.files.size === 0 ? [] : [`! -type d ! -type l ${anyOf(chmods.files)}`]),
    ...(chmods.folders.size === 0 ? [] : [`-depth -type d ${anyOf(chmods.folders)}`]),
    ...touchCommands(times).map((command) => `-depth -exec ${command} {} +`),
  ]
  const script = actions.map((action) => `find ${quoteWords(roots)} ${action} || exit 1`).join('\n')
  return [{ summary: `set attributes below ${params.path}`, script, effects: [], predicted }]
}

function anyOf(expressions: Iterable<string>): string {
  return `\\( ${[...expressions].toSorted().join(' -o ')} \\)`
}

/** Only what has another owner or group, since chown clears set-id bits. */
function chownActions({ owner, group }: FileParams): string[] {
  const tests = [
    ...(owner === undefined ? [] : [`! -user ${quoteWord(owner)}`]),
    ...(group === undefined ? [] : [`! -group ${quoteWord(group)}`]),
  ]
  if (tests.length === 0) return []
  const word = quoteWord(`${owner ?? ''}${group === undefined ? '' : `:${group}`}`)
  return [`${anyOf(tests)} -exec chown -h ${word} {} +`]
}

/** The folder and, if links are followed, each tree outside of it that they lead to. */
async function surveyAll(
  host: Host,
  folder: string,
  isFollowed: boolean,
  times: readonly WantedTime[],
) {
  const survey = host.isOverlay ? walk : ask
  let roots: string[] = []
  const surveys: Survey[] = []
  for (let next = [await realPath(host, folder)]; next.length > 0;) {
    const found = await survey(host, next, isFollowed, times)
    surveys.push(found)
    roots = [...roots, ...next]
    const targets = [...new Set(found.targets)].toSorted()
    next = targets.filter((target) => !roots.some((root) => isWithin(target, root)))
  }
  return { roots, entries: surveys.flatMap(({ entries }) => entries) }
}

async function ask(
  host: Host,
  roots: readonly string[],
  isFollowed: boolean,
  times: readonly WantedTime[],
): Promise<Survey> {
  const time = (name: string, format: string): string =>
    times.some((each) => each.name === name && each.seconds !== undefined) ? format : '0'
  // The format of cos_stat, without the fields that differ for each entry.
  const format = `%f %u %g 0 ${time('atime', '%.9X')} ${time('mtime', '%.9Y')} 0 0 0 0 %u %g`
  const find = `LC_ALL=C find ${quoteWords(roots)}`
  const links = `${find} -type l -exec readlink -e -z -- {} + | LC_ALL=C sort -zu`
  const answer = await host.ask(
    `${find} -exec stat -c '${format}' {} + | LC_ALL=C sort -u; printf '\\0'; ${isFollowed ? links : ':'}`,
    LIST_LIMIT_MS,
  )
  const [lines = '', ...targets] = answer.stdout.toString('utf8').split('\0').slice(0, -1)
  const entries = lines.split('\n').flatMap((line) => {
    const stdout = Buffer.from(line)
    const state = line === '' ? null : parseStat(roots.join(', '), { ...answer, rc: 0, stdout })
    return state === null ? [] : [{ state }]
  })
  return { entries, targets }
}

async function walk(host: Host, roots: readonly string[], isFollowed: boolean): Promise<Survey> {
  const entries: { path: string; state: FileState }[] = []
  for (const path of roots) {
    const state = known(await host.stat(path))
    if (state !== null) entries.push({ path, state })
    if (state?.type !== 'directory') continue
    const below = await entriesBelow(host, path, { levels: undefined, isFollowed: false })
    for (const entry of below) entries.push(entry)
  }
  const targets: string[] = []
  for (const { path, state } of entries) {
    if (!isFollowed || state.type !== 'link') continue
    const isBroken = known(await host.stat(path, { follow: true })) === null
    if (!isBroken) targets.push(await realPath(host, path))
  }
  return { entries, targets }
}
