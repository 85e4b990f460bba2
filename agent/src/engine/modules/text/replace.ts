// replace: every place of a file that a regular expression matches.
import * as z from 'zod'
import { ClusterError } from '../../../shared/errors.ts'
import { decodeAs, encodeAs } from '../../../shared/text/codecs.ts'
import { compileRegex, expand, type Match, matchAll } from '../../template/runtime/regex.ts'
import { defineModule, known, type Outcome } from '../common/module.ts'
import { path, text } from '../common/params.ts'
import {
  backupField,
  backupFinish,
  editParams,
  encodingOf,
  inEncoding,
  planEdit,
} from '../common/text-edit.ts'

const schema = z.object({
  path: path().describe('the file on the host'),
  regexp: text().describe('Python regular expression; ^ and $ match at lines'),
  replace: text().default('').describe('the replacement; backreferences are \\1 or \\g<name>'),
  after: text().optional().describe('only below the first match of this expression'),
  before: text().optional().describe('only above the first match of this expression'),
  encoding: text()
    .default('utf-8')
    .describe('encoding of the file; with utf-8, invalid bytes are kept'),
  ...editParams,
})

type Params = z.output<typeof schema>

export const replace = defineModule({
  name: 'replace',
  summary: 'Replace what a regular expression matches in a file.',
  params: schema,
  aliases: { dest: 'path', destfile: 'path', name: 'path' },
  effect: 'changes',
  returns: {
    msg: 'how many places were replaced',
    rc: '0',
    backup_file: 'name of the old file, with backup',
  },
  examples: `- replace:
    path: /etc/hosts
    regexp: '(\\s)old\\.example(\\s|$)'
    replace: '\\1new.example\\2'`,
  probe: async (params, context): Promise<Outcome> => {
    const state = known(await context.host.stat(params.path, { follow: true }))
    if (state?.type === 'directory') {
      return { failure: `Path ${params.path} is a directory !`, result: { rc: 256 } }
    }
    if (state === null) {
      return { failure: `Path ${params.path} does not exist !`, result: { rc: 257 } }
    }
    const content = known(await context.host.read(params.path)) ?? Buffer.alloc(0)
    const encoding = encodingOf(content)
    const isUtf8 = /^utf[-_]?8$/i.test(params.encoding)
    const own = (words: string): string => (isUtf8 ? inEncoding(words, encoding) : words)
    const text = isUtf8 ? content.toString(encoding) : decodeAs(content, params.encoding)
    const part = partOf(params, text, own)
    if (part === undefined) {
      const place = 'Pattern for before/after params did not match the given file'
      return { result: { msg: `${place}: ${sectionPattern(params)}`, rc: 0 } }
    }
    const flags = { multiline: true, ascii: isUtf8 && encoding === 'latin1' }
    const regex = compileRegex(own(params.regexp), flags)
    const wrong = mistakeIn(own(params.replace), regex)
    if (wrong !== undefined) return { failure: `Unable to process replace: ${wrong}` }
    const matches = matchAll(regex, part.text)
    const fresh = substitute(part.text, matches, own(params.replace))
    const after = text.slice(0, part.start) + fresh + text.slice(part.start + part.text.length)
    const plan = await planEdit(context, {
      ...params,
      state,
      content: isUtf8
        ? Buffer.from(after, encoding)
        : after === text
          ? content
          : encodeAs(after, params.encoding),
      hasBackup: params.backup,
      message: `${matches.length} replacements made`,
    })
    const result = { ...plan.outcome.result, rc: 0, ...backupField(plan, 'backup_file') }
    return { ...plan.outcome, result, finish: backupFinish(params.backup, 'backup_file') }
  },
})

function sectionPattern({ after, before }: Params): string {
  if (after === undefined) return `(?P<subsection>.*)${before ?? ''}`
  return before === undefined
    ? `${after}(?P<subsection>.*)`
    : `${after}(?P<subsection>.*?)${before}`
}

/** The part of the text between the two expressions, or undefined when they are not there. */
function partOf(params: Params, text: string, own: (words: string) => string) {
  if (params.after === undefined && params.before === undefined) return { start: 0, text }
  const regex = compileRegex(`(?s)${own(sectionPattern(params))}`)
  const match = matchAll(regex, text, 1)[0]
  if (match === undefined) return undefined
  return placeOfSection(match, params, own)
}

/** Where the section lies within its match: what `after` matches stands before it. */
function placeOfSection(match: Match, params: Params, own: (words: string) => string) {
  const section = match.named['subsection'] ?? ''
  if (params.before === undefined) {
    return { start: match.index + match.text.length - section.length, text: section }
  }
  if (params.after === undefined) return { start: match.index, text: section }
  const head = matchAll(compileRegex(`(?s)${own(params.after)}`), match.text, 1)[0]
  const skipped = (head?.index ?? 0) + (head?.text.length ?? 0)
  const start = match.text.indexOf(section, Math.min(skipped, match.text.length - section.length))
  return { start: match.index + start, text: section }
}

/** Python checks the replacement even where nothing matches, so it is tried on an empty match. */
function mistakeIn(replacement: string, { source, flags }: RegExp): string | undefined {
  try {
    substitute('', matchAll(new RegExp(`|${source}`, flags), '', 1), replacement)
    return undefined
  } catch (error) {
    if (error instanceof ClusterError) return error.message
    throw error
  }
}

function substitute(text: string, matches: readonly Match[], replacement: string): string {
  let out = ''
  let at = 0
  for (const match of matches) {
    out += text.slice(at, match.index) + expand(replacement, match)
    at = match.index + match.text.length
  }
  return out + text.slice(at)
}
