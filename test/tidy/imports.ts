// Rules about who may import whom: layers, cycles, and packages that have one place each.
import { posix } from 'node:path'
import { type Finding, inAgent, isTypeScript, parseFile, type SourceFile } from './source.ts'

/** The top folders of agent/src, lowest first. */
const LAYERS = ['shared', 'engine', 'cluster', 'cli', 'bin']

/** Where in agent/src a package may be imported; elsewhere it has no business. */
const PACKAGE_PLACES: Record<string, RegExp> = {
  'js-yaml': /^agent\/src\/shared\/yaml\//,
  nunjucks: /^agent\/src\/engine\/template\//,
  'node-ssh': /^agent\/src\/engine\/connection\/ssh\.ts$/,
  ssh2: /^agent\/src\/engine\/connection\/ssh\.ts$/,
  zx: /^agent\/src\/engine\/connection\/local\.ts$/,
  bcryptjs: /^agent\/src\/engine\/template\/filters\/password\.ts$/,
  'csv-parse': /^agent\/src\/(?:cli\/users\/class-list|engine\/lookups\/tables)\.ts$/,
  'iconv-lite': /^agent\/src\/shared\/text\/codecs\.ts$/,
  jschardet: /^agent\/src\/cli\/users\/code-page\.ts$/,
  'ipaddr.js': /^agent\/src\/shared\/text\/ip\.ts$/,
  '@renovatebot/pep440': /^agent\/src\/shared\/value\/pep440\.ts$/,
  'fast-string-width': /^agent\/src\/cli\/common\/table\.ts$/,
  jmespath: /^agent\/src\/engine\/template\/filters\/query\.ts$/,
  cac: /^agent\/src\/cli\/program\.ts$/,
  '@noble/ed25519': /^agent\/src\/cluster\/identity\/keys\.ts$/,
  testcontainers: /^$/,
}

/** Packages that are confined outside agent/src too. */
const TEST_PACKAGE_PLACES: Record<string, RegExp> = {
  uvu: /^test\/harness\.ts$/,
  testcontainers: /^(?:test\/lab|lab)\//,
  'oxc-parser': /^test\/tidy\//,
  zx: /^(?:lab|test\/lab|test\/bench|images|tooling)\/|^agent\/(?:build|package)\.ts$/,
}

function layerOf(path: string): number {
  if (path.startsWith('tasks/')) return LAYERS.indexOf('cli')
  return path.startsWith('agent/src/') ? LAYERS.indexOf(path.split('/')[2] ?? '') : LAYERS.length
}

/** Imports go one way: bin > cli > cluster > engine > shared. */
export function layers(files: readonly SourceFile[]): Finding[] {
  return files.filter(inAgent).flatMap((file) => {
    const { path } = file
    if (layerOf(path) < 0) return [{ path, line: 1, message: `is in none of ${LAYERS.join(', ')}` }]
    return parseFile(file).imports.flatMap(({ specifier, line }) => {
      const target = resolveImport(path, specifier)
      if (target === undefined || layerOf(target) <= layerOf(path)) return []
      return [{ path, line, message: `imports ${target}, which is in a higher layer` }]
    })
  })
}

/** The folders that each of these may not import. */
const BUILD_FOLDERS: Readonly<Record<string, readonly string[]>> = {
  lab: ['images'],
  images: ['lab'],
  tooling: ['lab', 'images'],
}

const topOf = (path: string): string => path.split('/')[0] ?? ''

/** lab/ and images/ do not import each other, and tooling/, which they share, imports neither. */
export function buildFolders(files: readonly SourceFile[]): Finding[] {
  return files.filter(isTypeScript).flatMap((file) => {
    const { path } = file
    const forbidden = BUILD_FOLDERS[topOf(path)]
    if (forbidden === undefined) return []
    return parseFile(file).imports.flatMap(({ specifier, line }) => {
      const target = resolveImport(path, specifier)
      if (target === undefined || !forbidden.includes(topOf(target))) return []
      return [{ path, line, message: `imports ${target}; shared code belongs in tooling/` }]
    })
  })
}

/** These are also a layer, a key of the configuration and a folder: only use as a role counts. */
const ORDINARY_WORDS = ['shared', 'users', 'tools', 'backup', 'system', 'nvidia', 'live', 'address']

