// `groups:` of the configuration: which members a group has, by name, by label or by count.
import { durationMs } from '../../shared/text/duration.ts'
import type { YamlNode } from '../../shared/yaml/node.ts'
import { GROUP_NAME } from '../services/service-keys.ts'
import { bad, between, listOf, matching, namesOf, type Reader, readKeys } from './readers.ts'

export interface Group {
  /** Node names; undefined for any. */
  readonly nodes?: readonly string[]
  /** A member must have all of these. */
  readonly labels?: Readonly<Record<string, string>>
  /** This many of the matching members are chosen, and the choice is recorded. */
  readonly count?: number
  /** A chosen member that is down for this long is replaced. */
  readonly replaceAfterMs: number
}

export type Groups = Readonly<Record<string, Group>>

/** The choices by count are gossiped, and have to fit beside a node's other details. */
const MAX_COUNTED = 128
const REPLACE_AFTER_MS = 600_000
/** Groups that the live inventory makes itself. */
const RESERVED = /^(?:all|ungrouped|gpu|this_node|localhost|default|label_.*|.*_leader)$/

const readName: Reader<string> = (node, name) => {
  const text = matching(/^[a-z][a-z0-9_]{0,31}$/, 'lowercase letters, digits and underscores')
  const found = text(node, name)
  if (!RESERVED.test(found)) return found
  throw bad(node.at, `the group name ${found} is reserved`, 'choose another name')
}

const readGroup: Reader<Group> = (node, name) => {
  const { replace_after: replaceAfterMs, ...said } = readKeys(node, name, {
    nodes: listOf(matching(/^[a-z0-9][a-z0-9.-]{0,62}$/, 'the name of a node, in lowercase')),
    labels: namesOf(
      matching(/^[a-z][a-z0-9_]{0,62}$/, 'the name of a label'),
      matching(/^[A-Za-z0-9_.-]{1,63}$/, 'letters, digits, dots, dashes and underscores'),
    ),
    count: between(1, MAX_COUNTED),
    replace_after: readDuration,
  })
  if (Object.keys(said).length === 0) {
    throw bad(node.at, `the group ${name} selects no nodes`, 'give it nodes, labels or count')
  }
  if (replaceAfterMs !== undefined && said.count === undefined) {
    throw bad(node.at, `replace_after of ${name} needs count`)
  }
  return { ...said, replaceAfterMs: replaceAfterMs ?? REPLACE_AFTER_MS }
}

function readDuration(node: YamlNode, name: string): number {
  const ms = node.kind === 'scalar' ? durationMs(node.text) : undefined
  if (ms !== undefined) return ms
  throw bad(node.at, `${name} must be a time such as 90s, 10m or 2h`)
}

export const readGroups: Reader<Groups> = (node, name) => {
  const groups = namesOf(readName, readGroup)(node, name)
  const counted = Object.values(groups).reduce((sum, { count = 0 }) => sum + count, 0)
  if (counted <= MAX_COUNTED) return groups
  throw bad(node.at, `groups choose at most ${MAX_COUNTED} nodes by count`, 'use labels for more')
}

/** The name of a group that the document defines, or that every live inventory has. */
export function groupReference(groups: Groups): Reader<string> {
  return (node, name) => {
    const found = matching(GROUP_NAME, 'the name of a group')(node, name)
    if (Object.hasOwn(groups, found) || /^(?:all$|gpu$|label_)/.test(found)) return found
    throw bad(node.at, `there is no group ${found}`, 'define it under groups:')
  }
}
