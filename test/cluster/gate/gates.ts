// Gates of fake members for tests. Each has its own sshd on loopback, configured as in the service,
// and the packaged relay.
import { type ChildProcess, spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir, userInfo } from 'node:os'
import { join, resolve } from 'node:path'
import ssh2, { type Client, type ConnectConfig } from 'ssh2'
import { Gate, type GateOptions, type SshdService } from '../../../agent/src/cluster/gate/gate.ts'
import type { GateMember } from '../../../agent/src/cluster/gate/key-lists.ts'
import { Mux } from '../../../agent/src/cluster/gate/mux.ts'
import { deriveKey } from '../../../agent/src/cluster/identity/derive.ts'
import { publicKeyOf } from '../../../agent/src/cluster/identity/keys.ts'
import { nodeIdOf } from '../../../agent/src/cluster/protocol/encoding/node-id.ts'
import { connectTcp } from '../../../agent/src/shared/net/tcp.ts'
import { connectBytes } from '../../../agent/src/shared/net/unix.ts'
import { pause, systemClock } from '../../../agent/src/shared/sys/clock.ts'
import { ensurePrograms, isRoot } from '../../../tooling/programs.ts'

export const RELAY = resolve(import.meta.dirname, '../../../agent/package/gate')
export const LOOPBACK = '127.0.0.1'

export interface TestGate {
  readonly place: number
  readonly port: number
  readonly gate: Gate
  readonly member: GateMember
  readonly folder: string
  readonly logged: readonly string[]
  close(): Promise<void>
}

export interface TestGateOptions extends Partial<GateOptions> {
  /** Takes a guard out of sshd's configuration, to see that the others hold. */
  readonly weaken?: Weaken
}

export interface Room {
  readonly port: number
  /** The member list that all gates share. Tests may change it. */
  readonly members: Set<GateMember>
  /** `place` is the last octet of its listen address. Its requests come from 127.0.0.1. */
  gate(place: number, options?: TestGateOptions): Promise<TestGate>
  close(): Promise<void>
}

/** Connects to a gate's socket as the relay would for the member `from`. */
export async function wireTo({ folder }: TestGate, from: string): Promise<Mux> {
  const socket = await connectBytes(join(folder, 'socket'))
  socket.write(`gate 1 ${from}\n`)
  return new Mux(
    { input: socket, output: socket },
    { clock: systemClock, onClose: () => undefined },
  )
}

/** An SSH client with a member's key, without the restrictions of the agent's client. */
export function connectAs(
  { folder }: TestGate,
  to: TestGate,
  config: ConnectConfig = {},
): Promise<Client> {
  const client = new ssh2.Client()
  const { port, place } = to
  return new Promise((resolve, reject) => {
    client.on('error', reject)
    client.on('ready', () => resolve(client))
    client.connect({
      host: `127.0.0.${place}`,
      port,
      username: userInfo().username,
      privateKey: readFileSync(join(folder, 'user_key')),
      ...config,
    })
  })
}

/** `places`: the last address octets of the initial members. */
export async function openRoom(...places: readonly number[]): Promise<Room> {
  await ensurePrograms({ sshd: 'openssh-server', ssh: 'openssh-client' })
  const port = await freePort()
  const members = new Set(places.map((place) => memberAt(place).member))
  const gates: TestGate[] = []
  return {
    port,
    members,
    gate: async (place, options) => {
      const made = await makeGate(port, members, place, options)
      gates.push(made)
      return made
    },
    close: async () => {
      await Promise.all(gates.map((gate) => gate.close()))
    },
  }
}

export function memberAt(place: number): { seed: Uint8Array; member: GateMember } {
  const seed = new Uint8Array(createHash('sha256').update(`node ${place}`).digest())
  const member = {
    id: nodeIdOf(publicKeyOf(seed)),
    userKey: deriveKey(seed, 'ssh-user').publicKey,
    hostKey: deriveKey(seed, 'ssh-host').publicKey,
    addresses: [`127.0.0.${place}`, LOOPBACK],
  }
  return { seed, member }
}

type Weaken = (config: string) => string

interface TestService extends SshdService {
  readonly started: Promise<void>
}

/** Runs sshd as a child process, in place of systemd. */
function sshdService(folder: string, address: string, port: number, weaken: Weaken): TestService {
  const { promise: started, resolve: tellStarted } = Promise.withResolvers<void>()
  let child: ChildProcess | undefined
  let said = ''
  const answers = async (): Promise<void> => {
    for (;;) {
      if (child === undefined || child.exitCode !== null) throw new Error(`sshd ended: ${said}`)
      try {
        const socket = await connectTcp({ address, port, timeoutMs: 1000 })
        return void socket.destroy()
      } catch {
        await pause(systemClock, 5)
      }
    }
  }
  return {
    started,
    start: async () => {
      const config = join(folder, 'sshd_config')
      writeFileSync(config, weaken(readFileSync(config, 'utf8')))
      if (isRoot()) mkdirSync('/run/sshd', { recursive: true, mode: 0o755 })
      // The temporary folder is world-writable. Real nodes use StrictModes.
      const words = ['-D', '-e', '-f', config, '-o', 'StrictModes=no']
      // Or bash runs this user's .bashrc at each login, which can wait for a lock (pyenv's does).
      words.push('-o', `SetEnv=HOME=${folder}`)
      child = spawn('/usr/sbin/sshd', words, { stdio: ['ignore', 'ignore', 'pipe'] })
      child.stderr?.on('data', (chunk: Buffer) => (said += chunk.toString('utf8')))
      await answers()
      tellStarted()
    },
    hasPenalties: async () => false,
    reload: async () => {
      child?.kill('SIGHUP')
      await answers()
    },
    stop: async () => {
      if (child === undefined || child.exitCode !== null) return
      const ended = new Promise((resolve) => child?.once('close', resolve))
      child.kill()
      await ended
    },
  }
}

/** A copy of the packaged relay that uses this gate's socket. */
function relayFor(folder: string): string {
  const path = join(folder, 'relay')
  writeFileSync(path, `#!/bin/sh\nexec ${RELAY} "$1" ${folder}/socket\n`, { mode: 0o755 })
  return path
}

async function makeGate(
  port: number,
  members: Set<GateMember>,
  place: number,
  { weaken = (config) => config, ...options }: TestGateOptions = {},
): Promise<TestGate> {
  const folder = mkdtempSync(join(tmpdir(), 'cluster-os-gate-'))
  const { seed, member } = memberAt(place)
  const logged: string[] = []
  const service = sshdService(folder, `127.0.0.${place}`, port, weaken)
  const gate = new Gate({
    clock: systemClock,
    self: member.id,
    seed,
    folder,
    port,
    interfaceName: undefined,
    account: userInfo().username,
    relay: relayFor(folder),
    fence: '',
    service,
    members: () => [...members].filter(({ id }) => id !== member.id),
    judge: () => ({ refused: 'fenced' }),
    isByOperator: () => false,
    log: (line) => void logged.push(line),
    ...options,
  })
  await gate.open()
  gate.setAddresses([`127.0.0.${place}`])
  await service.started
  return {
    place,
    port,
    gate,
    member,
    folder,
    logged,
    close: async () => {
      await gate.close()
      await service.stop()
      rmSync(folder, { recursive: true })
    },
  }
}

function freePort(): Promise<number> {
  return new Promise((resolve) => {
    const server = createServer()
    server.listen(0, LOOPBACK, () => {
      const { port } = server.address() as AddressInfo
      server.close(() => resolve(port))
    })
  })
}
