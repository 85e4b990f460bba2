// A module, argument or filter that this engine lacks fails only the member that reaches it. This
// finds those that every member would reach, so that the role is refused before it is half applied.
import type { ClusterError } from '../../shared/errors.ts'
import { loadPlaybook } from '../playbook/load.ts'
import type { Item, Task } from '../playbook/model.ts'
import type { SourceOptions } from '../playbook/sources.ts'

/** With one of these, a task may be skipped, or its failure may not count. */
const OPTIONAL = ['loop', 'ignore_errors']

/** Throws as loadPlaybook does. Included files are not followed. */
export function certainGaps(playbook: string, sources: SourceOptions): ClusterError[] {
  const gaps = new Map<Task, ClusterError>()
  const onGap = (task: Task, error: ClusterError): void => void gaps.set(task, error)
  const { plays } = loadPlaybook(playbook, { ...sources, onGap })
  return plays
    .filter(({ hosts }) => hosts.value === 'all')
    .flatMap(({ items }) => {
      const tasks = unrescued(items)
      const end = tasks.findIndex(mayEnd)
      return tasks.slice(0, end < 0 ? undefined : end).filter(isUnconditional)
    })
    .flatMap((task) => gaps.get(task) ?? [])
}

function unrescued(items: readonly Item[]): Task[] {
  return items.flatMap((item) => {
    if (item.kind === 'task') return [item]
    return unrescued([...(item.rescue.length === 0 ? item.block : []), ...item.always])
  })
}

function mayEnd({ action, args }: Task): boolean {
  const word = args.free?.value
  return action.value === 'meta' && typeof word === 'string' && word.startsWith('end_')
}

const isUnconditional = ({ whens, tags, keywords }: Task): boolean =>
  whens.length === 0 && !tags.includes('never') && !OPTIONAL.some((name) => keywords.has(name))
