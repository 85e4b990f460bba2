// The variables of a host as a dict: `vars`, and a host in `hostvars` or `ansible_delegated_vars`.
import { LazyDict, Undefined, type Value } from '../../../shared/value/value.ts'
import { MAGIC } from '../../vars/magic-names.ts'
import type { VariableScope } from '../../vars/scope.ts'
import { ADDED_LAYER } from './connection-vars.ts'

/** The other magic variables can be read, but are not among the keys. */
const LISTED_MAGIC = new Set(['inventory_hostname', 'inventory_hostname_short', 'group_names'])

export class ScopeDict extends LazyDict {
  readonly #scope: VariableScope

  constructor(scope: VariableScope) {
    super()
    this.#scope = scope
  }

  get(key: Value): Value | undefined {
    if (typeof key !== 'string') return undefined
    if (this.#scope.find(key)?.layer === ADDED_LAYER) return undefined
    const value = this.#scope.lookup(key)
    return value instanceof Undefined ? undefined : value
  }

  keys(): Value[] {
    return this.#scope.names().filter((name) => !MAGIC.has(name) || LISTED_MAGIC.has(name))
  }
}
