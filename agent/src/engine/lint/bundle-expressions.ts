// Finds expressions in a role that depend on another machine, or that differ on each evaluation:
// all members must derive the same tasks. It matches their text, as templates cannot be rendered
// here.
import type { Position } from '../../shared/errors.ts'
import type { YamlNode } from '../../shared/yaml/node.ts'
import { moved } from '../playbook/key-value-args.ts'
import { shortLookup } from '../template/lookups/lookup.ts'
import type { Problem } from './bundle-rules.ts'

export interface Code {
  readonly text: string
  readonly at: Position
}

/** Keys whose texts are expressions without braces. */
const BARE = ['when', 'until', 'changed_when', 'failed_when', 'that', 'var']

const VARS = 'set it in the configuration of the cluster, in the vars of the role'

/** Lookups with what to do instead. */
const LOOKUPS: Readonly<Record<string, string>> = {
  pipe: 'use command with changed_when: false, and register',
  lines: 'use command with changed_when: false, and register',
  env: VARS,
  password: 'create it in a task on the host that needs it, with creates',
  url: 'use uri or get_url with a checksum',
  unvault: 'members have no password for a vault',
  random_choice: 'choose by the name of the host: inventory_hostname | hash',
}

/** All expressions of a tree of YAML. */
export function codeInTree(node: YamlNode): Code[] {
  return within(node, false)
}

function within(node: YamlNode, isBare: boolean): Code[] {
  if (node.kind === 'sequence') return node.items.flatMap((item) => within(item, isBare))
  if (node.kind === 'mapping') {
    return node.entries.flatMap(({ key, value }) => {
      const loop = /^with_(\w+)$/.exec(key.text)?.[1]
      // The old spelling of a lookup.
      const own = loop === undefined ? [] : [{ text: `lookup('${loop}')`, at: key.at }]
      return [...own, ...within(value, BARE.includes(key.text))]
    })
  }
  const at = node.textAt ?? node.at
  if (typeof node.value !== 'string' || node.tag === '!unsafe') return []
  return isBare ? [{ text: node.text, at }] : codeInText(node.text, at)
}

/** What stands between braces. */
export function codeInText(text: string, at: Position): Code[] {
  const found = text.matchAll(/\{\{[\s\S]*?\}\}|\{%[\s\S]*?%\}/g)
  return [...found].map((match) => ({ text: match[0], at: moved(at, text, match.index) }))
}

/** Names that tasks give values to: of other hosts a member does not know them. */
export function namesMadeIn(node: YamlNode): string[] {
  if (node.kind === 'scalar') return []
  if (node.kind === 'sequence') return node.items.flatMap(namesMadeIn)
  return node.entries.flatMap(({ key, value }) => {
    if (key.text === 'register' && value.kind === 'scalar') return [value.text]
    const isFacts = /(?:^|\.)set_fact$/.test(key.text) && value.kind === 'mapping'
    return isFacts ? value.entries.map((entry) => entry.key.text) : namesMadeIn(value)
  })
}

export function codeProblems(code: Code, made: ReadonlySet<string>): Problem[] {
  return [...lookupProblems(code), ...hostProblems(code, made)]
}

function lookupProblems({ text, at }: Code): Problem[] {
  return [...text.matchAll(/\b(?:lookup|query|q)\(\s*(['"])([\w.]+)\1/g)].flatMap((match) => {
    const name = shortLookup(match[2] ?? '')
    const hint = Object.hasOwn(LOOKUPS, name) ? LOOKUPS[name] : undefined
    if (hint === undefined) return []
    const message = `the lookup ${name} may give a different result on each member`
    return [{ at: moved(at, text, match.index), message, hint }]
  })
}

function hostProblems({ text, at }: Code, made: ReadonlySet<string>): Problem[] {
  return [...text.matchAll(/\bhostvars\b/g)].flatMap(({ index }) => {
    const name = nameAsked(text, index + 'hostvars'.length)
    const isFact = name?.startsWith('ansible_') === true && name !== 'ansible_host'
    if (name === undefined || (!isFact && !made.has(name))) return []
    return [
      {
        at: moved(at, text, index),
        message: `a member does not know ${name} of another host`,
        hint: 'to see what members know about a host: cluster-os inventory -i cluster --host NAME',
      },
    ]
  })
}

/** What is asked of another host: `hostvars[x].NAME`, or `map('extract', hostvars, 'NAME')`. */
function nameAsked(text: string, start: number): string | undefined {
  const rest = text.slice(start)
  const extracted = /^\s*,\s*\[?\s*['"](\w+)['"]/.exec(rest)?.[1]
  if (extracted !== undefined) return extracted
  const end = rest.startsWith('[') ? closing(rest) : (/^\.\w+/.exec(rest)?.[0].length ?? 0)
  if (rest.slice(0, end).replaceAll(/[\s[\]]/g, '') === 'inventory_hostname') return undefined
  const asked = /^(?:\.(\w+)|\[\s*['"](\w+)['"]\s*\])/.exec(rest.slice(end))
  return asked?.[1] ?? asked?.[2]
}

/** Where the bracket that a text begins with is closed. */
function closing(text: string): number {
  let depth = 0
  for (const { 0: bracket, index } of text.matchAll(/[[\]]/g)) {
    depth += bracket === '[' ? 1 : -1
    if (depth === 0) return index + 1
  }
  return text.length
}
