// What a play's keywords say about the facts that it gathers.
import { ClusterError } from '../../shared/errors.ts'
import { str } from '../../shared/value/python.ts'
import { type GatherOptions, wrongSubset } from '../facts/gather.ts'
import { listOf } from '../playbook/inherit.ts'
import type { Play } from '../playbook/model.ts'
import type { VariableScope } from './scope.ts'

export function gatheringOf({ keywords }: Play, scope: VariableScope): GatherOptions {
  const placed = keywords.get('gather_subset')
  const subset = listOf(placed).map(({ value }) => str(scope.render(value)))
  const wrong = wrongSubset(subset)
  if (wrong !== undefined) throw new ClusterError('MODULE_ARGUMENT', wrong, { where: placed?.at })
  const folder = keywords.get('fact_path')
  if (folder === undefined) return { subset }
  return { subset, localFolder: str(scope.render(folder.value)) }
}
