// The node that serves, as the actions of `cluster-os netboot` reach it.
import {
  type CommandContext,
  type MemberView,
  type OperatorFolder,
  type operatorHand,
  quoteWords,
  type RootShell,
  type SeedFlags,
  SHARED_FOLDER,
} from '../../../agent/src/cli/service-api.ts'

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
