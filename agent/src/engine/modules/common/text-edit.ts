// Writes an edited text file. Shared by lineinfile, blockinfile, replace and ini_file once they
// have computed the new text.

import type { Unknown } from '../../../shared/value/value.ts'
import type { FileState } from '../../host/host.ts'
import {
  type AttributeParams,
  asksAttributes,
  attributeFields,
  attributeParams,
} from './file-attributes.ts'
import { type ContentPlan, planContentBelow } from './file-content.ts'
import type { ModuleContext, Outcome } from './module.ts'
import { bool, text, unsafeWrites } from './params.ts'

/** What every edit of a file takes. */
export const editParams = {
  backup: bool().default(false).describe('keep a backup of the old file'),
  validate: text().optional().describe('a command with %s that must accept the new file'),
  unsafe_writes: unsafeWrites(),
  ...attributeParams,
}

export interface DesiredEdit extends AttributeParams {
  readonly path: string
  /** What stands there now; null when the file is to be made. */
  readonly state: FileState | null
  readonly content: Buffer
  readonly hasBackup: boolean
  readonly validate?: string | undefined
  /** The message for changed content. */
  readonly message: string
  /** If the path is a link, write to its target. */
  readonly isFollowed?: boolean
}

export interface EditPlan {
  readonly outcome: Outcome
  readonly isContentChanged: boolean
  readonly areAttributesOff: boolean
  /** In check mode: a backup will be made, under a name that is not known yet. */
  readonly backup?: Unknown | undefined
  /** Owner, group, mode and size as they will be. */
  readonly fields: Record<string, unknown>
}

/** Plans the edit; folders above a new file are made as well. */
export async function planEdit(context: ModuleContext, desired: DesiredEdit): Promise<EditPlan> {
  const type = desired.state?.type ?? 'file'
  if (type !== 'file' && type !== 'directory') return leaveSpecial(desired)
  const content = {
    path: desired.path,
    content: desired.content,
    source: desired.path,
    hasBackup: desired.hasBackup,
    validate: desired.validate,
    isFollowed: desired.isFollowed ?? true,
    isForced: true,
    mode: desired.mode,
    owner: desired.owner,
    group: desired.group,
  }
  const plan = await planContentBelow(context, content, desired.state === null)
  const { failure } = plan
  const areAttributesOff = await isOff(context, desired.state, plan)
  const words = plan.isContentChanged && desired.message !== '' ? [desired.message] : []
  if (areAttributesOff) words.push('ownership, perms or SE linux context changed')
  return {
    isContentChanged: plan.isContentChanged,
    areAttributesOff,
    backup: plan.backup,
    fields: failure === undefined ? attributeFields(plan.after) : {},
    outcome: {
      ...(failure === undefined ? {} : { failure }),
      changes: plan.changes,
      diffs: plan.diffs,
      result: { msg: words.join(' and ') },
    },
  }
}

/** Writing would put a file in the place of a device, such as the /dev/null of a masked unit. */
function leaveSpecial(desired: DesiredEdit): EditPlan {
  const isEdited = desired.content.length > 0 || asksAttributes(desired)
  const failure = isEdited ? { failure: `${desired.path} is not a regular file` } : {}
  const outcome = { ...failure, result: { msg: '' } }
  return { outcome, isContentChanged: false, areAttributesOff: false, fields: {} }
}

async function isOff(
  { host }: ModuleContext,
  state: FileState | null,
  plan: ContentPlan,
): Promise<boolean> {
  if (plan.failure !== undefined) return false
  const { umask, uid, gid } = await host.identity()
  const now = state ?? { mode: 0o666 & ~umask, uid, gid }
  const { after } = plan
  return now.mode !== after.mode || now.uid !== after.uid || now.gid !== after.gid
}

/** The old file in the result of check mode. */
export function backupField({ backup }: EditPlan, name: string): Record<string, Unknown> {
  return backup === undefined ? {} : { [name]: backup }
}

/** Adds the backup's name to the result. The change that made the backup prints it. */
export function backupFinish(hasBackup: boolean, name: string): NonNullable<Outcome['finish']> {
  return (ran) => {
    const backup = hasBackup ? (ran.at(-1)?.stdout.toString('utf8') ?? '') : ''
    return backup === '' ? {} : { result: { [name]: backup } }
  }
}

export type Encoding = 'utf8' | 'latin1'

/** A file that is no UTF-8 is edited byte by byte: a character of a text is a byte of the file. */
export function encodingOf(content: Buffer): Encoding {
  return content.equals(Buffer.from(content.toString('utf8'), 'utf8')) ? 'utf8' : 'latin1'
}

/** Converts a playbook's string so that it can be searched for in a file of that encoding. */
export function inEncoding(text: string, encoding: Encoding): string {
  return encoding === 'utf8' ? text : Buffer.from(text, 'utf8').toString('latin1')
}

/** Lines with their ends, so that a file without a last newline stays as it is elsewhere. */
export function linesOf(text: string): string[] {
  return text.match(/[^\n]*\n|[^\n]+$/g) ?? []
}
