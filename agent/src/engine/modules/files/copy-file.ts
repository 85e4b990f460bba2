// copy: its arguments, and the steps for one file, which the copy of a tree uses too.
import * as z from 'zod'
import { LARGE_FILE_BYTES } from '../../../shared/sys/large-files.ts'
import { Unknown } from '../../../shared/value/value.ts'
import type { Content } from '../../host/file-changes.ts'
import type { FileState, Host } from '../../host/host.ts'
import { type AttributeParams, attributeParams } from '../common/file-attributes.ts'
import { planCopy } from '../common/file-content.ts'
import { known, type ModuleContext, type Outcome } from '../common/module.ts'
import { bool, mode, path, raw, text, unsafeWrites } from '../common/params.ts'

export const copySchema = z.object({
  dest: path().describe('the path on the host; a trailing slash means a folder'),
  src: text().optional().describe('a file or folder of the controller'),
  content: raw().optional().describe('the content itself, instead of src'),
  remote_src: bool().default(false).describe('src is on the host'),
  force: bool().default(true).describe('replace an existing file whose content differs'),
  backup: bool().default(false).describe('keep a backup of the old file'),
  validate: text().optional().describe('a command with %s that must accept the new file'),
  follow: bool().default(false).describe('write the target of a link, not the link'),
  local_follow: bool()
    .optional()
    .describe('follow links below a source folder; the default, unless remote_src is set'),
  directory_mode: mode()
    .optional()
    .describe('permission bits of new folders, and of those below a folder of the controller'),
  checksum: text().optional().describe('SHA-1 that src must have'),
  decrypt: bool().default(true).describe('decrypt src if it is a vault file'),
  unsafe_writes: unsafeWrites(),
  ...attributeParams,
})

export type CopyParams = z.output<typeof copySchema>

export interface Source {
  readonly name: string
  readonly content: Content
  /** What `mode: preserve` means. */
  readonly mode: number
  /** Attributes other than the task's, for a file that is written. */
  readonly written?: AttributeParams | undefined
}

export function planFile(
  params: CopyParams,
  context: ModuleContext,
  dest: string,
  source: Source,
): Promise<Outcome> {
  return planCopy(context, {
    path: dest,
    content: source.content,
    source: source.name,
    written: source.written,
    hasBackup: params.backup,
    validate: params.validate,
    isFollowed: params.follow,
    isForced: params.force,
    mode: params.mode === 'preserve' ? source.mode : params.mode,
    owner: params.owner,
    group: params.group,
  })
}

/** A large file is copied on the host, and never travels. */
export async function contentOnHost(host: Host, path: string, state: FileState): Promise<Content> {
  const { sizeBytes } = state
  if (sizeBytes instanceof Unknown || sizeBytes <= LARGE_FILE_BYTES) {
    return (await host.read(path)) ?? Buffer.alloc(0)
  }
  const sha1 = known(await host.checksum(path, 'sha1')) ?? ''
  const md5 = known(await host.checksum(path, 'md5')) ?? ''
  return { path, sha1, md5, sizeBytes, isKept: true }
}

/** The mode that a copy takes from a file of the host; another owner gets no set-id bits. */
export function copiedMode({ owner, group }: AttributeParams, source: FileState): number {
  return owner === undefined && group === undefined ? source.mode : source.mode & ~0o6000
}

/** The attributes of the folders that a copy creates. */
export function folderParams({ owner, group, directory_mode }: CopyParams): AttributeParams {
  return { owner, group, mode: directory_mode }
}
