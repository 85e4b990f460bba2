// The environments of the configuration, and what the nodes publish about them.
import { type Desired, parseDesired } from '../../../agent/src/cli/service-api.ts'
import { DATA_SET, kindOf } from './kinds.ts'

export const ROLE = 'environments'
export const ENVS_FOLDER = '/opt/cluster-os/envs'

/** A version in the configuration: a recipe that nodes build, or packed images by platform. */
export interface Entry {
  readonly version: string
  readonly source?: string
  readonly images?: Readonly<Record<string, string>>
  /** Of a user's own and of a data set: the size of its image. */
  readonly bytes?: number
  /** Of a data set: the nodes that get it. */
  readonly group?: string
}

/** What a node has published, and the report that holds the rest. */
export interface NodeValues {
  readonly name: string
  readonly values: Fields
  readonly report: Fields
}

export interface NodeState {
  readonly node: string
  /** mounted, unpacked, fetching, building, waiting, failed, blocked, absent or over the limit. */
  readonly state: string
  /** `module load NAME` gives this version there. */
  readonly isDefault: boolean
  readonly error?: string
  readonly image?: string
  /** The x86-64 level that the version needs, if the node's CPU is below it. */
  readonly neededCpuLevel?: number
  readonly note?: string
}

export interface VersionState {
  readonly version: string
  readonly prefix: string
  readonly state: 'in use' | 'failed' | 'rolling out' | 'previous' | 'over the limit'
  readonly bytes?: number
  readonly group?: string
  /** Why packages are far behind their newest versions. */
  readonly note?: string
  readonly nodes: readonly NodeState[]
}

export type Fields = Readonly<Record<string, unknown>>
export const fieldsOf = (value: unknown): Fields =>
  typeof value === 'object' && value !== null ? (value as Fields) : {}
export const textOf = (value: unknown): string | undefined =>
  typeof value === 'string' ? value : undefined

/** By name: the newest version, then the one before. */
export function entriesByName(environments: unknown): Map<string, readonly Entry[]> {
  const listed = Object.entries(fieldsOf(environments))
  const isEntry = (each: unknown): each is Entry => textOf(fieldsOf(each)['version']) !== undefined
  return new Map(listed.map(([name, all]) => [name, Array.isArray(all) ? all.filter(isEntry) : []]))
}

export const environmentsOf = ({ roles }: Desired): Map<string, readonly Entry[]> =>
  entriesByName(roles.get(ROLE)?.vars[ROLE])

export const environmentsIn = (document: string): Map<string, readonly Entry[]> =>
  environmentsOf(parseDesired(document, 'the configuration'))

/** The site's environments that came on the installer stick. The nodes list them. */
export function fromStick(nodes: readonly NodeValues[]): Map<string, readonly Entry[]> {
  const found = new Map<string, readonly Entry[]>()
  for (const node of nodes) {
    const listed = { ...fieldsOf(node.report['versions']), ...fieldsOf(node.values['versions']) }
    for (const [key, entry] of Object.entries(listed)) {
      const [, name, version = ''] = /^([a-zA-Z][\w-]*)\/([0-9a-f]{10})$/.exec(key) ?? []
      if (name === undefined || fieldsOf(entry)['stick'] !== true) continue
      if (found.get(name)?.[0]?.images !== undefined) continue
      const { image = '' } = nodeState(node, name, version)
      const platform = kindOf(name) === DATA_SET ? 'any' : (textOf(node.values['platform']) ?? '')
      const isHeld = /^[0-9a-f]{64} (?:linux-\w+|any)$/.test(`${image} ${platform}`)
      found.set(name, [{ version, ...(isHeld && { images: { [platform]: image } }) }])
    }
  }
  return found
}

export const isInstalled = ({ state }: NodeState): boolean =>
  state === 'mounted' || state === 'unpacked'

/** In paths and in what nodes publish, USER/NAME is user.USER.NAME. */
const internalName = (name: string): string =>
  name.includes('/') ? `user.${name.replace('/', '.')}` : name

export function nodeState(node: NodeValues, name: string, version: string): NodeState {
  const partWith = (field: string, key: string): Fields =>
    Object.hasOwn(fieldsOf(node.values[field]), key) ? node.values : node.report
  const key = `${name}/${version}`
  const part = partWith('versions', key)
  const own = fieldsOf(fieldsOf(part['versions'])[key])
  const error = textOf(own['error'])
  const image = textOf(fieldsOf(part['artifacts'])[String(own['image'])])
  const [level, note] = [Number(own['cpu_level']), textOf(own['note'])]
  return {
    node: node.name,
    state: textOf(own['state']) ?? 'waiting',
    isDefault: fieldsOf(partWith('defaults', name)['defaults'])[name] === version,
    ...(error === undefined ? {} : { error }),
    ...(image === undefined ? {} : { image }),
    ...(level > Number(node.values['cpu_level']) && { neededCpuLevel: level }),
    ...(note && { note }),
  }
}

export function versionStates(
  name: string,
  entries: readonly Entry[],
  all: readonly NodeValues[],
): VersionState[] {
  const internal = internalName(name)
  return entries.map(({ version, bytes, group }, at) => {
    const nodes = all
      .map((node) => nodeState(node, internal, version))
      .filter(({ state }) => group === undefined || state !== 'absent')
      .toSorted((a, b) => (a.node < b.node ? -1 : 1))
    const isAnywhere = (wanted: string): boolean => nodes.some(({ state }) => state === wanted)
    const hasFailed = !isAnywhere('building') && !isAnywhere('waiting') && isAnywhere('failed')
    const other = at > 0 ? 'previous' : hasFailed ? 'failed' : 'rolling out'
    const unused = isAnywhere('over the limit') ? 'over the limit' : other
    const state = nodes.some(({ isDefault }) => isDefault) ? 'in use' : unused
    const prefix = `${ENVS_FOLDER}/${internal}/${version}`
    const known = { ...(typeof bytes === 'number' && { bytes }), ...(group && { group }) }
    const note = nodes.find((each) => each.note)?.note
    return { version, prefix, state, ...known, ...(note && { note }), nodes }
  })
}
