// The template engine: Jinja as Ansible users know it, with Python's values and rules, strict
// undefined, native types and three-valued conditions. It is nunjucks' lexer and parser with an
// evaluator of our own. It is not a sandbox around JavaScript: no JavaScript object, file or
// process can be named from a template; what is outside comes through the TemplateContext.

import { ClusterError, type Position, withWhere } from '../../shared/errors.ts'
import { withBudget } from '../../shared/value/budget.ts'
import { undefinedError } from '../../shared/value/python.ts'
import {
  type Dict,
  isDict,
  OMIT,
  Omit,
  Sealed,
  Template,
  Tuple,
  Undefined,
  Unknown,
  type Value,
} from '../../shared/value/value.ts'
import { writtenText } from '../../shared/value/written-text.ts'
import type { Run } from './compile/expressions.ts'
import { runWhole } from './compile/reuse.ts'
import { type Frame, Sink } from './compile/runtime.ts'
import { type Kind, load, located, type Program, start } from './compile-source.ts'
import { readLiteral } from './literal.ts'
import type { FileOptions, TemplateContext } from './runtime/context.ts'
import { tuple } from './runtime/operators.ts'
import { openSealed } from './runtime/sealed.ts'
import { UnknownReached } from './runtime/unknown.ts'
import { freeNamesOf } from './syntax/free-variables.ts'
import { SyntaxMistake } from './syntax/syntax-error.ts'

export type { Kind } from './compile-source.ts'
export type { FileOptions, Scope, TemplateContext } from './runtime/context.ts'

/** The value of a bare expression, as `until` and `changed_when` have it. */
export function evaluate(expression: string, origin: Position, context: TemplateContext): Value {
  const [text, at] = bare(expression, origin)
  return perform(text, 'expression', at, context, (program, frame) =>
    finished((program.value as Run)(frame)),
  )
}

/** The truth of a condition; Unknown when it depends on what check mode cannot know. */
export function truth3(
  expression: string,
  origin: Position,
  context: TemplateContext,
): boolean | Unknown {
  const [text, at] = bare(expression, origin)
  return perform(text, 'expression', at, context, (program, frame) => {
    return program.condition?.(frame) ?? false
  })
}

/**
 * Renders every Template in a value, deeply. A template that is one expression keeps its value's
 * type; members that turn out to be `omit` are left out.
 */
export function render(value: Value, context: TemplateContext): Value {
  if (value instanceof Sealed) return openSealed(value)
  if (value instanceof Template) return renderTemplate(value, context)
  if (writtenText(value) !== undefined) return value
  if (Array.isArray(value)) {
    const items = value.map((item) => render(item, context)).filter((item) => !isOmit(item))
    return value instanceof Tuple ? tuple(items) : items
  }
  return isDict(value) ? renderDict(value, context) : value
}

function renderDict(value: Dict, context: TemplateContext): Dict {
  const made: Dict = new Map()
  for (const [key, item] of value) {
    const rendered = render(item, context)
    if (!isOmit(rendered)) made.set(key instanceof Template ? render(key, context) : key, rendered)
  }
  return made
}

function renderTemplate({ source, origin }: Template, context: TemplateContext): Value {
  return perform(source, 'template', origin, context, (program, frame) => {
    if (program.value === undefined) {
      const { text, omitCount } = print(program, frame)
      // `{% if x %}a{% else %}{{ omit }}{% endif %}` leaves its argument out.
      return text === '' && omitCount === 1 ? OMIT : readLiteral(withNewlines(text, source))
    }
    const found = program.value(frame)
    if (found instanceof Undefined && found.isEmpty) return ''
    const value = finished(found)
    if (typeof value === 'string') return withNewlines(value, source)
    const written = source.endsWith('\n') ? writtenText(value) : undefined
    return written === undefined ? value : readLiteral(withNewlines(written, source))
  })
}

/**
 * As `render`, but the value of a template that is one expression may be or hold an Undefined.
 * Throws TEMPLATE_UNDEFINED only where one is used.
 */
export function renderPartly(template: Template, context: TemplateContext): Value {
  if (template instanceof Sealed) return render(template, context)
  const { source, origin } = template
  return perform(source, 'template', origin, context, (program, frame) =>
    program.value === undefined ? render(template, context) : program.value(frame),
  )
}

/** The text of a template file; Unknown when anything in it is. */
export function renderFile(
  source: string,
  file: string,
  context: TemplateContext,
  options?: FileOptions,
): string | Unknown {
  const origin = { file, line: 1, column: 1 }
  const run = (program: Program, frame: Frame): string => {
    const { text } = print(program, frame)
    return options?.keepTrailingNewline === false ? text : withNewlines(text, source)
  }
  return perform(source, 'file', origin, context, run, options)
}

/**
 * Jinja drops a newline at the end; Ansible then sees to it that the result ends with as many
 * newlines as the source, unless it already ends with more.
 */
function withNewlines(text: string, source: string): string {
  if (!source.endsWith('\n')) return text
  const missing = newlinesAtEnd(source.replaceAll('\r\n', '\n')) - newlinesAtEnd(text)
  return text + '\n'.repeat(Math.max(0, missing))
}

function newlinesAtEnd(text: string): number {
  let end = text.length
  while (text[end - 1] === '\n') end -= 1
  return text.length - end
}

function print(program: Program, frame: Frame): Sink {
  const out = new Sink()
  if (program.body !== undefined) runWhole(program.body, frame, out)
  return out
}

/** Throws TEMPLATE_SYNTAX at the exact place when the text is no template. */
export function checkSyntax(source: string, origin: Position, kind: Kind): void {
  const [first] = unknownNames(source, origin, kind)
  if (first !== undefined) throw first.error
}

