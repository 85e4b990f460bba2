// Rules about what has to stand beside the code: a paragraph per error code, a page and golden
// cases per module, and a test per failure mode.
import type { Finding, SourceFile } from './source.ts'

const ERRORS_FILE = 'agent/src/shared/errors.ts'
const ERRORS_PAGE = 'docs/reference/errors.md'

/**
 * Every error code has a heading and a text in docs/reference/errors.md, and every heading has a
 * code.
 */
export function errorCodes(files: readonly SourceFile[]): Finding[] {
  const table = files.find(({ path }) => path === ERRORS_FILE)?.text ?? ''
  const page = files.find(({ path }) => path === ERRORS_PAGE)?.text ?? ''
  const codes = [...table.matchAll(/^ {2}([A-Z][A-Z_]+): \d+,/gm)].map((match) => match[1] ?? '')
  const explained = new Map(
    [...page.matchAll(/^## ([A-Z_]+)\n+((?:(?!## ).*\n)*)/gm)].map((match) => [
      match[1] ?? '',
      (match[2] ?? '').trim(),
    ]),
  )
  const findings: Finding[] = []
  for (const code of codes) {
    if ((explained.get(code) ?? '') !== '') continue
    findings.push({ path: ERRORS_PAGE, line: 1, message: `has no paragraph on ${code}` })
  }
  for (const code of explained.keys()) {
    if (codes.includes(code)) continue
    findings.push({ path: ERRORS_PAGE, line: 1, message: `explains ${code}, which is no code` })
  }
  return findings
}

/** Every module has a page and golden cases, and every page and case has a module. */
export function modulePages(modules: readonly string[], files: readonly SourceFile[]): Finding[] {
  const pages = new Set<string>()
  const cases = new Set<string>()
  for (const { path } of files) {
    const page = /^docs\/reference\/modules\/([a-z0-9_]+)\.md$/.exec(path)?.[1]
    if (page !== undefined) pages.add(page)
    const golden = /^test\/engine\/modules\/([a-z0-9_]+)\/[^/]+\.ya?ml$/.exec(path)?.[1]
    if (golden !== undefined) cases.add(golden)
  }
  const missing = (found: Set<string>, place: string, what: string) =>
    modules
      .filter((name) => !found.has(name))
      .map((name) => ({ path: place, line: 1, message: `the module ${name} has no ${what}` }))
  const strays = [...pages]
    .filter((name) => !modules.includes(name))
    .map((name) => ({
      path: `docs/reference/modules/${name}.md`,
      line: 1,
      message: 'is no module',
    }))
  return [
    ...missing(pages, 'docs/reference/modules', 'page'),
    ...missing(cases, 'test/engine/modules', 'golden case'),
    ...strays,
  ]
}

interface LockFile {
  packages?: Record<string, { optionalDependencies?: Record<string, string> }>
}

/** The lock file names the packages of all platforms, without which `npm ci` refuses it. */
export function lockFile(files: readonly SourceFile[]): Finding[] {
  const file = files.find(({ path }) => path === 'package-lock.json')
  if (file === undefined) return []
  const { packages = {} } = JSON.parse(file.text) as LockFile
  return Object.entries(packages).flatMap(([parent, { optionalDependencies = {} }]) =>
    Object.keys(optionalDependencies)
      .filter((name) => !(`node_modules/${name}` in packages))
      .filter((name) => !(`${parent}/node_modules/${name}` in packages))
      .map((name) => {
        const message = `lacks ${name}; run node agent/lock.mjs`
        return { path: file.path, line: 1, message }
      }),
  )
}

const FAILURES_PAGE = 'docs/failure-modes.md'

/** Each failure on the page must name the test files that exercise it. */
export function failureTests(files: readonly SourceFile[]): Finding[] {
  const page = files.find(({ path }) => path === FAILURES_PAGE)
  const paths = new Set(files.map(({ path }) => path))
  return (page?.text ?? '').split('\n').flatMap((text, index) => {
    const names = /^\| (?!failure \|).* \| ([^|]*) \|$/.exec(text)?.[1]?.split(', ') ?? []
    const missing = names.filter((name) => !paths.has(`test/${name}.test.ts`) && !paths.has(name))
    return missing.map((name) => {
      return { path: FAILURES_PAGE, line: index + 1, message: `there is no test ${name}` }
    })
  })
}
