// Resolves includes without a host, where the names of their files and roles are literals.

import { ClusterError } from '../../../shared/errors.ts'
import { INCLUDES } from '../../playbook/builtin-actions.ts'
import type { Playbook } from '../../playbook/load.ts'
import type { Item, Task } from '../../playbook/model.ts'
import { Sources } from '../../playbook/sources.ts'
import { tasksIn } from '../../playbook/tags.ts'
import { VariableScope } from '../../vars/scope.ts'
import { type IncludeOptions, includeRole, includeTasks } from './include.ts'

/** Includes that include themselves have no end. */
const DEPTH_MAX = 5

/** Names of files and roles that are written out need none. */
const NO_SCOPE = new VariableScope({
  host: '',
  layers: () => [],
  special: new Map(),
  magic: () => undefined,
  magicNames: [],
  isMissingFact: () => false,
  context: {},
})

export function includesIn(items: readonly Item[]): Task[] {
  return tasksIn(items).filter(({ action }) => INCLUDES.includes(action.value))
}

/** The tasks that an include brings, and those of the includes in them; none where it needs a host. */
export function tasksBehind(
  task: Task,
  options: Pick<IncludeOptions, 'sources' | 'choice' | 'playFolder'>,
  depth = 0,
): Task[] {
  if (depth > DEPTH_MAX) return []
  const include = task.action.value === 'include_role' ? includeRole : includeTasks
  try {
    const { block } = include({ ...options, task, scope: NO_SCOPE, special: new Map(), index: 0 })
    const deeper = includesIn([block]).flatMap((each) => tasksBehind(each, options, depth + 1))
    return [...tasksIn([block]), ...deeper]
  } catch (error) {
    if (error instanceof ClusterError) return []
    throw error
  }
}

/**
 * Compiles what the includes of a leniently loaded playbook name, each once, so that the warnings
 * about it come before the run. Its errors are left to the host that reaches the include.
 */
export function warnOfIncludes({ plays, sources: original }: Playbook): void {
  if (original.options.isLenient !== true) return
  // Sources of their own: the run's must list only the files that it uses.
  const { onRead: _, ...options } = original.options
  const sources = new Sources(options)
  for (const [index, layers] of original.playLayers) sources.playLayers.set(index, layers)
  const seen = new Set<string>()
  const choice = { tags: ['all', 'never'], skipTags: [] }
  for (const { items, handlers, folder } of plays) {
    const queue = includesIn([...items, ...handlers])
    for (const task of queue) {
      const key = `${task.at.file}:${task.at.line}:${task.at.column}`
      if (seen.has(key)) continue
      seen.add(key)
      const tasks = tasksBehind(task, { sources, choice, playFolder: folder }, DEPTH_MAX)
      queue.push(...includesIn(tasks))
    }
  }
}
