// cluster-os lint: finds errors and bad practice in playbooks, roles, task files and variable files
// without contacting a host, and fixes them where that is safe.

import type { CommandContext } from '../../engine/api/context.ts'
import { type Flags, keyringOf, sourceOptionsOf } from '../../engine/api/run-flags.ts'
import { type Edit, type Finding, type Severity } from '../../engine/lint/finding.ts'
import { mend } from '../../engine/lint/fix.ts'
import { lint } from '../../engine/lint/lint.ts'
import { isMeant, RULES } from '../../engine/lint/rules.ts'
import type { Colour } from '../../engine/output/color.ts'
import { escapeJson, escapeText } from '../../engine/output/escape.ts'
import { ClusterError, formatWhere } from '../../shared/errors.ts'
import { readFile, readText, writeAtomic } from '../../shared/sys/files.ts'
import { encodeText } from '../../shared/text/encoding.ts'
import { nearest } from '../../shared/value/did-you-mean.ts'

export interface LintFlags extends Flags {
  readonly fix?: boolean
  readonly listRules?: boolean
}

/** The same as ansible-lint's, which scripts may ask for. */
const EXIT_FOUND = 2

/** One fix may reveal another finding. Files converge well before this limit. */
const ROUNDS_MAX = 5

const COLOURS: Readonly<Record<Severity, Colour>> = {
  error: 'red',
  warning: 'yellow',
  info: 'blue',
}

export async function lintCommand(
  paths: readonly string[],
  flags: LintFlags,
  context: CommandContext,
): Promise<number> {
  if (flags.listRules === true) {
    context.write(ruleList())
    return 0
  }
  const format = flags.output ?? 'text'
  if (format !== 'text' && format !== 'json') {
    throw new ClusterError('USAGE', `lint has no output ${format}`, { hint: 'text or json' })
  }
  if (paths.length === 0) {
    throw new ClusterError('USAGE', 'lint needs a playbook, a role or a folder', {
      hint: 'cluster-os lint site.yml, or cluster-os lint .',
    })
  }
  const keyring = await keyringOf(flags, context)
  const options = {
    sources: sourceOptionsOf(flags, keyring),
    skip: ruleWords(flags.skipRule),
    enable: ruleWords(flags.enableRule),
  }
  let linted = lint(paths, options)
  let mended = 0
  for (let round = 0; flags.fix === true && round < ROUNDS_MAX; round += 1) {
    const count = fixAll(linted.findings)
    if (count === 0) break
    mended += count
    linted = lint(paths, options)
  }
  const { findings, files } = linted
  if (format === 'json') context.write(asJson(findings, files.length, mended))
  else context.write(asText(findings, files.length, mended, context))
  return findings.some(({ severity }) => severity === 'error') ? EXIT_FOUND : 0
}

/** `a,b` given once or several times, or in the settings. */
function ruleWords(given: string | readonly string[] | undefined): string[] {
  const words = (typeof given === 'string' ? [given] : (given ?? []))
    .flatMap((text) => text.split(','))
    .map((word) => word.trim())
    .filter((word) => word !== '')
  for (const word of words) {
    if ([...RULES.keys()].some((id) => isMeant(word, id))) continue
    const close = nearest(word, RULES.keys())
    throw new ClusterError('USAGE', `lint has no rule ${word}`, {
      hint: close === undefined ? 'see: cluster-os lint --list-rules' : `did you mean ${close}?`,
    })
  }
  return words
}

/** Writes each file once, whole or not at all; answers how many findings are gone. */
function fixAll(findings: readonly Finding[]): number {
  const byFile = new Map<string, Edit[]>()
  for (const { at, edit, also = [] } of findings) {
    if (at === undefined || edit === undefined) continue
    byFile.set(at.file, [...(byFile.get(at.file) ?? []), edit, ...also])
  }
  let count = 0
  for (const [file, edits] of byFile) {
    const text = readText(file)
    const { text: better, made } = mend(file, text, edits)
    if (better === text) continue
    const bom = readFile(file).toString('utf8', 0, 3) === '\ufeff' ? '\ufeff' : ''
    writeAtomic(file, encodeText(bom + better), 0o644)
    count += findings.filter(({ edit }) => edit !== undefined && made.includes(edit)).length
  }
  return count
}

