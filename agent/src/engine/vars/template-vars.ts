// The variables that only a template file sees: its path, owner and modification time, and the
// `ansible_managed` string made from them. As in Ansible, they override all other variables,
// except that a variable `ansible_managed` wins over the string.

import type { Value } from '../../shared/value/value.ts'
import type { AuthorFiles } from '../playbook/files/source-files.ts'
import { formatFields } from '../template/runtime/format-spec.ts'
import { clockAt, makeTimestamp } from '../template/time/calendar.ts'
import { strftime } from '../template/time/strftime.ts'
import type { VariableScope } from './scope.ts'

export interface TemplateFile {
  /** As the author wrote it. */
  readonly name: string
  readonly path: string
  /** As the task gives it; empty for a lookup. */
  readonly dest: string
}

/** As in Ansible, where the settings say nothing. */
const MANAGED_DEFAULT = 'Ansible managed'

/** `managed` is what `ansible_managed` of the settings says. */
export function templateNames(
  file: TemplateFile,
  managed: string | undefined,
  scope: VariableScope,
  files: AuthorFiles,
): Map<string, Value> {
  const { now, zone } = scope.context
  const nowMs = now?.() ?? 0
  const { owner, modifiedMs } = files.stamp(file.path) ?? { owner: 'root', modifiedMs: nowMs }
  const local = (ms: number): Value => makeTimestamp(clockAt(ms, zone?.(ms).offsetMinutes))
  const host = files.machine()
  const fields = new Map<string, Value>([
    ['file', file.name],
    ['host', host],
    ['uid', owner],
  ])
  const mark = formatFields(managed ?? MANAGED_DEFAULT, [], fields, noMember)
  const names = new Map<string, Value>([
    ['template_host', host],
    ['template_path', file.name],
    ['template_fullpath', file.path],
    ['template_destpath', file.dest],
    ['template_uid', owner],
    ['template_mtime', local(modifiedMs)],
    ['template_run_date', local(nowMs)],
  ])
  if (scope.find('ansible_managed') !== undefined) return names
  return names.set('ansible_managed', strftime(mark, modifiedMs, zone))
}

/** The fields are texts, which have nothing within. */
function noMember(): Value {
  return ''
}
