// Lookups that start a program of the controller: pipe and lines. They hold the whole run until it
// ends, because templates cannot wait.
import { ClusterError } from '../../shared/errors.ts'
import { runNow } from '../../shared/sys/process.ts'
import { str } from '../../shared/value/python.ts'
import type { Lookup, LookupCall } from './lookup.ts'

const PROGRAM_LIMIT_MS = 600_000

function shell(call: LookupCall, command: string): string {
  const end = runNow(['/bin/sh', '-c', command], {
    folder: call.folder,
    timeoutMs: PROGRAM_LIMIT_MS,
  })
  if (end.code === 0) return end.stdout
  const how = end.code === null ? `was ended by ${end.signal}` : `ended with ${end.code}`
  throw new ClusterError('TASK_FAILED', `the command ${JSON.stringify(command)} ${how}`, {
    where: call.at,
    hint: end.stderr.trim().split('\n').at(-1) || 'run it by hand to see why',
  })
}

export function splitLines(text: string): string[] {
  return text === '' ? [] : text.replace(/\r?\n$/, '').split(/\r?\n/)
}

export const PROGRAM_LOOKUPS = {
  pipe: (call) => call.terms.map((term) => shell(call, str(term)).trimEnd()),
  lines: (call) => call.terms.flatMap((term) => splitLines(shell(call, str(term)))),
} satisfies Record<string, Lookup>
