// Wire formats of revocations, suspicions (accusations) of unresponsive members, and rotations of
// the root key.
import { type Codec, checked, choice, date, flag, raw, struct, varint } from './encoding/codec.ts'
import { edwardsKey, type NodeId, nodeId } from './encoding/node-id.ts'

/** Signed by an operator key or the root. The date is in seconds since 1970. */
export interface RevocationBody {
  readonly target: {
    readonly kind: 'node' | 'admission' | 'operator'
    readonly key: Uint8Array
  }
  readonly date: number
  /** Also revokes the nodes that the target admitted. */
  readonly takesAdmitted: boolean
  readonly signer: Uint8Array
}

/**
 * Signed by the accuser, and valid only for this boot and incarnation of the subject. `since` is
 * when the failure began as far as the accuser knows, in seconds since 1970.
 */
export interface SuspicionBody {
  readonly accuser: NodeId
  readonly subject: NodeId
  readonly boot: number
  readonly incarnation: number
  readonly since: number
}

/** Signed by the previous root key. */
export interface RotationBody {
  readonly rootKey: Uint8Array
  /** From 1. */
  readonly number: number
  /** The new root key's 64-byte signature over `countersignedBytes` (statement.ts). */
  readonly countersignature: Uint8Array
}

export const revocation: Codec<RevocationBody> = struct<RevocationBody>({
  target: struct<RevocationBody['target']>({
    kind: choice(['node', 'admission', 'operator'], 1),
    key: edwardsKey,
  }),
  date,
  takesAdmitted: flag,
  signer: edwardsKey,
})

export const accusation: Codec<SuspicionBody> = struct<SuspicionBody>({
  accuser: nodeId,
  subject: nodeId,
  boot: varint,
  incarnation: varint,
  since: date,
})

export const rotation: Codec<RotationBody> = struct<RotationBody>({
  rootKey: edwardsKey,
  number: checked(varint, (value) => value > 0, 'bound'),
  countersignature: raw(64),
})
