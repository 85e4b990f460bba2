// The rows of the benchmark as a table. bench.ts times them, and report.ts reports them.
import type { Job, PeerName } from './peers.ts'

export interface Row {
  /** What ROWS= chooses by. */
  readonly id: string
  readonly title: string
  readonly playbook: Job['playbook']
  readonly on: { readonly nodes: number } | { readonly sshds: number } | { readonly farMs: number }
  /** Bare hosts before every run; else everything has been done once before. */
  readonly isFresh?: true
  readonly isPlan?: true
  /** The hosts have our package, and its executor runs. */
  readonly hasAgent?: true
  /** Long rows are not repeated as often as ROUNDS= says. */
  readonly maxRounds?: number
  /** The contenders that skip this row. */
  readonly without?: readonly PeerName[]
  /** Logins that do nothing are timed too, to show what SSH alone costs. For converged hosts. */
  readonly isBesideLogins?: true
  /** How it was done and who is left out why, or why we lose; it stands above the table. */
  readonly remark?: string
  /** The time of mitogen divided by ours is to be at least this. */
  readonly goal: number
  /** Our median is to be at most this; of a far host, from the first packet to the last result. */
  readonly goalSeconds?: number
}

const FAR = 'a relay on the controller adds the round-trip time'
const NO_ROLES = 'pyinfra cannot run Ansible roles'

export const ROWS: readonly Row[] = [
  { id: 'a', title: 'A converged, 1 host', playbook: 'a', on: { nodes: 1 }, goal: 3 },
  {
    id: 'a-fresh',
    title: 'A fresh, 1 host',
    playbook: 'a',
    on: { nodes: 1 },
    isFresh: true,
    goal: 3,
  },
  {
    id: 'a-plan',
    title: 'plan of A, converged, 1 host',
    playbook: 'a',
    on: { nodes: 1 },
    isPlan: true,
    goal: 3,
  },
  {
    id: 'a-10ms',
    title: 'A converged, 10 ms away',
    playbook: 'a',
    on: { farMs: 10 },
    remark: FAR,
    goal: 3,
  },
  {
    id: 'a-50ms',
    title: 'A converged, 50 ms away',
    playbook: 'a',
    on: { farMs: 50 },
    remark:
      `${FAR}. A host without the package needs 48 sequential round trips, 2.4 s of the total. ` +
      'Mitogen waits about as long, so the ratio shrinks',
    goal: 3,
  },
  {
    id: 'a-agent',
    title: 'A converged, 1 host with our package',
    playbook: 'a',
    on: { nodes: 1 },
    hasAgent: true,
    without: ['ansible, pipelined', 'pyinfra'],
    goal: 6,
    goalSeconds: 0.6,
  },
  {
    id: 'a-50ms-agent',
    title: 'A converged, 50 ms away, with our package',
    playbook: 'a',
    on: { farMs: 50 },
    hasAgent: true,
    without: ['ansible, pipelined', 'pyinfra'],
    remark: FAR,
    goal: 6,
    goalSeconds: 0.8,
  },
  { id: 'b', title: 'B, 100 commands, 1 host', playbook: 'b', on: { nodes: 1 }, goal: 3 },
  {
    id: 'e-fresh',
    title: 'E, roles from a bare host',
    playbook: 'e',
    on: { nodes: 1 },
    isFresh: true,
    without: ['pyinfra'],
    remark: NO_ROLES,
    goal: 3,
  },
  {
    id: 'e',
    title: 'E converged, 1 host',
    playbook: 'e',
    on: { nodes: 1 },
    without: ['pyinfra'],
    remark: NO_ROLES,
    goal: 3,
  },
  { id: 'a10', title: 'A converged, 10 hosts', playbook: 'a', on: { nodes: 10 }, goal: 8 },
  {
    id: 'a10-fresh',
    title: 'A fresh, 10 hosts',
    playbook: 'a',
    on: { nodes: 10 },
    isFresh: true,
    maxRounds: 2,
    goal: 3,
  },
  {
    id: 'a10-agent',
    title: 'A converged, 10 hosts with our package',
    playbook: 'a',
    on: { nodes: 10 },
    hasAgent: true,
    without: ['ansible, pipelined', 'pyinfra'],
    goal: 10,
  },
  {
    id: 'a50',
    title: 'A converged, 50 hosts',
    playbook: 'a',
    on: { sshds: 50 },
    maxRounds: 1,
    without: ['ansible, pipelined'],
    remark:
      '50 sshds in one container, each with its own port and mount namespace. ' +
      'Pipelined Ansible is left out: it takes a minute for 10 hosts',
    goal: 3,
  },
  {
    id: 'a50-agent',
    title: 'A converged, 50 hosts with our package',
    playbook: 'a',
    on: { sshds: 50 },
    hasAgent: true,
    maxRounds: 3,
    without: ['ansible, pipelined', 'pyinfra'],
    isBesideLogins: true,
    remark:
      "as a50, with an executor in each namespace, all on the controller's cores. `ssh true` is " +
      '50 parallel OpenSSH logins that do nothing, and we take about twice as long. The 3 s goal ' +
      'is therefore **missed** when the machine is slow (up to 4.22 s)',
    goal: 3,
    goalSeconds: 3,
  },
]

/** A digest of names, modes, owners, links and contents below the paths. */
const tree = (paths: string): string =>
  `find ${paths} | sort | while read -r f; do stat -c '%N %a %U %G' "$f"; [ -f "$f" ] && cat "$f"; done`

const E_PATHS =
  '/etc/bench /opt/bench /var/lib/bench /srv/benchapp /srv/benchjob /etc/profile.d/bench.sh ' +
  '/etc/security/limits.d/bench.conf /etc/systemd/system/bench-app.service ' +
  '/etc/systemd/system/bench-app.service.d'

interface Ground {
  /** Makes the host bare again. */
  readonly reset: string
  /** Prints all that the playbook answers for. */
  readonly state: string
}

export const GROUNDS: Readonly<Record<Job['playbook'], Ground>> = {
  a: { reset: 'rm -rf /srv/bench', state: tree('/srv/bench') },
  b: { reset: 'true', state: 'true' },
  e: {
    reset:
      'systemctl disable -q --now bench-app 2>/dev/null; for u in benchapp benchjob; do ' +
      'id -u $u >/dev/null 2>&1 && userdel $u; done; for g in benchers benchjobs; do ' +
      `getent group $g >/dev/null && groupdel $g; done; rm -rf ${E_PATHS}; systemctl daemon-reload`,
    state:
      `${tree(E_PATHS)}; getent passwd benchapp benchjob; getent group benchers benchjobs; ` +
      'systemctl is-enabled bench-app; systemctl is-active bench-app',
  },
}
