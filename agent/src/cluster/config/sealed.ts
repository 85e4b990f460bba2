// Sealed values in the configuration. They are encrypted with a key derived from the cluster's
// discovery secret, so members and operators can open them and a reader of the file cannot.
import { randomBuffer } from '../../shared/sys/random.ts'
import { suite } from '../protocol/crypto/suite.ts'
import { matching } from './readers.ts'

const PREFIX = 'sealed:1:'
const NONCE_BYTES = 12
const DOMAIN = Buffer.from('cluster-os/1 sealed')

export const readSealed = matching(
  /^sealed:1:[A-Za-z0-9_-]{38,}$/,
  'a sealed value, as cluster-os config seal prints it',
)

const keyOf = (discoverySecret: Uint8Array): Uint8Array =>
  suite.hkdf(discoverySecret, DOMAIN, DOMAIN)

export function sealValue(value: string, discoverySecret: Uint8Array): string {
  const nonce = randomBuffer(NONCE_BYTES)
  const sealed = suite.seal(keyOf(discoverySecret), nonce, DOMAIN, Buffer.from(value))
  return PREFIX + Buffer.concat([nonce, sealed]).toString('base64url')
}

/** Undefined for a value that is damaged, or was sealed for another cluster. */
export function openValue(text: string, discoverySecret: Uint8Array): string | undefined {
  const bytes = Buffer.from(text.slice(PREFIX.length), 'base64url')
  const [nonce, sealed] = [bytes.subarray(0, NONCE_BYTES), bytes.subarray(NONCE_BYTES)]
  const value = suite.open(keyOf(discoverySecret), nonce, DOMAIN, sealed)
  return value && Buffer.from(value).toString('utf8')
}

/** For display: cuts each sealed value to the start of its nonce, which still shows a change. */
export function abridged(text: string): string {
  return text.replaceAll(/(sealed:1:[\w-]{6})[\w-]{32,}/g, '$1...')
}
