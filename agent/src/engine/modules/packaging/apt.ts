// apt: packages on Debian and its derivatives. The check-mode host treats the files of a planned
// package as unknown.

import * as z from 'zod'
import { globPattern, hasWildcard } from '../../../shared/value/glob.ts'
import { quoteWord, quoteWords } from '../../connection/quote.ts'
import type { Change, Effect } from '../../host/change.ts'
import type { Host, PackageState } from '../../host/host.ts'
import { AttributeFailure } from '../common/file-attributes.ts'
import { defineModule, known, type ModuleContext, type Outcome } from '../common/module.ts'
import { bool, choice, int, path, text, words } from '../common/params.ts'
import { splitLines } from '../common/split-lines.ts'
import { uninterrupted } from './apt-run.ts'

export const STATES = [
  'present',
  'absent',
  'latest',
  'installed',
  'removed',
  'build-dep',
  'fixed',
] as const

export const aptSchema = z.object({
  name: words()
    .optional()
    .describe(
      'packages, each as name or name=version; patterns to remove; * for the latest of all',
    ),
  state: choice(STATES).default('present').describe('desired state of the packages'),
  update_cache: bool().optional().describe('run apt-get update first'),
  cache_valid_time: int()
    .default(0)
    .describe('skip the update if the cache is younger than this many seconds'),
  purge: bool().default(false).describe('remove configuration too'),
  autoremove: bool().default(false).describe('remove unused dependencies'),
  autoclean: bool()
    .default(false)
    .describe('delete cached packages that can no longer be downloaded'),
  upgrade: choice(['no', 'False', 'yes', 'True', 'safe', 'dist', 'full'])
    .default('no')
    .describe('upgrade everything'),
  deb: path().optional().describe('a .deb on the host to install'),
  install_recommends: bool().optional().describe('install recommended packages'),
  default_release: text().optional().describe('release to take packages from'),
  dpkg_options: text().default('force-confdef,force-confold').describe('options for dpkg'),
  auto_install_module_deps: bool().default(true).describe('ignored; nothing is needed on the host'),
  force_apt_get: bool().default(false).describe('ignored; apt-get is always used'),
  allow_downgrade: bool().default(false).describe('a lower version may replace a higher one'),
  allow_change_held_packages: bool().default(false).describe('packages on hold may change'),
  clean: bool().default(false).describe('delete all cached packages'),
  allow_unauthenticated: bool().default(false).describe('packages need no signature'),
  only_upgrade: bool().default(false).describe('only packages that are installed already'),
  lock_timeout: int().default(60).describe('seconds to wait for another apt'),
  policy_rc_d: int().optional().describe('ignored; packages may start their services'),
  fail_on_autoremove: bool().default(false).describe('fail when packages would be removed'),
  force: bool().default(false).describe('packages need no signature and may be downgraded'),
  update_cache_retries: int().default(5).describe('ignored; apt-get does its own retries'),
  update_cache_retry_max_delay: int().default(12).describe('ignored; apt-get does its own retries'),
})

type Params = z.output<typeof aptSchema>

export const returns = {
  cache_updated: 'whether the cache was updated',
  cache_update_time: 'time of the last update, in seconds since 1970',
  stdout: 'standard output of apt-get',
  stderr: 'standard error',
}

export const apt = defineModule({
  name: 'apt',
  summary: 'Manage apt packages.',
  params: aptSchema,
  aliases: {
    pkg: 'name',
    package: 'name',
    'update-cache': 'update_cache',
    'install-recommends': 'install_recommends',
    'default-release': 'default_release',
    'allow-downgrade': 'allow_downgrade',
    allow_downgrades: 'allow_downgrade',
    'allow-downgrades': 'allow_downgrade',
    'allow-unauthenticated': 'allow_unauthenticated',
  },
  effect: 'changes',
  returns,
  examples: `- apt:
    name: [chrony, jq]
    update_cache: true
    cache_valid_time: 3600`,
  probe: planApt,
})

interface DesiredPackage {
  readonly name: string
  readonly version: string | undefined
}

