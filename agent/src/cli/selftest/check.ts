// What a check of `cluster-os selftest` is given, and what it answers.
import type { Status } from '../../cluster/agent/control/server.ts'
import type { MemberView } from '../../cluster/node/member-view.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import type { WaitFlags } from '../node/services.ts'

export interface SelftestFlags extends WaitFlags {
  readonly json?: boolean
  /** The account that jobs run as. */
  readonly user?: string
}

export interface Subject {
  readonly status: Status
  readonly members: readonly MemberView[]
  readonly flags: SelftestFlags
  readonly context: CommandContext
}

export interface Outcome {
  readonly result: 'ok' | 'failed' | 'skipped'
  readonly saw: string
}

export interface Check {
  readonly name: string
  /** An error that it throws is its failure. */
  readonly run: (subject: Subject) => Promise<Outcome>
}

export const ok = (saw: string): Outcome => ({ result: 'ok', saw })
export const failed = (saw: string): Outcome => ({ result: 'failed', saw })
export const skipped = (saw: string): Outcome => ({ result: 'skipped', saw })

export const counted = (count: number, what: string): string =>
  `${count} ${what}${count === 1 ? '' : 's'}`
