// What a role needs beyond its playbook to carry a service. Built-in roles and a site's own roles
// state it with the same keys of role.yml: docs/extend/roles.md.
import { durationMs } from '../../shared/text/duration.ts'

export interface SecretSpec {
  /** Only members of this group get it. */
  readonly group?: string
  /** How its 32 random bytes are written. */
  readonly kind: 'hex' | 'base64'
  readonly rotate: 'on-revoke' | 'never'
}

/** A secret that the operator replaces after a revocation. */
export interface ReplacementSpec {
  readonly about: string
  readonly command: string
  /** The role's secrets that the command replaces. If any are named, it needs one of them. */
  readonly secrets: readonly string[]
}

export interface LeaderSpec {
  /** systemd units that run on the leader alone. */
  readonly units: readonly string[]
  /** Only members of this group may lead. */
  readonly group?: string
  readonly failoverAfterMs: number
  /** How long the units may take to start. */
  readonly startTimeoutMs?: number
  /** The role has a mesh address that follows the leader. */
  readonly hasAddress: boolean
  /** Folders that are copied to the standbys. */
  readonly state: readonly string[]
  /** A program that succeeds while the leader's service answers. */
  readonly ready?: string
  /** Listed among the leader's node roles. */
  readonly nodeRole?: string
}

export interface ServersSpec {
  /** Ascending: the numbers of servers, each with the eligible nodes that it needs. */
  readonly sizes: readonly { readonly size: number; readonly minNodes: number }[]
  readonly replaceAfterMs: number
}

export interface SelftestSpec {
  /** It runs once for each row. */
  readonly program: string
  readonly rows: readonly string[]
  readonly timeoutMs: number
}

export interface CommandSpec {
  readonly name: string
  readonly about: string
  readonly program?: string
  /** In place of a program: commands/NAME.ts is part of cluster-os, and this is where it runs. */
  readonly bundled?: 'node' | 'operator'
  /** An operator's command that signs a change, and honours --wait and --timeout. */
  readonly waits?: boolean
  readonly usage: string
  readonly actions: readonly (readonly [usage: string, about: string])[]
  /** The first word of each action. */
  readonly verbs: readonly string[]
  readonly options: readonly (readonly [flag: string, about: string])[]
  readonly examples: readonly string[]
}

export interface PortRange {
  readonly protocol: 'tcp' | 'udp'
  readonly first: number
  readonly last: number
}

/** Paths of programs are relative in role.yml, and absolute once the agent has resolved them. */
export interface ServiceSpec {
  /** Roles that a node applies first. */
  readonly after: readonly string[]
  readonly leader?: LeaderSpec
  readonly secrets: Readonly<Record<string, SecretSpec>>
  readonly afterRevoke?: readonly ReplacementSpec[]
  /** A program that keeps running, gets views and answers with statuses. */
  readonly controller?: string
  readonly controllerUnit?: string
  readonly servers?: ServersSpec
  readonly selftest?: SelftestSpec
  readonly commands?: readonly CommandSpec[]
  /** A program that succeeds when this node's part works. */
  readonly ready?: string
  /** A program that prints this node's published values. */
  readonly publish?: string
  /** Services and paths: `ready` and `publish` have the same answer while these are unchanged. */
  readonly recheckOn?: readonly string[]
  /** The play runs again only where an input that it has read has changed. */
  readonly hasReceipts?: boolean
  /** On each node its play starts before the other plays that are waiting. */
  readonly isEarly?: boolean
  /** False: a change of published values starts no round. */
  readonly isRerunOnPublish?: boolean
  /** False: the playbook reads no group that a node's roles or a leader make. */
  readonly isRerunOnRoles?: boolean
  /** A program that returns when this node has no more work. */
  readonly drain?: string
  /** Programs by name, which commands and other roles call: docs/extend/hooks.md. */
  readonly hooks?: Readonly<Record<string, string>>
  /** A built-in role that a new cluster has only if it asks for it. */
  readonly isOptIn?: boolean
  /** A playbook that runs when the role is switched off. */
  readonly remove?: string
  /** Listed among the node roles of each member that runs the role. */
  readonly nodeRole?: string
  /** A play with `serial` stops at a host that is down, has failed or is not ready. */
  readonly isSerialStrict?: boolean
  /** Node roles that a member may list under `node_roles` in its published values. */
  readonly publishedRoles?: readonly string[]
  /** Ports that the role serves to the LAN on purpose. */
  readonly lanPorts?: readonly PortRange[]
  /** Ports that the firewall closes outside the mesh. */
  readonly meshPorts?: readonly PortRange[]
  /** The playbook gets the users of the configuration. */
  readonly hasUsers: boolean
  /** The controller applies a change of the users, with their keys and hashes, and no play does. */
  readonly followsUsers?: true
  /** The names of settings that the controller applies, and no play. */
  readonly follows?: readonly string[]
}

export const SECRET_NAME = /^[a-z][a-z0-9_]{0,31}$/
export const GROUP_NAME = /^[a-z][A-Za-z0-9_]{0,132}$/

export const FAILOVER_AFTER = 'a time from 5s to 60m'
export const DEFAULT_FAILOVER_MS = 30_000

/** Milliseconds of `10s` or `2m`; undefined for anything that is not FAILOVER_AFTER. */
export function failoverAfterMs(text: string): number | undefined {
  const ms = durationMs(text) ?? 0
  return ms >= 5000 && ms <= 3_600_000 ? ms : undefined
}

/** `8080`, `8080/tcp` or `60000-61000/udp`; undefined for anything else. */
export function parsePorts(text: string): PortRange | undefined {
  const [, from, to = from, name] = /^(\d{1,5})(?:-(\d{1,5}))?(?:\/(tcp|udp))?$/.exec(text) ?? []
  const [first, last] = [Number(from), Number(to)]
  const isValid = first >= 1 && first <= last && last <= 65_535
  return isValid ? { protocol: name === 'udp' ? 'udp' : 'tcp', first, last } : undefined
}

/** The files of the role that the keys name; `isProgram`: it must be executable. */
export function filesOfService(spec: ServiceSpec): { path: string; isProgram: boolean }[] {
  const programs = [
    spec.controller,
    spec.ready,
    spec.publish,
    spec.drain,
    ...Object.values(spec.hooks ?? {}),
    ...(spec.commands ?? []).map(({ program }) => program),
    spec.selftest?.program,
    spec.leader?.ready,
  ].filter((path) => path !== undefined)
  const playbooks = spec.remove === undefined ? [] : [{ path: spec.remove, isProgram: false }]
  return [...programs.map((path) => ({ path, isProgram: true })), ...playbooks]
}
