// The signed reference to the cluster's configuration document. Every member holds the newest
// reference and fetches the document separately.
import { type Codec, checked, date, digest, struct, varint } from './encoding/codec.ts'
import { edwardsKey } from './encoding/node-id.ts'

/** Bounded because every member stores several documents and reads each into memory. */
export const MAX_DOCUMENT_BYTES = 256 * 1024

/** Signed by the operator. */
export interface ConfigBody {
  /** Starts at 1. The highest version wins. */
  readonly version: number
  /** Seconds since 1970. */
  readonly date: number
  /** SHA-256. */
  readonly document: string
  readonly bytes: number
  readonly signer: Uint8Array
}

export const config: Codec<ConfigBody> = struct<ConfigBody>({
  version: checked(varint, (value) => value > 0, 'bound'),
  date,
  document: digest,
  bytes: checked(varint, (value) => value <= MAX_DOCUMENT_BYTES, 'bound'),
  signer: edwardsKey,
})
