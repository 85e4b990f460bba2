// The lookup first_found: the first of several files that exists.
import { join } from 'node:path'
import { ClusterError } from '../../shared/errors.ts'
import { str } from '../../shared/value/python.ts'
import { isDict, OMIT, type Value } from '../../shared/value/value.ts'
import type { Options } from '../template/runtime/options.ts'
import type { LookupCall } from './lookup.ts'

/** `errors` gets here only as a key of a dict term, where many roles have it in place of `skip`. */
export const FIRST_FOUND_OPTIONS = ['files', 'paths', 'skip', 'errors']

/** Names in one string may be separated by commas, semicolons and, for folders, colons. */
function namesIn(value: Value | undefined, marks: RegExp): string[] {
  if (value === undefined || value === null) return []
  const all = (Array.isArray(value) ? value : [value]).filter((name) => name !== OMIT)
  return all.flatMap((name) => str(name).split(marks)).filter((name) => name !== '')
}

function candidatesOf(files: Value | undefined, options: Options): string[] {
  const folders = namesIn(options.value('paths'), /[,;:]/)
  return namesIn(files, /[,;]/).flatMap((name) =>
    folders.length === 0 ? [name] : folders.map((folder) => join(folder, name)),
  )
}

function flattened(terms: readonly Value[]): Value[] {
  return terms.flatMap((term) => (Array.isArray(term) ? flattened(term) : [term]))
}

/** A dict term overrides the keyword arguments, for itself and up to the next dict. */
function readTerms(call: LookupCall): { candidates: string[]; isOptional: boolean } {
  const candidates: string[] = []
  let { options } = call
  for (const term of flattened(call.terms)) {
    if (isDict(term)) {
      options = call.options.with([...term].map(([name, value]) => [str(name), value] as const))
    }
    candidates.push(...candidatesOf(isDict(term) ? options.value('files') : term, options))
  }
  candidates.push(...candidatesOf(call.options.value('files'), call.options))
  const isIgnored = options.choice('errors', ['strict', 'ignore']) === 'ignore'
  return { candidates: [...new Set(candidates)], isOptional: options.flag('skip', isIgnored) }
}

export function firstFound(call: LookupCall): Value {
  const { candidates, isOptional } = readTerms(call)
  // Ansible looks in the folder that suits the action alone. Here the others are a last resort.
  const own = /template/.test(call.action)
    ? 'templates'
    : /var/.test(call.action)
      ? 'vars'
      : 'files'
  const suited = call.action.endsWith('_tasks') ? [own, 'tasks'] : [own]
  for (const kinds of [suited, ['files', 'templates', 'vars', 'tasks']]) {
    for (const name of candidates) {
      const found = kinds.map((kind) => call.find(name, kind)).find((path) => path !== undefined)
      if (found !== undefined) return [call.guarded(name, found)]
    }
  }
  if (isOptional) return []
  throw new ClusterError('FILE_UNREADABLE', 'first_found found none of its files', {
    where: call.at,
    hint: `looked for ${candidates.join(', ')}; add skip=true if the file is optional`,
  })
}
