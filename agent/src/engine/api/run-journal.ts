// The journal of a command-line run: what is needed to resume it, and the inputs that must be
// unchanged for that.

import { join, resolve } from 'node:path'
import { ClusterError } from '../../shared/errors.ts'
import { systemClock } from '../../shared/sys/clock.ts'
import { fileKind, fileMark, listFolder, readFile, workFolder } from '../../shared/sys/files.ts'
import { LargeFile } from '../../shared/sys/large-files.ts'
import { processStamp } from '../../shared/sys/process.ts'
import { toExact } from '../../shared/value/lossless-json.ts'
import type { Plain } from '../../shared/value/plain-json.ts'
import type { Value } from '../../shared/value/value.ts'
import {
  groupsOf,
  hostLayers,
  type Inventory,
  playbookLayers,
  type VarLayer,
} from '../inventory/inventory.ts'
import type { ExtraVar } from '../journal/entry.ts'
import { digestOf, type Journal } from '../journal/journal.ts'
import { Runs } from '../journal/store.ts'
import type { Playbook } from '../playbook/load.ts'
import { Keyring } from '../vault/keyring.ts'
import { nameSecrecy } from '../vault/secret-names.ts'
import type { CommandContext } from './context.ts'
import { extraVarsOf, type Flags } from './run-flags.ts'

/** At most this many names are printed. */
const SHOWN_MAX = 5

/** More files than this beside a playbook are not its own. */
const FILES_MAX = 5000

export function runsOf(context: CommandContext): Runs | undefined {
  return context.stateFolder === undefined ? undefined : new Runs(context.stateFolder)
}

export interface Begun {
  readonly files: readonly string[]
  readonly flags: Flags
  readonly playbooks: readonly Playbook[]
  readonly inventory: Inventory
}

/** Creates a journal. Warns and returns undefined if it cannot be written. */
export function beginJournal(begun: Begun, context: CommandContext): Journal | undefined {
  const runs = runsOf(context)
  if (runs === undefined) return undefined
  const { extraVars, ...flags } = begun.flags
  try {
    const journal = runs.create({
      atMs: systemClock.wall(),
      stamp: processStamp() ?? '',
      folder: workFolder(),
      playbooks: begun.files,
      flags: JSON.parse(JSON.stringify(flags)) as Record<string, Plain>,
      extraVars: (extraVars ?? []).map(asExtraVar),
      inventory: inventoryMarks(begun.inventory, playFolders(begun.playbooks)),
      files: fileMarks(begun.playbooks),
    })
    for (const playbook of begun.playbooks) watchSources(journal, playbook)
    return journal
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error)
    context.writeError(`warning: this run cannot be resumed, no journal is kept: ${reason}\n`)
    return undefined
  }
}

/** Files that are read from now on are noted as well. */
function watchSources(journal: Journal, { sources }: Playbook): void {
  for (const [path, digest] of sources.digests) journal.source(path, digest)
  sources.onRead = (path, digest) => journal.source(path, digest)
}

/**
 * An -e argument for the journal. Secret-looking values and file contents are stored as digests.
 */
function asExtraVar(word: string): ExtraVar {
  if (word.startsWith('@')) {
    const file = resolve(word.slice(1))
    return { word: `@${file}`, digest: digestOf(readFile(file)) }
  }
  const digest = digestOf(word)
  const names = [...extraVarsOf([word], new Keyring()).keys()]
  return names.some((name) => nameSecrecy(name) !== 'no') ? { digest, names } : { digest, word }
}

/** The run's -e arguments. Those that the journal did not store must be given again. */
export function extraVarsAgain(journal: Journal, given: readonly string[]): string[] {
  return journal.begin.extraVars.map(({ word, digest, names }) => {
    const found = word ?? given.find((each) => digestOf(each) === digest)
    if (found !== undefined) return found
    const shown = (names ?? []).join(', ')
    throw new ClusterError('MOVED', `the value of ${shown} is not in the journal`, {
      hint: 'give resume the same -e arguments that the run had',
    })
  })
}

/** The next lines of a journal are this process's. */
export function goOn(journal: Journal, playbooks: readonly Playbook[]): void {
  journal.resume(systemClock.wall(), processStamp() ?? '')
  for (const playbook of playbooks) watchSources(journal, playbook)
}

const OF_INVENTORY = ' of the inventory'

type Now = Pick<Begun, 'inventory' | 'playbooks'>

/** MOVED when the files or, unless it is `isLive`, the inventory of a run are not as they were. */
export function refuseMoved(journal: Journal, now: Now, isLive = false): void {
  const moved = movedSince(journal, now).filter((name) => !isLive || !name.endsWith(OF_INVENTORY))
  if (moved.length === 0) return
  const shown = moved.slice(0, SHOWN_MAX).join(', ')
  const more = moved.length > SHOWN_MAX ? ` and ${moved.length - SHOWN_MAX} more` : ''
  throw new ClusterError('MOVED', `changed since the run began: ${shown}${more}`, {
    hint: 'start a new run, or continue anyway with --force',
  })
}

