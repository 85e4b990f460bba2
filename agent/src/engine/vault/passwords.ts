// Where the passwords of vaults come from: a file, a program that prints one, or the person at the
// terminal. Spelt as Ansible spells it, `LABEL@SOURCE`.

import { basename, join, resolve } from 'node:path'
import { ClusterError } from '../../shared/errors.ts'
import { homeFolder } from '../../shared/sys/env.ts'
import { fileKind, isExecutable, readFile } from '../../shared/sys/files.ts'
import { runProgram } from '../../shared/sys/process.ts'
import { decodeText, encodeText } from '../../shared/text/encoding.ts'
import { isVault } from './envelope.ts'
import { Keyring, type VaultPassword } from './keyring.ts'

/** What the command line and the settings say, in the order in which passwords are tried. */
export interface PasswordSources {
  /** `LABEL@SOURCE` or `SOURCE`. */
  readonly ids: readonly string[]
  readonly files: readonly string[]
  readonly isAsked: boolean
}

export type Ask = (question: string) => Promise<string>

/** The password that encrypts, and those that are tried after it to decrypt. */
type Readings = readonly [Buffer, ...Buffer[]]

const PROGRAM_LIMIT_MS = 60_000

/** Linux reads this much of a `#!` line (BINPRM_BUF_SIZE). */
const SHEBANG_BYTES = 256

/** Programs that Ansible calls with the vault id they are asked for. */
const CLIENT = /-client(?:\.[^.]*)?$/

/** Reads every password once, before anything else is read. Throws VAULT, naming the source. */
export async function readPasswords(request: PasswordSources, ask: Ask): Promise<VaultPassword[]> {
  const passwords: VaultPassword[] = []
  const sources = [...request.ids.map(splitId), ...request.files.map(fileSource)]
  if (request.isAsked) sources.push({ id: 'default', source: 'prompt' })
  for (const { id, source } of sources) {
    const [password, ...others] = await readPassword(id, source, ask, passwords)
    const fallbacks = others.filter((other) => other.length > 0 && !other.equals(password))
    passwords.push({ id, password, ...(fallbacks.length === 0 ? {} : { fallbacks }) })
  }
  return passwords
}

function fileSource(source: string): { id: string; source: string } {
  return { id: 'default', source }
}

function splitId(text: string): { id: string; source: string } {
  const [, id, source] = /^([^@]*)@(.*)$/s.exec(text) ?? []
  if (id === undefined || source === undefined) return { id: 'default', source: text }
  return { id: id === '' ? 'default' : id, source }
}

async function readPassword(
  id: string,
  source: string,
  ask: Ask,
  earlier: readonly VaultPassword[],
): Promise<Readings> {
  const isPrompt = source === 'prompt' || source === 'prompt_ask_vault_pass'
  const readings: Readings = isPrompt
    ? [Buffer.from(await ask(`Vault password (${id}): `), 'utf8')]
    : await readSource(id, expand(source), earlier)
  if (readings[0].length > 0) return readings
  throw new ClusterError('VAULT', `the vault password of ${id} is empty`, {
    hint: isPrompt ? 'type it again' : `${source} gave no text`,
  })
}

/** `~` is the home folder, as in a shell, since settings do not pass through one. */
function expand(source: string): string {
  return resolve(source.startsWith('~/') ? join(homeFolder(), source.slice(2)) : source)
}

async function readSource(
  id: string,
  path: string,
  earlier: readonly VaultPassword[],
): Promise<Readings> {
  if (fileKind(path) === undefined || fileKind(path) === 'folder') {
    throw new ClusterError('VAULT', `there is no vault password file ${path}`, {
      hint: 'check --vault-password-file, --vault-id and the settings of the same names',
    })
  }
  const bytes = readFile(path)
  if (isExecutable(path)) {
    refuseNonProgram(bytes, path)
    const text = await runSource(id, path)
    const printed = encodeText(text)
    const withoutBom = encodeText(text.replace(/^\ufeff/, ''))
    return [printed, Buffer.from(printed.toString('utf8'), 'utf8'), withoutBom]
  }
  if (!isVault(bytes)) return readingsOf(bytes, path)
  const content = new Keyring(earlier).openBytes(bytes, { file: path, line: 1, column: 1 })
  // Ansible strips only line ends from a password that was itself encrypted.
  const spaced = content.toString('latin1').replaceAll(/^[\r\n]+|[\r\n]+$/g, '')
  return [...readingsOf(content, path), Buffer.from(spaced, 'latin1')]
}

/**
 * Every file on a Windows drive is executable. Started without `#!`, it would go to a shell, which
 * runs the password as a command and prints it in its error.
 */
function refuseNonProgram(bytes: Buffer, path: string): void {
  const start = bytes.toString('latin1', 0, SHEBANG_BYTES)
  if (/^#!\s*\S+(?:(?<=\/env) +\S+)?\r\n/.test(start)) {
    throw new ClusterError('VAULT', `the vault password program ${path} has CRLF line ends`, {
      hint: 'save it with LF line ends',
    })
  }
  if (start.startsWith('#!') || start.startsWith('\x7fELF')) return
  throw new ClusterError(
    'VAULT',
    `the vault password file ${path} is executable but not a program`,
    {
      hint: 'chmod -x a file that holds the password; a script must begin with #!, without a BOM',
    },
  )
}

/**
 * The text of the file; then its plain bytes, as Ansible takes them, BOM included; then the text
 * with U+FFFD for each invalid byte, as earlier releases read it.
 */
function readingsOf(bytes: Buffer, path: string): Readings {
  const plain = bytes.toString('latin1').replaceAll(/^[ \t-\r]+|[ \t-\r]+$/g, '')
  return [
    encodeText(decodeText(bytes, path).trim()),
    Buffer.from(plain, 'latin1'),
    Buffer.from(bytes.toString('utf8').trim(), 'utf8'),
  ]
}

async function runSource(id: string, path: string): Promise<string> {
  const args = CLIENT.test(basename(path)) ? ['--vault-id', id] : []
  const end = await runProgram([path, ...args], { timeoutMs: PROGRAM_LIMIT_MS })
  if (end.code === 0) return end.stdout.replace(/[\r\n]+$/, '').replace(/^[\r\n]+/, '')
  // Its standard output may be the password, so only standard error is shown.
  const how = end.code === null ? `was ended by ${end.signal}` : `ended with ${end.code}`
  throw new ClusterError('VAULT', `the vault password program ${path} ${how}`, {
    hint: end.stderr.trim().split('\n').at(-1) || 'run it by hand to see why',
  })
}
