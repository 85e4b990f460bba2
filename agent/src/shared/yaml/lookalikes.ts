// Characters from web pages and word processors that look like YAML syntax and are plain text.
import type { ClusterError } from '../errors.ts'
import { warn } from '../warnings.ts'
import type { ScalarNode } from './node.ts'
import { type Source, yamlError } from './source.ts'

const NAMES: Readonly<Record<string, readonly [name: string, instead: string]>> = {
  '\u00a0': ['a no-break space', 'a space'],
  '\u202f': ['a narrow no-break space', 'a space'],
  '\u3000': ['an ideographic space', 'a space'],
  '\u200b': ['a zero-width space', 'nothing'],
  '\ufeff': ['a byte order mark', 'nothing'],
  '\u2013': ['an en dash', 'a hyphen'],
  '\u2014': ['an em dash', 'a hyphen'],
  '\u2018': ['a typographic quote', "'"],
  '\u201c': ['a typographic quote', '"'],
  '\u201e': ['a typographic quote', '"'],
  '\uff1a': ['a full-width colon', 'a colon and a space'],
}

const SPACE = '[\\u00a0\\u202f\\u3000\\u200b\\ufeff]'

/** Where one of them stands in place of indentation, a list dash, a key's colon or a quote. */
const AS_SYNTAX = new RegExp(
  [
    `(?<=^ *(?:- *)?(?:[\\w.-]+: *)?)(?:${SPACE}|[\\u2018\\u201c\\u201e])`,
    '(?<=^ *)[\\u2013\\u2014](?=\\s)',
    `(?<=^ *(?:- +)?[\\w.-]+)(?:\\uff1a|${SPACE}(?=:|$))`,
  ].join('|'),
)

/** Only the start of a line can be syntax, and the pattern looks behind. */
const SEARCHED_COLUMNS = 200

function findLookalike(text: string): { index: number; message: string; hint: string } | undefined {
  if (!/[\u00a0-\uffff]/.test(text)) return undefined
  const found = AS_SYNTAX.exec(text.slice(0, SEARCHED_COLUMNS))
  const [name, instead] = NAMES[found?.[0] ?? ''] ?? []
  if (found === null || name === undefined) return undefined
  const code = found[0].charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')
  const message = `${name} (U+${code}) is text to YAML, not syntax`
  return { index: found.index, message, hint: `replace it by ${instead}` }
}

/** The error for a lookalike in the line of a syntax error or in the one above it. */
export function explainLookalike(source: Source, line: number): ClusterError | undefined {
  for (const number of line > 1 ? [line - 1, line] : [line]) {
    const found = findLookalike(source.line(number))
    if (found === undefined) continue
    const where = { file: source.file, line: number, column: found.index + 1 }
    return yamlError(where, found.message, found.hint)
  }
  return undefined
}

/** An unquoted scalar with a lookalike is valid YAML that hardly means what its author wanted. */
export function warnOfLookalike({ text, at }: ScalarNode): void {
  const found = findLookalike(text)
  if (found === undefined) return
  warn(`${found.message}; ${found.hint}`, { ...at, column: at.column + found.index })
}