/** agent/src names no built-in service, and no service imports another. */
export function serviceNames(files: readonly SourceFile[]): Finding[] {
  const names = files.flatMap(({ path }) => /^tasks\/([^/]+)\/role\.yml$/.exec(path)?.[1] ?? [])
  const asRole = String.raw`(?:tasks/|role === '|roles\.\w+\('|'roles', ')`
  const patterns = names.map((name) => (ORDINARY_WORDS.includes(name) ? asRole + name : name))
  const named = new RegExp(patterns.join('|'), 'i')
  return files.filter(inAgent).flatMap(({ path, text }) => {
    const pattern = path.startsWith('tasks/') ? /'\.\.\/\.\.\/\w.*\.ts'/ : named
    return text.split('\n').flatMap((line, at) => {
      const [found] = pattern.exec(line) ?? []
      return found ? [{ path, line: at + 1, message: `names a service: ${found}` }] : []
    })
  })
}

const SERVICE_API = 'agent/src/cli/service-api.ts'

/** A service's TypeScript reaches the program through one file. */
export function serviceEntry(files: readonly SourceFile[]): Finding[] {
  const ofServices = files.filter((file) => inAgent(file) && file.path.startsWith('tasks/'))
  return ofServices.flatMap((file) =>
    parseFile(file).imports.flatMap(({ specifier, line }) => {
      const target = resolveImport(file.path, specifier)
      if (!target?.startsWith('agent/') || target === SERVICE_API) return []
      return [
        { path: file.path, line, message: `imports ${target}; export it from ${SERVICE_API}` },
      ]
    }),
  )
}

/** No two folders of agent/src import each other, directly or through others; types count too. */
export function folderCycles(files: readonly SourceFile[]): Finding[] {
  const graph = new Map<string, string[]>()
  for (const file of files.filter(inAgent)) {
    const own = posix.dirname(file.path)
    const folders = parseFile(file)
      .imports.flatMap(({ specifier }) => resolveImport(file.path, specifier) ?? [])
      .map((target) => posix.dirname(target))
      .filter((folder) => folder !== own)
    graph.set(own, [...new Set([...(graph.get(own) ?? []), ...folders])])
  }
  return cyclesIn(graph)
}

/** No file is reached again from what it imports; types, gone at run time, may. Each cycle is reported once. */
export function cycles(files: readonly SourceFile[]): Finding[] {
  const sources = files.filter(isTypeScript)
  const graph = new Map(
    sources.map((file) => {
      const imports = parseFile(file).imports.filter(({ typeOnly }) => !typeOnly)
      const targets = imports.map(({ specifier }) => resolveImport(file.path, specifier))
      return [file.path, targets.filter((target) => target !== undefined)]
    }),
  )
  return cyclesIn(graph)
}

function cyclesIn(graph: ReadonlyMap<string, readonly string[]>): Finding[] {
  const findings: Finding[] = []
  const done = new Set<string>()
  const visit = (path: string, trail: readonly string[]): void => {
    const start = trail.indexOf(path)
    if (start >= 0) {
      const message = `imports itself by ${[...trail.slice(start), path].join(' -> ')}`
      findings.push({ path, line: 1, message })
      return
    }
    if (done.has(path)) return
    for (const target of graph.get(path) ?? []) visit(target, [...trail, path])
    done.add(path)
  }
  for (const path of graph.keys()) visit(path, [])
  return findings
}

/** Fixed packages are imported only in their place. */
export function packages(files: readonly SourceFile[]): Finding[] {
  const findings: Finding[] = []
  for (const file of files.filter(isTypeScript)) {
    const places = inAgent(file) ? PACKAGE_PLACES : TEST_PACKAGE_PLACES
    for (const { specifier, line } of parseFile(file).imports) {
      const name = packageName(specifier)
      const place = places[name]
      if (place === undefined || place.test(file.path)) continue
      findings.push({ path: file.path, line, message: `imports ${name} outside its place` })
    }
  }
  return findings
}

/** Relative imports name the .ts file. */
export function specifiers(files: readonly SourceFile[]): Finding[] {
  const findings: Finding[] = []
  for (const file of files.filter(isTypeScript)) {
    for (const { specifier, line } of parseFile(file).imports) {
      if (!specifier.startsWith('.') || /\.(?:ts|mjs|json)$/.test(specifier)) continue
      findings.push({ path: file.path, line, message: `imports ${specifier} without its .ts` })
    }
  }
  return findings
}

function packageName(specifier: string): string {
  const parts = specifier.split('/')
  return specifier.startsWith('@') ? parts.slice(0, 2).join('/') : (parts[0] ?? '')
}

function resolveImport(from: string, specifier: string): string | undefined {
  return specifier.startsWith('.') ? posix.join(posix.dirname(from), specifier) : undefined
}