export async function planApt(params: Params, context: ModuleContext): Promise<Outcome> {
  const { host } = context
  if (params.state === 'latest' && params.name?.join() === '*') {
    return planApt({ ...params, name: [], upgrade: 'safe' }, context)
  }
  const refusal = refusalOf(params)
  if (refusal !== undefined) return { failure: refusal }
  const update = await planUpdate(params, host)
  const requested = (params.name ?? []).map(splitVersion)
  const installed = known(await host.packages())
  const todo = await select(params, requested, installed, host)
  if (todo.unknown.length > 0) {
    // A fresh host has no lists at all, and says of any package that there is none.
    const hint = 'its lists may be missing or old: add update_cache: true; or check the name'
    return { failure: `No package matching '${todo.unknown[0]}' is available`, result: { hint } }
  }
  // The new lists may have later versions than those that apt knows now.
  const mayBeOld = update === undefined ? [] : todo.newest
  const main = isRemoval(params)
    ? removal(params, todo.names)
    : installation(params, [...todo.names, ...mayBeOld], todo.versions)
  const others = [
    ...(params.deb === undefined ? [] : await planDeb(params, params.deb, host, installed)),
    ...(await planUpkeep(params, host, update !== undefined)),
  ]
  const changes = [update, main, ...others].filter((each) => each !== undefined)
  const isUnsure = update !== undefined && todo.names.length === 0 && others.every(isBlindUpgrade)
  // Fetching the lists alone is a change only when nothing else was asked for.
  const isChanged = isUnsure ? requested.length + others.length === 0 : changes.length > 0
  return {
    changes,
    result: { cache_updated: update !== undefined },
    ...(isUnsure && !isChanged ? { isChanged } : {}),
    finish: (ran) => {
      const [stdout = '', stderr = ''] = [ran.at(-1)?.stdout, ran.at(-1)?.stderr].map((each) =>
        each?.toString('utf8'),
      )
      const lines = { stdout_lines: splitLines(stdout), stderr_lines: splitLines(stderr) }
      const hasOutput = ran.length > (update === undefined ? 0 : 1)
      const warnings = ran[0]?.stderr.toString('utf8').match(/(?<=^W: )Failed to fetch .*/gm)
      return {
        isChanged: isChanged || ran.some((each) => SOME_WORK.test(each.stdout.toString('utf8'))),
        result: { ...(hasOutput && { stdout, stderr, ...lines }), ...(warnings && { warnings }) },
      }
    },
  }
}

/** The summary of an apt-get that has changed a package. */
const SOME_WORK = /^(?!0 upgraded, 0 newly installed, 0 to remove)\d+ upgraded, /m

/** It runs only because the new lists may have something for it. */
const isBlindUpgrade = ({ summary, effects }: Change): boolean =>
  summary.endsWith('upgrade') && effects.length === 0

const isRemoval = ({ state }: Params): boolean => state === 'absent' || state === 'removed'

function refusalOf(params: Params): string | undefined {
  const minimum = params.name?.find((name) => name.includes('>='))
  return minimum && `a minimum version is not supported: ${minimum}`
}

function splitVersion(text: string): DesiredPackage {
  const [name = '', version] = text.split(/=(.*)/s)
  return { name, version }
}

