// The seed file, a join token on a USB stick or disk that lets a machine join unattended. Its
// delegation limits how long it is valid and how many nodes it admits.
import { ClusterError } from '../../../shared/errors.ts'
import type { Value } from '../../../shared/value/value.ts'
import { dumpYaml } from '../../../shared/yaml/dump.ts'
import { type Address, addressKey, parseAddress } from '../../protocol/encoding/address.ts'
import { type NodeId, nodeIdOf } from '../../protocol/encoding/node-id.ts'
import { isPrintable } from '../../protocol/encoding/text.ts'
import type { DelegationStatement } from '../../protocol/statement.ts'
import { makeCertificate } from '../issue.ts'
import { publicKeyOf, SEED_BYTES } from '../keys.ts'
import { prefixText } from '../mesh-prefix.ts'
import {
  base64Text,
  bytesOf,
  type FieldReader,
  Fields,
  type FileKind,
  fieldsOf,
  keyText,
  listOf,
  parseFields,
  plainText,
  statementOf,
  wholeNumber,
} from '../strict-yaml.ts'
import { MAX_ROTATIONS } from '../trust/chains.ts'
import { type CertificateChain, verifyChain } from '../trust/verify-chain.ts'
import { prefix, servicesEntry, servicesIn } from './cluster-file.ts'
import { howToLeaveCluster, type Store } from './node-store.ts'

export interface Wifi {
  readonly ssid: string
  readonly password: string
}

export interface Seed extends CertificateChain {
  readonly discoverySecret: Uint8Array
  /** The disposable key that signs node certificates. It is stored only in the seed file. */
  readonly admissionSecret: Uint8Array
  readonly delegation: DelegationStatement
  /** Addresses at which to look for members, in addition to the local network. */
  readonly hints: readonly Address[]
  /** The A in the mesh network 10.A.0.0/16. */
  readonly ipv4: number
  /** For the node image: undefined keeps its default network. */
  readonly wifi: Wifi | 'off' | undefined
  /** For the node image: public keys that may log in as root. Left out where there are none. */
  readonly sshKeys?: readonly string[]
  /** The choices of `cluster init`: services/first-choices.ts. */
  readonly services?: readonly string[]
}

export const MAX_HINTS = 16
export const MAX_SSH_KEYS = 16
/** Larger than any supported cluster. */
export const MAX_EXPECT = 16_384

const KIND: FileKind = {
  code: 'SEED',
  what: 'seed',
  hint: 'make a new one with: cluster-os seed create -o FILE',
  names: [
    'cluster',
    'discovery',
    'admission',
    'operator',
    'delegation',
    'rotations',
    'hints',
    'expect',
    'ipv4',
    'wifi',
    'ssh_keys',
    'services',
  ],
}

/** Reads and validates a seed file. Throws SEED with the location of the error. */
export function readSeed(file: string): Seed {
  return seedOf(fieldsOf(file, KIND))
}

export function parseSeed(text: string, file: string): Seed {
  return seedOf(parseFields(text, file, KIND))
}

function seedOf(fields: Fields): Seed {
  const sshKeys = fields.maybe('ssh_keys', listOf(MAX_SSH_KEYS, sshKey)) ?? []
  const seed: Seed = {
    clusterId: fields.get('cluster', keyText),
    discoverySecret: fields.get('discovery', bytesOf(SEED_BYTES)),
    admissionSecret: fields.get('admission', bytesOf(SEED_BYTES)),
    operator: fields.get('operator', statementOf('operator')),
    delegation: fields.get('delegation', statementOf('delegation')),
    rotations: fields.maybe('rotations', listOf(MAX_ROTATIONS, statementOf('rotation'))) ?? [],
    hints: fields.maybe('hints', listOf(MAX_HINTS, address)) ?? [],
    ipv4: fields.get('ipv4', prefix),
    wifi: fields.maybe('wifi', wifi),
    ...(sshKeys.length > 0 && { sshKeys }),
    ...servicesIn(fields),
  }
  verifyChain(fields, seed, { delegation: seed.delegation })
  const { admissionKey, expectedMembers } = seed.delegation.body
  const expect = fields.maybe('expect', wholeNumber(0, MAX_EXPECT)) ?? 0
  if (expect !== expectedMembers) {
    throw fields.fail('expect', 'expect is not what the delegation says')
  }
  if (Buffer.compare(publicKeyOf(seed.admissionSecret), admissionKey) === 0) return seed
  throw fields.fail('admission', 'admission is not the key that the delegation names')
}

const address: FieldReader<Address> = (node, fail) => {
  const found = parseAddress(plainText(node, fail))
  if (found !== undefined) return found
  throw fail('contains an invalid address', 'write 10.0.0.1:4665 or "[fd00::1]:4665"')
}

