// `lookup('file', '{{ folder }}/key')`: Ansible renders a template that is written inside the term
// of a lookup. It becomes part of the tree here, so only an author's own text is ever evaluated.
import { hasTemplateMark } from '../../../shared/value/value.ts'
import type * as Nodes from './nodes.ts'
import { type Node, walk } from './nodes.ts'
import { SyntaxMistake } from './syntax-error.ts'

const LOOKUP_NAMES = new Set(['lookup', 'query', 'q'])

/** `parse` makes an expression of a template's text. */
export function embedLookupTerms(root: Node, parse: (text: string) => Node): void {
  for (const node of walk(root)) {
    if (node.typename !== 'FunCall') continue
    const { name, args } = node as Nodes.CallNode
    if (name.typename !== 'Symbol' || !LOOKUP_NAMES.has((name as Nodes.SymbolNode).value)) continue
    args.children = args.children.map((term) =>
      term.typename === 'Pair' ? term : embedded(term, parse),
    )
  }
}

function embedded(node: Node, parse: (text: string) => Node): Node {
  if (node.typename === 'Literal') return parsedLiteral(node as Nodes.LiteralNode, parse)
  if (['Array', 'Tuple', 'Group', 'Dict'].includes(node.typename)) {
    const parent = node as Nodes.Parent
    parent.children = parent.children.map((child) => embedded(child, parse))
  } else if (node.typename === 'Pair') {
    const pair = node as Nodes.PairNode
    pair.value = embedded(pair.value, parse)
  } else if (node.typename === 'InlineIf') {
    const { body, else_: last } = node as Nodes.InlineIfNode
    Object.assign(node, { body: embedded(body, parse), else_: last && embedded(last, parse) })
  }
  return node
}

/** Text that is no valid template stays text, as in `docker ps --format {{.Names}}`. */
function parsedLiteral(literal: Nodes.LiteralNode, parse: (text: string) => Node): Node {
  const { value, lineno, colno } = literal
  if (typeof value !== 'string' || !hasTemplateMark(value)) return literal
  try {
    const made = parse(value)
    for (const node of walk(made)) Object.assign(node, { lineno, colno })
    return made
  } catch (error) {
    if (error instanceof SyntaxMistake) return literal
    throw error
  }
}