/** The filters and tests of a text that do not exist. Throws TEMPLATE_SYNTAX for other mistakes. */
export function unknownNames(
  source: string,
  origin: Position,
  kind: Kind,
): { kind: 'filter' | 'test'; name: string; error: ClusterError }[] {
  const [text, at] = kind === 'expression' ? bare(source, origin) : [source, origin]
  return locate(at, () => load(text, kind)).unknownNames.map((each) => ({
    kind: each.kind,
    name: each.name,
    error: located(each.mistake, at),
  }))
}

/** The names that a text looks up in its scope. Throws TEMPLATE_SYNTAX as checkSyntax does. */
export function freeNames(source: string, kind: Kind): ReadonlySet<string> {
  const origin = { file: '', line: 1, column: 1 }
  const [text, at] = kind === 'expression' ? bare(source, origin) : [source, origin]
  return freeNamesOf(locate(at, () => load(text, kind)).root)
}

function perform<T>(
  text: string,
  kind: Kind,
  origin: Position,
  context: TemplateContext,
  run: (program: Program, frame: Frame) => T,
  options?: FileOptions,
): T | Unknown {
  const program = locate(origin, () => load(text, kind, options))
  const frame = start(program, origin, context)
  try {
    return withBudget(() => run(program, frame))
  } catch (error) {
    if (error instanceof UnknownReached) return error.unknown
    throw explained(error, frame)
  }
}

function locate<T>(origin: Position, run: () => T): T {
  try {
    return run()
  } catch (error) {
    throw error instanceof SyntaxMistake ? located(error, origin) : error
  }
}

// The engine's own stack is bounded by node; running out of it is the template's doing.
function explained(error: unknown, frame: Frame): unknown {
  if (error instanceof URIError) {
    const where = frame.runtime.position()
    return new ClusterError('TEMPLATE_TYPE', 'the text is not valid UTF-8', { where, cause: error })
  }
  if (isSystemError(error)) {
    const details = {
      where: frame.runtime.position(),
      hint: 'check the path or the command',
      cause: error,
    }
    return new ClusterError('FILE_UNREADABLE', error.message, details)
  }
  if (!(error instanceof RangeError)) return withWhere(error, frame.runtime.position())
  return new ClusterError('TEMPLATE_REFUSED', 'the template nests or grows without bounds', {
    where: frame.runtime.position(),
    cause: error,
  })
}

/** What Node throws when a lookup or a test of paths passes on a name that the system refuses. */
function isSystemError(error: unknown): error is Error {
  const { code, syscall } = (error ?? {}) as NodeJS.ErrnoException
  return syscall !== undefined || code === 'ERR_INVALID_ARG_VALUE'
}

const WRAPPED = /^(\s*\{\{-?)([^]*?)-?\}\}\s*$/

/** Whether a condition is one `{{ expression }}`. */
export function isWrapped(expression: string): boolean {
  const inner = WRAPPED.exec(expression)?.[2]
  return inner !== undefined && !/\{\{|\}\}/.test(inner)
}

// `{{ x }}` around a whole condition is a habit that does no harm; inside one it is a mistake.
function bare(expression: string, origin: Position): [string, Position] {
  if (!expression.includes('{{')) return [expression, origin]
  const [, opening, inner] = WRAPPED.exec(expression) ?? []
  if (opening !== undefined && inner !== undefined && !/\{\{|\}\}/.test(inner)) {
    return [inner, shift(origin, opening)]
  }
  const joined = withoutEmbedded(expression)
  if (joined !== undefined) return [joined, origin]
  const at = expression.indexOf('{{')
  if (!/\{\{\s*['"\w[(][^]*\}\}/.test(expression)) return [expression, origin]
  throw new ClusterError('TEMPLATE_SYNTAX', "'{{ }}' is used inside an expression", {
    hint: 'a condition is an expression already: write the name without braces',
    where: shift(origin, expression.slice(0, at)),
  })
}

const STRING = /'[^'\\]*(?:\\.[^'\\]*)*'|"[^"\\]*(?:\\.[^"\\]*)*"/gs

/**
 * `x == 'a{{ y }}'` as `x == ('a' ~ (y) ~ '')`, which Ansible accepts too. The value of `y` stays
 * data. Undefined where braces stand outside of quotes.
 */
function withoutEmbedded(expression: string): string | undefined {
  if (expression.replaceAll(STRING, '').includes('{{')) return undefined
  return expression.replaceAll(STRING, (text) => {
    const quote = text[0] ?? ''
    const joined = text.replaceAll(
      /\{\{(\s*['"\w[(].*?)\}\}/gs,
      (_, inner) => `${quote} ~ (${inner}) ~ ${quote}`,
    )
    return joined === text ? text : `(${joined})`
  })
}

function shift(origin: Position, text: string): Position {
  const lines = text.split('\n')
  const column = origin.column + (lines.at(-1) ?? '').length
  return { file: origin.file, line: origin.line + lines.length - 1, column }
}

/** A result may hold no Undefined, at any depth; `omit` inside it is left out. */
function finished(value: Value): Value {
  if (value instanceof Undefined) throw undefinedError(value)
  if (writtenText(value) !== undefined) return value
  if (Array.isArray(value)) {
    if (!value.some(needsCare)) return value
    const items = value.map(finished).filter((item) => !isOmit(item))
    return value instanceof Tuple ? tuple(items) : items
  }
  if (!isDict(value) || ![...value.values()].some(needsCare)) return value
  const kept = [...value].filter((entry) => !isOmit(entry[1]))
  return new Map(kept.map(([key, item]) => [key, finished(item)]))
}

function needsCare(value: Value): boolean {
  return typeof value === 'object' && value !== null && !(value instanceof Unknown)
}

function isOmit(value: Value): boolean {
  return value instanceof Omit
}
