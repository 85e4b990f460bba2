// A signed document of desired state as one file, for the way to a member: its first line is the
// statement, a comment to YAML, and the rest is the document byte for byte. Not here: who makes it
// (commands/), and what a document says (document.ts).
import { ClusterError } from '../../shared/errors.ts'
import { suite } from '../protocol/crypto/suite.ts'
import { isRefused } from '../protocol/encoding/decode-error.ts'
import { type ConfigStatement, decodeStatement } from '../protocol/statement.ts'

const BEGINNING = '# signed for cluster-os: '

export function signedText({ bytes }: ConfigStatement, document: string): string {
  return `${BEGINNING}${Buffer.from(bytes).toString('base64')}\n${document}`
}

export interface SignedDocument {
  /** Undefined where the file is a document and no more. */
  readonly signed: ConfigStatement | undefined
  readonly document: string
}

/** DESIRED when the document is not what was signed. */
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
