// Prepares the typed words for cac, which would turn every value that looks like a number into one.
import { ClusterError } from '../../shared/errors.ts'
import { nearest } from '../../shared/value/did-you-mean.ts'
import { respelt } from './ansible-flags.ts'

interface Parser {
  readonly commands: readonly { name: string; options: readonly { rawName: string }[] }[]
}

/** Put before a value so that cac takes it neither for a number nor for a flag. */
export const GUARD = '\u0000'

/** `-f5` becomes `-f 5`, `-vvv` three flags, and values are guarded from becoming numbers. */
export function normalise(argv: readonly string[], cli: Parser): string[] {
  const valued = new Set<string>()
  for (const { options } of commandsMeant(argv[0], cli)) {
    for (const { rawName } of options) {
      if (!rawName.includes('<')) continue
      for (const name of rawName.replace(/<.*/, '').split(',')) valued.add(name.trim())
    }
  }
  const known = flagsKnown(argv[0], cli)
  const words: string[] = []
  for (let index = 0; index < argv.length; index += 1) {
    const word = respelt(argv[index] as string, known)
    if (word === undefined) continue
    if (word === '--') return [...words, ...argv.slice(index).map(guard)]
    const long = /^(--[^=]+)=([\s\S]*)$/.exec(word)
    const short = /^(-[A-Za-z])([\s\S]+)$/.exec(word)
    if (long !== null && valued.has(long[1] as string)) {
      words.push(long[1] as string, guard(long[2] as string))
    } else if (valued.has(word)) {
      const value = argv[(index += 1)]
      if (value === undefined) {
        throw new ClusterError('USAGE', `${word} needs a value`, { hint: 'see: cluster-os --help' })
      }
      words.push(word, guard(value))
    } else if (short !== null && valued.has(short[1] as string)) {
      words.push(short[1] as string, guard(short[2] as string))
    } else if (short !== null && !word.startsWith('--')) {
      for (const letter of word.slice(1)) words.push(`-${letter}`)
    } else if (word.startsWith('--') && !known.has(word)) {
      throw unknownFlag(word, known)
    } else if (/^--(?!no-)/.test(word)) {
      // cac knows a switch by its camel-case name only; `--syntax-check site.yml` would lose the file.
      words.push(word.replaceAll(/(?<=\w)-(\w)/g, (_, letter: string) => letter.toUpperCase()))
    } else {
      words.push(/^-(?!\d)/.test(word) || words.length === 0 ? word : guard(word))
    }
  }
  return words
}

/** The command of this name, or all when there is none. */
function commandsMeant(command: string | undefined, cli: Parser): Parser['commands'] {
  const named = cli.commands.filter(({ name }) => name === command)
  return named.length > 0 ? named : cli.commands
}

/** Flags of the command, or of all when it is not known. */
function flagsKnown(command: string | undefined, cli: Parser): ReadonlySet<string> {
  const names = new Set(['--help', '--version'])
  for (const { options } of commandsMeant(command, cli)) {
    for (const { rawName } of options) {
      for (const [flag] of rawName.matchAll(/(?<![\w-])-[A-Za-z]\b|--[a-z][a-z0-9-]*/g))
        names.add(flag)
    }
  }
  return names
}

function unknownFlag(word: string, known: ReadonlySet<string>): ClusterError {
  const bare = word.replace(/=.*/s, '')
  const close = nearest(bare, known)
  return new ClusterError('USAGE', `there is no flag ${bare}`, {
    hint: close === undefined ? 'see: cluster-os COMMAND --help' : `did you mean ${close}?`,
  })
}

function guard(value: string): string {
  return `${GUARD}${value}`
}

export function unguarded(value: unknown): unknown {
  if (typeof value === 'string') return value.replace(GUARD, '')
  if (Array.isArray(value)) return value.map(unguarded)
  if (typeof value !== 'object' || value === null) return value
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, unguarded(item)]))
}
