// The operator key that the nodes keep, in the configuration's key `operator_key`. Its file is
// encrypted with its password, and sealed so that a copy of the configuration allows no guesses.
import { ClusterError } from '../../shared/errors.ts'
import { isName } from '../identity/files/cluster-file.ts'
import { suite } from '../protocol/crypto/suite.ts'
import { isRefused } from '../protocol/encoding/decode-error.ts'
import { decodeStatement, type OperatorStatement } from '../protocol/statement.ts'
import { parseDesired } from './document.ts'
import { withoutKey, withValue } from './edit.ts'
import { openValue, sealValue } from './sealed.ts'

export interface StoredKey {
  /** The cluster's name, which nodes do not otherwise know. */
  readonly cluster: string
  /** As it was first issued. */
  readonly operator: OperatorStatement
  /** The text of operator.key. */
  readonly file: string
}

export const STORED_KEY = 'operator_key'
/** Its members can use that key. */
export const ADMINS = 'sudo'

export const sealedKeyIn = (document: string): string | undefined =>
  document.includes(STORED_KEY) ? parseDesired(document, 'the document').operatorKey : undefined

/** `sealed`: undefined removes it. */
export function withSealedKey(document: string, sealed: string | undefined): string {
  if (sealedKeyIn(document) === sealed) return document
  if (sealed === undefined) return withoutKey(document, [STORED_KEY])
  return withValue(document, [STORED_KEY], JSON.stringify(sealed))
}

/** An earlier or hand-written document must not lock the operator out, or bring back an old key. */
export const withKeyOf = (active: string, document: string): string =>
  withSealedKey(document, sealedKeyIn(active))

/** Throws if the nodes keep the key, and the last user who can reach it would go. */
export function refuseLockout(active: string, document: string): void {
  if (sealedKeyIn(document) === undefined) return
  const hasAdmin = (text: string): boolean =>
    parseDesired(text, 'the document').users?.some(({ groups }) => groups.includes(ADMINS)) === true
  if (hasAdmin(document) || !hasAdmin(active)) return
  throw new ClusterError('DESIRED', `no user would be left in the group ${ADMINS}`, {
    hint: 'first add another user to it; with a workstation, first run: cluster-os operator withdraw',
  })
}

export function sealStoredKey(key: StoredKey, discoverySecret: Uint8Array): string {
  const operator = Buffer.from(key.operator.bytes).toString('base64')
  return sealValue(JSON.stringify({ version: 1, ...key, operator }), discoverySecret)
}

/** Undefined if there is none, or it is of another cluster or a later release. */
export function storedKeyIn(document: string, discoverySecret: Uint8Array): StoredKey | undefined {
  const sealed = sealedKeyIn(document)
  const text = sealed === undefined ? undefined : openValue(sealed, discoverySecret)
  if (!text?.startsWith('{"version":1,')) return undefined
  const { cluster, operator: bytes, file } = JSON.parse(text) as Record<keyof StoredKey, string>
  const operator = decodeStatement(Buffer.from(bytes, 'base64'), suite)
  if (isRefused(operator) || operator.kind !== 'operator' || !isName(cluster)) return undefined
  return { cluster, operator, file }
}
