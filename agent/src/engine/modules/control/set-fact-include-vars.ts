// set_fact and include_vars: variables made while a play runs.
import { dirname, extname } from 'node:path'
import * as z from 'zod'
import { fromPlain } from '../../../shared/value/plain-json.ts'
import { isDict, type Value } from '../../../shared/value/value.ts'
import { isMatch } from '../../template/runtime/regex.ts'
import { type Controller, defineModule } from '../common/module.ts'
import { bool, choice, int, path, text, words } from '../common/params.ts'

export const setFact = defineModule({
  name: 'set_fact',
  summary: 'Set host variables.',
  params: z.object({
    cacheable: bool().default(false).describe('ignored; facts last for one run'),
  }),
  isOpen: true,
  effect: 'none',
  returns: { ansible_facts: 'the variables' },
  examples: `- set_fact:
    cluster_name: "{{ inventory_hostname | regex_replace('[0-9]+$', '') }}"`,
  probe: (params) => {
    const { cacheable: _, ...given } = params as Record<string, unknown>
    const values = new Map<string, Value>()
    for (const [name, value] of Object.entries(given)) {
      if (!/^[A-Za-z_]\w*$/.test(name) || /^([Tt]rue|[Ff]alse|[Nn]one|not)$/.test(name)) {
        return { failure: `${JSON.stringify(name)} is not a valid variable name` }
      }
      values.set(name, fromPlain(value))
    }
    return {
      result: { ansible_facts: Object.fromEntries(values) },
      facts: { values, kind: 'set' },
    }
  },
})

export const includeVars = defineModule({
  name: 'include_vars',
  summary: 'Read variables from files of the controller.',
  params: z.object({
    file: text().optional().describe('a YAML or JSON file'),
    dir: path().optional().describe('a folder whose YAML and JSON files are read, sorted'),
    name: text().optional().describe('put the variables in a dict of this name'),
    files_matching: text().optional().describe('only files of dir whose names match this pattern'),
    ignore_files: words().default([]).describe('names of files in dir that are left out'),
    depth: int().default(0).describe('folders below dir that are read; 0 is all'),
    ignore_unknown_extensions: bool().default(false).describe('skip files with other extensions'),
    hash_behaviour: choice(['replace', 'merge'])
      .optional()
      .describe('whether existing dicts are merged or replaced'),
    extensions: words().default(['yaml', 'yml', 'json']).describe('file extensions to read in dir'),
  }),
  freeForm: 'file',
  effect: 'none',
  returns: { ansible_facts: 'the variables', ansible_included_var_files: 'the files' },
  examples: `- include_vars: "{{ ansible_distribution }}.yml"`,
  probe: (params, { controller }) => {
    const files: string[] = []
    if (params.dir !== undefined && params.file !== undefined) {
      return { failure: 'file and dir exclude each other' }
    }
    if (params.dir !== undefined) {
      const folder = controller.findFile(params.dir, 'vars')
      const wanted = controller.listFiles(folder).filter((name) => isWanted(name, params))
      for (const name of wanted.toSorted(byFolder)) {
        if (params.extensions.includes(extname(name).slice(1))) {
          files.push(`${folder}/${name}`)
        } else if (!params.ignore_unknown_extensions) {
          return { failure: `${folder}/${name} does not have a valid extension` }
        }
      }
    } else if (params.file === undefined) {
      return { failure: 'include_vars needs a file or a dir' }
    } else {
      files.push(controller.findFile(params.file.replace(/\n+$/, ''), 'vars'))
    }
    const read = new Map<string, Value>()
    for (const file of files) {
      for (const [name, value] of controller.readVariables(file)) read.set(name, value)
    }
    const named =
      params.name === undefined ? read : new Map<string, Value>([[params.name, new Map(read)]])
    const included = params.hash_behaviour === 'merge' ? mergedWithOld(named, controller) : named
    return {
      result: { ansible_included_var_files: files, ansible_facts: Object.fromEntries(included) },
      includedVars: included,
    }
  },
})

/** Dicts are merged with those that the host has by these names, all the way down. */
function mergedWithOld(
  named: ReadonlyMap<string, Value>,
  controller: Controller,
): ReadonlyMap<string, Value> {
  return new Map(
    [...named].map(([name, value]) => {
      const old = isDict(value) ? controller.variable(name) : undefined
      return [name, merge(old, value)]
    }),
  )
}

function merge(old: Value | undefined, value: Value): Value {
  if (!isDict(old) || !isDict(value)) return value
  const all = new Map(old)
  for (const [key, item] of value) all.set(key, merge(old.get(key), item))
  return all
}

/** A folder's own files come before those of the folders in it. */
function byFolder(one: string, other: string): number {
  const [a = '', b = ''] = [one, other].map((name) => dirname(`/${name}`))
  return a === b ? 0 : a < b ? -1 : 1
}

interface Choice {
  readonly files_matching?: string | undefined
  readonly ignore_files: readonly string[]
  readonly depth: number
}

function isWanted(name: string, filter: Choice): boolean {
  const parts = name.split('/')
  const base = parts.at(-1) ?? name
  if (filter.depth > 0 && parts.length > filter.depth) return false
  if (filter.ignore_files.some((file) => isMatch(`${file}$`, base))) return false
  return filter.files_matching === undefined || isMatch(filter.files_matching, base)
}
