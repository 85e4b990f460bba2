// Encodings that a playbook names, by Python's names: `output_encoding`, `b64encode(encoding=...)`
// and the `encoding` of lookups. Single-byte tables come from the runtime's TextDecoder.
import { TextDecoder } from 'node:util'
import { ClusterError } from '../errors.ts'
import { decodeUtf8, encodeText } from './encoding.ts'

interface Codec {
  encode(text: string): Buffer
  decode(bytes: Buffer): string
}

const littleEndian = (text: string): Buffer => Buffer.from(text, 'utf16le')
const even = (bytes: Buffer): Buffer => Buffer.from(bytes.subarray(0, bytes.length & ~1))
const fromBigEndian = (bytes: Buffer): string => even(bytes).swap16().toString('utf16le')
const withoutBom = (text: string): string => text.replace(/^\ufeff/, '')

const UNICODE: ReadonlyMap<string, Codec> = new Map(
  Object.entries<Codec>({
    utf8: { encode: encodeText, decode: decodeUtf8 },
    utf8sig: {
      encode: (text) => encodeText(`\ufeff${withoutBom(text)}`),
      decode: (bytes) => withoutBom(decodeUtf8(bytes)),
    },
    utf16le: { encode: littleEndian, decode: (bytes) => bytes.toString('utf16le') },
    utf16be: { encode: (text) => littleEndian(text).swap16(), decode: fromBigEndian },
    utf16: {
      encode: (text) => littleEndian(`\ufeff${withoutBom(text)}`),
      decode: (bytes) =>
        withoutBom(bytes[0] === 0xfe ? fromBigEndian(bytes) : bytes.toString('utf16le')),
    },
  }),
)

const ALL_BYTES = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte))

/** The character of each byte; undefined for a name that is no single-byte encoding. */
function tableOf(name: string): string | undefined {
  // To TextDecoder these names mean Windows-1252.
  if (/^(?:latin1?|l1|iso88591)$/.test(name)) return ALL_BYTES.toString('latin1')
  if (/^(?:us)?ascii$/.test(name)) return ALL_BYTES.toString('latin1', 0, 128)
  const label = name
    .replace(/^(?:cp|windows)(125\d)$/, 'windows-$1')
    .replace(/^iso8859(\d+)$/, 'iso-8859-$1')
    .replace(/^koi8(\w)$/, 'koi8-$1')
  try {
    const table = new TextDecoder(label).decode(ALL_BYTES)
    return table.length === ALL_BYTES.length ? table : undefined
  } catch {
    return undefined
  }
}

function codecOf(written: string): Codec {
  const name = written.toLowerCase().replaceAll(/[-_ ]/g, '')
  const unicode = UNICODE.get(name)
  if (unicode !== undefined) return unicode
  const table = tableOf(name)
  if (table === undefined) {
    throw new ClusterError('TEMPLATE_TYPE', `the encoding '${written}' is not supported`, {
      hint: 'there are utf-8, utf-16, ascii, latin-1, iso-8859-N, cp125N and koi8-r',
    })
  }
  const byteOf = (character: string): number => {
    const kept = /[\udc80-\udcff]/u.test(character) ? encodeText(character)[0] : undefined
    const byte = kept ?? table.indexOf(character)
    if (byte >= 0) return byte
    throw new ClusterError('TEMPLATE_TYPE', `the encoding '${written}' has no '${character}'`)
  }
  return {
    encode: (text) => Buffer.from(Array.from(text, byteOf)),
    decode: (bytes) => Array.from(bytes, (byte) => table[byte] ?? '\ufffd').join(''),
  }
}

/** Throws TEMPLATE_TYPE for an unknown encoding, and for a character that it lacks. */
export function encodeAs(text: string, encoding: string): Buffer {
  return codecOf(encoding).encode(text)
}

export function decodeAs(bytes: Buffer, encoding: string): string {
  return codecOf(encoding).decode(bytes)
}
