// A signed configuration as one file that can be carried to a member. The first line is the
// statement, as a YAML comment; the rest is the document, byte for byte.
import { ClusterError } from '../../shared/errors.ts'
import { suite } from '../protocol/crypto/suite.ts'
import { isRefused } from '../protocol/encoding/decode-error.ts'
import { type ConfigStatement, decodeStatement } from '../protocol/statement.ts'

const BEGINNING = '# signed for cluster-os: '

export function signedText({ bytes }: ConfigStatement, document: string): string {
  return `${BEGINNING}${Buffer.from(bytes).toString('base64')}\n${document}`
}

export interface SignedDocument {
  /** Undefined if the file is unsigned. */
  readonly signed: ConfigStatement | undefined
  readonly document: string
}

/** Throws DESIRED if the document differs from the one that was signed. */
export function readSigned(text: string, file: string): SignedDocument {
  if (!text.startsWith(BEGINNING)) return { signed: undefined, document: text }
  const end = text.indexOf('\n')
  const line = text.slice(BEGINNING.length, end)
  const document = text.slice(end + 1)
  const signed = decodeStatement(new Uint8Array(Buffer.from(line, 'base64')), suite)
  const digest = Buffer.from(suite.digest(Buffer.from(document))).toString('hex')
  if (!isRefused(signed) && signed.kind === 'config' && signed.body.document === digest) {
    return { signed, document }
  }
  throw new ClusterError('DESIRED', `${file} was changed after it was signed`, {
    where: { file, line: 1, column: 1 },
    hint: 'remove its first line and apply it with the key of an operator',
  })
}
