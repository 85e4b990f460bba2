// The cluster's environments as a command sees them, and how the operator's command gets that view
// from the agent. Reports are written by tasks/environments/controller/report.py.
import { buffer } from 'node:stream/consumers'
import { gunzipSync } from 'node:zlib'
import {
  type AskFlags,
  type CommandContext,
  isPresent,
  type MemberView,
  parseDesired,
  parseValues,
  peersHere,
  SHA256,
} from '../../../agent/src/cli/service-api.ts'
import {
  type Entry,
  environmentsOf,
  type Fields,
  fieldsOf,
  fromStick,
  type NodeValues,
  ROLE,
  textOf,
} from './state.ts'

/** A user's own environment. */
export interface Own {
  /** Distinguishes this one from an earlier or later one of the same name. */
  readonly created: number
  readonly versions: readonly Entry[]
  readonly access: Access
}

/** Who can read it, beside its owner. */
export interface Access {
  readonly public: boolean
  readonly groups: readonly string[]
}

export function accessOf(record: unknown): Access {
  const fields = fieldsOf(record)
  return { public: fields['public'] === true, groups: Object.keys(fieldsOf(fields['groups'])) }
}

export interface View {
  readonly configured: ReadonlyMap<string, readonly Entry[]>
  /** By USER/NAME. */
  readonly own: ReadonlyMap<string, Own>
  readonly nodes: readonly NodeValues[]
}

const MAX_REPORT_BYTES = 32 * 2 ** 20

export const ownerOf = (name: string): string | undefined =>
  name.includes('/') ? name.split('/')[0] : undefined

export const entriesOf = (view: View, name: string): readonly Entry[] | undefined =>
  view.configured.get(name) ?? view.own.get(name)?.versions

const isEntry = (each: unknown): each is Entry =>
  /^[0-9a-f]{10}$/.test(textOf(fieldsOf(each)['version']) ?? '')

/** Records of the wrong shape, and those of removed environments, are left out. */
export function ownIn(records: unknown): Map<string, Own> {
  const all = Object.entries(fieldsOf(records)).flatMap(([name, record]) => {
    const { created, versions } = fieldsOf(record)
    const isWhole = typeof created === 'number' && Array.isArray(versions) && versions.length > 0
    return isWhole && /^[\w.-]+\/[\w-]+$/.test(name) && versions.every(isEntry)
      ? [[name, { created, versions, access: accessOf(record) }] as const]
      : []
  })
  return new Map(all)
}

/** What the nodes that run the role have published, this node first. */
export async function readNodes(
  members: readonly MemberView[],
  flags: AskFlags,
  context: CommandContext,
): Promise<NodeValues[]> {
  const nodes = members
    .filter((each) => isPresent(each) && each.details?.cluster?.roles?.[ROLE]?.state !== undefined)
    .toSorted((a, b) => Number(b.isSelf) - Number(a.isSelf))
    .map(({ id, name, hostname, details }) => {
      const values = parseValues(details?.cluster?.roles?.[ROLE]?.values) ?? {}
      return { id, name: name ?? hostname, values, sha256: textOf(values['report']) ?? '' }
    })
  const reports = new Map<string, Fields>()
  const named = nodes.filter(({ sha256 }) => SHA256.test(sha256))
  if (named.length > 0) {
    const { peers, self } = await peersHere(flags, context)
    const read = async (holder: typeof self, sha256: string): Promise<Fields> => {
      // A report is smaller than one chunk.
      const { lane } = await peers.ask(holder, { kind: 'artifact-chunk', sha256, index: 0 })
      const bytes = gunzipSync(await buffer(lane.end()), { maxOutputLength: MAX_REPORT_BYTES })
      return parseValues(bytes.toString()) ?? {}
    }
    const reading = [...Map.groupBy(named, ({ sha256 }) => sha256)].map(
      async ([sha256, [node]]) => {
        const report = await read(self, sha256)
          .catch(() => read(node?.id ?? self, sha256))
          // That node's versions are shown as waiting.
          .catch(() => ({}))
        reports.set(sha256, report)
      },
    )
    await Promise.all(reading).finally(() => peers.close())
  }
  return nodes.map(({ name, values, sha256 }) => ({
    name,
    values,
    report: reports.get(sha256) ?? {},
  }))
}

export function operatorView(document: string, nodes: readonly NodeValues[]): View {
  const desired = parseDesired(document, 'the configuration')
  const users = new Set(desired.users?.map(({ name }) => name))
  const records = nodes.find(({ report }) => 'own' in report)?.report['own']
  const own = [...ownIn(records)].filter(([name]) => users.has(ownerOf(name) ?? ''))
  const configured = new Map([...fromStick(nodes), ...environmentsOf(desired)])
  return { configured, own: new Map(own), nodes }
}
