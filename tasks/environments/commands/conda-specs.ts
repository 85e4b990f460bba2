// Conda's channels and package specifications, as users write them.
import { dirname, resolve } from 'node:path'
import { fileKind } from '../../../agent/src/cli/service-api.ts'
import { bad, type Line, type Reading, readEach } from './reading.ts'

export interface Channels {
  readonly channels: readonly string[]
  /** The last channel, if the file does not name it. A builder that cannot reach it does without. */
  readonly implied?: string
}

const DEFAULT_CHANNEL = 'conda-forge'
const NAMES_DEFAULT = /^defaults$|(?:^|\/)conda-forge\/?$/
const OF_ANACONDA =
  /^(?:https?:\/\/conda\.anaconda\.org\/)?(?:pkgs\/)?(?:anaconda|main|r|free|pro|msys2)(?:\/|$)|^https?:\/\/repo\.(?:anaconda\.com|continuum\.io)\//
const PLATFORM = /\/(?:noarch|(?:linux|osx|win)-\w+)$/

/** As conda adds its default channel to those of a file, unless the file says `nodefaults`. */
export function readChannels(lines: readonly Line[], reading: Reading): Channels {
  const named = lines.filter(({ text }) => text !== 'nodefaults')
  const channels = [...new Set(readEach(named, reading, (line) => [channelOf(line, reading)]))]
  const fallback =
    replaced('defaults', reading) ?? replaced(DEFAULT_CHANNEL, reading) ?? DEFAULT_CHANNEL
  if (channels.length === 0) return { channels: [fallback] }
  const hasDefault = [...named.map(({ text }) => text), ...channels].some(
    (each) => each === fallback || NAMES_DEFAULT.test(each),
  )
  if (hasDefault || named.length < lines.length) return { channels }
  reading.note(`${fallback} is added as the last channel; to do without it, list nodefaults`)
  return { channels: [...channels, fallback], implied: fallback }
}

function replaced(channel: string, { replacements }: Reading): string | undefined {
  const isPrefix = (start: string): boolean => /[:/]/.test(start) && channel.startsWith(start)
  return replacements.find(([start]) => start === channel || isPrefix(start))?.[1]
}

function channelOf({ text, at }: Line, reading: Reading): string {
  const replacement = replaced(text, reading)
  if (replacement !== undefined) return replacement
  const terms = "Anaconda's channels have terms of their own"
  if (text === 'defaults') {
    reading.note(
      `${DEFAULT_CHANNEL} is used for the channel defaults, as ${terms}; for another: --channel defaults=URL`,
    )
    return DEFAULT_CHANNEL
  }
  if (OF_ANACONDA.test(text)) {
    reading.note(
      `the channel ${text} is used, and ${terms}; to replace it: --channel ${text}=${DEFAULT_CHANNEL}`,
    )
  }
  if (!/^(?:file:|[/.~])/.test(text)) return text
  const folder = resolve(dirname(at.file), text.replace(/^file:(?:\/\/)?/, ''))
  if (fileKind(folder) === 'folder') return `file://${folder.replace(/^\/+/, '/')}`
  throw bad(at, `the channel ${text} is not on this machine`, 'replace it: --channel file:=URL')
}

/** Common misspellings, and their hints. The solver's own parser finds the rare ones. */
const MISSPELLINGS: readonly (readonly [RegExp, string])[] = [
  [/^[-.]|(?:^|@\s*)git\+/, 'it is a line for pip: move it into a list under "- pip:"'],
  [/;/, 'conda has no markers: remove the part from ";" on'],
  [/^(?!\w[\w.-]*(?:[\s=<>!~([]|$))/, 'write one package on each line, as NAME or NAME=VERSION'],
  [
    /=[<>^~]|===|[=<>]$/,
    'write NAME=1.2, NAME==1.2.3, or a range such as NAME>=1.2,<2 (with ">=", not "=>")',
  ],
  [/[<>]=?[\d.]+\s*[<>]/, 'put a comma between the bounds: NAME>=1.2,<2'],
]

export function readSpec({ text, at }: Line, reading: Reading): string {
  const [, source, written = text] = /^(.*?)::(.*)$/.exec(text) ?? []
  const spec = written.replace(/^([\w.-]+)\s*\[[\w\s,.-]*\]/, '$1')
  if (spec !== written) {
    reading.note(`${written} is read as ${spec}: conda has no extras, so list those packages too`)
  }
  // Brackets hold conda's own KEY=VALUE syntax, and an address names a package's file.
  const plain = /^(?:https?|file):\/\//.test(spec) ? 'a' : spec.replace(/\[.*=.*\]$/, '')
  const [, hint] = MISSPELLINGS.find(([pattern]) => pattern.test(plain)) ?? []
  if (hint !== undefined) throw bad(at, `"${text}" is not a valid conda package`, hint)
  if (source === undefined) return spec
  const [platform = ''] = PLATFORM.exec(source) ?? []
  return `${channelOf({ text: source.replace(PLATFORM, ''), at }, reading)}${platform}::${spec}`
}
