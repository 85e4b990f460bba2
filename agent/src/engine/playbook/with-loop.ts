// The legacy loop syntax: with_NAME takes its items from the lookup NAME.

import { ClusterError } from '../../shared/errors.ts'
import { nearest } from '../../shared/value/did-you-mean.ts'
import { str } from '../../shared/value/python.ts'
import type { ScalarNode, YamlNode } from '../../shared/yaml/node.ts'
import type { Placed } from './model.ts'
import { type Gap, isLikelyTypo } from './unsupported/gaps.ts'

export const LOOKUPS: readonly string[] = (
  'items list dict fileglob first_found file template lines sequence subelements nested cartesian ' +
  'together indexed_items flattened random_choice env vars varnames inventory_hostnames ini ' +
  'csvfile url pipe password unvault'
).split(' ')

/** The lookup that a key such as with_items names. */
export function lookupOf(key: ScalarNode): Placed<string> {
  const written = key.text.slice('with_'.length)
  const name = written.replace(/^(ansible\.(builtin|legacy)|community\.general)\./, '')
  return { value: LOOKUPS.includes(name) ? name : written, at: key.at }
}

/** One gap where there is no such lookup. */
export function withGaps({ value, at }: Placed): Gap[] {
  const name = str(value)
  if (LOOKUPS.includes(name)) return []
  const close = nearest(name, LOOKUPS)
  const error = new ClusterError('KEYWORD_UNKNOWN', `there is no lookup ${name} for with_${name}`, {
    where: at,
    hint: close === undefined ? 'use loop' : `did you mean with_${close}?`,
  })
  return [{ kind: 'lookup', name, error, isLikelyTypo: isLikelyTypo(name, LOOKUPS) }]
}

/** What loop_control may say, with what it is for. */
export const LOOP_CONTROL: Readonly<Record<string, string>> = {
  loop_var: 'the variable that has the item, instead of `item`; loops within loops need it',
  index_var: 'a variable that has the index of the item, from 0',
  label: 'what the output shows instead of the whole item',
  pause: 'seconds to wait between items',
  extended: 'ansible_loop has index, revindex, first, last, length, previtem, nextitem and more',
  break_when: 'conditions that end the loop after an item',
  extended_allitems: 'false leaves all items out of ansible_loop, for long lists',
}

/** Refuses what loop_control does not know, at its place. */
export function checkLoopControl(node: YamlNode): void {
  for (const { key } of node.kind === 'mapping' ? node.entries : []) {
    if (Object.hasOwn(LOOP_CONTROL, key.text)) continue
    const names = Object.keys(LOOP_CONTROL)
    const close = nearest(key.text, names)
    throw new ClusterError('KEYWORD_UNKNOWN', `loop_control has no ${key.text}`, {
      where: key.at,
      hint: close === undefined ? `it has ${names.join(', ')}` : `did you mean ${close}?`,
    })
  }
}
