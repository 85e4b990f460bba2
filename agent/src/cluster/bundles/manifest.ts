// Parses role.yml, the manifest of a role.
import { ClusterError } from '../../shared/errors.ts'
import type { YamlNode } from '../../shared/yaml/node.ts'
import { parseYaml } from '../../shared/yaml/parse.ts'
import { type FieldReader, Fields, type FileKind, plainText } from '../identity/strict-yaml.ts'
import { isRole } from '../protocol/encoding/text.ts'
import type { ServiceSpec } from '../services/service-keys.ts'
import { path, readService, SERVICE_KEYS, yesOrNo } from './service-fields.ts'

export interface RoleFile {
  readonly name: string
  /** Three numbers with dots. */
  readonly version: string
  /** A path inside the bundle, like `watch`. */
  readonly playbook: string
  /** A role with scope `node` concerns each node separately, so it can run without a quorum. */
  readonly scope: 'cluster' | 'node'
  /** The role moves to a better node only on request. */
  readonly isStateful: boolean
  /** A program that detects drift: its output is constant while the node is unchanged. */
  readonly watch: string | undefined
  /** The cluster generates a secret that the role's nodes share. */
  readonly hasSecret: boolean
  /** Absent if the file has no service keys. */
  readonly service?: ServiceSpec
}

export const ROLE_FILE = 'role.yml'

const MAX_CHARACTERS = 16_384

const KIND: FileKind = {
  code: 'BUNDLE',
  what: 'role file',
  hint: 'docs/extend/roles.md lists the keys of a role file',
  names: [
    'name',
    'version',
    'playbook',
    'scope',
    'stateful',
    'watch',
    'secret',
    'built_in',
    ...SERVICE_KEYS,
  ],
}

/** Throws BUNDLE with the location of a mistake. `file` is the name to use in messages. */
export function parseRoleFile(text: string, file: string): RoleFile {
  const [root, second] = documentsOf(text, file)
  if (root === undefined) throw new Error('a text has a document')
  const fields = new Fields(root, KIND)
  if (second !== undefined) throw fields.fail('', 'there is a second document', { at: second.at })
  const role: RoleFile = {
    name: fields.get('name', name),
    version: fields.get('version', version),
    playbook: fields.maybe('playbook', path) ?? 'site.yml',
    scope: fields.maybe('scope', scope) ?? 'cluster',
    isStateful: fields.maybe('stateful', yesOrNo) ?? false,
    watch: fields.maybe('watch', path),
    hasSecret: fields.maybe('secret', yesOrNo) ?? false,
  }
  const service = readService(fields, KIND, role.name)
  if (role.scope === 'node' && service !== undefined) {
    const shared = service.leader !== undefined || Object.keys(service.secrets).length > 0
    if (shared) throw fields.fail('scope', 'a role with a leader or secrets needs scope: cluster')
    if (service.servers) throw fields.fail('scope', 'servers needs scope: cluster')
    if (service.isSerialStrict) throw fields.fail('scope', 'strict_serial needs scope: cluster')
  }
  if (service?.hasReceipts && service.isSerialStrict) {
    throw fields.fail('receipts', 'receipts cannot be combined with strict_serial')
  }
  return service === undefined ? role : { ...role, service }
}

/** The text is untrusted, so its size is limited and YAML errors are reported as BUNDLE. */
function documentsOf(text: string, file: string): YamlNode[] {
  const top = { file, line: 1, column: 1 }
  const { code, hint } = KIND
  if (text.length > MAX_CHARACTERS) {
    const message = `a role file has at most ${MAX_CHARACTERS} characters`
    throw new ClusterError(code, message, { where: top, hint })
  }
  try {
    return parseYaml(text, file)
  } catch (cause) {
    if (!(cause instanceof ClusterError)) throw cause
    const { message, where = top } = cause
    throw new ClusterError(code, message, { where, hint: cause.hint ?? hint, cause })
  }
}

const name: FieldReader<string> = (node, fail) => {
  const text = plainText(node, fail)
  if (isRole(text)) return text
  throw fail('begins with a letter and has lowercase letters, digits and dashes, at most 32')
}

/** No leading zeros, so that each version has one spelling. */
const VERSION = /^(?:0|[1-9][0-9]{0,8})(?:\.(?:0|[1-9][0-9]{0,8})){2}$/

const version: FieldReader<string> = (node, fail) => {
  const text = plainText(node, fail)
  if (VERSION.test(text)) return text
  throw fail('must be three numbers with dots', 'write 1.0.0')
}

const scope: FieldReader<'cluster' | 'node'> = (node, fail) => {
  const text = plainText(node, fail)
  if (text === 'cluster' || text === 'node') return text
  throw fail('must be cluster or node')
}

/** Negative when `a` is older; both are versions. */
export function compareVersions(a: string, b: string): number {
  const [ours, theirs] = [a, b].map((version) => version.split('.').map(Number))
  const differences = (ours ?? []).map((number, at) => number - (theirs?.[at] ?? 0))
  return differences.find((difference) => difference !== 0) ?? 0
}
