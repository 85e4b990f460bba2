// Filters on paths. Those that depend on the controller ask the template's context.
import path from 'node:path'
import { ClusterError } from '../../../shared/errors.ts'
import { str, typeError } from '../../../shared/value/python.ts'
import { type Value } from '../../../shared/value/value.ts'
import { tuple } from '../runtime/operators.ts'
import type { Call, Filters } from '../runtime/plugin.ts'
import { asText, textOr } from './arguments.ts'

/** Python's os.path.basename: nothing behind a last slash. */
function basename(text: string): string {
  return text.slice(text.lastIndexOf('/') + 1)
}

function dirname(text: string): string {
  const head = text.slice(0, text.lastIndexOf('/') + 1)
  return /^\/+$/.test(head) ? head : head.replace(/\/+$/, '')
}

function splitext(text: string): Value {
  const name = basename(text)
  const dot = name.lastIndexOf('.')
  const isExtension = dot > 0 && !/^\.*$/.test(name.slice(0, dot))
  if (!isExtension) return tuple([text, ''])
  const cut = text.length - name.length + dot
  return tuple([text.slice(0, cut), text.slice(cut)])
}

/** Python's os.path.join: an absolute part drops everything before it. */
function join(parts: string[]): string {
  let joined = ''
  for (const part of parts) {
    if (part.startsWith('/') || joined === '') joined = part
    else joined += joined.endsWith('/') ? part : `/${part}`
  }
  return joined
}

function normalize(text: string): string {
  const normal = path.posix.normalize(text)
  // POSIX gives exactly two leading slashes a meaning of their own.
  const extra = /^\/\/(?!\/)/.test(text) ? '/' : ''
  return extra + (normal.length > 1 ? normal.replace(/\/$/, '') : normal)
}

function commonPath(input: Value): string {
  if (!Array.isArray(input) || input.length === 0)
    throw typeError('commonpath needs a list of paths')
  const paths = input.map((each) => asText(each))
  const roots = new Set(paths.map((each) => (each.startsWith('/') ? '/' : '')))
  if (roots.size > 1) throw typeError('commonpath cannot mix absolute and relative paths')
  const parts = paths.map((each) => each.split('/').filter((step) => step !== '' && step !== '.'))
  const [first = []] = parts
  const length = first.findIndex((step, i) => parts.some((other) => other[i] !== step))
  return [...roots].join('') + first.slice(0, length < 0 ? first.length : length).join('/')
}

function splitWindows(text: string): { drive: string; folder: string; name: string } {
  const drive = /^(?:[A-Za-z]:|[\\/]{2}[^\\/]+[\\/][^\\/]+)/.exec(text)?.[0] ?? ''
  const cut = Math.max(drive.length, text.lastIndexOf('/') + 1, text.lastIndexOf('\\') + 1)
  return { drive, folder: text.slice(drive.length, cut), name: text.slice(cut) }
}

/** Has the controller complete a path. */
function onController(name: string, text: string, { engine }: Call): Value {
  const { pathFilter } = engine.context
  if (pathFilter !== undefined) return pathFilter(name, text)
  throw new ClusterError(
    'TEMPLATE_REFUSED',
    `the filter '${name}' would look at this machine's files`,
    {
      hint: 'use a path that is complete as it is written',
    },
  )
}

function relativePath(text: string, start: string, call: Call): string {
  // Between two relative paths the working folder cancels out.
  const isAlike = text.startsWith('/') === start.startsWith('/')
  const whole = (part: string): string =>
    isAlike || call.engine.context.pathFilter === undefined
      ? path.posix.resolve('/', part)
      : str(onController('abspath', part, call))
  return path.posix.relative(whole(start), whole(text)) || '.'
}

export const PATHS: Filters = {
  basename: { run: (input) => basename(asText(input)) },
  dirname: { run: (input) => dirname(asText(input)) },
  splitext: { run: (input) => splitext(asText(input)) },
  normpath: { run: (input) => normalize(asText(input)) },
  path_join: {
    run: (input) => join((Array.isArray(input) ? input : [input]).map((part) => asText(part))),
  },
  commonpath: { run: commonPath },
  relpath: {
    params: 'start',
    run: (input, [start], call) => relativePath(asText(input), textOr(start, '.'), call),
  },
  win_basename: { run: (input) => splitWindows(asText(input)).name },
  win_dirname: {
    run: (input) => {
      const { drive, folder } = splitWindows(asText(input))
      return drive + folder.replace(/(?<=[^\\/])[\\/]+$/, '')
    },
  },
  win_splitdrive: {
    run: (input) => {
      const { drive, folder, name } = splitWindows(asText(input))
      return tuple([drive, folder + name])
    },
  },
  realpath: { run: (input, _args, call) => onController('realpath', asText(input), call) },
  fileglob: { run: (input, _args, call) => onController('fileglob', asText(input), call) },
  expanduser: {
    run: (input, _args, call) =>
      asText(input).startsWith('~')
        ? onController('expanduser', asText(input), call)
        : asText(input),
  },
  expandvars: {
    run: (input, _args, call) =>
      asText(input).includes('$') ? onController('expandvars', asText(input), call) : asText(input),
  },
}
