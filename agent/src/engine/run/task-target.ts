// The variables that a task sees, and the connection to the host that it works on.

import { ClusterError } from '../../shared/errors.ts'
import { str } from '../../shared/value/python.ts'
import type { Value } from '../../shared/value/value.ts'
import type { Task } from '../playbook/model.ts'
import type { Found } from '../vars/precedence.ts'
import { keywordValue } from '../vars/render-keyword.ts'
import type { VariableScope } from '../vars/scope.ts'
import type { World } from './run-state.ts'
import type { Reach } from './targets/connection-pool.ts'
import { ADDED_LAYER, addedVariable } from './targets/connection-vars.ts'
import { ScopeDict } from './targets/scope-dict.ts'

/** Names for one task, without those that say how a host is reached and that nobody has set. */
export interface TaskScopes {
  /** Of the host that the task is for. */
  readonly own: (special: ReadonlyMap<string, Value>) => VariableScope
  /** Of one that it works on: its own variables, within the same play. */
  readonly target: (host: string) => VariableScope
}

export class TaskReach {
  readonly #world: World
  readonly #host: string
  readonly #task: Task
  readonly #scopes: TaskScopes

  constructor(world: World, host: string, task: Task, scopes: TaskScopes) {
    this.#world = world
    this.#host = host
    this.#task = task
    this.#scopes = scopes
  }

  scope(special: ReadonlyMap<string, Value>): VariableScope {
    return this.#scopes.own(special).addBelow((name) => {
      const own = this.#scopes.own(special)
      if (name === 'ansible_delegated_vars') return this.#delegatedVars(own)
      return addedVariable(name, this.#task, own, () => this.reached(own))
    })
  }

  #delegatedVars(own: VariableScope): Found | undefined {
    const host = this.#delegate(own)
    if (host === undefined) return undefined
    const value = new Map<Value, Value>([[host, new ScopeDict(this.#scopes.target(host))]])
    return { value, origin: 'delegate_to', layer: ADDED_LAYER, isHostMade: true }
  }

  /**
   * The host that the task works on, and its variables. Here and below, `own` is a bare scope,
   * because the variables that are added to it depend on these results.
   */
  reached(own: VariableScope) {
    const delegated = this.#delegate(own)
    const host = delegated ?? this.#host
    const target = this.#scopes.target(host)
    return { delegated, reach: this.reach(host, own, target), target }
  }

  #delegate(own: VariableScope): string | undefined {
    const placed = this.#task.keywords.get('delegate_to')
    const name = keywordValue(placed, own)
    if (name === undefined || placed?.value === null) return undefined
    if (name !== null && name !== '') return str(name)
    throw new ClusterError('TEMPLATE_TYPE', 'delegate_to is empty', {
      where: placed?.at,
      hint: 'use default(omit) where the task is not to be delegated',
    })
  }

  reach(host: string, own: VariableScope, scope = this.#scopes.target(host)): Reach {
    return this.#world.reach({ host, scope, task: this.#task, owner: this.#host, own })
  }
}
