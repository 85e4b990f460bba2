// A task's arguments against its module's schema: names first, then types. Mistakes are data, so
// that the parser can point at the place and the runner can name host and task.

import type * as z from 'zod'
import { nearest } from '../../../shared/value/did-you-mean.ts'
import { toPlain } from '../../../shared/value/plain-json.ts'
import { str } from '../../../shared/value/python.ts'
import {
  Float,
  findUnknown,
  isDict,
  type Unknown,
  type Value,
} from '../../../shared/value/value.ts'
import { asWritten, membersAsWritten } from '../../../shared/value/written-text.ts'
import type { Module } from './module.ts'

export interface ArgumentMistake {
  /** The argument as the author spelled it; undefined when one is missing. */
  readonly name: string | undefined
  readonly message: string
  readonly hint: string
  /** Ansible may well accept it: a name or choice that resembles none of ours. */
  readonly isGap?: boolean
}

/** The schema's name of an argument, or undefined when the module has none such. */
export function canonicalName(module: Module, name: string): string | undefined {
  const known = module.aliases?.[name] ?? name
  return Object.hasOwn(module.params.shape, known) || module.isOpen === true ? known : undefined
}

/** Whether the module sees the argument as it was written. */
export function isRawArgument(module: Module, name: string): boolean {
  const known = canonicalName(module, name) ?? name
  return module.rawParams?.includes(known) === true
}

/** Names that do not exist, are given twice or are missing. */
export function checkNames(module: Module, given: readonly string[]): ArgumentMistake[] {
  const mistakes: ArgumentMistake[] = []
  const seen = new Map<string, string>()
  for (const name of given) {
    const known = canonicalName(module, name)
    if (known === undefined) {
      mistakes.push(unknownName(module, name))
      continue
    }
    const before = seen.get(known)
    if (before !== undefined) {
      mistakes.push({
        name,
        message: `${before} and ${name} are the same argument of ${module.name}`,
        hint: 'give one of them',
      })
    }
    seen.set(known, name)
  }
  for (const name of signatureOf(module).required) {
    if (seen.has(name)) continue
    mistakes.push({
      name: undefined,
      message: `${module.name} needs the argument ${name}`,
      hint: `see: cluster-os doc ${module.name}`,
    })
  }
  return mistakes
}

function unknownName(module: Module, name: string): ArgumentMistake {
  const names = [...Object.keys(module.params.shape), ...Object.keys(module.aliases ?? {})]
  const close = nearest(name, names)
  return {
    name,
    message: `${module.name} has no argument ${name}`,
    isGap: true,
    hint: close === undefined ? `it has ${names.join(', ')}` : `did you mean ${close}?`,
  }
}

/** A single value against its type. */
export function checkValue(
  module: Module,
  name: string,
  value: Value,
): ArgumentMistake | undefined {
  const known = canonicalName(module, name)
  const schema = known === undefined ? undefined : schemaOf(module, known)
  if (schema === undefined) return undefined
  const parsed = schema.safeParse(toPlain(value))
  return parsed.success ? undefined : mistakeOf(module, name, value, parsed.error)
}

function mistakeOf(module: Module, name: string, value: Value, error: z.ZodError): ArgumentMistake {
  const schema = schemaOf(module, canonicalName(module, name) ?? name)
  const meta = schema === undefined ? undefined : metaOf(schema)
  const choices = meta?.['choices'] as readonly string[] | undefined
  const shown = JSON.stringify(toPlain(value))
  if (choices !== undefined) {
    const close = typeof value === 'string' ? nearest(value, choices) : undefined
    return {
      name,
      message: `${name} of ${module.name} cannot be ${shown}`,
      isGap: close === undefined,
      hint: close === undefined ? `one of ${choices.join(', ')}` : `did you mean ${close}?`,
    }
  }
  const own = error.issues.find((issue) => issue.code === 'custom')?.message
  return {
    name,
    message: `${name} of ${module.name} cannot be ${shown}`,
    hint: own === undefined ? `it takes a ${typeName(meta)}` : `it ${own}`,
  }
}

/** The word for an argument's type in docs and hints. */
export function typeName(meta: Record<string, unknown> | undefined): string {
  const type = meta?.['type']
  return typeof type === 'string' ? type : 'value'
}

/** The metadata that params.ts gave a schema, found beneath `optional` and `default`. */
export function metaOf(schema: z.ZodType): Record<string, unknown> {
  const inner = (schema as { unwrap?: () => z.ZodType }).unwrap
  const below = typeof inner === 'function' ? metaOf(inner.call(schema)) : {}
  return { ...below, ...schema.meta() }
}

