// The only names of built-in services in the program: those that releases have put into flags,
// output and stored data. A new service needs no entry.
export const RELEASED = {
  /** As `cluster init` stores them. */
  order: 'users shared slurm accounting environments tools kubernetes jupyterhub'.split(' '),
  selftestOrder: 'slurm accounting tools shared environments kubernetes jupyterhub'.split(' '),
  /** Their skipped rows say "the built-in role". */
  skippedAsBuiltIn: 'slurm tools shared'.split(' '),
  /** Services that earlier releases lacked, each with the role that it adds to. */
  addedLater: { accounting: 'slurm', tools: 'slurm', monitoring: 'jupyterhub' },
  /** The role that creates the accounts of `cluster-os user`. */
  accountsRole: 'users',
  /** The role whose command `upgrade --system` is. */
  updatesRole: 'system',
  /** The role that runs the jobs which `setup` suggests. */
  jobsRole: 'slurm',
  /** The role that keeps a desktop from suspending its machine. */
  awakeRole: 'system',
  /** The role whose network a machine's own firewall must let in. */
  pods: { role: 'kubernetes', network: '10.42.0.0/16' },
  /** Where `setup --timezone` stores its value. */
  timezone: { role: 'system', setting: 'system_timezone' },
  /** Where `setup` stores the name of a cluster that it creates, for its web pages. */
  title: { role: 'jupyterhub', setting: 'jupyterhub_title' },
  /** Prefixes of the units in a `report` that are not named `cluster-os-*`. */
  packagedUnits: 'slurm munge gluster chrony k3s kube etcd containerd systemd-networkd'.split(' '),
  /** `cluster init --kubernetes upstream` stores the marker among the cluster's services. */
  distribution: {
    flag: 'kubernetes',
    marker: 'kubernetes-upstream',
    vars: { kubernetes_distribution: 'upstream' },
    tested: 'Setup proposes Debian 13 and upstream Kubernetes: only this combination has been run.',
  },
  /** A new cluster's environment. The stick carries it if `cluster init` has stored the marker. */
  firstEnvironment: {
    role: 'environments',
    command: 'env',
    name: 'science',
    marker: 'environment-science',
  },
  /** A cluster that was created with this role consists of PCs that run from memory: decision 0042. */
  live: {
    role: 'live',
    until: 'live_until',
    /** Ends the name of the release's file for a boot from the network. */
    loaders: '-netboot.tar',
    /** A PC that restarts has lost its key, so a node that stays down is replaced and forgotten. */
    forgetAfterMs: 180_000,
    vars: {
      shared_replace_after: '1m',
      kubernetes_replace_after: '1m',
      monitoring_replace_after: '1m',
      slurm_tmp_disk: '/srv/scratch',
    },
  },
  /** `cluster init` stores these markers too. `status` offers the values to clusters without one. */
  newDefaults: [
    { marker: 'defaults-2', vars: { user_ports: 'members', user_limits: true } },
    {
      marker: 'defaults-3',
      vars: { memory_budget: true, slurm_private_tmp: true, slurm_salloc_shell: true },
    },
  ],
  /** How `status` offers each of them. */
  purposes: {
    user_ports: "to close users' ports to the LAN",
    user_limits: "to limit each user's queued jobs, logins and builds",
    memory_budget: 'to keep memory for services and logins, which leaves jobs less',
    slurm_private_tmp: 'to give each job its own /tmp, while no job runs',
    slurm_salloc_shell: "to open salloc's shell on the reserved node",
  },
  helpGroups: {
    'Job history': ['accounting'],
    'Network boot': ['netboot'],
    'Live clusters': ['live'],
    'Backups and alerts': ['backup', 'monitoring'],
    Kubernetes: ['kubeconfig', 'kubernetes', 'image'],
  },
  exampleRole: 'slurm',
} as const

/** `services`: those that the cluster was created with. */
export const isLive = (services: readonly string[] = []): boolean =>
  services.includes(RELEASED.live.role)

/** The names that `order` has, in its order, and then the others alphabetically. */
export const inOrder = (names: readonly string[], order: readonly string[]): string[] => [
  ...new Set([...order.filter((name) => names.includes(name)), ...names.toSorted()]),
]
