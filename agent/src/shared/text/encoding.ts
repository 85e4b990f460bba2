// Decodes the files that users write. UTF-8 and UTF-16 are understood. A byte that is neither is
// preserved as the lone surrogate U+DC00 + byte, as in Python's surrogateescape (PEP 383): a
// template or password gets it back from `encodeText`, and a parser refuses it with
// `refuseRawBytes`.
import { isUtf8 } from 'node:buffer'
import { ClusterError, type ErrorCode, type Position } from '../errors.ts'

const RAW_BYTE = /[\udc80-\udcff]/u
const RAW_BYTES = /[\udc80-\udcff]/gu
const SURROGATE_BASE = 0xdc00

/** A run of bytes that may be one UTF-8 character, or a single high byte; matched as Latin-1. */
const HIGH_BYTES =
  /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|[\x80-\xff]/g

/** So many bytes at the start decide whether a file without a BOM is UTF-16. */
const SNIFFED_BYTES = 64

/** The text of a file without its BOM. Throws ENCODING for UTF-32. */
export function decodeText(bytes: Buffer, file: string): string {
  return decodeWithBom(bytes, file).replace(/^\ufeff/, '')
}

/** As `decodeText`, but a UTF-8 BOM stays: Ansible copies it from a template to the host. */
export function decodeWithBom(bytes: Buffer, file: string): string {
  const start = bytes.toString('hex', 0, 4)
  if (start === 'fffe0000' || start === '0000feff') {
    throw new ClusterError('ENCODING', `${file} is encoded as UTF-32`, { hint: 'save it as UTF-8' })
  }
  const order = utf16Order(bytes)
  if (order === undefined) return decodeUtf8(bytes)
  const units = order === 'le' ? bytes : Buffer.from(bytes).swap16()
  return units.toString('utf16le').replace(/^\ufeff/, '')
}

/** UTF-8 in which invalid bytes are preserved. */
export function decodeUtf8(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString('utf8')
  return bytes.toString('latin1').replace(HIGH_BYTES, (run) => {
    const part = Buffer.from(run, 'latin1')
    if (isUtf8(part)) return part.toString('utf8')
    return String.fromCharCode(...Array.from(part, (byte) => SURROGATE_BASE + byte))
  })
}

function utf16Order(bytes: Buffer): 'le' | 'be' | undefined {
  if (bytes.length < 2 || bytes.length % 2 !== 0) return undefined
  const bom = bytes.toString('hex', 0, 2)
  if (bom === 'fffe') return 'le'
  if (bom === 'feff') return 'be'
  const start = bytes.toString('latin1', 0, SNIFFED_BYTES)
  // oxlint-disable-next-line no-control-regex -- every second byte of ASCII in UTF-16 is NUL
  if (/^(?:[^\0]\0){2,}$/.test(start)) return 'le'
  // oxlint-disable-next-line no-control-regex -- as above
  return /^(?:\0[^\0]){2,}$/.test(start) ? 'be' : undefined
}

/** Encodes as UTF-8, and restores the invalid bytes that decoding preserved. */
export function encodeText(text: string): Buffer {
  if (!hasRawBytes(text)) return Buffer.from(text, 'utf8')
  const parts = text.split(/([\udc80-\udcff])/u)
  return Buffer.concat(
    parts.map((part, index) =>
      index % 2 === 0 ? Buffer.from(part, 'utf8') : Buffer.of(part.charCodeAt(0) - SURROGATE_BASE),
    ),
  )
}

export function hasRawBytes(text: string): boolean {
  return !text.isWellFormed() && RAW_BYTE.test(text)
}

/** The text with U+FFFD for each invalid byte; offsets stay the same. */
export function maskRawBytes(text: string): string {
  return hasRawBytes(text) ? text.replace(RAW_BYTES, '\ufffd') : text
}

/** Throws at the first invalid byte. `at` gives the location of an offset in the text. */
export function refuseRawBytes(
  text: string,
  at: (offset: number) => Position | undefined,
  code: ErrorCode = 'ENCODING',
): void {
  if (!hasRawBytes(text)) return
  const offset = text.search(RAW_BYTE)
  const byte = (text.charCodeAt(offset) - SURROGATE_BASE).toString(16).toUpperCase()
  throw new ClusterError(code, `the byte 0x${byte} is not valid UTF-8`, {
    where: at(offset),
    hint: 'the encoding is probably Windows-1252 or Latin-1: save the file as UTF-8',
  })
}

/** The lines of a text with Unix, Windows or classic Mac line ends. */
export function textLines(text: string): string[] {
  return text.split(/\r\n|\r|\n/)
}