/** What has to be installed or removed, names that apt does not know, and those that are latest. */
async function select(
  params: Params,
  requested: readonly DesiredPackage[],
  installed: ReadonlyMap<string, PackageState>,
  host: Host,
) {
  const nothing = { names: [], versions: new Map<string, string>(), unknown: [], newest: [] }
  if (isRemoval(params)) {
    const names = requested.flatMap(({ name }) => {
      if (!hasWildcard(name)) return installed.has(bare(name)) ? [name] : []
      const pattern = globPattern(name)
      return [...installed.keys()].filter((each) => pattern.test(each))
    })
    return { ...nothing, names }
  }
  const isLatest = params.state === 'latest'
  const open = requested.filter(({ name, version }) => {
    const state = installed.get(bare(name))
    if (state === undefined) return !params.only_upgrade
    if (version === undefined) return isLatest
    return !versionMatches(version, state.version) || (isLatest && hasWildcard(version))
  })
  if (open.length === 0) return nothing
  const candidates = await candidatesOf(
    open.map(({ name }) => name),
    params.default_release,
    host,
  )
  const names: string[] = []
  const unknown: string[] = []
  const newest: string[] = []
  for (const { name, version } of open) {
    const candidate = candidates.get(name)
    const now = installed.get(bare(name))?.version
    if (candidate === undefined && now === undefined) {
      const providers = await providersOf(name, host)
      if (!isLatest && providers.some((each) => installed.has(each))) continue
      // Leave the decision to apt for a virtual package, or if the lists will be updated first.
      if (params.update_cache !== true && providers.length === 0) unknown.push(name)
    }
    const isNewest = isLatest && now !== undefined && now === candidate
    const isFitting = version === undefined || versionMatches(version, now ?? '')
    const list = isNewest && isFitting ? newest : names
    list.push(version === undefined ? name : `${name}=${version}`)
  }
  return { names, versions: candidates, unknown, newest }
}

function bare(name: string): string {
  return name.split(':')[0] ?? name
}

function versionMatches(desired: string, version: string): boolean {
  return globPattern(desired).test(version)
}

async function candidatesOf(
  names: readonly string[],
  release: string | undefined,
  host: Host,
): Promise<Map<string, string>> {
  const words = [...(release === undefined ? [] : ['-t', release]), '--', ...names]
  const answer = await host.ask(`LC_ALL=C apt-cache policy ${quoteWords(words)}`)
  const candidates = new Map<string, string>()
  let current = ''
  for (const line of answer.stdout.toString('utf8').split('\n')) {
    const head = /^(\S+):$/.exec(line)
    if (head !== null) current = head[1] ?? ''
    const candidate = /^ {2}Candidate: (.*)$/.exec(line)?.[1]
    if (candidate !== undefined && candidate !== '(none)') candidates.set(current, candidate)
  }
  return candidates
}

async function providersOf(name: string, host: Host): Promise<string[]> {
  const answer = await host.ask(`LC_ALL=C apt-cache showpkg -- ${quoteWord(name)}`)
  const [, list = ''] = answer.stdout.toString('utf8').split(/^Reverse Provides: *\n/m)
  return list.match(/^[^\s:]+/gm) ?? []
}

function aptGet(params: Params): string {
  const options = ['-y', '-q', '-o', `DPkg::Lock::Timeout=${params.lock_timeout}`]
  for (const option of params.dpkg_options.split(',').filter((word) => word !== '')) {
    options.push('-o', `Dpkg::Options::=--${option}`)
  }
  if (params.install_recommends !== undefined) {
    options.push('-o', `APT::Install-Recommends=${params.install_recommends ? 'yes' : 'no'}`)
  }
  if (params.fail_on_autoremove) options.push('--no-remove')
  if (params.default_release !== undefined) options.push('-t', params.default_release)
  if (params.allow_downgrade || params.force) options.push('--allow-downgrades')
  if (params.allow_change_held_packages) options.push('--allow-change-held-packages')
  if (params.allow_unauthenticated || params.force) options.push('--allow-unauthenticated')
  return `DEBIAN_FRONTEND=noninteractive LC_ALL=C apt-get ${quoteWords(options)}`
}

function installation(
  params: Params,
  names: readonly string[],
  versions: ReadonlyMap<string, string>,
): Change | undefined {
  if (names.length === 0) return undefined
  const verb = params.state === 'build-dep' ? 'build-dep' : 'install'
  const extra = params.autoremove ? ' --auto-remove' : ''
  return {
    summary: `install ${names.join(' ')}`,
    script: uninterrupted(`${aptGet(params)}${extra} ${verb} -- ${quoteWords(names)}`),
    effects: names.map((text): Effect => {
      const { name, version } = splitVersion(text)
      const state = { name: bare(name), version: version ?? versions.get(name) ?? '' }
      return { kind: 'package', name: state.name, state }
    }),
  }
}

