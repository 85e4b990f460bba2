// What a node publishes about its roles. It travels in the node's details, so it is signed and
// every member can show it.

/** The node that leads a role's service, or is about to. */
export interface LeaderClaim {
  readonly term: number
  /** `released`: it has stopped the service in this term, so the next leader need not wait. */
  readonly phase: 'starting' | 'running' | 'stopping' | 'released'
  readonly failoverAfterMs: number
  readonly isReady?: boolean
  /** Nodes that hold the state, this one included. */
  readonly copies?: number
  /** Why it cannot start, or is not ready. */
  readonly message?: string
}

/** Which members a role's playbook is for. Left out where it is for all. */
export interface Targets {
  readonly version: string
  /** Whether `nodes` lists the targets or the other members. The shorter list is sent. */
  readonly isInside: boolean
  readonly nodes: readonly string[]
}

/** The servers of a role with `servers`. */
export interface ServerSet {
  /** Random, and new when the service is founded afresh. */
  readonly id: string
  /** Rises with every recovery, and `serial` with every change. */
  readonly epoch: number
  readonly serial: number
  /** Whether the first server has come up successfully. */
  readonly founded: boolean
  /** Node ids, in the order in which they joined. */
  readonly members: readonly string[]
  readonly restarting?: string
  /** The term of the coordinator that recorded the set. An adopted set has none. */
  readonly term?: number
}

/** The node whose controller may act now. Between turns it has no `node` and no `request`. */
export interface Turn {
  /** Rises when a turn begins or ends. */
  readonly serial: number
  /** The term of the coordinator that recorded it. */
  readonly term: number
  readonly node?: string
  readonly request?: string
}

export interface Warning {
  readonly what: string
  readonly fix: string
}

/** How well a role's data is protected. */
export interface Protection {
  readonly warnings?: readonly Warning[]
  /** By kind of copy, when it was last good, in seconds since 1970; 0 while it is up to date. */
  readonly lastGood?: Readonly<Record<string, number>>
}

export interface RoleReport extends Protection {
  /** Digest of the role's files and configuration that `state` is about. */
  readonly version?: string
  readonly state?: 'waiting' | 'applying' | 'ok' | 'failed' | 'removing'
  readonly isReady?: boolean
  /** It has not been ready for so long that this is a fault. */
  readonly isOverdue?: boolean
  /** It was ready, and has been failing for long enough that users notice. */
  readonly isOutage?: boolean
  readonly message?: string
  /** The kind of `message`, where `state` does not imply it. */
  readonly code?: 'waiting-for-role' | 'retrying'
  /** It holds a snapshot of the service's state. */
  readonly hasState?: boolean
  /**
   * The JSON object that the role's `publish` program printed. Its `status` is a separate field.
   */
  readonly values?: string
  readonly status?: string
  /** Its `node_roles`; only those that role.yml allows count. */
  readonly nodeRoles?: readonly string[]
  /** A digest of this node's inputs to the playbook. A change starts a round. */
  readonly inputs?: string
  /** For a role with receipts: the coordinator needs to apply the role on this node. */
  readonly isDue?: boolean
  /** For a role with receipts: fingerprints of the node's generated secrets, by name. */
  readonly secrets?: Readonly<Record<string, string>>
  readonly lead?: LeaderClaim
  /** From the leader, about the snapshots of the role's state. */
  readonly snapshots?: Protection
  /** The newest server set that this node has seen. */
  readonly servers?: ServerSet
  /** The newest turn that this node has seen. */
  readonly turn?: Turn
  /** From the role's coordinator. */
  readonly targets?: Targets
}

/** The members of groups that are chosen by count. */
export interface Choices {
  /** Term of the voters' coordinator that made the choice. */
  readonly term: number
  readonly sequence: number
  readonly groups: Readonly<Record<string, readonly string[]>>
}

/** A network card that can wake its machine. */
export interface Card {
  readonly mac: string
  readonly ipv4: string
}

export interface SleepReport {
  /** Total seconds asleep, excluding the current sleep. */
  readonly sleptS?: number
  /** When the current sleep began, in seconds since 1970. */
  readonly sinceS?: number
  readonly cards?: readonly Card[]
  /** It has woken, and has not caught up yet. */
  readonly isWaking?: boolean
}

export interface Published {
  readonly sleep?: SleepReport
  /** The node's name, where that is not its hostname. */
  readonly name?: string
  /** When it joined, in seconds since 1970. Sent only while another node has the same name. */
  readonly sinceS?: number
  readonly roles?: Readonly<Record<string, RoleReport>>
  readonly choices?: Choices
  /** Digest prefixes of the artifacts that the node has, and of those that it is fetching. */
  readonly artifacts?: readonly string[]
  readonly fetching?: readonly string[]
  /** It has more artifacts than it lists, and answers when it is asked for one. */
  readonly hasMoreArtifacts?: boolean
}

/** The abbreviated node id used in published lists. */
export const briefOf = (id: string): string => id.slice('ed25519:'.length).slice(0, 12)

/** Shortens a text to a single line of a length that other nodes accept. */
export const brief = (text: string): string => text.replaceAll(/\s+/g, ' ').trim().slice(0, 240)
