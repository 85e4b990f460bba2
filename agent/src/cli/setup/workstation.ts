// Checks this machine's programs and disk space before a long step.
import { delimiter, join } from 'node:path'
import { environment } from '../../shared/sys/env.ts'
import { isExecutable } from '../../shared/sys/files.ts'
import { freeBytes } from '../../shared/sys/large-files.ts'
import { gibibytes } from '../common/format.ts'
import { refuse } from './dialog.ts'

export function checkSpace(folder: string, bytes: number, purpose: string): void {
  const free = freeBytes(folder)
  if (free >= bytes) return
  const message = `${folder} has ${gibibytes(free)} free, and ${purpose} needs ${gibibytes(bytes)}`
  refuse(message, 'free space there')
}

export function checkProgram(name: string, purpose: string): void {
  const folders = (environment('PATH') ?? '').split(delimiter)
  if (folders.some((folder) => isExecutable(join(folder, name)))) return
  refuse(`${purpose} needs the program ${name}`, 'install it on this machine')
}
