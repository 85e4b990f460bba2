// `omit` inside a list or dict is left out, at any depth, when the value is printed.
import { isDict, OMIT, Tuple, type Value } from '../../../shared/value/value.ts'
import { tuple } from './operators.ts'

function holdsOmit(value: Value): boolean {
  if (Array.isArray(value)) return value.some(holdsOmit)
  return isDict(value) ? [...value.values()].some(holdsOmit) : value === OMIT
}

/** A value that holds none is returned as it is. */
export function withoutOmit(value: Value): Value {
  if (!holdsOmit(value)) return value
  if (Array.isArray(value)) {
    const items = value.filter((item) => item !== OMIT).map(withoutOmit)
    return value instanceof Tuple ? tuple(items) : items
  }
  if (!isDict(value)) return value
  const kept = [...value].filter(([, item]) => item !== OMIT)
  return new Map(kept.map(([key, item]) => [key, withoutOmit(item)]))
}
