// Translates a regular expression from Python's syntax to that of JavaScript's u mode. What
// JavaScript cannot express is refused.
import { typeError } from '../../../shared/value/python.ts'

/** Python's `\d`, `\s` and `\w`, as the members of a set. */
const UNICODE_CLASSES: Readonly<Record<string, string>> = {
  d: '\\p{Nd}',
  s: '\\p{White_Space}\\x1c-\\x1f',
  w: '\\p{L}\\p{N}_',
}
const ASCII_CLASSES: Readonly<Record<string, string>> = { d: '0-9', s: ' \\t-\\r', w: 'a-zA-Z0-9_' }

/** Unlike `^` and `$`, these mean the same with and without the flag m. */
export const TEXT_START = '(?<![^])'
export const TEXT_END = '(?![^])'

const CONTROLS: Readonly<Record<string, number>> = { a: 7, b: 8, t: 9, n: 10, v: 11, f: 12, r: 13 }

const ESCAPE = /\\(?:x[\da-fA-F]{2}|u[\da-fA-F]{4}|U[\da-fA-F]{8}|0[0-7]{0,2}|[0-7]{3}|\d\d?|[^])/u
const SET = /\[\^?(?:\]|(?!\]))(?:\\[^]|[^\]\\])*\]/u
const GROUP = /\(\?(?:P<\w+>|P=\w+\)|#[^)]*\)|[aimsux]*(?:-[imsx]+)?:|<?[=!]|[^])/u
const QUANTIFIER = /(?:[*+?]|\{(?:\d+|\d*,\d*)\})[?+]?/u
const TOKEN = new RegExp(
  `${ESCAPE.source}|${SET.source}|${GROUP.source}|(${QUANTIFIER.source})|[^]`,
  'uy',
)
const SET_MEMBER = new RegExp(`${ESCAPE.source}|[^]`, 'gu')
const LEADING_FLAGS = /^(?:\(\?[aimsux]+\))*/

/** The flags that a pattern begins with, such as `(?i)`, and the rest of it. */
export function splitFlags(pattern: string): [flags: string, body: string] {
  const leading = LEADING_FLAGS.exec(pattern)?.[0] ?? ''
  return [leading.replaceAll(/[(?)]/g, ''), pattern.slice(leading.length)]
}

/** `flags` are Python's letters. All but `i` are built into the result. */
export function translate(body: string, flags: string): string {
  const outer: string[] = []
  let active = flags
  let source = ''
  for (let at = 0; at < body.length;) {
    TOKEN.lastIndex = at
    const [token = '', quantifier] = TOKEN.exec(body) ?? []
    at += token.length
    if (active.includes('x') && /^[ \t-\r#]$/.test(token)) {
      if (token === '#') at = `${body}\n`.indexOf('\n', at)
    } else if (quantifier !== undefined) {
      if (token.length > 1 && token.endsWith('+')) throw unsupported(token)
      source += token.replace('{,', '{0,')
    } else if (token.startsWith('(')) {
      source += translateGroup(token)
      if (!token.endsWith(')')) outer.push(active)
      if (token.endsWith(':')) active = scopedFlags(active, token)
    } else {
      if (token === ')') active = outer.pop() ?? active
      source += translateAtom(token, active)
    }
  }
  return source
}

function unsupported(token: string): Error {
  return typeError(`'${token}' is not supported`)
}

function scopedFlags(flags: string, group: string): string {
  const [on = '', off = ''] = group.slice(2, -1).split('-')
  return flags.replaceAll(new RegExp(`[${off}${on.includes('u') ? 'a' : ''}]`, 'g'), '') + on
}

function translateGroup(token: string): string {
  if (token === '(' || /^\(\?<?[=!]$/.test(token)) return token
  if (/^\(\?P<./.test(token)) return `(?${token.slice(3)}`
  if (/^\(\?P=./.test(token)) return `\\k<${token.slice(4, -1)}>`
  if (/^\(\?#./s.test(token)) return ''
  if (!token.endsWith(':')) throw unsupported(token)
  return token.includes('i') ? (/-.*i/.test(token) ? '(?-i:' : '(?i:') : '(?:'
}

function translateAtom(token: string, flags: string): string {
  // Only \n ends a line in Python; in JavaScript \r does too.
  if (token === '.') return flags.includes('s') ? '[^]' : '[^\\n]'
  if (token === '^') return flags.includes('m') ? '(?<![^\\n])' : TEXT_START
  // Python's $ also matches before a newline at the very end.
  if (token === '$') return flags.includes('m') ? '(?![^\\n])' : `(?=${TEXT_END}|\\n${TEXT_END})`
  if (token === '\\A') return TEXT_START
  if (token === '\\Z') return TEXT_END
  if (token === '\\b' || token === '\\B') return boundary(token, flags)
  if (/^\\[dsw]$/i.test(token)) return translateSet(`[${token}]`, flags)
  if (/^\\[1-9]\d?$/.test(token)) return `(?:${token})`
  if (token.length > 1 && token.startsWith('[')) return translateSet(token, flags)
  if (token.length > 1 && token.startsWith('\\')) return escapedCharacter(token)
  return /[{}\]]/.test(token) ? `\\${token}` : token
}

/** JavaScript's own `\b` knows only ASCII letters. */
function boundary(token: string, flags: string): string {
  if (flags.includes('a')) return token
  const word = translateSet('[\\w]', flags)
  const [after, before] = token === '\\b' ? ['!', '='] : ['=', '!']
  return `(?:(?<=${word})(?${after}${word})|(?<!${word})(?${before}${word}))`
}

function escapedCharacter(token: string): string {
  const rest = token.slice(1)
  let code = Object.hasOwn(CONTROLS, rest) ? CONTROLS[rest] : undefined
  if (/^[xuU]./.test(rest)) code = Number.parseInt(rest.slice(1), 16)
  else if (/^[0-7]+$/.test(rest)) code = Number.parseInt(rest, 8)
  else if (!/^[a-zA-Z\d]/.test(rest)) code = rest.codePointAt(0)
  if (code === undefined) throw typeError(`bad escape ${token}`)
  return `\\u{${code.toString(16)}}`
}

function translateSet(set: string, flags: string): string {
  const classes = flags.includes('a') ? ASCII_CLASSES : UNICODE_CLASSES
  const isNegated = set.startsWith('[^')
  // A set cannot hold a complement such as `\W`, so each becomes an alternative.
  const complements: string[] = []
  const inner = set.slice(isNegated ? 2 : 1, -1)
  if (/\\[dsw]-[^]/i.test(inner.replaceAll('\\\\', '__'))) throw typeError(`bad range in ${set}`)
  const members = inner.replaceAll(SET_MEMBER, (token) => {
    if (!token.startsWith('\\')) return /[[\]^]/.test(token) ? `\\${token}` : token
    const named = classes[token.slice(1).toLowerCase()]
    if (named === undefined) return escapedCharacter(token)
    if (/[a-z]/.test(token)) return named
    complements.push(`[^${named}]`)
    return ''
  })
  if (complements.length === 0) return `[${isNegated ? '^' : ''}${members}]`
  if (inner.length === 2 && !isNegated) return complements.join('')
  // As a lookahead, so that alternatives that overlap cause no backtracking.
  return `(?:(?${isNegated ? '!' : '='}${[`[${members}]`, ...complements].join('|')})[^])`
}
