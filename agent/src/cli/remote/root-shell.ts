// A root shell on a machine reached by SSH, as the engine opens it: scripts with their output, and
// programs as streams. Only /bin/sh and perl-base are used there, which every release's nodes have.
import { PassThrough, type Readable, type Writable } from 'node:stream'
import { quoteWord, quoteWords } from '../../engine/connection/quote.ts'
import { sshTransport } from '../../engine/connection/ssh.ts'
import type { SshOptions } from '../../engine/connection/ssh-options.ts'
import type { Transport } from '../../engine/connection/transport.ts'
import { Session } from '../../engine/host/session.ts'
import { ClusterError } from '../../shared/errors.ts'
import { fileChunks } from '../../shared/sys/large-files.ts'

export interface RemoteProgram {
  /** What it writes. */
  readonly input: Readable
  /** What it reads. */
  readonly output: Writable
  readonly errors: Readable
  /** Its exit code; undefined where the connection was lost. */
  readonly ended: Promise<number | undefined>
}

/** The shell has read its whole command once it prints this, so what follows is the program's. */
const READY = 'ready\n'

const CONNECT = `socket(S, 1, 1, 0) && connect(S, pack 'Sa*', 1, shift) or exit 69;`
const ASK = `${CONNECT} select S; $| = 1; print scalar <STDIN>; print STDOUT while <S>`
const CONNECT_PORT = `socket(S, 2, 1, 0) && connect(S, pack 'SnC4x8', 2, shift, 127, 0, 0, 1) or exit 69;`
const RELAY = `
sub copy { ($from, $to) = @_; select $to; $| = 1; print while sysread $from, $_, 65536 }
if ($child = fork) { copy(S, STDOUT); kill 'TERM', $child } else { copy(STDIN, S); shutdown S, 1 }`

export class RootShell {
  readonly name: string
  readonly #transport: Transport
  readonly #session: Session

  /** Accounts other than root use sudo. Connects when it is first used. */
  constructor(options: SshOptions, sudoPassword?: string) {
    this.name = options.name
    this.#transport = sshTransport(options)
    const sudo = { method: 'sudo', user: 'root', password: sudoPassword } as const
    this.#session = new Session(this.#transport, options.user === 'root' ? undefined : sudo)
  }

  /** The script's output. HOST_STATE with its last words where it fails. */
  async read(script: string, limitMs: number): Promise<string> {
    const { rc, stdout, stderr } = await this.#session.run(`(${script}\n)`, limitMs)
    if (rc === 0) return stdout.toString('utf8')
    const said = stderr.toString('utf8').trim() || `exit code ${rc}`
    throw new ClusterError('HOST_STATE', `${this.name}: ${said}`, {
      hint: 'on that machine, run: cluster-os doctor',
    })
  }

  /** Sends a line to a Unix socket, and returns the lines of the answer. AGENT if nobody listens. */
  async ask(socket: string, line: string, limitMs: number): Promise<string[]> {
    const script = `printf '%s\\n' ${quoteWord(line)} | ${quoteWords(['perl', '-e', ASK, socket])}`
    const { rc, stdout } = await this.#session.run(script, limitMs)
    if (rc === 0 && stdout.length > 0) return stdout.toString('utf8').trimEnd().split('\n')
    throw new ClusterError('AGENT', `${this.name}: no agent answers at ${socket}`, {
      hint: 'is that machine a member? To make it one: cluster-os join HOST',
    })
  }

  /** A connection to a Unix socket, or to a TCP port of that machine's loopback address. */
  connect(to: string | number): Promise<RemoteProgram> {
    return this.start([
      'perl',
      '-e',
      (typeof to === 'number' ? CONNECT_PORT : CONNECT) + RELAY,
      String(to),
    ])
  }

  async start(argv: readonly string[]): Promise<RemoteProgram> {
    const { stdin, stdout, stderr, ended } = await this.#session.streams()
    stdin.write(`{ echo ready; exec ${quoteWords(argv)}; }\n`)
    const input = new PassThrough()
    await new Promise<unknown>((resolve) => {
      stdout.once('data', (chunk: Buffer) => {
        input.write(chunk.subarray(READY.length))
        resolve(stdout.pipe(input))
      })
      void ended.then(resolve)
    })
    const exitCode = ended.then(({ code }) => code).finally(() => input.end())
    return { input, output: stdin, errors: stderr, ended: exitCode }
  }

  /** Runs a program with its output shown; its exit code, undefined where it was not seen. */
  async show(
    argv: readonly string[],
    to: { write(text: string): void; writeError(text: string): void; readonly signal: AbortSignal },
  ): Promise<number | undefined> {
    const { input, errors, ended } = await this.start(argv)
    const stop = (): void => this.close()
    to.signal.addEventListener('abort', stop)
    errors.on('data', (chunk: Buffer) => to.writeError(chunk.toString('utf8')))
    for await (const text of input.setEncoding('utf8')) to.write(String(text))
    to.signal.removeEventListener('abort', stop)
    return ended
  }

  upload(file: string, to: string): Promise<void> {
    return this.#session.transfer({ to, chunks: fileChunks(file) })
  }

  close(): void {
    this.#session.close()
    this.#transport.close()
  }
}
