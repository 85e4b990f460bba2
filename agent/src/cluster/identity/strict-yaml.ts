// Strict reader for small YAML files with fixed keys. An error has a location and a hint, and does
// not quote the value, which may be a secret.
import { ClusterError, type ErrorCode, isPosition, type Position } from '../../shared/errors.ts'
import { readShortText } from '../../shared/sys/files.ts'
import { nearest } from '../../shared/value/did-you-mean.ts'
import type { MappingEntry, YamlNode } from '../../shared/yaml/node.ts'
import { parseYaml } from '../../shared/yaml/parse.ts'
import { suite } from '../protocol/crypto/suite.ts'
import { isRefused } from '../protocol/encoding/decode-error.ts'
import { keyOf, parseNodeId } from '../protocol/encoding/node-id.ts'
import {
  CERTIFICATE_MAX_BYTES,
  decodeStatement,
  type Statement,
  type StatementKind,
} from '../protocol/statement.ts'

export interface FileKind {
  readonly code: ErrorCode
  /** The file's name in error messages, such as `seed`. */
  readonly what: string
  /** How to fix a broken file. */
  readonly hint: string
  readonly names: readonly string[]
}

/** Reads a value, or throws the result of `fail`, which adds the location. */
export type FieldReader<T> = (node: YamlNode, fail: Fail) => T
export type Fail = (message: string, hint?: string, at?: Position) => ClusterError

/** 64 rotations of 640 bytes in base64 are 55 KB, and nothing else is long. */
const MAX_FILE_BYTES = 96 * 1024

export class Fields {
  readonly #kind: FileKind
  readonly #entries = new Map<string, MappingEntry>()
  readonly #top: Position

  constructor(node: YamlNode, kind: FileKind) {
    this.#kind = kind
    this.#top = node.at
    if (node.kind !== 'mapping') throw this.fail('', `a ${kind.what} must be a mapping`)
    for (const entry of node.entries) this.#take(entry)
  }

  /** Reads a required field. */
  get<T>(name: string, read: FieldReader<T>): T {
    const value = this.maybe(name, read)
    if (value !== undefined) return value
    throw new ClusterError(this.#kind.code, `the ${this.#kind.what} has no ${name}`, {
      where: this.#top,
      hint: this.#kind.hint,
    })
  }

  maybe<T>(name: string, read: FieldReader<T>): T | undefined {
    const entry = this.#entries.get(name)
    if (entry === undefined) return undefined
    return read(entry.value, (message, hint, at) =>
      this.fail(name, `${name} ${message}`, { hint, at: at ?? entry.value.at }),
    )
  }

  /** Creates an error located at a field's value, for checks that span several fields. */
  fail(
    name: string,
    message: string,
    { hint, at }: { hint?: string | undefined; at?: Position } = {},
  ): ClusterError {
    const where = at ?? this.#entries.get(name)?.value.at ?? this.#top
    return new ClusterError(this.#kind.code, message, { where, hint: hint ?? this.#kind.hint })
  }

  #take(entry: MappingEntry): void {
    const { text, at } = entry.key
    if (!this.#kind.names.includes(text)) {
      const close = nearest(text, this.#kind.names)
      const names = this.#kind.names.join(', ')
      throw this.fail('', `a ${this.#kind.what} has no ${text}`, {
        at,
        hint: close === undefined ? `it has ${names}` : `did you mean ${close}?`,
      })
    }
    this.#entries.set(text, entry)
  }
}

