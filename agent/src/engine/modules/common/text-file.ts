// Files of text that a module edits as a whole: tables, lists of sources, settings.
import type { Change } from '../../host/change.ts'
import { removePath } from '../../host/file-changes.ts'
import type { Host } from '../../host/host.ts'
import { planContentBelow } from './file-content.ts'
import { type Diff, known, type ModuleContext } from './module.ts'
import { settlePackages } from './require-program.ts'

export interface DesiredText {
  readonly path: string
  readonly text?: string
  /** Instead of text, for what may be none. */
  readonly content?: Buffer
  readonly mode?: string | number | undefined
  readonly hasBackup?: boolean
  /** Makes the folders above it. */
  readonly hasParents?: boolean
}

export interface TextPlan {
  readonly changes: readonly Change[]
  readonly diffs: readonly Diff[]
  readonly failure?: string
}

/** The text of a file; undefined when nothing is there. */
export async function readTextFile(host: Host, path: string): Promise<string | undefined> {
  return known(await host.read(path))?.toString('utf8')
}

export async function planTextFile(
  context: ModuleContext,
  desired: DesiredText,
): Promise<TextPlan> {
  const content = {
    path: desired.path,
    content: desired.content ?? Buffer.from(desired.text ?? '', 'utf8'),
    source: desired.path,
    hasBackup: desired.hasBackup ?? false,
    validate: undefined,
    isFollowed: true,
    isForced: true,
    mode: desired.mode,
  }
  const plan = await planContentBelow(context, content, desired.hasParents === true)
  if (plan.failure !== undefined) {
    await settlePackages(context.host)
    return { changes: [], diffs: [], failure: plan.failure }
  }
  return { changes: plan.changes, diffs: plan.diffs }
}

/** Takes a file away; nothing when it is not there. */
export async function planNoFile(context: ModuleContext, path: string): Promise<TextPlan> {
  const { host } = context
  const state = known(await host.stat(path))
  if (state === null) return { changes: [], diffs: [] }
  const before = context.isDiff ? ((await readTextFile(host, path)) ?? '') : ''
  const diff = { before, after: '', beforeHeader: path, afterHeader: '/dev/null' }
  return { changes: [removePath(path, false)], diffs: [diff] }
}
