// Rules about the Markdown pages: their links resolve, and the commands that they show exist.
import { posix } from 'node:path'
import type { Finding, SourceFile } from './source.ts'

export interface Command {
  readonly flags: ReadonlySet<string>
  /** Undefined where the first word is free text. */
  readonly actions?: ReadonlySet<string>
}

interface Line {
  readonly line: number
  readonly text: string
  readonly isCode: boolean
}

const SPAN = /`([^`]+)`/g
/** Where a command can start: a line, a prompt, a pipe, a list, a substitution or a hint. */
const START = String.raw`(?:^\s*(?:# )?|\w# |[$|;&:] |\()(?:(?:[A-Z_]+=\S+|sudo|npx) )*`
/** Two spaces start a description. */
const WORDS = String.raw`((?: [^\s#|;&>)]+)+)`

const pagesOf = (files: readonly SourceFile[]): SourceFile[] =>
  files.filter(({ path }) => /^(?:docs\/.*|[^/]+|test\/[^/]+)\.md$/.test(path))

export function linesOf({ text: page }: SourceFile): Line[] {
  let isFenced = false
  return page.split('\n').map((text, index) => {
    if (/^\s*```/.test(text)) isFenced = !isFenced
    return { line: index + 1, text, isCode: isFenced || /^ {4}[^`]*$/.test(text) }
  })
}

/** As GitHub makes them: a repeated heading gets -1, -2 and so on. */
function anchorsOf(page: SourceFile): Set<string> {
  const anchors = new Set<string>()
  for (const { text, isCode } of linesOf(page)) {
    const heading = isCode ? undefined : /^#+ (.*)/.exec(text)?.[1]
    if (heading === undefined) continue
    const slug = heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-')
    let anchor = slug
    for (let count = 1; anchors.has(anchor); count++) anchor = `${slug}-${count}`
    anchors.add(anchor)
  }
  return anchors
}

/** Every relative link names a file or folder of the repository, and a heading in it. */
export function links(files: readonly SourceFile[]): Finding[] {
  const byPath = new Map(files.map((file) => [file.path, file]))
  const problemOf = (from: string, link: string): string | undefined => {
    const [name = '', anchor] = link.split('#')
    const path = name === '' ? from : posix.join(posix.dirname(from), name).replace(/\/$/, '')
    const file = byPath.get(path)
    if (file === undefined) {
      return files.some((each) => each.path.startsWith(`${path}/`)) ? undefined : 'no such file'
    }
    return anchor === undefined || anchorsOf(file).has(anchor) ? undefined : 'no such heading'
  }
  return pagesOf(files).flatMap((page) =>
    linesOf(page).flatMap(({ line, text, isCode }) => {
      const prose = isCode ? '' : text.replaceAll(SPAN, '')
      return [...prose.matchAll(/\]\((?![a-z]+:)([^)\s]+)\)/g)].flatMap(([, link = '']) => {
        const problem = problemOf(page.path, link)
        if (problem === undefined) return []
        return [{ path: page.path, line, message: `links to ${link}: ${problem}` }]
      })
    }),
  )
}

/** Checks the words after `program` wherever a page shows it in code. */
function checkCalls(
  files: readonly SourceFile[],
  program: string,
  problemsOf: (words: string[]) => string[],
): Finding[] {
  const call = new RegExp(`${START}${program}${WORDS}`, 'g')
  // The requirements also name what is not built yet.
  const pages = pagesOf(files).filter(({ path }) => path !== 'SPEC.md')
  return pages.flatMap((page) =>
    linesOf(page).flatMap(({ line, text, isCode }) =>
      (isCode ? [text] : [...text.matchAll(SPAN)].map(([, span = '']) => span))
        .flatMap((code) => [...code.replaceAll(/'[^']*'|"[^"]*"/g, 'TEXT').matchAll(call)])
        .flatMap(([, words = '']) => problemsOf(words.trim().split(' ')))
        .map((message) => ({ path: page.path, line, message })),
    ),
  )
}

/** Placeholders are written in capitals. */
const isLiteral = (word: string): boolean => /^[a-z][a-z-]*$/.test(word)

/** Every `cluster-os` command, action and flag that a page shows exists. */
export function commandCalls(
  files: readonly SourceFile[],
  commands: ReadonlyMap<string, Command>,
): Finding[] {
  return checkCalls(files, 'cluster-os', ([name = '', ...words]) => {
    if (!isLiteral(name)) return []
    const command = commands.get(name)
    if (command === undefined) return [`there is no command ${name}`]
    const [action = ''] = words
    const isUnknown = isLiteral(action) && command.actions?.has(action) === false
    const flags = words.flatMap((word) => /^\[?(--[a-z][a-z-]*|-[a-zA-Z])/.exec(word)?.[1] ?? [])
    return [
      ...(isUnknown ? [action] : []),
      ...flags.filter((flag) => !command.flags.has(flag)),
    ].map((word) => `cluster-os ${name} has no ${word}`)
  })
}

/** Every `make` target that a page shows exists, and the makefiles know its variables. */
export function makeCalls(files: readonly SourceFile[]): Finding[] {
  const makefiles = files.filter(({ path }) => path === 'Makefile' || path.endsWith('.mk'))
  const text = makefiles.map((file) => file.text).join('\n')
  return checkCalls(files, 'make', (words) =>
    words.flatMap((word, index) => {
      if (index === 0 && isLiteral(word) && !text.includes(`\n${word}:`)) {
        return [`there is no make target ${word}`]
      }
      const variable = /^([A-Z_]+)=/.exec(word)?.[1]
      const isKnown = variable === undefined || text.includes(`$(${variable})`)
      return isKnown ? [] : [`there is no make variable ${variable}`]
    }),
  )
}
