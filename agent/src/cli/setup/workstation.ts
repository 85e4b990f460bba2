// Checks this machine's programs and disk space before a long step.

import { delimiter, join } from 'node:path'
import { environment } from '../../shared/sys/env.ts'
import { isExecutable } from '../../shared/sys/files.ts'
import { freeBytes } from '../../shared/sys/large-files.ts'
import { sizeText } from '../../shared/text/size.ts'
import { refuse } from './dialog.ts'

/** Debian's `secure_path`. */
const SYSTEM_FOLDERS = ['/usr/local', '/usr', ''].flatMap((top) => [`${top}/sbin`, `${top}/bin`])

export function checkSpace(folder: string, bytes: number, purpose: string): void {
  const free = freeBytes(folder)
  if (free >= bytes) return
  const message = `${folder} has ${sizeText(free)} free, and ${purpose} needs ${sizeText(bytes)}`
  refuse(message, 'free space there')
}

const folderOf = (program: string): string | undefined =>
  (environment('PATH') ?? '').split(delimiter).find((at) => isExecutable(join(at, program)))

export function checkProgram(name: string, purpose: string): void {
  if (folderOf(name) !== undefined) return
  refuse(`${purpose} needs the program ${name}`, 'install it on this machine')
}

/** The start of a command that finds this user's Node and npm, although sudo replaces the path. */
export function withOwnNode(): [string, ...string[]] {
  const own = ['node', 'npm'].flatMap((program) => folderOf(program) ?? [])
  return ['env', `PATH=${[...new Set([...own, ...SYSTEM_FOLDERS])].join(delimiter)}`]
}
