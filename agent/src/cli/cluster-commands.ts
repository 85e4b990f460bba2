// The table of cluster commands: the agent's own, those that query it, and those for operators.

import type { CoordinateFlags } from '../cluster/reconciler/coordinator/round.ts'
import type { ActFlags } from '../cluster/reconciler/member/apply.ts'
import type { CommandContext } from '../engine/api/context.ts'
import type { Flags } from '../engine/api/run-flags.ts'
import { OPTIONS, type Option } from './common/options.ts'
import type { ArtifactFlags } from './config/artifact.ts'
import type { BundleFlags } from './config/bundle.ts'
import type { ConfigFlags } from './config/config-apply.ts'
import type { PauseFlags } from './config/pause.ts'
import type { RunsFlags } from './history/runs.ts'
import type { FirstBootFlags } from './image/first-boot.ts'
import type { UsbFlags } from './image/usb.ts'
import type { AgentFlags } from './node/agent.ts'
import type { DoctorFlags } from './node/doctor.ts'
import type { IdentityFlags } from './node/id.ts'
import type { MembersFlags } from './node/members.ts'
import type { RolesFlags } from './node/roles.ts'
import type { ClusterFlags } from './operator/cluster.ts'
import type { OperatorFlags } from './operator/operator.ts'
import type { RevokeFlags } from './operator/revoke.ts'
import type { SeedFlags } from './operator/seed.ts'
import type { VotersFlags } from './operator/voters.ts'
import type { SelftestFlags } from './selftest/check.ts'
import type { UserFlags } from './users/entries.ts'

type Values = Record<string, unknown>
type Action = (words: readonly string[], flags: Values) => number | Promise<number>
type Add = (usage: string, about: string, options: readonly Option[], action: Action) => void
/** The flags of a command, of the shape that it asks for. */
type FlagsOf = <T extends { verbosity: number }>(values: Values) => T

/** A command's code is read when it is asked for. */
const load = {
  agent: () => import('./node/agent.ts'),
  status: () => import('./node/status.ts'),
  members: () => import('./node/members.ts'),
  statement: () => import('./node/statement.ts'),
  doctor: () => import('./node/doctor.ts'),
  cluster: () => import('./operator/cluster.ts'),
  operator: () => import('./operator/operator.ts'),
  seed: () => import('./operator/seed.ts'),
  bundle: () => import('./config/bundle.ts'),
  config: () => import('./config/config.ts'),
  pause: () => import('./config/pause.ts'),
  user: () => import('./users/user.ts'),
  artifact: () => import('./config/artifact.ts'),
  selftest: () => import('./selftest/selftest.ts'),
  revoke: () => import('./operator/revoke.ts'),
  roles: () => import('./node/roles.ts'),
  voters: () => import('./operator/voters.ts'),
  act: () => import('../cluster/reconciler/member/apply.ts'),
  coordinate: () => import('../cluster/reconciler/coordinator/round.ts'),
  runs: () => import('./history/runs.ts'),
  id: () => import('./node/id.ts'),
  key: () => import('./node/key.ts'),
  usb: () => import('./image/usb.ts'),
  firstBoot: () => import('./image/first-boot.ts'),
  banner: () => import('./image/banner.ts'),
}

