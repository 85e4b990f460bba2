// The built-in roles: the mesh, which every cluster has, and the services in tasks/.
import { join } from 'node:path'
import { listFolder, readTextIfThere } from '../../shared/sys/files.ts'
import { toPlain } from '../../shared/value/plain-json.ts'
import { parseYaml } from '../../shared/yaml/parse.ts'
import { toValue } from '../../shared/yaml/value.ts'

/** Nodes also apply this role by themselves: without tunnels, no coordinator could reach them. */
export const MESH = 'mesh'

export interface RoleRow {
  readonly name: string
  /** A file in the package's playbooks folder. */
  readonly playbook: string
  /** Relative to SHARED_FOLDER: a script whose output changes when the node drifts. */
  readonly watch: string
  /** `node`: the role concerns each node separately, and also runs without a quorum. */
  readonly scope: 'cluster' | 'node'
  /** The service has state that would have to move, so it is handed over only if necessary. */
  readonly isStateful: boolean
}

export const BUILT_IN: readonly RoleRow[] = [
  {
    name: MESH,
    playbook: 'mesh.yml',
    watch: 'tasks/wireguard/watch',
    scope: 'node',
    isStateful: false,
  },
]

/** Where the package has its playbooks, and their tasks beside them. */
export const SHARED_FOLDER = '/usr/share/cluster-os'

/** The key `built_in` of a service's role.yml: what the program itself has to know of the service. */
export interface ServiceFacts {
  readonly role: string
  /** Its place in lists. Services without one follow, by name. */
  readonly order?: number
  /** Prefixes of the units that `report` reads, besides `cluster-os-*`. */
  readonly log_units?: readonly string[]
  /** Its commands, by their heading in `help --all`. */
  readonly help?: Readonly<Record<string, readonly string[]>>
  /** Unless the configuration names this service, it is on wherever that one is. */
  readonly comes_with?: string
  /** A module in its `commands`, whose `upgradeNotice` gives lines for `upgrade` to print. */
  readonly upgrade_notice?: string
  /** See providers.ts. */
  readonly provides?: Readonly<Record<string, object>>
}

/** Defined by the build, so that the bundle works without tasks/. */
declare const CLUSTER_OS_SERVICE_FACTS: readonly ServiceFacts[] | undefined

function readFacts(tasks: string): ServiceFacts[] {
  const found = listFolder(tasks)
    .toSorted()
    .flatMap((role): ServiceFacts[] => {
      const file = join(tasks, role, 'role.yml')
      const [root] = parseYaml(readTextIfThere(file) ?? '', file)
      if (root?.kind !== 'mapping') return []
      const node = root.entries.find(({ key }) => key.text === 'built_in')?.value
      return [{ role, ...(node && (toPlain(toValue(node, { templates: false })) as object)) }]
    })
  return found.toSorted((a, b) => (a.order ?? found.length) - (b.order ?? found.length))
}

export const SERVICE_FACTS: readonly ServiceFacts[] =
  typeof CLUSTER_OS_SERVICE_FACTS === 'undefined'
    ? readFacts(join(import.meta.dirname, '../../../../tasks'))
    : CLUSTER_OS_SERVICE_FACTS

/** Built-in roles that a cluster may switch on. A site's bundle of the same name replaces one. */
export const SERVICES: readonly string[] = SERVICE_FACTS.map(({ role }) => role)
