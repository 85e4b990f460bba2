// The standard streams as a connection, for programs that another program speaks to.
import type { Readable, Writable } from 'node:stream'

export function standardStreams(): { readonly input: Readable; readonly output: Writable } {
  return { input: process.stdin, output: process.stdout }
}
