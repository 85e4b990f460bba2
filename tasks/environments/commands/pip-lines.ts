// Reads the lines of a pip list or a requirements file. The builder is another machine, so the
// files and folders that they name are read here.
import { dirname, isAbsolute, join, relative, resolve } from 'node:path'
import { fileKind, homeFolder, readText } from '../../../agent/src/cli/service-api.ts'
import {
  ARCHIVE,
  type LocalFiles,
  type LocalKind,
  readLocalFiles,
  type Used,
} from './local-files.ts'
import { bad, type Line, linesOf, type Reading, readEach } from './reading.ts'

export interface LocalRequirement extends LocalFiles {
  readonly kind: LocalKind
  /** As the lock shows it: relative to the environment's file. */
  readonly path: string
  /** `[a,b]`, or empty. */
  readonly extras: string
  /** The condition after `;`, or empty. */
  readonly marker: string
}

export interface PipPart {
  readonly pip: readonly string[]
  readonly local?: readonly LocalRequirement[]
}

type Item = string | LocalRequirement
type PipReading = Reading & { readonly used: Used; readonly included: Set<string> }

/** The first line of a recipe with local files. A builder that cannot read those stops at it. */
const FORMAT_LINE = '--recipe-format=2'
const OPTION =
  /^(?:-i|-f|--index-url|--extra-index-url|--find-links|--trusted-host|--only-binary|--no-binary|--prefer-binary|--no-index|--pre)(?:[ =]|$)/
const UNSUPPORTED: readonly (readonly [RegExp, string])[] = [
  [/^(?:-c|--constraint)/, 'write the versions into the requirements themselves'],
  [/^(?:-U|--upgrade|--force-reinstall)/, 'remove the option: each build starts from nothing'],
  [/^--no-deps/, 'remove it, or give every package with --hash, which installs only those'],
  [/^--no-build-isolation/, 'remove it, or build a wheel yourself and name that file'],
]
const NAMED = /^([A-Za-z0-9][\w.-]*)\s*(\[[^\]]*\])?\s*/
/** What may follow a name: nothing, versions, an address, a marker or an option. */
const AFTER_NAME = /^(?:\(?\s*(?:(?:[<>]=?|[!~]=|===?)\s*[\w.*+!-]+\s*,?\s*)+\)?\s*)?(?:$|;|-)|^@/

export function readPip(lines: readonly Line[], reading: Reading): PipPart {
  const items = readLines(lines, { ...reading, used: { files: 0, bytes: 0 }, included: new Set() })
  const pip = items.filter((item) => typeof item === 'string')
  const local = items.filter((item) => typeof item !== 'string')
  return local.length === 0 ? { pip } : { pip: [FORMAT_LINE, ...pip], local }
}

function readLines(lines: readonly Line[], reading: PipReading): Item[] {
  return readEach(lines, reading, (line) => readLine(line, reading))
}

function readLine({ text, at }: Line, reading: PipReading): Item[] {
  const [, included] = /^(?:-r\s*|--requirement[ =]\s*)(?:file:)?(\S.*)$/.exec(text) ?? []
  if (included !== undefined) return readIncluded({ text: unquoted(included), at }, reading)
  const [, links = ''] = /^(?:-f|--find-links)[ =]\s*(\S.*)$/.exec(text) ?? []
  // An absolute path is one on the builder, as for a channel.
  if (/^(?![a-z]+:\/\/|file:\/|[/$])./i.test(unquoted(links))) {
    return [readLocal({ text: links, at }, true, reading)]
  }
  if (OPTION.test(text)) return [text]
  if (text === '--require-hashes') return []
  const [, editable] = /^(?:-e\s*|--editable[ =]\s*)(\S.*)$/.exec(text) ?? []
  if (editable !== undefined) {
    reading.note(`${text} is installed as a copy: an environment is read-only`)
  }
  const line = { text: editable ?? text, at }
  const [option] = /^-\S*|(?<=\s)--no-(?:deps|build-isolation)\b/.exec(line.text) ?? []
  if (option !== undefined) {
    const [, hint = 'remove it'] = UNSUPPORTED.find(([pattern]) => pattern.test(option)) ?? []
    throw bad(at, `pip: the option ${option} is not supported`, hint)
  }
  return [readRequirement(line, reading)]
}

