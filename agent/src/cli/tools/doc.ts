// cluster-os doc: documents modules, built-in actions and keywords from the schemas and tables that
// parse them. It also generates docs/reference/modules, docs/reference/actions and
// docs/reference/keywords.md.
import type * as z from 'zod'
import type { CommandContext } from '../../engine/api/context.ts'
import { metaOf, typeName } from '../../engine/modules/common/arguments.ts'
import type { Module } from '../../engine/modules/common/module.ts'
import { findModule, MODULES } from '../../engine/modules/index.ts'
import { actionName } from '../../engine/playbook/action.ts'
import { META_WORDS, PLAY_ACTIONS, type PlayAction } from '../../engine/playbook/builtin-actions.ts'
import {
  allKeywords,
  type Keyword,
  keywordRows,
  UNSUPPORTED,
} from '../../engine/playbook/keywords.ts'
import { LOOP_CONTROL } from '../../engine/playbook/with-loop.ts'
import { ClusterError } from '../../shared/errors.ts'
import { nearest } from '../../shared/value/did-you-mean.ts'

export interface DocFlags {
  readonly list?: boolean
}

export function docCommand(
  name: string | undefined,
  flags: DocFlags,
  context: CommandContext,
): number {
  const modules = [...MODULES.values()]
  const actions = [...PLAY_ACTIONS.values()]
  const keywords = allKeywords()
  if (name === undefined || flags.list === true) {
    writeList('Modules', modules, context)
    writeList('Actions of the play', actions, context)
    writeList('Keywords', keywords, context)
    return 0
  }
  const all: readonly { readonly name: string }[] = [...modules, ...actions, ...keywords]
  const module = findModule(name)
  const action = PLAY_ACTIONS.get(actionName(name))
  const keyword = keywords.find((each) => each.name === name)
  if (module !== undefined) context.write(modulePage(module))
  else if (action !== undefined) context.write(actionPage(action))
  else if (keyword !== undefined) context.write(keywordPage(keyword))
  else {
    const close = nearest(
      name,
      all.map((entry) => entry.name),
    )
    throw new ClusterError('MODULE_UNKNOWN', `there is no module or keyword ${name}`, {
      hint: close === undefined ? 'see: cluster-os doc' : `did you mean ${close}?`,
    })
  }
  return 0
}

function writeList(
  title: string,
  entries: readonly { readonly name: string; readonly summary: string }[],
  context: CommandContext,
): void {
  const width = Math.max(...entries.map((entry) => entry.name.length)) + 2
  context.write(`${title}\n\n`)
  for (const entry of entries.toSorted((a, b) => (a.name < b.name ? -1 : 1))) {
    context.write(`  ${entry.name.padEnd(width)}${entry.summary}\n`)
  }
  context.write('\n')
}

const INHERITED: Readonly<Record<Keyword['inheritance'], string>> = {
  none: 'It is not inherited.',
  override: 'Nested blocks and tasks inherit it; the innermost value wins.',
  extend: 'Nested blocks and tasks inherit it and add to it.',
}

/** The page of a keyword, in Markdown. */
function keywordPage(keyword: Keyword): string {
  const { name, summary, levels, type, choices, inheritance, isIgnored } = keyword
  const words = choices === undefined ? '' : `: ${choices.join(', ')}`
  const ignored = isIgnored === true ? '\nIt is accepted and has no effect.\n' : ''
  return [
    `# ${name}\n\n${summary[0]?.toUpperCase()}${summary.slice(1)}. ${INHERITED[inheritance]}\n`,
    ignored,
    `\n| allowed on | takes |\n|---|---|\n| ${levels.join(', ')} | ${type}${words} |\n`,
    name === 'loop_control' ? `\n${loopControlTable()}` : '',
  ].join('')
}

function loopControlTable(): string {
  const rows = Object.entries(LOOP_CONTROL)
  return `| word | |\n|---|---|\n${rows.map((row) => `| ${row.join(' | ')} |\n`).join('')}`
}

const KEYWORDS_PAGE = `# Keywords

The keywords of plays, blocks, tasks, handlers and roles. \`cluster-os doc NAME\` shows one of them.
Ansible's other keywords are [refused](#refused) by name. Nested blocks and tasks inherit a keyword
only if it is marked: with *inner wins* the innermost value applies, and with *adds up* all do.

`