function removal(params: Params, names: readonly string[]): Change | undefined {
  if (names.length === 0) return undefined
  const verb = `${params.purge ? '--purge ' : ''}${params.autoremove ? '--auto-remove ' : ''}remove`
  return {
    summary: `remove ${names.join(' ')}`,
    script: uninterrupted(`${aptGet(params)} ${verb} -- ${quoteWords(names)}`),
    effects: names.map((name): Effect => ({ kind: 'package', name: bare(name), state: null })),
  }
}

/** Fetches the lists, unless they are new enough. */
async function planUpdate(params: Params, host: Host): Promise<Change | undefined> {
  if (params.update_cache !== true && params.cache_valid_time === 0) return undefined
  if (params.cache_valid_time > 0) {
    const stamps = '/var/lib/apt/periodic/update-success-stamp /var/lib/apt/lists'
    const answer = await host.ask(
      `n=$(date +%s); for f in ${stamps}; do s=$(stat -c %Y "$f" 2>/dev/null) || continue; echo $((n - s)); break; done`,
    )
    const age = Number.parseInt(answer.stdout.toString('latin1'), 10)
    if (age < params.cache_valid_time) return undefined
  }
  return {
    summary: 'fetch the lists of packages',
    script: `DEBIAN_FRONTEND=noninteractive LC_ALL=C apt-get -q -o DPkg::Lock::Timeout=${params.lock_timeout} update`,
    effects: [],
  }
}

async function planDeb(
  params: Params,
  file: string,
  host: Host,
  installed: ReadonlyMap<string, PackageState>,
): Promise<Change[]> {
  const state = known(await host.stat(file, { follow: true }))
  if (state === null) throw new AttributeFailure(`there is no file ${file}`)
  const answer = await host.ask(`LC_ALL=C dpkg-deb -f ${quoteWord(file)} Package Version`)
  const field = (name: string): string | undefined =>
    new RegExp(`^${name}: (.*)$`, 'm').exec(answer.stdout.toString('utf8'))?.[1]
  const [name, version] = [field('Package'), field('Version')]
  if (name !== undefined && installed.get(name)?.version === version) return []
  const effects: Effect[] =
    name === undefined ? [] : [{ kind: 'package', name, state: { name, version: version ?? '' } }]
  return [
    {
      summary: `install ${file}`,
      script: uninterrupted(`${aptGet(params)} install -- ${quoteWord(file)}`),
      effects,
    },
  ]
}

/** upgrade, autoremove and autoclean: apt is asked what it would do. */
async function planUpkeep(params: Params, host: Host, hasNewLists: boolean): Promise<Change[]> {
  const changes: Change[] = []
  const plan = async (verb: string): Promise<void> => {
    const answer = await host.ask(`LC_ALL=C apt-get -s -q ${verb}`, 120_000)
    const touched = [...answer.stdout.toString('utf8').matchAll(/^(Inst|Remv|Del) (\S+)/gm)]
    if (touched.length === 0 && !(hasNewLists && verb.endsWith('upgrade'))) return
    const effects = touched.map(
      ([, action, name = '']): Effect => ({
        kind: 'package',
        name,
        state: action === 'Inst' ? { name, version: '' } : null,
      }),
    )
    changes.push({
      summary: `apt-get ${verb}`,
      script: uninterrupted(`${aptGet(params)} ${verb}`),
      effects,
    })
  }
  const verbs = {
    yes: 'upgrade',
    True: 'upgrade',
    safe: 'upgrade',
    dist: 'dist-upgrade',
    full: 'full-upgrade',
  }
  if (params.upgrade !== 'no' && params.upgrade !== 'False') await plan(verbs[params.upgrade])
  if (params.autoremove && (params.name ?? []).length === 0) await plan('autoremove')
  if (params.autoclean) await plan('autoclean')
  if (params.clean) changes.push({ summary: 'apt-get clean', script: 'apt-get clean', effects: [] })
  return changes
}
