// A program whose input and output are a connection, as ssh and OpenSSH's ProxyCommand are.
import { spawn } from 'node:child_process'
import { Duplex, type Readable, type Writable } from 'node:stream'
import { environment } from './env.ts'
import { endGroup } from './process.ts'

export interface PipedProgram {
  readonly socket: Duplex
  /** How the program ended, with its error, or the last line that it complained with. */
  readonly ending: Promise<string>
}

export interface StreamedProgram {
  /** What it writes. */
  readonly input: Readable
  /** What it reads. */
  readonly output: Writable
  /** As of a PipedProgram. */
  readonly ending: Promise<string>
  /** Ends its whole group now; resolves once it is gone. */
  readonly kill: () => Promise<void>
}

/** Only this much of the end of standard error is retained. */
const COMPLAINT_CHARS_MAX = 4096

/** A program whose input is closed has this long to end by itself. */
const GRACE_MS = 1000

/** Starts a command of the person's shell; its whole group ends with the socket. */
export function connectProgram(command: string): PipedProgram {
  // With exec no shell is left to wait for the program, as OpenSSH does it.
  const shell = environment('SHELL') ?? '/bin/sh'
  const { input, output, ending } = streamProgram([shell, '-c', `exec ${command}`])
  // @ts-expect-error Node's types lack the pair of streams that its documentation names.
  const socket = Duplex.from({ readable: input, writable: output })
  // The `close` event that follows signals the failure.
  socket.on('error', () => undefined)
  return { socket, ending }
}

/** Starts a program; its whole group ends once its output is closed. */
export function streamProgram(argv: readonly [string, ...string[]]): StreamedProgram {
  const [program, ...words] = argv
  const child = spawn(program, words, { detached: true, stdio: 'pipe' })
  let complaint = ''
  child.stderr.setEncoding('utf8').on('data', (chunk: string) => {
    complaint = (complaint + chunk).slice(-COMPLAINT_CHARS_MAX)
  })
  child.stdin.on('error', () => undefined)
  let isOver = false
  const ending = new Promise<string>((resolve) => {
    child.on('error', ({ message }) => {
      resolve(`cannot be started: ${message}`)
      child.stdout.destroy()
    })
    child.on('close', (code, signal) => {
      isOver = true
      const lines = complaint.trim().split('\n')
      // Programs of ours say what to do after what is wrong.
      const said = lines.findLast((line) => line.startsWith('error: ')) ?? lines.at(-1) ?? ''
      resolve(`ended with ${code ?? signal}${said === '' ? '' : `: ${said}`}`)
    })
  })
  const gone = new Promise<void>((resolve) => {
    child.once('exit', () => resolve()).once('error', () => resolve())
  })
  const end = (): void => {
    if (child.pid !== undefined && !isOver) endGroup(child.pid)
  }
  const kill = (): Promise<void> => {
    end()
    return gone
  }
  // One that closed its output itself is about to say how it ends.
  child.stdout.on('close', () => setTimeout(end, GRACE_MS).unref())
  return { input: child.stdout, output: child.stdin, ending, kill }
}