/** What a module's schema says, whatever is given. */
interface Signature {
  /** What arguments are that are not given. */
  readonly defaults: Readonly<Record<string, unknown>>
  readonly required: readonly string[]
  /** Those that keep their Python types: a content that is a dict, a fact that is a float. */
  readonly raw: ReadonlySet<string>
}

/** Cached: every host needs the signature, though a task sets only a few of the arguments. */
const signatures = new Map<Module, Signature>()

function signatureOf(module: Module): Signature {
  const known = signatures.get(module)
  if (known !== undefined) return known
  const defaults: Record<string, unknown> = {}
  const required: string[] = []
  const raw = new Set<string>()
  for (const [name, schema] of Object.entries<z.ZodType>(module.params.shape)) {
    const absent = schema.safeParse(undefined)
    if (!absent.success) required.push(name)
    // All tasks share it.
    else if (absent.data !== undefined) defaults[name] = Object.freeze(absent.data)
    const meta = metaOf(schema)
    if (meta['type'] === 'raw' && !('pattern' in meta) && name !== 'mode') raw.add(name)
  }
  const signature = { defaults, required, raw }
  signatures.set(module, signature)
  return signature
}

export type ParsedArguments =
  | { readonly params: Record<string, unknown> }
  | { readonly unknown: Unknown }
  | { readonly mistake: ArgumentMistake }

/** Converts rendered arguments for the module, and reports an Unknown that it cannot accept. */
export function parseArguments(module: Module, given: ReadonlyMap<string, Value>): ParsedArguments {
  const { defaults, required, raw } = signatureOf(module)
  const params = { ...defaults }
  let mistake: ArgumentMistake | undefined
  for (const [name, value] of given) {
    const known = canonicalName(module, name)
    if (known === undefined) return { mistake: unknownName(module, name) }
    const schema = schemaOf(module, known)
    const unknown = findUnknown(value)
    if (unknown !== undefined && module.isOpen !== true) {
      if (module.unknownParams?.includes(known) !== true) return { unknown }
      params[known] = unknown
    } else if (schema !== undefined) {
      // An argument without a value counts as not given, as in Ansible.
      if (value === null && !schema.safeParse(null).success && !required.includes(known)) continue
      const isAsIs = raw.has(known) || unknown !== undefined
      const parsed = schema.safeParse(isAsIs ? value : toPlain(textWhereWanted(schema, value)))
      if (!parsed.success) mistake ??= mistakeOf(module, name, value, parsed.error)
      params[known] = parsed.data
    } else if (known !== '__proto__') {
      params[known] = value
    }
  }
  const isWrong = mistake !== undefined || !required.every((name) => name in params)
  const first = isWrong ? (checkNames(module, [...given.keys()])[0] ?? mistake) : undefined
  return first === undefined ? { params } : { mistake: first }
}

/** Text that was read as a list or dict is text again for an argument that takes text. */
function textWhereWanted(schema: z.ZodType, value: Value): Value {
  if (typeof value !== 'object' && typeof value !== 'bigint') return value
  const { type, elements } = metaOf(schema)
  if (type === 'str' || type === 'path') return asText(value)
  if (elements === 'str' || elements === 'path') {
    return Array.isArray(value) ? value.map(asText) : value
  }
  return type === 'dict' ? membersAsWritten(value) : value
}

/** A plain number would lose the `.0` of a float and the last digits of a large int. */
function asText(value: Value): Value {
  return value instanceof Float || typeof value === 'bigint' ? str(value) : asWritten(value)
}

function schemaOf({ params: { shape } }: Module, name: string): z.ZodType | undefined {
  return Object.hasOwn(shape, name) ? (shape[name] as z.ZodType) : undefined
}

/** Paths of a module's arguments: those whose schema says so. */
export function pathParams(module: Module): string[] {
  return Object.entries(module.params.shape)
    .filter(([, schema]) => {
      const { type, elements } = metaOf(schema as z.ZodType)
      return type === 'path' || elements === 'path'
    })
    .map(([name]) => name)
}

/** All strings in the arguments: what a task with an unknown result may affect. */
export function wordsIn(value: Value): string[] {
  if (typeof value === 'string') return [value]
  if (Array.isArray(value)) return value.flatMap(wordsIn)
  return isDict(value) ? [...value.values()].flatMap(wordsIn) : []
}
