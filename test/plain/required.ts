// What the stories have to run: each action of each command with no optional flag, and each
// example of `help` and of the first pages. All of it is read from the program and the pages.
import { callCli } from '../cli/call.ts'
import { linesOf } from '../tidy/manual.ts'
import type { SourceFile } from '../tidy/source.ts'
import type { Step } from './story.ts'

export const PAGES = [
  'README.md',
  'docs/onboarding.md',
  'docs/operate/teaching.md',
  'docs/use/README.md',
]

/** The flags without which an action does not work. */
const NEEDED_FLAGS: Readonly<Record<string, readonly string[]>> = {
  'disk add': ['--for'],
  exec: ['-a'],
  explain: ['--host'],
  pause: ['--for'],
  'seed create': ['-o'],
  'voters reset': ['--to'],
}

export interface Required {
  /** Such as `status`, `user add` and `role move`. */
  readonly actions: readonly string[]
  readonly examples: readonly string[]
}

const help = async (...words: string[]): Promise<string> =>
  (await callCli(['help', ...words])).stdout

/** The left column of a section of a help text. */
function rowsOf(text: string, title: string): string[] {
  const rows = new RegExp(`^${title}:\\n((?: .*\\n)+)`, 'm').exec(text)?.[1] ?? ''
  return [...rows.matchAll(/^ {2}(.+?)(?: {2}|$)/gm)].map(([, left = '']) => left)
}

/** Internal commands are left out, as in completion: units and agents start them. */
export async function readRequired(pages: readonly SourceFile[]): Promise<Required> {
  const actions: string[] = []
  const examples = rowsOf(await help(), 'First steps')
  for (const name of (await callCli(['complete', '--', ''])).stdout.trim().split('\n')) {
    const text = await help(name)
    const own = rowsOf(text, 'Actions').map((form) => `${name} ${/[a-z][a-z-]*/.exec(form)?.[0]}`)
    actions.push(...(own.length === 0 ? [name] : own))
    examples.push(...rowsOf(text, 'Examples'))
  }
  // Prose also mentions an action by its name alone.
  const names = actions.map((action) => `cluster-os ${action}`)
  examples.push(...pages.flatMap(examplesIn).filter((line) => !names.includes(line)))
  return { actions, examples: [...new Set(examples)] }
}

/** The lines of indented code, except the self-test's output, and the command lines in prose. */
export function examplesIn(page: SourceFile): string[] {
  const unfenced = { ...page, text: page.text.replaceAll(/^```[^]*?^```/gm, '') }
  return linesOf(unfenced).flatMap(({ text, isCode }) => {
    if (isCode) return /^ +(?:ok |\.\.\.|$)/.test(text) ? [] : [text.replace(/ +# .*/, '').trim()]
    const spans = [...text.matchAll(/`([^`]+)`/g)].map(([, span = '']) => span)
    return spans.filter((span) => /^(?:cluster-os|make|module|s(?:batch|run|sh|u)|\.) /.test(span))
  })
}

function isPlainFormOf(action: string, line: string): boolean {
  const [program, name, ...words] = line.replace(/ [|>].*/, '').split(' ')
  const [command, verb] = action.split(' ')
  // `role NAME move NODE` has its action second.
  const hasVerb = verb === undefined || words[command === 'role' ? 1 : 0] === verb
  const optional = words.filter((word) => word[0] === '-' && !NEEDED_FLAGS[action]?.includes(word))
  return program === 'cluster-os' && name === command && hasVerb && optional.length === 0
}

/** The actions and examples that no step runs with success. */
export function missingFrom(steps: readonly Step[], { actions, examples }: Required): string[] {
  const lines = steps
    .filter(({ exitCode }) => exitCode === 0)
    .flatMap((step) => [...step.lines, ...step.answers])
  return [
    ...actions.filter((action) => !lines.some((line) => isPlainFormOf(action, line))),
    ...examples.filter((example) => !lines.includes(example)),
  ]
}
