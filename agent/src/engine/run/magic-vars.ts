// The magic variables that every task gets from its play.
import type { Value } from '../../shared/value/value.ts'
import type { VarLayer } from '../inventory/inventory.ts'
import { listOf } from '../playbook/inherit.ts'
import type { Role, Task } from '../playbook/model.ts'
import { NeedsOthers } from '../vars/scope.ts'
import type { ScopePlace } from './run-state.ts'

const IMPLICIT = 'the implicit localhost'

/** The variables of a localhost that no inventory names. */
export const IMPLICIT_LOCALHOST: VarLayer = {
  name: IMPLICIT,
  vars: new Map([
    ['ansible_connection', { value: 'local', origin: IMPLICIT }],
    ['ansible_python_interpreter', { value: '/usr/bin/python3', origin: IMPLICIT }],
  ]),
}

export function playMagic(
  name: string,
  place: ScopePlace,
  task: Task | undefined,
  mayReadOthers: boolean,
): Value | undefined {
  switch (name) {
    case 'ansible_play_name':
      return place.play.name
    case 'ansible_play_hosts':
      // The remaining hosts depend on the other hosts' results.
      if (!mayReadOthers) throw new NeedsOthers(name)
      return [...place.hosts()]
    case 'ansible_play_hosts_all':
      return [...place.allHosts]
    case 'play_hosts':
    case 'ansible_play_batch': {
      if (!mayReadOthers) throw new NeedsOthers(name)
      const present = new Set(place.hosts())
      return place.batch.filter((host) => present.has(host))
    }
    case 'role_name':
      return task?.role?.name.split('.').at(task.role.collection === null ? 0 : -1)
    case 'ansible_role_name':
      return task?.role?.name
    case 'ansible_collection_name':
      return task?.role?.collection
    case 'role_path':
      return task?.role?.folder
    case 'ansible_role_names':
      return namesOf(place.layers.roles)
    case 'role_names':
      if (task === undefined) return undefined
      return namesOf(place.layers.roles.filter((role) => !role.isDependency))
    case 'ansible_play_role_names':
      return namesOf(place.layers.roles.filter((role) => !role.isDependency))
    case 'ansible_dependent_role_names':
      return namesOf(place.layers.roles.filter((role) => role.isDependency))
    case 'environment':
      return task && listOf(task.keywords.get('environment')).map(({ value }) => value)
    case 'ansible_parent_role_names':
      return [...(task?.role?.parents ?? [])]
    case 'ansible_parent_role_paths':
      return task?.role?.parents.length ? parentPaths(task.role) : undefined
    case 'ansible_search_path':
      return [...(task?.searchFolders ?? [])]
    default:
      return undefined
  }
}

function parentPaths({ outer, parents }: Role): string[] {
  return outer
    .filter(({ name }) => parents.includes(name))
    .map(({ folder }) => folder)
    .toReversed()
}

function namesOf(roles: readonly Role[]): string[] {
  return [...new Set(roles.map(({ name }) => name))]
}