const unquoted = (text: string): string => text.replace(/^(["'])(.*)\1$/, '$2')

function readIncluded({ text, at }: Line, reading: PipReading): Item[] {
  if (/^https?:\/\//.test(text)) {
    throw bad(
      at,
      'pip: -r does not take an address',
      'download the file, and put it beside this one',
    )
  }
  const file = resolve(dirname(at.file), text)
  if (fileKind(file) !== 'file') throw bad(at, `${text} does not exist`, 'put it beside this file')
  if (reading.included.has(file)) throw bad(at, `${text} includes itself`, 'remove this line')
  const included = new Set([...reading.included, file])
  return readLines(linesOf(readText(file), file), { ...reading, included })
}

function readRequirement({ text, at }: Line, reading: PipReading): Item {
  const [named = '', name = '', extras = ''] = NAMED.exec(text) ?? []
  const rest = text.slice(named.length)
  const target = rest.startsWith('@') ? rest.slice(1).trim() : text
  if (/^(?:git|hg|svn|bzr)\+|^git(?::\/\/|@[\w.-]+:)/.test(target)) {
    return readGit({ text: target, at }, target === text ? '' : `${name}${extras} @ `)
  }
  if (/^https?:\/\/|^\$\{/i.test(target)) return text
  const [word = ''] = /^[^\s;[<>=]*/.exec(target) ?? []
  if (target !== text || /^(?:[.~]|file:)|[/\\]/.test(word) || ARCHIVE.test(word)) {
    const local = readLocal({ text: target, at }, false, reading)
    return target === text ? local : { ...local, extras }
  }
  if (named !== '' && (AFTER_NAME.test(rest) || rest.includes('${'))) {
    if (/\s(?:-i|-f|--(?:extra-)?index-url|--find-links)\b/.test(rest)) {
      reading.note(`pip ignores the index in "${text}": put that option on a line of its own`)
    }
    return text
  }
  const hint = /^=[^=<>]/.test(rest)
    ? `pip takes two equals signs: ${name}==${rest.split('=')[1]?.trim()}`
    : 'write one package on each line, as NAME, NAME==1.2.3 or NAME>=1.2,<2'
  throw bad(at, `pip: "${text}" is not a valid requirement`, hint)
}

/** The builder pins it to a commit. */
function readGit({ text, at }: Line, named: string): string {
  if (!/^git\+(?:https?|file):\/\//.test(text)) {
    const hint = text.startsWith('git')
      ? 'write git+https://HOST/PATH; clone a private repository, and name its folder'
      : 'check it out, and name its folder'
    throw bad(at, `pip: ${/^[\w+]+/.exec(text)?.[0]} addresses are not supported`, hint)
  }
  // `#egg=NAME[EXTRAS]` is the spelling of older pips.
  const [egg, name = ''] = /(?<=[#&])egg=([^&\s]*)&?/.exec(text) ?? []
  if (egg === undefined) return `${named}${text}`
  const address = text.replace(egg, '').replace(/[#&](?=\s|$)/, '')
  return `${named === '' && name.endsWith(']') ? `${name} @ ` : named}${address}`
}

const isProject = (folder: string): boolean =>
  ['pyproject.toml', 'setup.py'].some((name) => fileKind(join(folder, name)) === 'file')

function pathOf(written: string): string {
  if (written.startsWith('~/')) return join(homeFolder(), written.slice(2))
  if (!written.startsWith('file:')) return written.replaceAll('\\', '/')
  const path = written.replace(/^file:(?:\/\/)?|#.*$/g, '')
  return path.replaceAll(/(?:%[0-9a-f]{2})+/gi, (escapes) =>
    Buffer.from(escapes.replaceAll('%', ''), 'hex').toString(),
  )
}

function readLocal({ text, at }: Line, isLinks: boolean, reading: PipReading): LocalRequirement {
  const hashes = [...text.matchAll(/\s--hash[= ]sha256:(\w+)/g)].map(([, hash]) => hash)
  const [head = '', marker = ''] = text.replaceAll(/\s+--hash[= ]\S+/g, '').split(/\s*;\s*/)
  const [, written = '', extras = ''] = /^(.*?)(\[[^\]]*\])?$/.exec(unquoted(head)) ?? []
  const [root, ...others] = reading.folders
  const starts = isLinks ? [dirname(at.file), root] : [root, dirname(at.file), ...others]
  const found = starts
    .map((start) => resolve(start, pathOf(written)))
    .filter((each) => fileKind(each) !== undefined)
  const kindOf = (path: string): LocalKind | undefined => {
    if (fileKind(path) === 'file') return !isLinks && ARCHIVE.test(path) ? 'file' : undefined
    return isLinks ? 'links' : isProject(path) ? 'folder' : undefined
  }
  const path = found.find((each) => kindOf(each) !== undefined)
  const kind = path === undefined ? undefined : kindOf(path)
  if (found.length === 0) {
    const hint = /^file:\/\/\/|^[A-Za-z]:/.test(written)
      ? 'it is a path of the machine that ran pip freeze: write NAME==VERSION, as "pip list --format=freeze" does'
      : `${isAbsolute(written) ? 'correct the path' : 'put it beside this file'}, or remove this line`
    throw bad(at, `pip: ${written} does not exist`, hint)
  }
  if (path === undefined || kind === undefined) {
    const wanted = isLinks
      ? 'a folder'
      : 'a wheel, an archive, or a folder with pyproject.toml or setup.py'
    throw bad(at, `pip: ${written} is not ${wanted}`, 'correct the path, or remove this line')
  }
  const files = readLocalFiles(path, kind, { ...reading, at })
  if (hashes.length > 0 && !hashes.includes(files.sha256)) {
    const hint = 'restore its content, or remove the hash to take it as it is'
    throw bad(at, `pip: ${written} has changed since its hash was written`, hint)
  }
  const shown = relative(root, path)
  const withDot = /^\.\.(?:\/|$)/.test(shown) ? shown : `./${shown}`
  return { kind, path: shown === '' ? '.' : withDot, extras, marker, ...files }
}