/** A finding in two lines. */
export function findingText(
  { rule, severity, message, hint, at, code }: Finding,
  { paint }: CommandContext,
): string {
  const place = at === undefined ? '' : `${escapeText(formatWhere(at))}: `
  const name = paint('dim', `[${code ?? rule}]`)
  const first = `${place}${paint(COLOURS[severity], severity)}: ${escapeText(message)} ${name}\n`
  return hint === undefined ? first : `${first}  ${paint('blue', 'hint:')} ${escapeText(hint)}\n`
}

function asText(
  findings: readonly Finding[],
  files: number,
  mended: number,
  context: CommandContext,
): string {
  const parts = findings.map((finding) => findingText(finding, context))
  const count = (severity: Severity): number =>
    findings.filter((finding) => finding.severity === severity).length
  const read = `${files} ${files === 1 ? 'file' : 'files'}`
  const told =
    findings.length === 0
      ? 'no problems found'
      : `errors: ${count('error')}, warnings: ${count('warning')}, infos: ${count('info')}`
  const done = mended === 0 ? '' : `; fixed: ${mended}`
  const fixable = findings.filter(({ edit }) => edit !== undefined).length
  const more = fixable === 0 ? '' : `; --fix fixes ${fixable} of them`
  return `${parts.join('')}${read}: ${told}${done}${more}\n`
}

function asJson(findings: readonly Finding[], files: number, mended: number): string {
  const list = findings.map(({ edit, at, rule, severity, message, hint, code }) => ({
    rule,
    severity,
    message,
    hint,
    code,
    ...at,
    fixable: edit !== undefined,
  }))
  return `${escapeJson(JSON.stringify({ files, mended, findings: list }, null, 2))}\n`
}

function ruleList(): string {
  const width = Math.max(...[...RULES.keys()].map((id) => id.length)) + 2
  return [...RULES.values()]
    .map(({ id, severity, summary, isOptional, isFixable }) => {
      const marks = [isOptional === true ? 'off' : '', isFixable === true ? 'fix' : '']
      const shown = marks.filter((mark) => mark !== '').join(', ')
      const more = shown === '' ? '' : ` (${shown})`
      return `${id.padEnd(width)}${severity.padEnd(9)}${summary}${more}\n`
    })
    .join('')
}

const PAGE = `# Lint

    cluster-os lint site.yml roles/ group_vars/
    cluster-os lint .  --fix
    cluster-os lint site.yml --output json

\`lint\` connects to no host. It reports every error that would stop a run, in all files that a
playbook includes, and then the findings of the rules below. It also takes task files, roles,
variable files and folders.

The exit code is 2 if there is an error, otherwise 0. \`--fix\` applies the fixes that keep the
playbook's meaning. It leaves all other bytes unchanged, and writes each file atomically. Rules that
ansible-lint also has carry the same names.

Skip a rule with \`--skip-rule RULE\`, permanently with \`lint_skip: [RULE, RULE]\` in
\`cluster-os.yml\`, or on one line with the comment \`# noqa RULE\`. Enable a rule that is off with
\`--enable-rule RULE\` or \`lint_enable\`. Errors that would stop a run cannot be skipped.

`

/** docs/reference/lint.md. */
export function lintPage(): string {
  const rows = [...RULES.values()].map(({ id, severity, summary, hint, isOptional, isFixable }) => {
    const cells = [
      id,
      severity,
      isOptional === true ? 'off' : 'on',
      isFixable === true ? 'yes' : '',
    ]
    return `| ${[...cells, summary, hint].join(' | ')} |\n`
  })
  const head = '| rule | severity | | --fix | what it finds | what to do |'
  return `${PAGE}${head}\n|---|---|---|---|---|---|\n${rows.join('')}`
}
