// The arguments of the file module, and the types that its parts share.
import * as z from 'zod'
import type { FileState } from '../../host/host.ts'
import { type AttributeDiff, attributeParams } from '../common/file-attributes.ts'
import type { ModuleContext, Outcome } from '../common/module.ts'
import { bool, choice, path, text } from '../common/params.ts'

const TIME_FORMAT = '%Y%m%d%H%M.%S'

export const fileSchema = z.object({
  path: path().describe('the path on the host'),
  state: choice(['absent', 'directory', 'file', 'hard', 'link', 'touch'])
    .optional()
    .describe('desired state; `file` only checks that it exists'),
  src: text().meta({ type: 'path' }).optional().describe('where a link points'),
  recurse: bool()
    .default(false)
    .describe('set attributes and times of everything below too; with follow, also behind links'),
  force: bool()
    .default(false)
    .describe('create the link even if a file is in its place or the target is missing'),
  follow: bool().default(true).describe('attributes of a link are those of its target'),
  access_time: text().optional().describe('`preserve`, `now` or a time; touch means now'),
  access_time_format: text().default(TIME_FORMAT).describe('format of access_time'),
  modification_time: text().optional().describe('`preserve`, `now` or a time; touch means now'),
  modification_time_format: text().default(TIME_FORMAT).describe('format of modification_time'),
  unsafe_writes: bool().default(false).describe('ignored; this module writes no content'),
  ...attributeParams,
})

export type FileParams = z.output<typeof fileSchema>

export interface FileOutcome extends Outcome {
  readonly diffs?: readonly AttributeDiff[]
}

export interface Situation {
  readonly params: FileParams
  readonly context: ModuleContext
  /** Of the path itself: a link is not followed. */
  readonly state: FileState | null
}
