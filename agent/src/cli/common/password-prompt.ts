// Reads passwords for keys and networks from the terminal, without echo, or from a one-line file.
// Never from arguments or the environment, which others can read.

import { resolve } from 'node:path'
import type { CommandContext } from '../../engine/api/context.ts'
import { ClusterError } from '../../shared/errors.ts'
import { fileKind, fileMode, readFile } from '../../shared/sys/files.ts'
import { fileBytes } from '../../shared/sys/large-files.ts'
import { decodeText, hasRawBytes } from '../../shared/text/encoding.ts'

const MIN_PASSWORD_LENGTH = 8
const MAX_PASSWORD_BYTES = 1024

/**
 * Asks for the password of a key, or reads it from the file, and returns what `open` makes of it.
 * Earlier releases took a file's BOM for part of the password and each invalid byte for U+FFFD, so
 * that reading is tried second.
 */
export async function openWithPassword<T>(
  what: string,
  file: string | undefined,
  context: CommandContext,
  open: (password: string) => T,
): Promise<T> {
  if (file === undefined) {
    return open(await ask(`Password of the ${what}: `, what, '--password-file', context))
  }
  const bytes = readSecretFile(resolve(file))
  const earlier = bytes.toString('utf8').replace(/\r?\n$/, '')
  try {
    return open(lineOf(bytes, resolve(file)))
  } catch (error) {
    if (!/[\ufeff\ufffd]/.test(earlier)) throw error
    try {
      return open(earlier)
    } catch {
      throw error
    }
  }
}

/** A new password, typed twice as nobody sees it. */
export async function newPasswordOf(
  what: string,
  file: string | undefined,
  flag: string,
  context: CommandContext,
): Promise<string> {
  const given = file === undefined ? undefined : secretLine(file)
  const password = given ?? (await ask(`New password of the ${what}: `, what, flag, context))
  if (password.length < MIN_PASSWORD_LENGTH) {
    const message = `the password of the ${what} is shorter than ${MIN_PASSWORD_LENGTH} characters`
    throw new ClusterError('ADMISSION', message, {
      hint: 'a phrase of several words is easy to remember',
    })
  }
  if (given !== undefined) return given
  if ((await ask('Confirm password: ', what, flag, context)) === password) return password
  throw new ClusterError('ADMISSION', 'the passwords do not match', { hint: 'try again' })
}

async function ask(
  question: string,
  what: string,
  flag: string,
  context: CommandContext,
): Promise<string> {
  try {
    return await context.askSecret(question)
  } catch (error) {
    const isUnasked = error instanceof ClusterError && error.code === 'USAGE'
    if (!isUnasked || context.isInputTerminal) throw error
    throw new ClusterError('USAGE', `cannot ask for the password of the ${what}`, {
      hint: `run it on a terminal, or name a file with the password: ${flag} FILE`,
      cause: error,
    })
  }
}

/** The one line of a file that others may not read, or of a pipe, as `<(pass show lab)` gives. */
export function secretLine(name: string): string {
  const file = resolve(name)
  return lineOf(readSecretFile(file), file)
}

/** Empty for a folder and for a file that is too long. */
function readSecretFile(file: string): Buffer {
  const kind = fileKind(file)
  if (kind === 'file' && ((fileMode(file) ?? 0) & 0o077) !== 0) {
    throw new ClusterError('ADMISSION', `other users can read the password file ${file}`, {
      hint: `chmod 600 ${file}`,
    })
  }
  const isUnfit = kind === 'folder' || (kind === 'file' && fileBytes(file) > MAX_PASSWORD_BYTES)
  return isUnfit ? Buffer.alloc(0) : readFile(file)
}

function lineOf(bytes: Buffer, file: string): string {
  const line = decodeText(bytes, file).replace(/\r?\n$/, '')
  if (hasRawBytes(line)) {
    throw new ClusterError('ADMISSION', `the password in ${file} is not valid UTF-8`, {
      hint: 'save the file in the encoding UTF-8; encode random bytes as base64',
    })
  }
  if (line !== '' && !/[\r\n\0]/.test(line)) return line
  throw new ClusterError('ADMISSION', `${file} is not one line with a password`, {
    hint: `a password is one line of at most ${MAX_PASSWORD_BYTES} bytes`,
  })
}
