// The built-in roles: the mesh, which every cluster has, and the services in tasks/.
import { join } from 'node:path'
import { fileKind, listFolder } from '../../shared/sys/files.ts'
import { inOrder, RELEASED } from './released.ts'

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

/** The build lists tasks/ and defines this, so that the bundle works without that folder. */
declare const CLUSTER_OS_SERVICES: readonly string[] | undefined

function listServices(tasks: string): string[] {
  const names = listFolder(tasks).filter((name) => fileKind(join(tasks, name, 'role.yml')))
  return inOrder(names, RELEASED.order)
}

/** Built-in roles that a cluster may switch on. A site's bundle of the same name replaces one. */
export const SERVICES: readonly string[] =
  typeof CLUSTER_OS_SERVICES === 'undefined'
    ? listServices(join(import.meta.dirname, '../../../../tasks'))
    : CLUSTER_OS_SERVICES
