// Reads a class list that is not Unicode, in the code page of the spreadsheet that saved it.
import { detectAll } from 'jschardet'
import { ClusterError } from '../../shared/errors.ts'
import { decodeAs } from '../../shared/text/codecs.ts'
import { encodeText, hasRawBytes } from '../../shared/text/encoding.ts'

const USUAL = 'Windows-1252'
/** Those that Excel and Numbers write. */
const CODE_PAGES = [
  ...Array.from({ length: 8 }, (_, at) => `Windows-${1250 + at}`),
  ...'cp850 MacRoman cp874 cp932 cp949 GB18030 Big5'.split(' '),
]
/** A few names say little, and many fit several code pages about equally well. */
const TIE = 1.5
/** Inside a word, no name has a sign, a change of script, or an accented capital after a small letter. */
const NOT_IN_NAME =
  /\p{L}[^\p{L}\p{M}\p{ASCII}\s’·–]\p{L}|\p{Script=Latin}[\p{L}--\p{Script=Latin}]|[\p{L}--\p{Script=Latin}]\p{Script=Latin}|\p{Ll}[\p{Lu}--\p{ASCII}]|\ufffd/gv
/** An accented letter beside a plain one. */
const PASTED = /[a-z]\P{ASCII}|\P{ASCII}[a-z]/iu

/** The library is made for prose, so readings that cannot be names are put last. */
function likeliest(bytes: Buffer): string {
  const found = detectAll(bytes, { detectEncodings: CODE_PAGES, minimumThreshold: 0 })
  const readings = CODE_PAGES.map((encoding) => {
    const own = found.find((each) => each.encoding?.toLowerCase() === encoding.toLowerCase())
    return {
      encoding,
      faults: decodeAs(bytes, encoding).match(NOT_IN_NAME)?.length ?? 0,
      confidence: (own?.confidence ?? 0) * (encoding === USUAL ? TIE : 1),
    }
  })
  const [best] = readings
    .filter(({ confidence }) => confidence > 0)
    .toSorted((a, b) => a.faults - b.faults || b.confidence - a.confidence)
  return best?.encoding ?? USUAL
}

// Rows that were pasted from another list may be UTF-8.
const isUtf8 = (line: string): boolean => !hasRawBytes(line) && PASTED.test(line)

/** `decoded`: as `decodeText` gives it, with bytes that are not UTF-8. */
export function inCodePage(decoded: string, given?: string): { text: string; encoding: string } {
  const lines = decoded.split('\n')
  const encoding = given ?? likeliest(encodeText(lines.filter((line) => !isUtf8(line)).join('\n')))
  try {
    const read = lines.map((line) => (isUtf8(line) ? line : decodeAs(encodeText(line), encoding)))
    return { text: read.join('\n'), encoding }
  } catch (cause) {
    const hint = 'give one such as windows-1250, cp850, macroman or shift_jis'
    throw new ClusterError('USAGE', `the encoding ${encoding} is not known`, { hint, cause })
  }
}
