// An observer of a run sees the queries to hosts, the facts used, and each task's planned changes,
// which it may veto. One observer records a plan, and another enforces it.

import type { Value } from '../../../shared/value/value.ts'
import type { Host } from '../../host/host.ts'
import type { Outcome } from '../../modules/common/module.ts'
import type { Layer } from '../../vars/precedence.ts'
import type { TaskInfo } from './events.ts'

export interface Watch {
  /** A task begins on a host; `host` is the one that it is for. */
  begin(host: string, task: TaskInfo): TaskWatch
  /** A template used a fact. */
  usedFact(host: string, name: string, value: Value): void
}

export interface TaskWatch {
  /** The machine as the task is to ask it. `user` is whom the task becomes there. */
  machine(host: Host, user: string | undefined, isHidden: boolean): Host
  /** What the task, or its run for one item, is about to do; throws where that must not be. */
  about(item: ReadonlyMap<string, Value>, outcome: Outcome, isHidden: boolean): void
}

/** The layers, with word of each fact that is used. */
export function watchedLayers(layers: Layer[], host: string, watch: Watch | undefined): Layer[] {
  if (watch === undefined) return layers
  return layers.map((layer) => (layer.name === 'facts' ? seenLayer(layer, host, watch) : layer))
}

function seenLayer(layer: Layer, host: string, watch: Watch): Layer {
  return {
    ...layer,
    get: (name) => {
      const found = layer.get(name)
      if (found !== undefined) watch.usedFact(host, name, found.value)
      return found
    },
  }
}
