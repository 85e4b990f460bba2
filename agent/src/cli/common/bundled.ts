// Loads a built-in role's TypeScript command, and says what its file may export.
import type { ConfigView } from '../../cluster/config/active-config.ts'
import type { CommandContext } from '../../engine/api/context.ts'

interface Bundled {
  command(words: readonly string[], flags: object, context: CommandContext): Promise<number>
  /** Its `add NAME FILE` within another command's change. Gives the edit of that document. */
  readonly addAsPart?: (
    name: string,
    file: string,
    view: ConfigView,
    flags: object,
    context: CommandContext,
  ) => Promise<(document: string) => string>
  /** Lines for `upgrade` and its `--check`, before any node has changed. */
  readonly upgradeNotes?: (flags: object, context: CommandContext) => Promise<string>
  /** What is deleted with the accounts of these users. */
  readonly belongingsOf?: (
    users: readonly string[],
    flags: object,
    context: CommandContext,
  ) => Promise<{ readonly noun: string; readonly name: string }[]>
}

/** The build bundles every file that this pattern matches. */
export const loadBundled = (role: string, name: string): Promise<Bundled> =>
  import(`../../../../tasks/${role}/commands/${name}.ts`)
