// Orders a play's roles, each after its dependencies, and decides whether two mentions of a role
// are duplicates.
import { dirname, join } from 'node:path'
import { ClusterError } from '../../shared/errors.ts'
import { repr } from '../../shared/value/python.ts'
import { authored, isDict, Template, type Value } from '../../shared/value/value.ts'
import { inherit } from './inherit.ts'
import type { BroughtRole, Inherited, PlayNode, Role, RoleNode, RoleSource } from './model.ts'
import { loadRole, type RoleParts } from './roles.ts'
import type { Sources } from './sources.ts'

/** A role that depends on itself by way of others would never end. */
const DEPTH_MAX = 40

interface RoleRequest {
  /** Of the playbook. */
  readonly folder: string
  /** Roles that depend on this one. */
  readonly dependents?: readonly string[]
  readonly parts?: RoleParts
  /** Runs even if the same role has run before. */
  readonly isRepeatable?: boolean
  /** Named by an include or import, which are not the same as a mention under roles. */
  readonly isIncluded?: boolean
  /** `public:` of an include or import, where it is given. */
  readonly isPublic?: boolean | undefined
  /** False: its arguments are not checked. */
  readonly isValidated?: boolean
  /** The loop variables of an include, which distinguish its instances of a role. */
  readonly loop?: ReadonlyMap<string, Value>
}

/** A role and those it depends on, dependencies first; what is the same runs once. */
export function expandRole(
  mention: RoleNode,
  base: Inherited,
  sources: Sources,
  request: RoleRequest,
): BroughtRole[] {
  const { folder, dependents = [], isRepeatable = false } = request
  const { value, at } = mention.role
  const named = { value: request.isIncluded === true ? value : authored(value, at), at }
  const name = sources.staticText(named, 'roles', () => sources.layersAt(base, mention.keywords))
  const keywords = sources.withTags(mention.keywords, base)
  const node = { ...mention, role: { value: name, at }, keywords }
  if (dependents.includes(node.role.value) || dependents.length > DEPTH_MAX) {
    throw new ClusterError('PLAYBOOK_SHAPE', `the role ${node.role.value} depends on itself`, {
      where: node.role.at,
      hint: `it is reached by ${[...dependents, node.role.value].join(' -> ')}`,
    })
  }
  const around = base.role === undefined ? [] : [dirname(base.role.folder)]
  // A dependency stands where the role does that needs it.
  const isDependency = dependents.length > 0
  const parents = parentsOf(base.role, isDependency)
  const outer = base.role === undefined ? [] : [...base.role.outer, base.role]
  const search = { folders: [folder, ...around], parents, isDependency, outer }
  const read = loadRole(node, sources, search, request.parts)
  const inherited = inherit({ ...base, role: read.role }, node.keywords, 'the role')
  const searchFolders = [read.role.folder, ...base.searchFolders]
  const needs = read.dependencies.flatMap((dependency) =>
    expandRole(dependency, { ...inherited, searchFolders }, sources, {
      folder,
      dependents: [...dependents, node.role.value],
      isPublic: request.isPublic,
    }),
  )
  const isPrivate = !(request.isPublic ?? sources.options.hasPrivateRoleVars !== true)
  const role: RoleSource = {
    ...read,
    role: { ...read.role, needed: needs.map((each) => each.role.role), isPrivate },
    argumentSpec: request.isValidated === false ? undefined : read.argumentSpec,
  }
  const own: Inherited = {
    ...inherited,
    role: role.role,
    searchFolders,
    folder: join(role.role.folder, 'tasks'),
  }
  const origin = request.isIncluded === true ? 'included' : 'listed'
  const mayRepeat = role.allowsDuplicates || isRepeatable
  const parts = Object.entries(request.parts ?? {}).filter(([, name]) => name !== undefined)
  const loop = written(new Map<Value, Value>(request.loop))
  const identity = [origin, JSON.stringify(parts), loop, identityOf(node, role)].join('\n')
  return [...needs, { role, inherited: own, once: mayRepeat ? undefined : identity, identity }]
}

function parentsOf(role: Role | undefined, isDependency: boolean): readonly string[] {
  if (role === undefined) return []
  return isDependency ? role.parents : [role.name, ...role.parents]
}

/** Keywords that make another mention of a role; others do not, as in Ansible. */
const TELLING = ['when', 'tags', 'vars']

/** What makes two mentions of a role the same: its folder, its parameters, those keywords. */
function identityOf(node: RoleNode, role: RoleSource): string {
  const keywords = [...node.keywords].filter(([name]) => TELLING.includes(name))
  const given = [...node.params, ...keywords].map(
    ([name, { value }]) => `${name}=${written(value)}`,
  )
  return [role.role.folder, ...given.toSorted()].join('\n')
}

/** A value as it was written, wherever that was. */
function written(value: Value): string {
  if (value instanceof Template) return value.source
  if (Array.isArray(value)) return `[${value.map(written).join(',')}]`
  if (!isDict(value)) return repr(value)
  return `{${[...value].map(([key, item]) => `${repr(key)}:${written(item)}`).join(',')}}`
}

/** What is mentioned again is the first mention once more, with the keywords of that one. */
export function listedRoles(
  node: PlayNode,
  base: Inherited,
  sources: Sources,
  folder: string,
): BroughtRole[] {
  const first = new Map<string | undefined, BroughtRole>()
  return node.roles.flatMap((each) => {
    const brought = expandRole(each, base, sources, { folder })
    const role = brought.at(-1)
    const before = first.get(role?.once)
    if (role?.once === undefined) return brought
    if (before !== undefined) return [...brought.slice(0, -1), before]
    first.set(role.once, role)
    return brought
  })
}
