// The environments of the configuration, and what the nodes publish about them.
import { type Desired, parseDesired } from '../../cluster/config/document.ts'
import { isPresent, type MemberView } from '../../cluster/node/member-view.ts'
import { parseValues } from '../../cluster/rollout/values.ts'

export const ROLE = 'environments'
export const ENVS_FOLDER = '/opt/cluster-os/envs'

/** A version in the configuration: a recipe that nodes build, or packed images by platform. */
export interface Entry {
  readonly version: string
  readonly source?: string
  readonly images?: Readonly<Record<string, string>>
}

export interface NodeState {
  readonly node: string
  /** mounted, unpacked, fetching, building, waiting, failed, blocked or absent. */
  readonly state: string
  /** `module load NAME` gives this version there. */
  readonly isDefault: boolean
  readonly error?: string
  readonly image?: string
}

export interface VersionState {
  readonly version: string
  readonly prefix: string
  readonly state: 'in use' | 'failed' | 'rolling out' | 'previous'
  readonly nodes: readonly NodeState[]
}

type Fields = Readonly<Record<string, unknown>>
const fieldsOf = (value: unknown): Fields =>
  typeof value === 'object' && value !== null ? (value as Fields) : {}
const textOf = (value: unknown): string | undefined =>
  typeof value === 'string' ? value : undefined

/** By name: the newest version, then the one before. */
export function environmentsOf({ roles }: Desired): Map<string, readonly Entry[]> {
  const listed = Object.entries(fieldsOf(roles.get(ROLE)?.vars[ROLE]))
  const isEntry = (each: unknown): each is Entry => textOf(fieldsOf(each)['version']) !== undefined
  return new Map(listed.map(([name, all]) => [name, Array.isArray(all) ? all.filter(isEntry) : []]))
}

export const environmentsIn = (document: string): Map<string, readonly Entry[]> =>
  environmentsOf(parseDesired(document, 'the configuration'))

export const isInstalled = ({ state }: NodeState): boolean =>
  state === 'mounted' || state === 'unpacked'

function nodeState(member: MemberView, name: string, version: string): NodeState[] {
  const report = member.details?.cluster?.roles?.[ROLE]
  if (report?.state === undefined || !isPresent(member)) return []
  const values = parseValues(report.values) ?? {}
  const own = fieldsOf(fieldsOf(values['versions'])[`${name}/${version}`])
  const error = textOf(own['error'])
  const image = textOf(fieldsOf(values['artifacts'])[String(own['image'])])
  return [
    {
      node: member.name ?? member.hostname,
      state: textOf(own['state']) ?? 'waiting',
      isDefault: fieldsOf(values['defaults'])[name] === version,
      ...(error === undefined ? {} : { error }),
      ...(image === undefined ? {} : { image }),
    },
  ]
}

export function versionStates(
  name: string,
  entries: readonly Entry[],
  members: readonly MemberView[],
): VersionState[] {
  return entries.map(({ version }, at) => {
    const nodes = members
      .flatMap((member) => nodeState(member, name, version))
      .toSorted((a, b) => (a.node < b.node ? -1 : 1))
    const isStuck = nodes.every(({ state }) => state !== 'building' && state !== 'waiting')
    const hasFailed = isStuck && nodes.some(({ state }) => state === 'failed')
    const other = at > 0 ? 'previous' : hasFailed ? 'failed' : 'rolling out'
    const state = nodes.some(({ isDefault }) => isDefault) ? 'in use' : other
    return { version, prefix: `${ENVS_FOLDER}/${name}/${version}`, state, nodes }
  })
}
