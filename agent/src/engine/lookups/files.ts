// Lookups of files and of the environment of the controller.
import { join } from 'node:path'
import { environment } from '../../shared/sys/env.ts'
import { fileKind, listFolder } from '../../shared/sys/files.ts'
import { nameMatcher } from '../../shared/value/glob.ts'
import { str } from '../../shared/value/python.ts'
import { Undefined, type Value } from '../../shared/value/value.ts'
import { readLiteral } from '../template/literal.ts'
import { renderFile } from '../template/template.ts'
import { templateNames } from '../vars/template-vars.ts'
import type { Lookup, LookupCall } from './lookup.ts'

function file(call: LookupCall): Value {
  return call.terms.map((term) => {
    const name = str(term)
    let text = call.sources.readText(call.guarded(name, call.need(name, 'files')))
    if (call.options.flag('lstrip', false)) text = text.trimStart()
    return call.options.flag('rstrip', true) ? text.trimEnd() : text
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

export const TEMPLATE_OPTIONS = [
  ...Object.keys(MARKS),
  'template_vars',
  'convert_data',
  // As in ansible-core 2.19, it changes no result.
  'jinja2_native',
  'trim_blocks',
  'lstrip_blocks',
]

function template(call: LookupCall): Value {
  const marks = Object.entries(MARKS).flatMap(([option, mark]) => {
    const given = call.options.text(option)
    return given === undefined ? [] : [[mark, given] as const]
  })
  const scope = call.scope()
  const given = call.options.dict('template_vars')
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
      trimBlocks: call.options.flag('trim_blocks', true),
      lstripBlocks: call.options.flag('lstrip_blocks', false),
    })
    const isRead = typeof text === 'string' && call.options.flag('convert_data', true)
    return isRead ? readLiteral(text) : text
  })
}

function globFiles(pattern: string, folders: readonly string[]): string[] {
  const cut = pattern.lastIndexOf('/')
  const [below, names] = [pattern.slice(0, Math.max(cut, 0)), pattern.slice(cut + 1)]
  const isWanted = nameMatcher(names)
  for (const folder of folders) {
    const path = pattern.startsWith('/') ? below || '/' : join(folder, below)
    const found = listFolder(path)
      .filter(isWanted)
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

export const FILE_LOOKUPS = {
  env: ({ terms, options }) =>
    terms.map((term) => {
      // process.env also has the members of every object, such as `constructor`.
      const set: unknown = environment(str(term))
      const value = typeof set === 'string' ? set : (options.value('default') ?? '')
      if (!(value instanceof Undefined)) return value
      return new Undefined(`the environment variable ${str(term)} is not set`)
    }),
  file,
  template,
  fileglob,
  unvault: (call) =>
    call.terms.map((term) =>
      call.sources.readText(call.guarded(str(term), call.need(str(term), 'files'))),
    ),
} satisfies Record<string, Lookup>
