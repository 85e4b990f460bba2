// The node that serves, as the actions of `cluster-os netboot` reach it.
import type { operatorHand } from '../../../agent/src/cli/common/operator-keys.ts'
import type { SeedFlags } from '../../../agent/src/cli/operator/seed.ts'
import type { RootShell } from '../../../agent/src/cli/remote/root-shell.ts'
import type { OperatorFolder } from '../../../agent/src/cluster/identity/files/operator-store.ts'
import type { MemberView } from '../../../agent/src/cluster/node/member-view.ts'
import { SHARED_FOLDER } from '../../../agent/src/cluster/services/builtin-roles.ts'
import type { CommandContext } from '../../../agent/src/engine/api/context.ts'
import { quoteWords } from '../../../agent/src/engine/connection/quote.ts'

export interface Flags extends SeedFlags {
  readonly node?: string
  readonly for?: string
  readonly address?: string
  readonly env?: string | readonly string[]
  readonly all?: boolean
  readonly eraseDisk?: string | readonly string[]
  readonly json?: boolean
}

export interface Server {
  readonly node: MemberView
  readonly shell: RootShell
  readonly folder: OperatorFolder
  readonly hand: Awaited<ReturnType<typeof operatorHand>>
  readonly flags: Flags
  readonly context: CommandContext
}

/** Checking the image's sum takes long on a slow disk. */
const LIMIT_MS = 1_200_000

export const call = ({ shell }: Server, ...words: string[]): Promise<string> =>
  shell.read(quoteWords([`${SHARED_FOLDER}/tasks/netboot/run`, ...words]), LIMIT_MS)