/** Parses the text of a file. Only version 1 is supported. */
export function parseFields(text: string, file: string, kind: FileKind): Fields {
  const top = { file, line: 1, column: 1 }
  const fail = (message: string, where: Position, hint = kind.hint) =>
    new ClusterError(kind.code, message, { where, hint })
  if (text.length > MAX_FILE_BYTES) {
    throw fail(`a ${kind.what} has at most ${MAX_FILE_BYTES} characters`, top)
  }
  let roots: YamlNode[]
  try {
    roots = parseYaml(text, file)
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error
    const { where, message, hint } = error
    throw fail(message, where !== undefined && isPosition(where) ? where : top, hint)
  }
  const [root, second] = roots
  if (root === undefined) throw fail(`the ${kind.what} is empty`, top)
  if (second !== undefined) throw fail('there is a second document', second.at)
  const fields = new Fields(root, { ...kind, names: ['version', ...kind.names] })
  const version = fields.get('version', wholeNumber(0, 0xffff))
  if (version === 1) return fields
  throw fields.fail('version', `a ${kind.what} of version ${version} is not read here`, {
    hint: 'install a newer cluster-os, or create it again with this one',
  })
}

/** Reads and parses a file, which must be a regular file within the size limit. */
export function fieldsOf(file: string, kind: FileKind): Fields {
  const text = readShortText(file, MAX_FILE_BYTES)
  if (text !== undefined) return parseFields(text, file, kind)
  throw new ClusterError(
    kind.code,
    `${file} is not a ${kind.what}: it is not a regular file, or too long`,
    {
      hint: kind.hint,
    },
  )
}

/** A scalar's literal text, even if YAML would read it as a number or boolean. */
export const plainText: FieldReader<string> = (node, fail) => {
  if (node.kind !== 'scalar' || node.tag !== undefined)
    throw fail('must be a string', undefined, node.at)
  if (node.text === '') throw fail('is empty', undefined, node.at)
  return node.text
}

export function wholeNumber(least: number, most: number): FieldReader<number> {
  return (node, fail) => {
    const value = node.kind === 'scalar' && node.style === 'plain' ? node.text : ''
    const number = /^(?:0|[1-9][0-9]{0,14})$/.test(value) ? Number(value) : Number.NaN
    if (number >= least && number <= most) return number
    throw fail(`must be a number from ${least} to ${most}`, undefined, node.at)
  }
}

/** Accepts canonical base64 only. */
export function base64(most: number): FieldReader<Uint8Array> {
  return (node, fail) => {
    const text = plainText(node, fail)
    const bytes = new Uint8Array(Buffer.from(text, 'base64'))
    if (Buffer.from(bytes).toString('base64') !== text) throw fail('is not in base64')
    if (bytes.length > most) throw fail(`has more than ${most} bytes`)
    return bytes
  }
}

export function base64Text(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('base64')
}

export function bytesOf(length: number): FieldReader<Uint8Array> {
  return (node, fail) => {
    const bytes = base64(4096)(node, fail)
    if (bytes.length === length) return bytes
    throw fail(`has ${bytes.length} bytes and not ${length}`)
  }
}

/** `ed25519:` and 64 digits. */
export const keyText: FieldReader<Uint8Array> = (node, fail) => {
  const id = parseNodeId(plainText(node, fail))
  if (id !== undefined) return keyOf(id)
  throw fail('is not a key: ed25519: and 64 lowercase hexadecimal digits')
}

export function statementOf<K extends StatementKind>(
  kind: K,
): FieldReader<Extract<Statement, { kind: K }>> {
  return (node, fail) => {
    const statement = decodeStatement(base64(CERTIFICATE_MAX_BYTES)(node, fail), suite)
    if (isRefused(statement)) throw fail(`is not a statement: ${statement.refused}`)
    if (statement.kind !== kind) throw fail(`is a ${statement.kind}, not of kind ${kind}`)
    return statement as Extract<Statement, { kind: K }>
  }
}

export function listOf<T>(most: number, item: FieldReader<T>): FieldReader<readonly T[]> {
  return (node, fail) => {
    if (node.kind === 'scalar' && node.value === null)
      node = { ...node, kind: 'sequence', items: [] }
    if (node.kind !== 'sequence') throw fail('must be a list', undefined, node.at)
    if (node.items.length > most) throw fail(`has more than ${most} items`)
    return node.items.map((each) =>
      item(each, (message, hint, at) => fail(message, hint, at ?? each.at)),
    )
  }
}
