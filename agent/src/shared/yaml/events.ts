// The events of a YAML text. Inside brackets and quotes PyYAML takes lines of any indentation, tabs
// too, where js-yaml wants them deeper than the entry around: such lines are joined to the one
// before, in a copy whose offsets stay the same.

import { EVENT_ID, type Event, parseEvents, YAMLException } from 'js-yaml'
import { ClusterError } from '../errors.ts'
import { freeHeapBytes } from '../sys/v8.ts'
import { maskRawBytes } from '../text/encoding.ts'
import type { Source } from './source.ts'
import { explainSyntax } from './syntax-errors.ts'

/** Each joined line costs one more reading of the text. */
const JOINS_MAX = 2_000

/** Levels of lists and mappings. */
const DEPTH_MAX = 200

/** Smaller files fit into any heap. */
const SMALL_FILE_CHARACTERS = 2 ** 20

/** Heap that events, nodes and values take for each colon, comma or line end, measured. */
const HEAP_BYTES_PER_SEPARATOR = 450

/** Running out of heap aborts the process, so a file that cannot fit is refused first. */
function refuseOversized({ text, file }: Source): void {
  if (text.length < SMALL_FILE_CHARACTERS) return
  let separators = 0
  const pattern = /[:,\n]/g
  while (pattern.test(text)) separators += 1
  const neededBytes = separators * HEAP_BYTES_PER_SEPARATOR + text.length * 2
  if (neededBytes <= freeHeapBytes()) return
  const mebibytes = Math.ceil(neededBytes / 2 ** 20)
  throw new ClusterError('LIMIT', `${file} needs about ${mebibytes} MiB of memory to be read`, {
    hint: `split it, or set NODE_OPTIONS=--max-old-space-size=${mebibytes * 2}`,
  })
}

/** Throws YAML_SYNTAX at the mistake's place. */
export function readEvents(source: Source): Event[] {
  let first: YAMLException | undefined
  refuseOversized(source)
  // Invalid bytes are harmless in comments; the builder refuses them in scalars.
  let text = maskRawBytes(source.text)
  for (let joins = 0; ; joins += 1) {
    try {
      const options = { filename: source.file, maxDepth: DEPTH_MAX }
      return parseEvents(text, options).map((event) => folded(event, source))
    } catch (error) {
      if (!(error instanceof YAMLException)) throw error
      first ??= error
      const joined = joins < JOINS_MAX ? joinLine(text, error) : undefined
      // If joining lines does not help, report the first error, against the original text.
      if (joined === undefined) throw explainSyntax(first, source)
      text = joined
    }
  }
}

/** A scalar whose lines were joined still has to be folded: its value is read from the text. */
function folded(event: Event, { text }: Source): Event {
  if (event.type !== EVENT_ID.SCALAR || !event.fast || event.valueStart < 0) return event
  const hasLines = text.slice(event.valueStart, event.valueEnd).includes('\n')
  return hasLines ? { ...event, fast: false } : event
}

/** A comment at the end of a line, outside its quotes. */
const COMMENT = /^(?:[^'"#]|'[^']*'|"(?:\\.|[^"\\])*"|(?<=\S)#)*?(?<=^|\s)(#.*)$/

function joinLine(text: string, error: YAMLException): string | undefined {
  if (error.reason !== 'deficient indentation' || error.mark === undefined) return undefined
  const start = text.lastIndexOf('\n', error.mark.position - 1) + 1
  if (start === 0) return undefined
  const before = text.slice(0, start).replace(/\r?\n$/, '')
  const line = before.slice(before.lastIndexOf('\n') + 1)
  const comment = COMMENT.exec(line)?.[1]?.length ?? 0
  const kept = before.slice(0, before.length - comment)
  const indent = /^[ \t]*/.exec(text.slice(start))?.[0].length ?? 0
  const blanks = start + indent - kept.length
  return kept + ' '.repeat(blanks) + text.slice(start + indent)
}