/** What is not as it was when the run began, by name. */
function movedSince(journal: Journal, { inventory, playbooks }: Now): string[] {
  const { begin, sources } = journal
  const moved: string[] = []
  const wasRead = (path: string): boolean => sources.has(path)
  for (const { word, digest } of begin.extraVars) {
    if (word?.startsWith('@') === true && contentDigest(word.slice(1)) !== digest) {
      moved.push(word.slice(1))
    }
  }
  for (const [path, digest] of sources) if (contentDigest(path) !== digest) moved.push(path)
  for (const [path, mark] of Object.entries(begin.files)) {
    if (!wasRead(path) && fileMark(path) !== mark) moved.push(path)
  }
  const folders = playFolders(playbooks)
  const marks = inventoryMarks(inventory, folders)
  const older = firstFolderMarks(inventory, folders)
  for (const name of new Set([...Object.keys(begin.inventory), ...Object.keys(marks)])) {
    const was = begin.inventory[name]
    const isSame = was === marks[name] || (was !== undefined && was === older[name])
    if (!isSame) moved.push(name + OF_INVENTORY)
  }
  return moved
}

function contentDigest(path: string): string | undefined {
  return fileKind(path) === 'file' ? new LargeFile(path).digest('sha256') : undefined
}

/** Files that tasks may come to: read or not, by their sizes and times. */
function fileMarks(playbooks: readonly Playbook[]): Record<string, string> {
  const folders = new Set<string>()
  for (const play of playbooks.flatMap(({ plays }) => plays)) {
    for (const { folder } of play.roles) folders.add(folder)
    for (const kind of ['templates', 'files', 'tasks', 'vars']) folders.add(join(play.folder, kind))
  }
  const marks: Record<string, string> = {}
  for (const path of [...folders].flatMap(filesIn).slice(0, FILES_MAX)) {
    const mark = fileMark(path)
    if (mark !== undefined) marks[path] = mark
  }
  return marks
}

function filesIn(folder: string): string[] {
  return listFolder(folder).flatMap((name) => {
    const path = join(folder, name)
    if (name.startsWith('.git')) return []
    return fileKind(path) === 'folder' ? filesIn(path) : [path]
  })
}

function playFolders(playbooks: readonly Playbook[]): string[] {
  return [...new Set(playbooks.flatMap(({ plays }) => plays.map(({ folder }) => folder)))]
}

/** A digest for each host, of its own and its groups' variables. */
function inventoryMarks(inventory: Inventory, folders: readonly string[]): Record<string, string> {
  const known = new WeakMap<VarLayer['vars'], string>()
  const markOf = ({ name, vars }: VarLayer): string => {
    const mark = known.get(vars) ?? digestOf(JSON.stringify(plainVars(vars)))
    known.set(vars, mark)
    return `${name} ${mark}`
  }
  const marks: Record<string, string> = {}
  for (const host of inventory.hosts.keys()) {
    const told = [
      groupsOf(inventory, host).join(' '),
      ...layersOf(inventory, host, folders).map(markOf),
    ]
    marks[`host ${host}`] = digestOf(told.join('\n')).slice(0, 32)
  }
  return marks
}

/**
 * The marks of release 309f40c, which read variables only beside the first play. A host that gets
 * others from the remaining folders has none, because the rest of its run could differ.
 */
function firstFolderMarks(
  inventory: Inventory,
  folders: readonly string[],
): Record<string, string> {
  if (folders.length < 2) return {}
  const first = folders.slice(0, 1)
  const marks = inventoryMarks(inventory, first)
  const contents = (host: string, of: readonly string[]): Set<string> =>
    new Set(
      layersOf(inventory, host, of).flatMap(({ vars }) =>
        vars.size === 0 ? [] : [JSON.stringify(plainVars(vars))],
      ),
    )
  const unchanged = [...inventory.hosts.keys()].filter((host) => {
    const before = contents(host, first)
    return [...contents(host, folders)].every((content) => before.has(content))
  })
  return Object.fromEntries(unchanged.map((host) => [`host ${host}`, marks[`host ${host}`] ?? '']))
}

/** A vault that this run need not open is no reason to stop it. */
function layersOf(
  inventory: Inventory,
  host: string,
  [first = '.', ...others]: readonly string[],
): readonly VarLayer[] {
  try {
    const more = others.flatMap((folder) => playbookLayers(inventory, host, folder))
    return [...hostLayers(inventory, host, first), ...more]
  } catch {
    return []
  }
}

function plainVars(vars: VarLayer['vars']): Plain {
  return toExact(new Map<Value, Value>([...vars].map(([name, { value }]) => [name, value])))
}