/** docs/reference/keywords.md. */
export function keywordsPage(): string {
  const within = { none: '', override: 'inner wins', extend: 'adds up' } as const
  const rows = keywordRows().map(({ name, levels, type, choices, inheritance, ...more }) => {
    const isWith = name === 'with'
    const stands = levels.length === LEVEL_COUNT ? 'everywhere' : levels.join(', ')
    const summary =
      more.isIgnored === true ? `accepted, without effect: ${more.summary}` : more.summary
    const cells = [
      isWith ? 'with_LOOKUP' : name,
      isWith ? 'task, handler' : stands,
      isWith ? 'any' : (choices ?? [type]).join(', '),
      within[inheritance],
      summary,
    ]
    return `| ${cells.join(' | ')} |\n`
  })
  const refused = [...UNSUPPORTED].map(([name, hint]) => `- \`${name}\`: ${hint}\n`)
  const head = '| keyword | allowed on | takes | inheritance | meaning |\n|---|---|---|---|---|\n'
  const loops = `\n## loop_control\n\n${loopControlTable()}`
  return `${KEYWORDS_PAGE}${head}${rows.join('')}${loops}\n## Refused\n\n${refused.join('')}`
}

/** play, block, task, handler, role. */
const LEVEL_COUNT = 5

/** The page of an action of the play itself, in Markdown. */
export function actionPage(action: PlayAction): string {
  const rows = Object.entries(action.name === 'meta' ? META_WORDS : action.params)
  const table = rows.map(([name, text]) => `| ${name} | ${text} |\n`).join('')
  const title = action.name === 'meta' ? 'Words' : 'Arguments'
  return [
    `# ${action.name}\n\n${action.summary}\n\n`,
    `## ${title}\n\n| name | |\n|---|---|\n${table}\n`,
    `## Example\n\n\`\`\`yaml\n${action.examples}\n\`\`\`\n`,
  ].join('')
}

const EFFECTS: Readonly<Record<Module['effect'], string>> = {
  none: 'Runs on the controller, without connecting to the host.',
  reads: 'Read-only; it also runs in check mode.',
  changes: 'Idempotent; check mode predicts its changes.',
  runs: 'Check mode does not run it, and reports the result as unknown.',
}

/** A module's page, in Markdown. */
export function modulePage(module: Module): string {
  const parts = [`# ${module.name}\n\n${module.summary} ${EFFECTS[module.effect]}\n`]
  const rows = Object.entries(module.params.shape).map(([name, schema]) =>
    paramRow(module, name, schema as z.ZodType),
  )
  if (rows.length > 0) {
    parts.push('## Arguments\n\n| name | takes | default | |\n|---|---|---|---|\n', ...rows, '\n')
  }
  const returns = Object.entries(module.returns).map(([name, text]) => `| ${name} | ${text} |\n`)
  if (returns.length > 0) parts.push('## Returns\n\n| name | |\n|---|---|\n', ...returns, '\n')
  for (const note of module.notes ?? []) parts.push(`${note}\n\n`)
  parts.push(`## Example\n\n\`\`\`yaml\n${module.examples.trim()}\n\`\`\`\n`)
  return parts.join(rows.length > 0 || returns.length > 0 ? '' : '\n').replace('.\n## ', '.\n\n## ')
}

function paramRow(module: Module, name: string, schema: z.ZodType): string {
  const meta = metaOf(schema)
  const choices = meta['choices'] as readonly string[] | undefined
  const type = choices === undefined ? typeName(meta) : choices.map(visible).join(', ')
  const absent = schema.safeParse(undefined)
  const preset = absent.success
    ? absent.data === undefined
      ? ''
      : JSON.stringify(absent.data)
    : '**required**'
  const aliases = Object.entries(module.aliases ?? {})
    .filter(([, target]) => target === name)
    .map(([alias]) => alias)
  const also = aliases.length === 0 ? '' : ` (also ${aliases.join(', ')})`
  return `| ${name}${also} | ${type} | ${preset.replaceAll('|', '\\|')} | ${schema.description ?? ''} |\n`
}

function visible(choice: string): string {
  return JSON.stringify(choice).slice(1, -1)
}