const sshKey: FieldReader<string> = (node, fail) => {
  const text = plainText(node, fail)
  if (isSshKey(text)) return text
  throw fail('contains an invalid key', 'write one public key a line, as in id_ed25519.pub')
}

const wifi: FieldReader<Wifi | 'off'> = (node, fail) => {
  if (node.kind === 'scalar') {
    if (/^(?:off|no|false)$/i.test(node.text)) return 'off'
    throw fail(
      'must be off, or a mapping with ssid and password',
      'write: wifi: {ssid: NAME, password: PASSWORD}',
    )
  }
  const hint = "write both in single quotes: wifi: {ssid: 'NAME', password: 'PASSWORD'}"
  const fields = new Fields(node, { ...KIND, what: 'wifi', hint, names: ['ssid', 'password'] })
  return { ssid: fields.get('ssid', ssid), password: fields.get('password', passphrase) }
}

const ssid: FieldReader<string> = (node, fail) => {
  const text = plainText(node, fail)
  if (isSsid(text)) return text
  throw fail('must be the name of a network: 1 to 32 bytes without control characters')
}

const passphrase: FieldReader<string> = (node, fail) => {
  const text = plainText(node, fail)
  if (isPassphrase(text)) return text
  throw fail('must be 8 to 63 printable ASCII characters, or 64 hexadecimal digits')
}

/** A line of authorized_keys without options. */
export const SSH_KEY = /^(?:sk-)?(?:ssh|ecdsa)-[a-z0-9@.-]+ [A-Za-z0-9+/]+=*(?: \P{Cc}*)?$/u

export const isSshKey = (text: string): boolean => SSH_KEY.test(text)

/** IEEE 802.11 allows any 32 bytes, but only printable text is accepted here. */
export function isSsid(text: string): boolean {
  return text !== '' && Buffer.byteLength(text) <= 32 && isPrintable(text)
}

/** A valid WPA passphrase or key (IEEE 802.11, annex J.4.1). */
export function isPassphrase(text: string): boolean {
  return /^[ -~]{8,63}$/.test(text) || /^[0-9a-fA-F]{64}$/.test(text)
}

/** The text of a seed file. It contains secrets, so write it with private permissions. */
export function seedText(seed: Seed): string {
  const { delegation, wifi, sshKeys = [] } = seed
  const { name, expectedMembers } = delegation.body
  const entries: [string, Value][] = [
    ['version', 1],
    ['cluster', nodeIdOf(seed.clusterId)],
    ['discovery', base64Text(seed.discoverySecret)],
    ['admission', base64Text(seed.admissionSecret)],
    ['operator', base64Text(seed.operator.bytes)],
    ['delegation', base64Text(delegation.bytes)],
    ['rotations', seed.rotations.map(({ bytes }) => base64Text(bytes))],
    ['hints', seed.hints.map(addressKey)],
    ['expect', expectedMembers],
    ['ipv4', prefixText(seed.ipv4)],
    ...servicesEntry(seed),
  ]
  if (wifi !== undefined)
    entries.push(['wifi', wifi === 'off' ? wifi : new Map(Object.entries(wifi))])
  if (sshKeys.length > 0) entries.push(['ssh_keys', [...sshKeys]])
  const yaml = dumpYaml(new Map(entries), { sortKeys: false, width: 2000 })
  return `# The seed ${name}: any machine with this file can join the cluster. Keep it secret.\n${yaml}`
}

/**
 * Issues and persists this machine's credentials for the seed's cluster, unless it has joined
 * already. The admission secret is not stored. Expiry is left to the members to check, because a
 * new machine's clock may be wrong.
 */
export function joinWithSeed(store: Store, seed: Seed): NodeId {
  const membership = store.membership()
  if (membership !== undefined) {
    if (Buffer.compare(membership.clusterId, seed.clusterId) !== 0) throw otherCluster(store)
    return nodeIdOf(publicKeyOf(store.seed()))
  }
  const nodeId = nodeIdOf(publicKeyOf(store.seed()))
  const { clusterId, discoverySecret, admissionSecret, ipv4, services = [] } = seed
  const { operator, delegation, rotations } = seed
  const certificate = makeCertificate({ clusterId, secret: admissionSecret }, delegation, nodeId)
  const credentials = [...rotations, operator, delegation, certificate]
  store.keepMembership({ clusterId, discoverySecret, ipv4, services }, credentials)
  return nodeId
}

function otherCluster(store: Store): ClusterError {
  return new ClusterError('SEED', `the seed is of another cluster than ${store.folder}`, {
    hint: howToLeaveCluster(store.folder),
  })
}
