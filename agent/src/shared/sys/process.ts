// Programs started on this machine, with a limit on how long they may take.

import { spawn, spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { ClusterError } from '../errors.ts'
import { decodeUtf8 } from '../text/encoding.ts'

export interface ProgramOptions {
  input?: string | Uint8Array
  /** The program's whole group is killed after this. */
  timeoutMs: number
  /** The same when it has printed more than this. */
  maxBytes?: number
  /** Takes the output as it comes, which is then not collected. */
  onStdout?: (chunk: Buffer) => void
  /** Added to the environment that this process has. */
  env?: Record<string, string>
  folder?: string
  /** Ends the program. */
  signal?: AbortSignal
}

/** More than this of one program is a fault. */
const OUTPUT_BYTES_MAX = 64 * 1024 * 1024

export interface ProgramEnd {
  /** Null when a signal ended it. */
  code: number | null
  signal: string | null
  /** Bytes that are not UTF-8 are preserved; `encodeText` restores them. */
  stdout: string
  stderr: string
}

/**
 * Runs a program without a shell and collects its output. Throws FILE_UNREADABLE when it cannot be
 * started and TIMEOUT at its limit; the caller must check the exit code.
 */
export function runProgram(
  argv: readonly [string, ...string[]],
  options: ProgramOptions,
): Promise<ProgramEnd> {
  const { promise, resolve, reject } = Promise.withResolvers<ProgramEnd>()
  const [program, ...args] = argv
  const child = spawn(program, args, {
    cwd: options.folder,
    env: { ...process.env, ...options.env },
    detached: true,
    stdio: 'pipe',
  })
  const stdout: Buffer[] = []
  const stderr: Buffer[] = []
  let bytes = 0
  const collect = (chunks: Buffer[], chunk: Buffer): void => {
    bytes += chunk.length
    if (bytes <= (options.maxBytes ?? Infinity)) return void chunks.push(chunk)
    if (child.pid !== undefined) endGroup(child.pid)
    const message = `${program} printed over ${options.maxBytes} bytes`
    reject(new ClusterError('FILE_UNREADABLE', message, { hint: 'run it by hand' }))
  }
  child.stdout.on('data', options.onStdout ?? ((chunk: Buffer) => collect(stdout, chunk)))
  child.stderr.on('data', (chunk: Buffer) => collect(stderr, chunk))
  // A program that does not read its input closes the pipe; that is no failure.
  child.stdin.on('error', () => {})
  child.stdin.end(options.input ?? '')
  const timer = setTimeout(() => {
    if (child.pid !== undefined) endGroup(child.pid)
    reject(
      new ClusterError('TIMEOUT', `${program} took over ${options.timeoutMs} ms`, {
        hint: 'run it by hand to see what it waits for',
      }),
    )
  }, options.timeoutMs)
  const abort = (): void => void child.kill()
  options.signal?.addEventListener('abort', abort)
  child.on('error', (cause) => {
    clearTimeout(timer)
    const message = `cannot start ${program}: ${cause.message}`
    const hint = 'check that it is executable and that its #! line names a program'
    reject(new ClusterError('FILE_UNREADABLE', message, { hint, cause }))
  })
  child.on('close', (code, signal) => {
    clearTimeout(timer)
    options.signal?.removeEventListener('abort', abort)
    resolve({ code, signal, stdout: decodeUtf8(Buffer.concat(stdout)), stderr: text(stderr) })
  })
  return promise
}

/** As runProgram, but nothing else happens meanwhile: for lookups, which cannot wait. */
export function runNow(
  argv: readonly [string, ...string[]],
  options: Pick<ProgramOptions, 'input' | 'timeoutMs' | 'folder'>,
): ProgramEnd {
  const [program, ...args] = argv
  const end = spawnSync(program, args, {
    cwd: options.folder,
    input: options.input ?? '',
    timeout: options.timeoutMs,
    killSignal: 'SIGKILL',
    maxBuffer: OUTPUT_BYTES_MAX,
    encoding: 'utf8',
  })
  if (end.error === undefined) {
    return { code: end.status, signal: end.signal, stdout: end.stdout, stderr: end.stderr }
  }
  const isLate = (end.error as { code?: string }).code === 'ETIMEDOUT'
  const code = isLate ? 'TIMEOUT' : 'FILE_UNREADABLE'
  const what = isLate ? `${program} took over ${options.timeoutMs} ms` : `cannot run ${program}`
  throw new ClusterError(code, `${what}: ${end.error.message}`, {
    hint: 'run it by hand to see what it does',
    cause: end.error,
  })
}

/** What a child of this program does to ask a web server; what to ask comes on its input. */
const FETCH = `
const chunks = []
for await (const chunk of process.stdin) chunks.push(chunk)
const { url, headers } = JSON.parse(Buffer.concat(chunks).toString('utf8'))
try {
  const answer = await fetch(url, { headers })
  const text = await answer.text()
  const failure = 'HTTP ' + answer.status + ' ' + answer.statusText
  process.stdout.write(JSON.stringify(answer.ok ? { text } : { failure }))
} catch (error) {
  process.stdout.write(JSON.stringify({ failure: (error.cause ?? error).message }))
}`

/** Gets a page by HTTP, holding everything else up meanwhile. */
export function fetchNow(
  url: string,
  options: { headers: Record<string, string>; isVerified: boolean; timeoutMs: number },
): { text: string } | { failure: string } {
  const lax = options.isVerified ? [] : ['NODE_TLS_REJECT_UNAUTHORIZED=0', 'NODE_NO_WARNINGS=1']
  const node = [process.execPath, '--input-type=module', '-e', FETCH]
  const end = runNow(['env', ...lax, ...node], {
    input: JSON.stringify({ url, headers: options.headers }),
    timeoutMs: options.timeoutMs,
  })
  if (end.code !== 0) return { failure: end.stderr.trim().split('\n').at(-1) ?? '' }
  return JSON.parse(end.stdout) as { text: string } | { failure: string }
}

/** Runs a program on the terminal, and returns its exit code. `signal` sends it SIGINT. */
export function runOnTerminal(
  argv: readonly [string, ...string[]],
  signal?: AbortSignal,
): Promise<number | null> {
  const [program, ...args] = argv
  const { promise, resolve, reject } = Promise.withResolvers<number | null>()
  const child = spawn(program, args, { stdio: 'inherit' })
  child.on('error', (cause) => {
    const message = `cannot start ${program}: ${cause.message}`
    reject(new ClusterError('FILE_UNREADABLE', message, { hint: 'set EDITOR', cause }))
  })
  child.on('close', resolve)
  // 130 is Ctrl-C, which the terminal has sent to the program too.
  const interrupt = (): boolean => signal?.reason !== 130 && child.kill('SIGINT')
  signal?.addEventListener('abort', interrupt)
  return promise.finally(() => signal?.removeEventListener('abort', interrupt))
}

/** The Node that runs this program. */
export const nodeProgram = (): string => process.execPath

function text(chunks: Buffer[]): string {
  return Buffer.concat(chunks).toString('utf8')
}

/** Ends a program and all it has started, where the program leads a group of its own. */
export function endGroup(pid: number): void {
  try {
    process.kill(-pid, 'SIGKILL')
  } catch {
    // It has ended in the meantime.
  }
}

/** Identifies a process even if its pid is reused: boot id, pid and start time. */
export function processStamp(pid = process.pid): string | undefined {
  try {
    const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'latin1').trim()
    const stat = readFileSync(`/proc/${pid}/stat`, 'latin1')
    // Fields are counted from behind the name, which may hold anything: the start is the 22nd.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
    // One that is dead and that nobody has buried yet does nothing any more.
    return fields[0] === 'Z' ? undefined : `${boot} ${pid} ${fields[19] ?? ''}`
  } catch {
    return undefined
  }
}

/** Whether the process of a stamp is still there. */
export function isAlive(stamp: string): boolean {
  return processStamp(Number(stamp.split(' ')[1] ?? '0')) === stamp
}

/** The words that start this program again. */
export const ownCommand = (): [string, string] => [process.execPath, process.argv[1] ?? '']

/** Starts a program that outlives this one. Resolves if it ends first. */
export function startDetached([program, ...words]: readonly [string, ...string[]]): Promise<void> {
  const child = spawn(program, words, { detached: true, stdio: 'ignore' })
  child.unref()
  return new Promise((resolve) =>
    child.once('error', () => resolve()).once('exit', () => resolve()),
  )
}
