// Python's regular expressions on JavaScript's engine: syntax is translated, what JavaScript lacks
// is refused, and a pattern that could backtrack for ever runs with a limit of time.
import vm from 'node:vm'
import { ClusterError } from '../../../shared/errors.ts'
import { cpuMs } from '../../../shared/sys/clock.ts'
import { typeError } from '../../../shared/value/python.ts'
import { splitFlags, TEXT_END, TEXT_START, translate } from './regex-syntax.ts'

export interface RegexOptions {
  readonly ignoreCase?: boolean
  readonly multiline?: boolean
  /** `\w`, `\d`, `\s` and `\b` know only ASCII, as when Python searches bytes. */
  readonly ascii?: boolean
  /** Match only at the start of the text (`re.match`), or only all of it (`re.fullmatch`). */
  readonly anchor?: 'start' | 'whole'
}

/** Milliseconds that one match with a risky pattern may take. */
const MATCH_LIMIT_MS = 1000

/** Texts up to this length are matched at once even by patterns with two quantifiers. */
const SHORT_TEXT = 24

const cache = new Map<string, RegExp>()

/** Compiles a Python pattern; always global, so that callers can walk the matches. */
export function compileRegex(pattern: string, options: RegexOptions = {}): RegExp {
  const { ignoreCase, multiline, ascii, anchor } = options
  const flags = `${ignoreCase ? 'i' : ''}${multiline ? 'm' : ''}${ascii ? 'a' : ''}`
  const key = `${flags}/${anchor}/${pattern}`
  let regex = cache.get(key)
  if (regex === undefined) {
    regex = build(pattern, flags, anchor)
    if (cache.size > 1000) cache.clear()
    cache.set(key, regex)
  }
  return regex
}

function build(pattern: string, given: string, anchor: RegexOptions['anchor']): RegExp {
  if (pattern.length > 10_000) throw typeError('the pattern is longer than 10000 characters')
  const [own, body] = splitFlags(pattern)
  const flags = given + own
  const engineFlags = `gu${flags.includes('i') ? 'i' : ''}${flags.includes('m') ? 'm' : ''}`
  try {
    const regex = new RegExp(translate(body, flags), engineFlags)
    if (anchor === undefined) return regex
    const end = anchor === 'whole' ? TEXT_END : ''
    return new RegExp(`${TEXT_START}(?:${regex.source})${end}`, engineFlags)
  } catch (error) {
    const said = error instanceof Error ? error.message : ''
    const reason =
      error instanceof ClusterError ? said : said.replace(/^.*\/[a-z]*: /s, '').toLowerCase()
    throw typeError(`the regular expression '${pattern}' is wrong: ${reason}`)
  }
}

/** Whether a Python pattern matches; throws TEMPLATE_TYPE for a wrong pattern. */
export function isMatch(pattern: string, text: string, options?: RegexOptions): boolean {
  return matchAll(compileRegex(pattern, options), text, 1).length > 0
}

export interface Match {
  readonly text: string
  readonly index: number
  readonly groups: (string | undefined)[]
  readonly named: Readonly<Record<string, string | undefined>>
}

/** Up to `most` matches in a text, leftmost first. */
export function matchAll(regex: RegExp, text: string, most = Infinity): Match[] {
  return isRisky(regex.source) && text.length > SHORT_TEXT
    ? matchWithLimit(regex, text, most)
    : collect(regex, text, most)
}

function collect(regex: RegExp, text: string, most: number): Match[] {
  const found: Match[] = []
  regex.lastIndex = 0
  for (
    let match = regex.exec(text);
    match !== null && found.length < most;
    match = regex.exec(text)
  ) {
    found.push({
      text: match[0],
      index: match.index,
      groups: match.slice(1),
      named: match.groups ?? {},
    })
    // Inside a surrogate pair the engine would step back, and match there for ever.
    if (match[0] === '') regex.lastIndex += (text.codePointAt(match.index) ?? 0) > 0xffff ? 2 : 1
    if (found.length >= most) break
  }
  return found
}

/** Whether quantifiers could multiply: several of them, one around a group, or a back reference. */
function isRisky(source: string): boolean {
  const quantifiers = source.match(/[^\\(][*+?]|\{\d+,/g) ?? []
  return quantifiers.length > 1 || /\)[*+{]|\\\d|\\k</.test(source)
}

// Only this script of ours runs there; it is a place with a time limit, not one for templates.
const SCRIPT = 'matches(regex, text, most)'

let limited: { readonly box: vm.Context; readonly script: vm.Script } | undefined

function matchWithLimit(regex: RegExp, text: string, most: number, sinceMs = cpuMs()): Match[] {
  limited ??= { box: vm.createContext({ matches: collect }), script: new vm.Script(SCRIPT) }
  const { box, script } = limited
  Object.assign(box, { regex, text, most })
  try {
    return script.runInContext(box, { timeout: MATCH_LIMIT_MS }) as Match[]
  } catch (error) {
    // The error comes from the other context, where it is no Error of ours.
    if ((error as { code?: unknown }).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error
    // The timeout is by the clock, and an overloaded machine may not have run this process at all.
    if (cpuMs() - sinceMs < MATCH_LIMIT_MS / 2) return matchWithLimit(regex, text, most, sinceMs)
    throw new ClusterError(
      'TEMPLATE_REFUSED',
      `matching '${regex.source}' took more than a second`,
      { hint: 'the pattern has nested or adjoining quantifiers; make it more exact' },
    )
  }
}

const CONTROLS: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  '\\': '\\',
}

/** Python's expansion of `\1`, `\g<1>` and `\g<name>` in a replacement. */
export function expand(replacement: string, match: Match): string {
  const pattern = /\\(?:g<(\w+)>|(0[0-7]{0,2}|[0-3][0-7]{2})|(\d{1,2})|([^]?))/g
  return replacement.replace(pattern, (all, name, octal, digits, other: string = '') => {
    if (octal !== undefined) return String.fromCharCode(Number.parseInt(octal as string, 8))
    const group = (name ?? digits) as string | undefined
    if (group !== undefined) return groupOf(match, group) ?? ''
    const control = CONTROLS[other]
    if (control !== undefined) return control
    if (/^[a-zA-Z]?$/.test(other)) throw typeError(`bad escape ${all} in the replacement`)
    return all
  })
}

/** A group by number or name: null if it took no part, an error if the pattern has none. */
export function groupOf(match: Match, name: string): string | null {
  if (!/^\d+$/.test(name)) {
    if (!Object.hasOwn(match.named, name)) throw typeError(`unknown group name '${name}'`)
    return match.named[name] ?? null
  }
  const index = Number(name)
  if (index > match.groups.length) throw typeError(`invalid group reference ${index}`)
  return index === 0 ? match.text : (match.groups[index - 1] ?? null)
}
