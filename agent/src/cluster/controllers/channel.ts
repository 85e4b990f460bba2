// The socket of one role's controller: views go out and statuses come in, as lines of JSON.
import { dirname } from 'node:path'
import type { Duplex } from 'node:stream'
import { serveBytes, type UnixServer } from '../../shared/net/unix.ts'
import type { Clock } from '../../shared/sys/clock.ts'
import { makeFolders } from '../../shared/sys/files.ts'
import { linesOf } from '../../shared/sys/lines.ts'
import { brief } from '../node/published.ts'
import { OVERDUE_MS } from '../rollout/readiness.ts'
import { parseValues } from '../rollout/values.ts'

/** The format version of views and statuses. Adding a field does not change it. */
export const CONTRACT_VERSION = 1
const MAX_STATUS_CHARS = 2 ** 20
const STATES = ['ready', 'working', 'failed'] as const

export interface ControllerStatus {
  /** The revision of the view that this status answers. */
  readonly revision: number
  readonly state: (typeof STATES)[number]
  readonly message: string
  readonly isOutage?: true
}

/** The parts of a view that are long, and change only with the configuration. */
export interface Lists {
  readonly users?: readonly object[]
  readonly removed_uids?: readonly number[]
  readonly followed?: object | undefined
}

export interface ChannelPort {
  readonly clock: Clock
  readonly path: string
  readonly log: (line: string) => void
  readonly onValues: (json: string) => void
  readonly onChange: () => void
}

export class Channel {
  /** Undefined until a connected controller has answered. */
  status: ControllerStatus | undefined
  readonly #port: ChannelPort
  readonly #server: Promise<UnixServer | undefined>
  /** Each client, with the last view that it was sent. */
  readonly #clients = new Map<Duplex, string>()
  #controller: Duplex | undefined
  #view = ''
  #parts: readonly [json: string, Lists | undefined] | undefined
  /** No status has arrived for too long. */
  #isLate = false
  /** The last client has left since then. */
  #keepsExiting = false
  #cancel: () => void = () => undefined

  constructor(port: ChannelPort) {
    this.#port = port
    this.#server = this.#listen().catch((error: unknown) => {
      port.log(String(error))
      return undefined
    })
    this.#awaitStatus()
  }

  /** A controller that connects late, as on a slow PC, is alive while it works on its first answer. */
  get isDead(): boolean {
    return this.#isLate && (this.#keepsExiting || this.#clients.size === 0)
  }

  /** `lists` are compared by identity. */
  send(view: object, lists?: Lists): void {
    const json = JSON.stringify(view)
    if (json === this.#parts?.[0] && lists === this.#parts[1]) return
    this.#parts = [json, lists]
    this.#view = `${JSON.stringify({ version: CONTRACT_VERSION, ...view, ...lists })}\n`
    for (const client of this.#clients.keys()) this.#flush(client)
  }

  async close(): Promise<void> {
    this.#cancel()
    this.#controller = undefined
    await (await this.#server)?.close()
  }

  async #listen(): Promise<UnixServer> {
    makeFolders(dirname(this.#port.path))
    return serveBytes(this.#port.path, (client) => void this.#serve(client))
  }

  /** A client that is busy gets only the newest view, once it reads again. */
  #flush(client: Duplex): void {
    if (client.writableNeedDrain || this.#clients.get(client) === this.#view) return
    this.#clients.set(client, this.#view)
    client.write(this.#view)
  }

  async #serve(client: Duplex): Promise<void> {
    this.#clients.set(client, '')
    client.on('drain', () => this.#flush(client))
    this.#flush(client)
    if (this.#isLate) this.#port.onChange()
    try {
      for await (const line of linesOf(client, MAX_STATUS_CHARS)) this.#receive(client, line)
    } catch {
      // A reset ends the connection like a close.
    }
    client.destroy()
    this.#clients.delete(client)
    if (this.#controller === client) this.#awaitStatus()
    this.#keepsExiting ||= this.#isLate && this.#clients.size === 0
    if (this.status === undefined) this.#port.onChange()
  }

  #receive(client: Duplex, line: string): void {
    const { version, revision, state: word, message = '', ...rest } = parseValues(line) ?? {}
    const { values = null, outage } = rest
    const state = version === CONTRACT_VERSION ? STATES.find((each) => each === word) : undefined
    this.#cancel()
    this.#controller = client
    this.#isLate = false
    if (state === undefined || typeof revision !== 'number' || typeof message !== 'string') {
      const invalid = `the controller's answer is not a status of version ${CONTRACT_VERSION}`
      this.status = { revision: Number.POSITIVE_INFINITY, state: 'failed', message: invalid }
    } else {
      this.status = {
        revision,
        state,
        message: brief(message),
        ...(outage === true && { isOutage: true }),
      }
      if (values !== null) this.#port.onValues(JSON.stringify(values))
    }
    this.#port.onChange()
  }

  #awaitStatus(): void {
    this.status = undefined
    this.#controller = undefined
    this.#keepsExiting = false
    this.#cancel = this.#port.clock.after(OVERDUE_MS, () => {
      this.#isLate = true
      this.#port.onChange()
    })
  }
}
