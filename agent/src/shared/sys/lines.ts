// Splits a stream of chunks into lines.
import type { Readable } from 'node:stream'

/**
 * The lines of a stream; one that breaks off throws what it broke off by. They end before one that
 * is longer than that.
 */
export async function* linesOf(input: Readable, maxChars: number): AsyncGenerator<string> {
  let rest = ''
  for await (const piece of input.setEncoding('utf8') as AsyncIterable<string>) {
    const lines = (rest + piece).split('\n')
    rest = lines.pop() ?? ''
    yield* lines
    if (rest.length > maxChars) return
  }
  if (rest !== '') yield rest
}
