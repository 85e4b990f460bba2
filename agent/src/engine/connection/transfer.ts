// Streams one file to or from a host, as raw bytes through a shell of its own. Memory does not
// depend on the file's size, and only silence is a timeout.
import { once } from 'node:events'
import { ClusterError } from '../../shared/errors.ts'
import type { Clock } from '../../shared/sys/clock.ts'
import { pathWord } from './quote.ts'
import type { ShellStreams } from './shell.ts'

export type Transfer =
  | { readonly to: string; readonly chunks: Iterable<Buffer> }
  | { readonly from: string; readonly write: (chunk: Buffer) => void }

/** A transfer in which no byte moves for this long has stalled. */
export const SILENCE_LIMIT_MS = 60_000

const STATUS = /cos-status=(\d+)\n$/

/**
 * `streams` are those of an idle /bin/sh, which ends with the transfer. Rejects with HOST_STATE if
 * the file cannot be read or written, and with TIMEOUT or UNREACHABLE.
 */
export async function runTransfer(
  streams: ShellStreams,
  transfer: Transfer,
  clock: Clock,
  signal: AbortSignal,
): Promise<void> {
  const { promise: failed, reject } = Promise.withResolvers<never>()
  let cancel: (() => void) | undefined
  let isOver = false
  const noteProgress = (): void => {
    cancel?.()
    if (!isOver) cancel = clock.after(SILENCE_LIMIT_MS, () => reject(stalled()))
  }
  const interrupt = (): void =>
    reject(new ClusterError('UNREACHABLE', 'the transfer was interrupted'))
  if (signal.aborted) interrupt()
  signal.addEventListener('abort', interrupt)
  noteProgress()
  const exited = statusOf(streams, 'to' in transfer ? transfer.to : transfer.from)
  const moved =
    'to' in transfer
      ? send(streams, transfer, noteProgress)
      : receive(streams, transfer, noteProgress)
  try {
    await Promise.race([Promise.all([moved, exited]), failed])
  } finally {
    cancel?.()
    isOver = true
    streams.stdout.removeAllListeners('data').resume()
    streams.close()
  }
}

/** On one line, so that the shell has read all of it before any content follows. */
function commandLine(command: string): string {
  return `{ ${command}; echo "cos-status=$?" >&2; exit; }\n`
}

async function send(
  { stdin, stdout }: ShellStreams,
  { to, chunks }: Extract<Transfer, { to: string }>,
  noteProgress: () => void,
): Promise<void> {
  // A host that stops reading says why by its status.
  stdin.on('error', () => undefined)
  stdin.write(commandLine(`echo ready; cat > ${pathWord(to)}`))
  await once(stdout, 'data')
  for (const chunk of chunks) {
    await new Promise((resolve) => stdin.write(chunk, resolve))
    if (!stdin.writable) return
    noteProgress()
  }
  stdin.end()
}

function receive(
  { stdin, stdout }: ShellStreams,
  { from, write }: Extract<Transfer, { from: string }>,
  noteProgress: () => void,
): Promise<void> {
  return new Promise((resolve, reject) => {
    stdout.once('end', resolve).on('data', (chunk: Buffer) => {
      noteProgress()
      try {
        write(chunk)
      } catch (error) {
        reject(error instanceof Error ? error : new Error(String(error)))
      }
    })
    stdin.write(commandLine(`cat < ${pathWord(from)}`))
  })
}

/** Resolves once the command has succeeded. */
function statusOf({ stderr, ended }: ShellStreams, path: string): Promise<void> {
  return new Promise((resolve, reject) => {
    let said = ''
    stderr.on('data', (chunk: Buffer) => {
      said = (said + chunk.toString('utf8')).slice(-2000)
      const status = STATUS.exec(said)?.[1]
      if (status === '0') resolve()
      else if (status !== undefined) {
        const message = `cannot transfer ${path}: ${said.replace(STATUS, '').trim()}`
        reject(
          new ClusterError('HOST_STATE', message, { hint: 'check permissions and free space' }),
        )
      }
    })
    void ended.then(({ reason }) =>
      reject(new ClusterError('UNREACHABLE', `connection lost during a transfer: ${reason}`)),
    )
  })
}

function stalled(): ClusterError {
  return new ClusterError('TIMEOUT', `a transfer stalled for ${SILENCE_LIMIT_MS / 1000} s`, {
    hint: 'check the network and the disk of the host',
  })
}
