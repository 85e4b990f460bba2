// Reads and writes cluster.yml, the operator's description of the cluster. The file contains the
// discovery secret, so only its owner may read it.
import type { Value } from '../../../shared/value/value.ts'
import { dumpYaml } from '../../../shared/yaml/dump.ts'
import { nodeIdOf } from '../../protocol/encoding/node-id.ts'
import { withDistributionRecorded } from '../../services/first-choices.ts'
import { SEED_BYTES } from '../keys.ts'
import { parsePrefix, prefixText } from '../mesh-prefix.ts'
import {
  base64Text,
  bytesOf,
  type FieldReader,
  type Fields,
  type FileKind,
  fieldsOf,
  keyText,
  listOf,
  plainText,
  statementOf,
} from '../strict-yaml.ts'
import { MAX_ROTATIONS } from '../trust/chains.ts'
import { type CertificateChain, verifyChain } from '../trust/verify-chain.ts'

export interface Cluster extends CertificateChain {
  readonly name: string
  readonly discoverySecret: Uint8Array
  /** The A in the mesh network 10.A.0.0/16. */
  readonly ipv4: number
  /** The choices of `cluster init`: services/first-choices.ts. */
  readonly services?: readonly string[]
}

const MAX_SERVICES = 32

const KIND: FileKind = {
  code: 'ADMISSION',
  what: 'cluster file',
  hint: 'restore the file from a copy of the folder',
  names: ['name', 'cluster', 'discovery', 'ipv4', 'operator', 'rotations', 'services'],
}

/** Validates the name of a cluster, seed or operator. These names are used as file names. */
export function isName(text: string): boolean {
  return /^[a-z0-9][a-z0-9-]{0,31}$/.test(text)
}

/** The current root key. */
export function rootOf({ clusterId, rotations }: CertificateChain): Uint8Array {
  return rotations.at(-1)?.body.rootKey ?? clusterId
}

export function readCluster(file: string): Cluster {
  const fields = fieldsOf(file, KIND)
  const cluster: Cluster = {
    name: fields.get('name', name),
    clusterId: fields.get('cluster', keyText),
    discoverySecret: fields.get('discovery', bytesOf(SEED_BYTES)),
    ipv4: fields.get('ipv4', prefix),
    operator: fields.get('operator', statementOf('operator')),
    rotations: fields.maybe('rotations', listOf(MAX_ROTATIONS, statementOf('rotation'))) ?? [],
    ...servicesIn(fields),
  }
  verifyChain(fields, cluster)
  return cluster
}

const name: FieldReader<string> = (node, fail) => {
  const text = plainText(node, fail)
  if (isName(text)) return text
  throw fail('must be lowercase letters, digits and dashes, at most 32')
}

export function servicesIn(fields: Fields): Pick<Cluster, 'services'> {
  const services = fields.maybe('services', listOf(MAX_SERVICES, name))
  return services === undefined ? {} : { services: withDistributionRecorded(services) }
}

export function servicesEntry({ services = [] }: Pick<Cluster, 'services'>): [string, Value][] {
  return services.length === 0 ? [] : [['services', [...services]]]
}

export const prefix: FieldReader<number> = (node, fail) => {
  const found = parsePrefix(plainText(node, fail))
  if (found !== undefined) return found
  throw fail('is not a valid mesh network', 'write 10.A.0.0/16; A is neither 42 nor 43')
}

export function clusterText(cluster: Cluster): string {
  const entries: [string, Value][] = [
    ['version', 1],
    ['name', cluster.name],
    ['cluster', nodeIdOf(cluster.clusterId)],
    ['discovery', base64Text(cluster.discoverySecret)],
    ['ipv4', prefixText(cluster.ipv4)],
    ['operator', base64Text(cluster.operator.bytes)],
    ['rotations', cluster.rotations.map(({ bytes }) => base64Text(bytes))],
    ...servicesEntry(cluster),
  ]
  const yaml = dumpYaml(new Map(entries), { sortKeys: false, width: 2000 })
  return `# The cluster ${cluster.name}, for its operator alone.\n${yaml}`
}