/** The node's own process, and what it knows of its cluster. */
export function addAgentRows(add: Add, flagsOf: FlagsOf, context: CommandContext): void {
  add(
    'agent',
    "Run this node's agent (started by systemd)",
    OPTIONS.agent,
    async (_words, values) =>
      (await load.agent()).agentCommand(
        flagsOf<AgentFlags & Flags>(values),
        process.argv[1] ?? '',
        context,
      ),
  )
  const ask =
    (name: 'membersCommand' | 'eventsCommand' | 'leaveCommand'): Action =>
    async (_words, values) =>
      (await load.members())[name](flagsOf<MembersFlags & Flags>(values), context)
  add('status', 'Show health, nodes and services', OPTIONS.status, async (_words, values) =>
    (await load.status()).statusCommand(flagsOf<Flags>(values), context),
  )
  add('members', 'List the members of the cluster', OPTIONS.members, ask('membersCommand'))
  add('nodes', 'List the members of the cluster', OPTIONS.members, ask('membersCommand'))
  add('member [node]', 'Show one member in detail', OPTIONS.member, async (words, values) =>
    (await load.members()).memberCommand(words[0], flagsOf<MembersFlags & Flags>(values), context),
  )
  add('events', 'Follow membership events', OPTIONS.member, ask('eventsCommand'))
  add(
    'statement [action] [...files]',
    'Submit signed statements to the cluster',
    OPTIONS.statement,
    async (words, values) =>
      (await load.statement()).statementCommand(
        words[0],
        words.slice(1),
        flagsOf<MembersFlags & Flags>(values),
        context,
      ),
  )
  add('metrics', "Print the agent's Prometheus metrics", OPTIONS.metrics, async (_words, values) =>
    (await load.statement()).metricsCommand(flagsOf<MembersFlags & Flags>(values), context),
  )
  add('reload', "Reload the agent's settings", OPTIONS.reload, async (_words, values) =>
    (await load.statement()).reloadCommand(flagsOf<MembersFlags & Flags>(values), context),
  )
  add('doctor', 'Diagnose this node and its roles', OPTIONS.doctor, async (_words, values) =>
    (await load.doctor()).doctorCommand(flagsOf<DoctorFlags & Flags>(values), context),
  )
  add('leave', 'Leave the cluster and stop the agent', OPTIONS.leave, ask('leaveCommand'))
  add(
    'selftest',
    'Check the cluster, and run test jobs on it',
    OPTIONS.selftest,
    async (_words, values) =>
      (await load.selftest()).selftestCommand(flagsOf<SelftestFlags & Flags>(values), context),
  )
  add(
    'user [action] [...names]',
    'Manage accounts on every node',
    OPTIONS.user,
    async (words, values) =>
      (await load.user()).userCommand(words, flagsOf<UserFlags>(values), context),
  )
  addSoftwareRows(add, flagsOf, context)
  addElectionRows(add, flagsOf, context)
  addRoundRows(add, flagsOf, context)
  addPauseRows(add, flagsOf, context)
  addImageRows(add, flagsOf, context)
}

/** The installer stick, and the two commands that the node image's units call. */
function addImageRows(add: Add, flagsOf: FlagsOf, context: CommandContext): void {
  add(
    'usb [image]',
    'Make a USB stick that installs nodes, or runs them live',
    OPTIONS.usb,
    async (words, values) =>
      (await load.usb()).usbCommand(words[0], flagsOf<UsbFlags & Flags>(values), context),
  )
  add(
    'first-boot',
    "Apply the seed's wifi and SSH keys (internal)",
    OPTIONS['first-boot'],
    async (_words, values) =>
      (await load.firstBoot()).firstBootCommand(flagsOf<FirstBootFlags & Flags>(values), context),
  )
  add('banner', "Print the console's summary (internal)", OPTIONS.banner, async (_words, values) =>
    (await load.banner()).bannerCommand(flagsOf<DoctorFlags & Flags>(values), context),
  )
}

/** What the cluster spreads to its nodes. */
function addSoftwareRows(add: Add, flagsOf: FlagsOf, context: CommandContext): void {
  add(
    'artifact [action] [file]',
    'Large files for roles: add, list',
    OPTIONS.artifact,
    async (words, values) =>
      (await load.artifact()).artifactCommand(
        words,
        flagsOf<ArtifactFlags & Flags>(values),
        context,
      ),
  )
}

/** Commands about coordinators and voters. */
function addElectionRows(add: Add, flagsOf: FlagsOf, context: CommandContext): void {
  add('roles', 'List the roles and their coordinators', OPTIONS.member, async (_words, values) =>
    (await load.roles()).rolesCommand(flagsOf<RolesFlags & Flags>(values), context),
  )
  add('role [...words]', 'Hand a role to another node', OPTIONS.role, async (words, values) =>
    (await load.roles()).roleCommand(words, flagsOf<RolesFlags & Flags>(values), context),
  )
  add(
    'voters [action]',
    'List the voters, or replace them',
    OPTIONS.voters,
    async (words, values) =>
      (await load.voters()).votersCommand(words[0], flagsOf<VotersFlags & Flags>(values), context),
  )
}

