// Lookups of files and of the environment of the controller.
import { join } from 'node:path'
import { ClusterError } from '../../shared/errors.ts'
import { environment } from '../../shared/sys/env.ts'
import { fileKind, listFolder } from '../../shared/sys/files.ts'
import { globPattern } from '../../shared/value/glob.ts'
import { asDict, str, truth } from '../../shared/value/python.ts'
import { isDict, Undefined, type Value } from '../../shared/value/value.ts'
import { readLiteral } from '../template/literal.ts'
import { renderFile } from '../template/template.ts'
import { templateNames } from '../vars/template-vars.ts'
import type { Lookup, LookupCall } from './lookup.ts'

function isOn(call: LookupCall, name: string, otherwise: boolean): boolean {
  const value = call.options.get(name)
  return value === undefined ? otherwise : truth(value)
}

function file(call: LookupCall): Value {
  return call.terms.map((term) => {
    const name = str(term)
    let text = call.sources.readText(call.guarded(name, call.need(name, 'files')))
    if (isOn(call, 'lstrip', false)) text = text.trimStart()
    return isOn(call, 'rstrip', true) ? text.trimEnd() : text
  })
}

/** Options of the lookup that are marks of the template. */
const MARKS = {
  block_start_string: 'blockStart',
  block_end_string: 'blockEnd',
  variable_start_string: 'variableStart',
  variable_end_string: 'variableEnd',
  comment_start_string: 'commentStart',
  comment_end_string: 'commentEnd',
} as const

export const TEMPLATE_OPTIONS = `${Object.keys(MARKS).join(' ')} template_vars convert_data jinja2_native trim_blocks lstrip_blocks`

function template(call: LookupCall): Value {
  const marks = Object.entries(MARKS).flatMap(([option, mark]) => {
    const given = call.options.get(option)
    return given === undefined || given === null ? [] : [[mark, str(given)] as const]
  })
  const scope = call.scope()
  const given = asDict(call.options.get('template_vars') ?? null) ?? new Map<Value, Value>()
  const own = [...given].map(([name, value]) => [str(name), value] as const)
  return call.terms.map((term) => {
    const name = str(term)
    const path = call.guarded(name, call.need(name, 'templates'))
    const source = call.sources.readText(path)
    call.sources.noteText(source)
    const file = { name, path, dest: '' }
    const names = templateNames(file, call.managed, scope, call.sources.files)
    const text = renderFile(source, path, scope.with(new Map([...names, ...own])).context, {
      ...Object.fromEntries(marks),
      trimBlocks: isOn(call, 'trim_blocks', true),
      lstripBlocks: isOn(call, 'lstrip_blocks', false),
    })
    const isRead = typeof text === 'string' && isOn(call, 'convert_data', true)
    return isRead ? readLiteral(text) : text
  })
}

function globFiles(pattern: string, folders: readonly string[]): string[] {
  const cut = pattern.lastIndexOf('/')
  const [below, names] = [pattern.slice(0, Math.max(cut, 0)), pattern.slice(cut + 1)]
  const test = globPattern(names)
  for (const folder of folders) {
    const path = pattern.startsWith('/') ? below || '/' : join(folder, below)
    const found = listFolder(path)
      .filter((name) => test.test(name))
      .map((name) => join(path, name))
      .filter((place) => fileKind(place) === 'file')
    if (found.length > 0) return found
  }
  return []
}

function fileglob(call: LookupCall): Value {
  return call.terms.flatMap((term) => {
    const found = globFiles(str(term), call.folders('files'))
    for (const path of found) call.guarded(str(term), path)
    return found
  })
}

/** Names in one text may be parted by commas, semicolons and, for folders, colons. */
function namesIn(value: Value | undefined, marks: RegExp): string[] {
  if (value === undefined || value === null) return []
  const all = Array.isArray(value) ? value : [value]
  return all.flatMap((name) => str(name).split(marks)).filter((name) => name !== '')
}

function firstFound(call: LookupCall): Value {
  const candidates: string[] = []
  let isSkipped = isOn(call, 'skip', false)
  const take = (value: Value): void => {
    if (Array.isArray(value)) for (const item of value) take(item)
    else if (isDict(value)) {
      isSkipped ||= truth(value.get('skip') ?? false)
      const folders = namesIn(value.get('paths'), /[,;:]/)
      for (const name of namesIn(value.get('files'), /[,;]/)) {
        if (folders.length === 0) candidates.push(name)
        for (const folder of folders) candidates.push(join(folder, name))
      }
    } else candidates.push(...namesIn(value, /[,;]/))
  }
  const paths = call.options.get('paths')
  const isPlain = (term: Value): boolean => paths !== undefined && !isDict(term)
  for (const term of call.terms.flat()) {
    take(
      isPlain(term)
        ? new Map([
            ['files', term],
            ['paths', paths ?? null],
          ])
        : term,
    )
  }
  if (call.options.has('files')) take(new Map<Value, Value>(call.options))
  // Ansible looks in the folder that suits the action alone; the others come after it here.
  const own = /template/.test(call.action)
    ? 'templates'
    : /var/.test(call.action)
      ? 'vars'
      : 'files'
  const kinds = [own, 'files', 'templates', 'vars', 'tasks']
  for (const name of candidates) {
    const found = kinds.map((kind) => call.find(name, kind)).find((path) => path !== undefined)
    if (found !== undefined) return [call.guarded(name, found)]
  }
  if (isSkipped) return []
  throw new ClusterError('FILE_UNREADABLE', 'first_found found none of its files', {
    where: call.at,
    hint: `looked for ${candidates.join(', ')}; add skip=true if the file is optional`,
  })
}

export const FILE_LOOKUPS = {
  env: ({ terms, options }) =>
    terms.map((term) => {
      const otherwise = options.get('default')
      const value = environment(str(term)) ?? (otherwise === undefined ? '' : otherwise)
      if (!(value instanceof Undefined)) return value
      throw new ClusterError(
        'TEMPLATE_UNDEFINED',
        `the environment variable ${str(term)} is not set`,
      )
    }),
  file,
  template,
  fileglob,
  first_found: firstFound,
  unvault: (call) =>
    call.terms.map((term) =>
      call.sources.readText(call.guarded(str(term), call.need(str(term), 'files'))),
    ),
} satisfies Record<string, Lookup>
