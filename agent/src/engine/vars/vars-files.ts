// Reads a play's vars_files for each host, since their names may depend on its facts.

import { str } from '../../shared/value/python.ts'
import { Template } from '../../shared/value/value.ts'
import { listOf } from '../playbook/inherit.ts'
import type { Placed, Play, StaticLayer } from '../playbook/model.ts'
import type { Sources } from '../playbook/sources.ts'
import { render } from '../template/template.ts'
import type { VariableScope } from './scope.ts'
import { hostInfluence } from './untrusted.ts'

export class VarsFiles {
  readonly #play: Play
  readonly #sources: Sources
  readonly #scope: (host: string) => VariableScope
  readonly #layers = new Map<string, readonly StaticLayer[]>()

  constructor(play: Play, sources: Sources, scope: (host: string) => VariableScope) {
    this.#play = play
    this.#sources = sources
    this.#scope = scope
  }

  /** One layer a file, lowest first. */
  layers(host: string): readonly StaticLayer[] {
    const known = this.#layers.get(host)
    if (known !== undefined) return known
    // A name sees the variables of the files before it.
    let layers: readonly StaticLayer[] = []
    this.#layers.set(host, layers)
    for (const file of this.#play.layers.files) {
      layers = [...layers, ...this.#read(host, file)]
      this.#layers.set(host, layers)
    }
    return layers
  }

  /** They are read again once facts have come that their names may hold. */
  forget(host: string): void {
    this.#layers.delete(host)
  }

  #read(host: string, file: Placed): StaticLayer[] {
    const scope = this.#scope(host)
    const names: string[] = []
    for (const { value } of listOf(file)) {
      try {
        names.push(str(render(value, scope.context)))
      } catch (error) {
        // A name that holds a fact which is not there yet is read once it is.
        if (value instanceof Template) return []
        throw error
      }
    }
    const folder = this.#play.folder
    const influence = hostInfluence(file.value, scope)
    const { path, vars } = this.#sources.readFirstVariables(names, folder, file.at, influence)
    return [{ name: `vars_files ${path}`, vars }]
  }
}