/** What coordinators do: the first two are started by agents. */
function addRoundRows(add: Add, flagsOf: FlagsOf, context: CommandContext): void {
  add('act [role]', 'Apply a role here (internal)', OPTIONS.act, async (words, values) =>
    (await load.act()).actCommand(words[0], flagsOf<ActFlags & Flags>(values), context),
  )
  add(
    'coordinate [role]',
    'Run one round as coordinator (internal)',
    OPTIONS.coordinate,
    async (words, values) =>
      (await load.coordinate()).coordinateCommand(
        words[0],
        flagsOf<CoordinateFlags & Flags>(values),
        context,
      ),
  )
  add('runs [name]', 'List reconciliation runs, or show one', OPTIONS.runs, async (words, values) =>
    (await load.runs()).runsCommand(words[0], flagsOf<RunsFlags & Flags>(values), context),
  )
  add(
    'logs [role]',
    'Show what the latest reconciliation run did',
    OPTIONS.logs,
    async (words, values) =>
      (await load.runs()).logsCommand(words[0], flagsOf<RunsFlags & Flags>(values), context),
  )
}

/** An operator has coordinators rest. */
function addPauseRows(add: Add, flagsOf: FlagsOf, context: CommandContext): void {
  add('pause [role]', 'Stop applying a role for a time', OPTIONS.pause, async (words, values) =>
    (await load.pause()).pauseCommand(words[0], flagsOf<PauseFlags>(values), context),
  )
  add('unpause [role]', 'End the pause of a role', OPTIONS.unpause, async (words, values) =>
    (await load.pause()).unpauseCommand(words[0], flagsOf<PauseFlags>(values), context),
  )
}

/** Commands of the operators of a cluster, which need no host and no agent. */
export function addOperatorRows(add: Add, flagsOf: FlagsOf, context: CommandContext): void {
  add(
    'cluster [action]',
    'Create a cluster, or replace its root key',
    OPTIONS.cluster,
    async (words, values) =>
      (await load.cluster()).clusterCommand(words[0], flagsOf<ClusterFlags>(values), context),
  )
  add('operator [action] [name]', 'Manage operator keys', OPTIONS.operator, async (words, values) =>
    (await load.operator()).operatorCommand(
      words[0],
      words[1],
      flagsOf<OperatorFlags>(values),
      context,
    ),
  )
  add('seed [action] [name]', 'Manage seeds (join tokens)', OPTIONS.seed, async (words, values) =>
    (await load.seed()).seedCommand(words[0], words[1], flagsOf<SeedFlags>(values), context),
  )
  add(
    'bundle [action] [path]',
    'Do the steps of deploy one at a time',
    OPTIONS.bundle,
    async (words, values) =>
      (await load.bundle()).bundleCommand(
        words[0],
        words[1],
        flagsOf<BundleFlags>(values),
        context,
      ),
  )
  add(
    'config [action] [...words]',
    'Show or change the cluster configuration',
    OPTIONS.config,
    async (words, values) =>
      (await load.config()).configCommand(
        words[0],
        words.slice(1),
        flagsOf<ConfigFlags>(values),
        context,
      ),
  )
  add(
    'revoke [node]',
    'Revoke a node at once, without a handover',
    OPTIONS.revoke,
    async (words, values) =>
      (await load.revoke()).revokeCommand(words[0], flagsOf<RevokeFlags>(values), context),
  )
  add(
    'key [purpose]',
    'Print the WireGuard private key (internal)',
    OPTIONS.id,
    async (words, values) =>
      (await load.key()).keyCommand(words[0], flagsOf<IdentityFlags & Flags>(values), context),
  )
  add('id', "Show this node's id and public keys", OPTIONS.id, async (_words, values) =>
    (await load.id()).idCommand(flagsOf<IdentityFlags & Flags>(values), context),
  )
}
