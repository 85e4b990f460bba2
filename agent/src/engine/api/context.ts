// What every command gets: the streams it writes to and the signal that ends it.

import type { ExecutorRequest } from '../executor/launch.ts'
import type { Draft } from '../inventory/builder.ts'
import type { Inventory } from '../inventory/inventory.ts'
import { makePaint, type Paint } from '../output/color.ts'
import type { RunOptions } from '../run/options.ts'
import type { Secrets } from '../vault/redaction.ts'

export interface CommandContext {
  readonly write: (text: string) => void
  readonly writeError: (text: string) => void
  readonly isTerminal: boolean
  /** Where runs are remembered; undefined: nowhere. */
  readonly stateFolder?: string | undefined
  /** Whether a person types what is read. */
  readonly isInputTerminal: boolean
  readonly columns: number
  /** Standard error, if it is a terminal that can move its cursor. */
  readonly errorTerminal?: Readonly<Record<'columns' | 'rows' | 'bytesWritten', number>> | undefined
  readonly paint: Paint
  readonly signal: AbortSignal
  readonly environment: (name: string) => string | undefined
  /** What came out of vaults; it is taken out of all that is written. */
  readonly secrets: Secrets
  /** How to start runners on hosts; undefined in agentless mode. */
  readonly executor?: ExecutorRequest | undefined
  /** Adds the hosts of `-i cluster` to an inventory. The engine itself knows no cluster. */
  readonly readMembers?: (draft: Draft) => Promise<void>
  /** Logs in for `--operator`, and returns the connection to each host that is a member. */
  readonly operatorLogin?: (
    flags: { readonly cluster?: string; readonly verbosity: number },
    inventory: Inventory,
  ) => Promise<RunOptions['wayTo']>
  /** Asks without an echo; USAGE where nobody can be asked. */
  readonly askSecret: (question: string) => Promise<string>
  /** Asks for a line; undefined where nobody can be asked. */
  readonly ask: ((question: string, isHidden: boolean) => Promise<string>) | undefined
  /** Reads answers that were written before; undefined once there are no more. */
  readonly askLine?: (question: string) => Promise<string | undefined>
}

export function paintFor(isTerminal: boolean, environment: CommandContext['environment']): Paint {
  return makePaint(
    isTerminal,
    environment('NO_COLOR') !== undefined,
    ![undefined, '0', 'false'].includes(environment('FORCE_COLOR')),
  )
}
