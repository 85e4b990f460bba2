// A small SSH server of the test's own process: it lets everybody in, and its commands answer with
// their own text, or are run on this machine by /bin/sh.
import { spawn } from 'node:child_process'
import type { AddressInfo } from 'node:net'
import ssh2, { type Connection, type ServerChannel } from 'ssh2'

export interface TestSshd {
  readonly port: number
  /** The host key as a line of known_hosts has it, without a name. */
  readonly publicKey: string
  /** The passwords that were shown to it. */
  readonly passwords: readonly string[]
  /** Of each command that was run, how often the client waited for an answer. */
  readonly turns: readonly number[]
  /** Cuts every connection, as a network does that is gone. */
  cut(): void
  close(): Promise<void>
}

/** Of the keys that ssh2 makes it cannot read some itself: those are drawn again. */
function hostKey(): { readonly public: string; readonly private: string } {
  for (;;) {
    const key = ssh2.utils.generateKeyPairSync('ed25519')
    if (!(ssh2.utils.parseKey(key.private) instanceof Error)) return key
  }
}

/** Runs a command as sshd does where nobody asked for a terminal, and counts what goes in turns. */
function run(command: string, channel: ServerChannel, turns: number[]): void {
  const child = spawn('/bin/sh', ['-c', command], { detached: true, stdio: 'pipe' })
  const index = turns.push(0) - 1
  let isAsked = false
  channel.on('data', (chunk: Buffer) => {
    isAsked = true
    child.stdin.write(chunk)
  })
  child.stdout.on('data', (chunk: Buffer) => {
    if (isAsked) turns[index] = (turns[index] ?? 0) + 1
    isAsked = false
    channel.write(chunk)
  })
  child.stderr.on('data', (chunk: Buffer) => channel.stderr.write(chunk))
  child.stdin.on('error', () => undefined)
  channel.on('error', () => undefined)
  for (const event of ['end', 'close']) channel.on(event, () => child.stdin.end())
  child.on('close', (code) => {
    channel.exit(code ?? 255)
    channel.end()
  })
}

export async function startSshd({ isRunning = false } = {}): Promise<TestSshd> {
  const turns: number[] = []
  const clients = new Set<Connection>()
  const key = hostKey()
  const passwords: string[] = []
  const server = new ssh2.Server({ hostKeys: [key.private] }, (client) => {
    clients.add(client)
    client.on('error', () => undefined)
    client.on('authentication', (attempt) => {
      if (attempt.method === 'password') passwords.push(attempt.password)
      attempt.accept()
    })
    client.on('session', (accept) => {
      accept().on('exec', (acceptExec, _, { command }) => {
        const channel = acceptExec()
        if (isRunning) return run(command, channel, turns)
        channel.write(`${command}\n`)
        channel.exit(0)
        channel.end()
      })
    })
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  return {
    port: (server.address() as AddressInfo).port,
    publicKey: key.public.split(' ').slice(0, 2).join(' '),
    passwords,
    turns,
    cut: () => {
      for (const client of clients) client.end()
    },
    close: () => new Promise((resolve) => server.close(() => resolve())),
  }
}
