// The first line of a bundle: the role's name and version, the digest of the archive, and the
// operator's signature. Only the canonical encoding is accepted, so nothing can be added that the
// signature does not cover.
import { ClusterError } from '../../shared/errors.ts'
import type { SigningKey } from '../identity/issue.ts'
import { publicKeyOf } from '../identity/keys.ts'
import { suite } from '../protocol/crypto/suite.ts'
import { keyOf, nodeIdOf, parseNodeId } from '../protocol/encoding/node-id.ts'

export interface Header {
  readonly name: string
  readonly version: string
  /** The digest and size of the archive that follows the header. */
  readonly sha256: string
  readonly bytes: number
  /** Undefined before an operator has signed it. */
  readonly signature: BundleSignature | undefined
}

export interface BundleSignature {
  readonly operator: Uint8Array
  /** When it was signed, in seconds since 1970. */
  readonly dateS: number
  readonly bytes: Uint8Array
}

/** The longest valid header has about 450 bytes. */
export const MAX_HEADER_BYTES = 1024
/** Domain separation: nothing else that an operator signs has this prefix. */
const DOMAIN = 'cluster-os/1 bundle\0'

/** Returns the header and the offset of the archive. Throws BUNDLE if there is no valid header. */
export function readHeader(bytes: Buffer): { header: Header; end: number } {
  const end = Math.max(bytes.subarray(0, MAX_HEADER_BYTES).indexOf(10), 0)
  return { header: headerOf(bytes.toString('utf8', 0, end)), end: end + 1 }
}

function headerOf(line: string): Header {
  const said = objectOf(line)
  if (Number.isSafeInteger(said['format']) && said['format'] !== 1) {
    throw new ClusterError('BUNDLE', `a bundle of format ${String(said['format'])} is not read`, {
      hint: 'install a newer cluster-os',
    })
  }
  const header = {
    name: textIn(said['name']),
    version: textIn(said['version']),
    sha256: textIn(said['sha256']),
    bytes: numberIn(said['bytes']),
    signature: signatureOf(said),
  }
  if (line === headerLine(header)) return header
  throw noBundle()
}

export function headerLine(header: Header): string {
  const { signature } = header
  if (signature === undefined) return JSON.stringify(plainOf(header))
  const bytes = Buffer.from(signature.bytes).toString('base64')
  return JSON.stringify({ ...signedOf(header, signature), signature: bytes })
}

export function signHeader(
  header: Header,
  { secret, clusterId }: SigningKey,
  dateS: number,
): Header {
  const by = { operator: publicKeyOf(secret), dateS }
  const bytes = suite.sign(secret, signedBytes(header, by, clusterId))
  return { ...header, signature: { ...by, bytes } }
}

/** Verifies the signature for this cluster. It does not check that the signer is an operator. */
export function isHeaderSigned(header: Header, clusterId: Uint8Array): boolean {
  const { signature } = header
  if (signature === undefined) return false
  const { operator, bytes } = signature
  return suite.verify(operator, signedBytes(header, signature, clusterId), bytes)
}

type By = Pick<BundleSignature, 'operator' | 'dateS'>

function signedBytes(header: Header, by: By, clusterId: Uint8Array): Uint8Array {
  const line = JSON.stringify(signedOf(header, by))
  return Buffer.concat([Buffer.from(DOMAIN), clusterId, Buffer.from(line)])
}

const plainOf = ({ name, version, sha256, bytes }: Header) => ({
  format: 1,
  name,
  version,
  sha256,
  bytes,
})

const signedOf = (header: Header, { operator, dateS }: By) => ({
  ...plainOf(header),
  operator: nodeIdOf(operator),
  date: dateS,
})

function signatureOf(said: Record<string, unknown>): BundleSignature | undefined {
  if (said['signature'] === undefined) return undefined
  const operator = parseNodeId(textIn(said['operator']))
  const dateS = numberIn(said['date'])
  const bytes = Buffer.from(textIn(said['signature']), 'base64')
  if (operator === undefined) throw noBundle()
  return { operator: keyOf(operator), dateS, bytes }
}

function textIn(value: unknown): string {
  if (typeof value === 'string') return value
  throw noBundle()
}

function numberIn(value: unknown): number {
  if (Number.isSafeInteger(value) && (value as number) >= 0) return value as number
  throw noBundle()
}

function objectOf(line: string): Record<string, unknown> {
  try {
    const said: unknown = JSON.parse(line)
    if (typeof said === 'object' && said !== null) return said as Record<string, unknown>
  } catch {
    // Invalid JSON gets the same error as a value that is not an object.
  }
  throw noBundle()
}

function noBundle(): ClusterError {
  return new ClusterError('BUNDLE', 'this is not a bundle', {
    hint: 'cluster-os bundle build FOLDER makes one',
  })
}
