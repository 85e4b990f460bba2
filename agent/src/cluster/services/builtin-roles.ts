// The roles that every cluster has, a row each: what is run for them, and where a coordinator may
// act. Roles of a site's own come as bundles. Not here: which of them are switched on
// (cluster/config/document.ts), and who coordinates them (election/).

/** Machines also make it by themselves: without tunnels nobody could come to do it. */
export const MESH = 'mesh'

export interface RoleRow {
  readonly name: string
  /** Among the playbooks that the package brings. */
  readonly playbook: string
  /** Below SHARED_FOLDER: a script that says what must not change on a machine. */
  readonly watch: string
  /** `node`: what one machine needs for itself, also where nobody can be elected. */
  readonly scope: 'cluster' | 'node'
  /** Its service has state that would have to move: it is handed over only when it must be. */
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

/**
 * Built-in roles that a cluster may switch on. Each is described by tasks/NAME/role.yml, as a
 * site's own role is. A site role with a bundle may have one of these names, and then replaces it.
 */
export const SERVICES: readonly string[] = [
  'users',
  'shared',
  'slurm',
  'accounting',
  'environments',
  'tools',
  'kubernetes',
  'jupyterhub',
]

/** Services that earlier releases lacked, each with the role that it adds to. */
export const LATER_SERVICES: Readonly<Record<string, string>> = {
  accounting: 'slurm',
  tools: 'slurm',
}

/** Among the services that a cluster was created with: its Kubernetes is upstream, not k3s. */
export const UPSTREAM_KUBERNETES = 'kubernetes-upstream'
