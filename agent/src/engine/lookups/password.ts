// The `password` lookup: a random password, stored in a file on the controller for later runs.
import { dirname, isAbsolute, resolve } from 'node:path'
import { ClusterError } from '../../shared/errors.ts'
import { makeFolders, readTextIfThere, writeAtomic } from '../../shared/sys/files.ts'
import { str } from '../../shared/value/python.ts'
import { Unknown, type Value } from '../../shared/value/value.ts'
import { asText } from '../template/filters/arguments.ts'
import { hashPassword, newSaltFor } from '../template/filters/password.ts'
import { namedIn, termWords, unnamedIn } from '../template/lookups/terms.ts'
import type { Options } from '../template/runtime/options.ts'
import type { LookupCall } from './lookup.ts'

const NO_FILE = '/dev/null'
const LENGTH = 20
const LENGTH_MAX = 10_000

const LOWERCASE = 'abcdefghijklmnopqrstuvwxyz'
const LETTERS = LOWERCASE + LOWERCASE.toUpperCase()
const DIGITS = '0123456789'
const PUNCTUATION = '!"#$%&\'()*+,-./:;<=>?@[\\]^_`{|}~'
const WHITESPACE = ' \t\n\r\v\f'

/** Names of sets of characters, as Python's module string has them. */
const SETS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    ascii_lowercase: LOWERCASE,
    ascii_uppercase: LOWERCASE.toUpperCase(),
    ascii_letters: LETTERS,
    digits: DIGITS,
    hexdigits: `${DIGITS}abcdefABCDEF`,
    octdigits: '01234567',
    punctuation: PUNCTUATION,
    whitespace: WHITESPACE,
    printable: DIGITS + LETTERS + PUNCTUATION + WHITESPACE,
  }),
)

export const PASSWORD_OPTIONS = ['length', 'chars', 'encrypt', 'ident', 'seed']

const DEFAULT_CHARACTERS = ['ascii_letters', 'digits', '.,:-_']

interface Request {
  readonly path: string
  readonly options: Options
}

/** `path length=12 chars=digits`. The path may have spaces, and `=` in its first word. */
function readTerm(term: Value, call: LookupCall): Request {
  const [, path = '', rest = ''] = /^(.*?)(?: +(\w+=.*))?$/s.exec(asText(term, 'the path')) ?? []
  const words = termWords(rest)
  const stray = unnamedIn(words)
  if (stray !== '') {
    throw new ClusterError('TEMPLATE_REFUSED', `the lookup password cannot read '${stray}'`, {
      hint: 'write the path first, then name=value; quote a value that has spaces',
    })
  }
  const options = call.options.with(namedIn(words))
  options.refuseGiven(['seed'], "Python's random generator cannot be reproduced")
  return { path: isAbsolute(path) ? path : resolve(call.folder, path), options }
}

function characters(given: Value | undefined): string[] {
  const parts =
    given === undefined
      ? DEFAULT_CHARACTERS
      : Array.isArray(given)
        ? given.map((part) => str(part))
        : // A comma that is meant stands doubled.
          str(given).replaceAll(',,', '\0').split(/ *, */)
  const text = parts.map((part) => SETS.get(part) ?? part.replaceAll('\0', ',')).join('')
  return [...new Set(text.replaceAll(/['"]/g, ''))]
}

interface Stored {
  readonly secret: string
  readonly salt: string | undefined
  readonly ident: string | undefined
}

/** A file has the password, then `salt=` and `ident=` where it was hashed before. */
function readStored(text: string): Stored {
  const [, secret = '', salt, ident] =
    /^(.*?)(?: salt=(\S+))?(?: ident=(\S+))?$/s.exec(text.trimEnd()) ?? []
  return { secret, salt, ident }
}

function randomSecret(call: LookupCall, options: Options): string {
  const length = options.integer('length') ?? LENGTH
  if (length < 1 || length > LENGTH_MAX) throw options.refusal('length', `use 1 to ${LENGTH_MAX}`)
  const from = characters(options.value('chars'))
  if (from.length === 0) throw options.refusal('chars', 'it selects no characters')
  return Array.from({ length }, () => from[Math.floor(call.random() * from.length)]).join('')
}

/** The version of bcrypt; undefined for other hashes. A stored one keeps the hash stable. */
function identOf(options: Options, stored: Stored | undefined): string | undefined {
  if (!['bcrypt', 'blowfish'].includes(options.text('encrypt') ?? '')) {
    options.refuseGiven(['ident'], 'ident needs encrypt=bcrypt')
    return undefined
  }
  const ident = options.choice('ident', ['2a', '2b', '2y']) ?? stored?.ident ?? '2b'
  if (ident === (stored?.ident ?? ident)) return ident
  throw options.refusal('ident', `the password is stored with ident=${stored?.ident}`)
}

export function password(call: LookupCall): Value {
  return call.terms.map((term) => {
    const request = readTerm(term, call)
    const { path } = request
    const text = path === NO_FILE ? undefined : readTextIfThere(path)
    if (text === undefined && call.isCheck && path !== NO_FILE) {
      call.sources.planned?.plan(path, undefined)
      return new Unknown('the password is not made yet', `lookup password ${path}`)
    }
    const stored =
      text === undefined ? undefined : readStored(call.sources.keyring.openText(text, call.at))
    return storeAndHash(call, request, stored)
  })
}

function storeAndHash(
  call: LookupCall,
  { path, options }: Request,
  stored: Stored | undefined,
): string {
  const secret = stored?.secret ?? randomSecret(call, options)
  const type = options.text('encrypt') ?? ''
  const ident = identOf(options, stored)
  const salt = stored?.salt ?? (type === '' ? undefined : newSaltFor(type, call.random))
  const isNew = stored === undefined || salt !== stored.salt
  if (isNew && path !== NO_FILE && !call.isCheck) {
    makeFolders(dirname(path))
    const fields = [salt && ` salt=${salt}`, ident && ` ident=${ident}`].join('')
    writeAtomic(path, Buffer.from(`${secret}${fields}\n`, 'utf8'), 0o600)
  }
  return type === '' ? secret : hashPassword(secret, type, { salt, ident }, call.random)
}
