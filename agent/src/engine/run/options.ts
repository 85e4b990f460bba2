// The options of a run, parsed from the command line.
import type { HostLockRequest } from '../connection/host-lock.ts'
import type { SshWay } from '../connection/ssh-options.ts'
import type { Inventory } from '../inventory/inventory.ts'
import type { Journal } from '../journal/journal.ts'
import type { PendingHandlers } from '../journal/pending-handlers.ts'
import type { Placed } from '../playbook/model.ts'
import type { RunEvent } from './events/events.ts'
import type { Watch } from './events/observer.ts'
import type { Executors } from './remote-runner.ts'
import type { ConnectionDefaults } from './targets/connection-settings.ts'

/** Commands that their author or the user has declared read-only. */
export interface Probes {
  /** Names of tasks that the user takes for probes, beside those with `changed_when: false`. */
  readonly names: readonly string[]
}

export interface RunOptions {
  readonly inventory: Inventory
  /** Reads the sources of the inventory again. */
  readonly reloadInventory: () => Promise<Inventory>
  readonly inventorySources: readonly string[]
  readonly limit: string | undefined
  readonly forks: number
  readonly isCheck: boolean
  readonly isDiff: boolean
  readonly tags: readonly string[]
  readonly skipTags: readonly string[]
  readonly extraVars: ReadonlyMap<string, Placed>
  readonly rolesPath: readonly string[]
  readonly connection: ConnectionDefaults
  /** Of hosts that are reached otherwise than by an address. */
  readonly wayTo?: ((host: string) => SshWay | undefined) | undefined
  /** With `connection: local`, inspect files in-process instead of starting programs. */
  readonly isLocalNear?: boolean | undefined
  /** The text of `ansible_managed`, when the settings have one. */
  readonly managed?: string | undefined
  /** The file of settings that was read. */
  readonly configFile?: string | undefined
  readonly verbosity: number
  /** Failed hosts run the handlers that they have notified, in plays that do not say. */
  readonly isForcingHandlers: boolean
  /** A name in `notify` that no handler has is a warning. */
  readonly isMissingHandlerIgnored?: boolean | undefined
  /** What an unknown name in a play's `hosts` is, if the settings say so. */
  readonly patternMismatch?: 'error' | 'warning' | 'ignore' | undefined
  /** The longest that a single task may take on a host, in milliseconds; undefined for no limit. */
  readonly taskLimitMs: number | undefined
  readonly signal: AbortSignal
  /** Records finished work for resuming; undefined if the run is not journalled. */
  readonly journal?: Journal | undefined
  /** Handlers that earlier runs of the playbook left. */
  readonly owed?: PendingHandlers | undefined
  /** Hosts are held while the run lasts; undefined where they are not. */
  readonly lease?: HostLockRequest | undefined
  /** Which of several playbooks of the command it is, from 0. */
  readonly playbookIndex?: number
  /** Asks the person at the terminal; undefined where there is none. */
  readonly ask: ((question: string, isHidden: boolean) => Promise<string>) | undefined
  /** Asks before a task, once for all hosts, whether it shall run. */
  readonly step?: (id: string, title: string) => Promise<boolean>
  /** Sees what is asked and done; see engine/run/events/observer.ts. */
  readonly watch?: Watch | undefined
  /** Gets the name of each variable that is looked up here, defined or not. */
  readonly onRead?: ((name: string, host?: string) => void) | undefined
  /** Which commands check mode runs after all; none unless given. */
  readonly probes?: Probes | undefined
  /** Lets hosts that have this program execute plays themselves. Without it, all are agentless. */
  readonly executors?: (() => Executors) | undefined
  readonly report: (event: RunEvent) => void
}
