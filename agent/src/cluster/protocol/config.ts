// What an operator wants the cluster to be, by the name of a document: all members hold the newest
// of these and fetch the document elsewhere. Not here: what it says (cluster/config/document.ts).
import { type Codec, checked, date, digest, struct, varint } from './encoding/codec.ts'
import { edwardsKey } from './encoding/node-id.ts'

/** Every member keeps some of them, and reads each whole. */
export const DOCUMENT_MOST_BYTES = 256 * 1024

/** Signed by the operator. */
export interface ConfigBody {
  /** From 1; the highest counts. */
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
  bytes: checked(varint, (value) => value <= DOCUMENT_MOST_BYTES, 'bound'),
  signer: edwardsKey,
})
