// Filters that hash and encode text.

import { createHash, type Hash } from 'node:crypto'
import { decodeAs, encodeAs } from '../../../shared/text/codecs.ts'
import { encodeText } from '../../../shared/text/encoding.ts'
import { asDict, str, typeError } from '../../../shared/value/python.ts'
import type { Value } from '../../../shared/value/value.ts'
import type { Filters } from '../runtime/plugin.ts'
import { asList, asText, boolOr, textOr } from './arguments.ts'

/** OpenSSL's name of each hash of Python's hashlib. */
const HASHES: ReadonlyMap<string, string> = new Map([
  ...['md5', 'sha1', 'sha224', 'sha256', 'sha384', 'sha512'].map((name) => [name, name] as const),
  ...[224, 256, 384, 512].map((bits) => [`sha3_${bits}`, `sha3-${bits}`] as const),
  ['blake2b', 'blake2b512'],
  ['blake2s', 'blake2s256'],
])

function hash(input: Value, name: string): string {
  const algorithm = HASHES.get(name.toLowerCase())
  if (algorithm === undefined) throw typeError(`no hash is named '${name}'`)
  const digest: Hash = createHash(algorithm)
  return digest.update(encodeText(str(input))).digest('hex')
}

/** Ansible's own namespace for to_uuid. */
const UUID_NAMESPACE = '361e6d51-faec-444a-9079-341386da8e2e'

function uuid(text: string, namespace: string): string {
  const space = Buffer.from(namespace.replaceAll(/[-{}]/g, ''), 'hex')
  if (space.length !== 16) throw typeError(`'${namespace}' is not a UUID`)
  const bytes = createHash('sha1').update(space).update(text, 'utf8').digest().subarray(0, 16)
  bytes[6] = ((bytes[6] ?? 0) & 0x0f) | 0x50
  bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80
  return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}

/** Percent-encodes as Python's urllib does; `/` stays unless it is part of a query. */
function percent(text: string, keep: string): string {
  return encodeURIComponent(text).replace(/[!'()*]|%2F/g, (mark) => {
    if (mark === '%2F') return keep.includes('/') ? '/' : mark
    return `%${mark.charCodeAt(0).toString(16).toUpperCase()}`
  })
}

/** A `%` that starts no escape stays as it is. */
function unquote(text: string): string {
  return text.replaceAll(/(?:%[\da-f]{2})+/gi, (run) =>
    Buffer.from(run.replaceAll('%', ''), 'hex').toString('utf8'),
  )
}

function urlencode(input: Value): string {
  const dict = asDict(input)
  const plus = (text: string): string => percent(text, '').replaceAll('%20', '+')
  const line = (key: Value, item: Value): string => `${plus(str(key))}=${plus(str(item))}`
  if (dict !== undefined) return [...dict].map(([key, item]) => line(key, item)).join('&')
  if (!Array.isArray(input)) return percent(str(input), '/')
  return input
    .map((pair) => {
      const [key = null, item, ...more] = asList(pair, 'each item')
      if (item === undefined || more.length > 0) throw typeError('urlencode needs pairs')
      return line(key, item)
    })
    .join('&')
}

const URL_PARTS = /^(?:([a-zA-Z][\w+.-]*):)?(?:\/\/([^/?#]*))?([^?#]*)(?:\?([^#]*))?(?:#(.*))?$/s

export function urlsplit(text: string, wanted: string): Value {
  const [, scheme = '', netloc = '', path = '', query = '', fragment = ''] =
    URL_PARTS.exec(text) ?? []
  const [, user, password, host = '', port = ''] =
    /^(?:([^:]*)(?::(.*))?@)?(\[[^\]]*\]|[^:@]*)(?::([^@]*))?$/s.exec(netloc) ?? []
  const isPortAsked = wanted === '' || wanted === 'port'
  if (isPortAsked && !(/^\d*$/.test(port) && Number(port) <= 65_535)) {
    throw typeError(`'${port}' is not a port number`)
  }
  const parts = new Map<Value, Value>([
    ['fragment', fragment],
    ['hostname', host === '' ? null : host.replace(/^\[|\]$/g, '').toLowerCase()],
    ['netloc', netloc],
    ['password', password ?? null],
    ['path', path],
    ['port', port === '' ? null : Number(port)],
    ['query', query],
    ['scheme', scheme.toLowerCase()],
    ['username', user ?? null],
  ])
  if (wanted === '') return parts
  const part = parts.get(wanted)
  if (part === undefined) throw typeError(`urlsplit: unknown URL component: ${wanted}`)
  return part
}

export const ENCODINGS: Filters = {
  hash: { params: 'hashtype', run: (input, [name]) => hash(input, textOr(name, 'sha1')) },
  checksum: { run: (input) => hash(input, 'sha1') },
  sha1: { run: (input) => hash(input, 'sha1') },
  md5: { run: (input) => hash(input, 'md5') },
  b64encode: {
    params: 'encoding urlsafe',
    run: (input, [name, urlsafe]) => {
      const text = encodeAs(str(input), textOr(name, 'utf-8')).toString('base64')
      return boolOr(urlsafe, false) ? text.replaceAll('+', '-').replaceAll('/', '_') : text
    },
  },
  b64decode: {
    params: 'encoding urlsafe',
    run: (input, [name, urlsafe]) => {
      const given = asText(input, 'what b64decode reads')
      const text = boolOr(urlsafe, false) ? given.replaceAll('-', '+').replaceAll('_', '/') : given
      const isCut = text.replaceAll(/[\s=]/g, '').length % 4 === 1
      if (isCut || !/^[A-Za-z0-9+/\s]*={0,2}\s*$/.test(text))
        throw typeError('the text is not valid base64')
      return decodeAs(Buffer.from(text, 'base64'), textOr(name, 'utf-8'))
    },
  },
  to_uuid: {
    params: 'namespace',
    run: (input, [namespace]) => uuid(str(input), textOr(namespace, UUID_NAMESPACE)),
  },
  urlencode: { run: urlencode },
  urlsplit: {
    params: 'query alias',
    run: (input, [wanted]) => urlsplit(asText(input), textOr(wanted, '')),
  },
  urldecode: { run: (input) => unquote(asText(input).replaceAll('+', ' ')) },
}
