// Lookups that reach outside the templates: a table of names, and what each may use. Pure ones are
// the template engine's own (template/lookups).

import { join, resolve } from 'node:path'
import { ClusterError, type Position } from '../../shared/errors.ts'
import { fileKind } from '../../shared/sys/files.ts'
import { str, UnknownUsed } from '../../shared/value/python.ts'
import { Template, type Value } from '../../shared/value/value.ts'
import { type IoLookupName, isIoLookup, unknownLookup } from '../playbook/lookup-names.ts'
import type { Task } from '../playbook/model.ts'
import { climbsIn, type HostInfluence, type Sources } from '../playbook/sources.ts'
import type { TemplateContext } from '../template/runtime/context.ts'
import { Options } from '../template/runtime/options.ts'
import type { VariableScope } from '../vars/scope.ts'
import { definitionOf, hostInfluence } from '../vars/untrusted.ts'
import { FILE_LOOKUPS, TEMPLATE_OPTIONS } from './files.ts'
import { FIRST_FOUND_OPTIONS, firstFound } from './first-found.ts'
import { PASSWORD_OPTIONS, password } from './password.ts'
import { PROGRAM_LOOKUPS } from './programs.ts'
import { CSV_OPTIONS, INI_OPTIONS, TABLE_LOOKUPS } from './tables.ts'
import { URL_OPTIONS, url } from './url.ts'

/** What of the run a lookup may use. */
export interface LookupRun {
  readonly sources: Sources
  readonly isCheck: boolean
  readonly managed: string | undefined
  /** The folder of the playbook, where programs start and passwords are stored. */
  readonly folder: string
  readonly random: () => number
  readonly hostsOf: (patterns: readonly string[], at: Position) => readonly string[]
}

/** One call of a lookup. */
export interface LookupCall extends LookupRun {
  /** The action of the task that the call stands in. */
  readonly action: string
  readonly terms: readonly Value[]
  readonly options: Options
  readonly at: Position
  readonly scope: () => VariableScope
  /** The folders in which files of a kind are looked for. */
  readonly folders: (kind: string) => readonly string[]
  readonly find: (name: string, kind: string) => string | undefined
  /** As `find`; FILE_UNREADABLE where nothing is there. */
  readonly need: (name: string, kind: string) => string
  /** Passes a file on, unless words of a host name one outside the author's folders. */
  readonly guarded: (name: string, found: string) => string
}

export type Lookup = (call: LookupCall) => Value

const LOOKUPS: Readonly<Record<IoLookupName, Lookup>> = {
  ...FILE_LOOKUPS,
  ...TABLE_LOOKUPS,
  ...PROGRAM_LOOKUPS,
  first_found: firstFound,
  password,
  url,
  // The terms are one pattern: what one of them excludes is not in the others either.
  inventory_hostnames: ({ terms, hostsOf, at }) => [
    ...hostsOf(
      terms.map((term) => str(term)),
      at,
    ),
  ],
}

/** The options of each lookup. Any other is refused. */
const OPTIONS: Readonly<Record<IoLookupName, readonly string[]>> = {
  env: ['default'],
  file: ['lstrip', 'rstrip'],
  template: TEMPLATE_OPTIONS,
  fileglob: [],
  first_found: FIRST_FOUND_OPTIONS,
  unvault: [],
  csvfile: CSV_OPTIONS,
  ini: INI_OPTIONS,
  pipe: [],
  lines: [],
  url: URL_OPTIONS,
  password: PASSWORD_OPTIONS,
  inventory_hostnames: [],
}

export function makeLookup(
  task: Task | undefined,
  run: LookupRun,
  scope: () => VariableScope,
): NonNullable<TemplateContext['lookup']> {
  const searched = task?.searchFolders ?? [run.folder]
  const folders = (kind: string): string[] =>
    searched.flatMap((folder) => [join(folder, kind), folder])
  const find = (name: string, kind: string): string | undefined =>
    folders(kind)
      .map((folder) => resolve(folder, name))
      .find((path) => fileKind(path) === 'file')
  return (name, terms, kwargs, at, { names, literals } = { names: [], literals: [] }) => {
    if (!isIoLookup(name)) throw unknownLookup(name, at)
    const lookup = LOOKUPS[name]
    const options = new Options(`the lookup ${name}`, OPTIONS[name], kwargs)
    const need = (file: string, kind: string): string => {
      const found = find(file, kind)
      const { planned } = run.sources
      const tried = folders(kind).map((folder) => resolve(folder, file))
      const doubt = found === undefined ? planned?.hope(tried) : planned?.doubt(found)
      if (doubt !== undefined) throw new UnknownUsed(doubt)
      if (found !== undefined) return found
      throw new ClusterError('FILE_UNREADABLE', `could not find ${file} on the controller`, {
        where: at,
        hint: `looked in ${folders(kind).join(', ')}`,
      })
    }
    const guarded = (file: string, found: string): string => {
      const influence = influenceOf(names, { task, scope: scope(), at, literals })
      run.sources.refuseEscape(file, found, { folders: searched, at, influence })
      return found
    }
    const action = task?.action.value ?? ''
    return lookup({ ...run, action, terms, options, at, scope, folders, find, need, guarded })
  }
}

/** How far the variables that a call uses hold a host's values. */
function influenceOf(
  names: readonly string[],
  call: { task: Task | undefined; scope: VariableScope; at: Position; literals: readonly string[] },
): HostInfluence | undefined {
  const { task, scope, at } = call
  const used = new Template(names.map((name) => `{{ ${name} }}`).join(''), at)
  const influence = hostInfluence(used, scope, task)
  // What only the template's own statements know may be anything.
  if (influence === undefined && names.every((name) => definitionOf(name, scope) !== undefined))
    return undefined
  const written = call.literals.reduce((sum, literal) => sum + climbsIn(literal), 0)
  return { authoredClimbs: (influence?.authoredClimbs ?? 0) + written }
}
