// Encodings that a playbook names, by Python's names: `output_encoding`, `b64encode(encoding=...)`
// and the `encoding` of lookups.
import { decode, encode, encodingExists } from 'iconv-lite'
import { ClusterError } from '../errors.ts'
import { decodeUtf8, encodeText } from './encoding.ts'

interface Codec {
  encode(text: string): Buffer
  decode(bytes: Buffer): string
}

const withoutBom = (text: string): string => text.replace(/^\ufeff/, '')

/** They keep the bytes that are not UTF-8: encoding.ts. */
const UTF8: ReadonlyMap<string, Codec> = new Map(
  Object.entries<Codec>({
    utf8: { encode: encodeText, decode: decodeUtf8 },
    utf8sig: {
      encode: (text) => encodeText(`\ufeff${withoutBom(text)}`),
      decode: (bytes) => withoutBom(decodeUtf8(bytes)),
    },
  }),
)

const RAW_BYTES = /([\udc80-\udcff]+)/u

function codecOf(written: string): Codec {
  const name = written.toLowerCase().replaceAll(/[-_ ]/g, '')
  const utf8 = UTF8.get(name)
  if (utf8 !== undefined) return utf8
  if (!encodingExists(name) || /^(?:hex|base64.*)$/.test(name)) {
    throw new ClusterError('TEMPLATE_TYPE', `the encoding '${written}' is not supported`, {
      hint: "use one of Python's names, such as utf-16, latin-1, cp1252 or shift_jis",
    })
  }
  // As in a browser, iconv-lite takes these names for Windows-1252.
  const isAscii = /^(?:us)?ascii$/.test(name)
  const page = isAscii || /^(?:latin1?|l1|iso88591)$/.test(name) ? 'binary' : name
  const refuse = (character: string): never => {
    throw new ClusterError('TEMPLATE_TYPE', `the encoding '${written}' has no '${character}'`)
  }
  const narrowed = (text: string, other: (character: string) => string): string =>
    isAscii ? text.replaceAll(/\P{ASCII}/gu, other) : text
  const bytesOf = (text: string): Buffer =>
    encode(narrowed(text, refuse), page, { invalidCharHandler: refuse }) ?? Buffer.alloc(0)
  // Only these two read and write a byte order mark.
  const hasBom = /^utf(?:16|32)$/.test(name)
  return {
    encode: (text) =>
      name.startsWith('utf')
        ? bytesOf(hasBom ? withoutBom(text) : text)
        : Buffer.concat(
            text.split(RAW_BYTES).map((part, at) => (at % 2 ? encodeText : bytesOf)(part)),
          ),
    decode: (bytes) => narrowed(decode(bytes, page, { stripBOM: hasBom }), () => '\ufffd'),
  }
}

/** Throws TEMPLATE_TYPE for an unknown encoding, and for a character that it lacks. */
export function encodeAs(text: string, encoding: string): Buffer {
  return codecOf(encoding).encode(text)
}

export function decodeAs(bytes: Buffer, encoding: string): string {
  return codecOf(encoding).decode(bytes)
}
