// Authorises gate requests and dispatches them. Each kind of request has one handler, registered by
// the component that implements it.
import { type NodeId, parseNodeId } from '../protocol/encoding/node-id.ts'
import { GateRefusal, type GateStream, type Head, isLeft, type Refusal } from './stream.ts'

/** Authorises a coordinator's requests: its role, its term and its quorum certificate. */
export interface Token {
  readonly role: string
  readonly term: number
  readonly coordinator: NodeId
  readonly certificate: Uint8Array
}

/** The fencing check. It persists a higher term before it accepts the token. */
export type Judge = (token: Token) => Promise<Refusal | undefined> | Refusal | undefined

export interface Call {
  readonly from: NodeId
  /** The challenge that an operator signs, unique to the connection. */
  readonly nonce: string
  /** The unvalidated request header. */
  readonly ask: Head
  /** Input and output; `lane.begin` comes before the first output. */
  readonly lane: GateStream
}

export interface CoordinatorCall extends Call {
  readonly token: Token
  /** Aborted when a later term begins. Work that outlives the stream must stop too. */
  readonly fenced: AbortSignal
}

export interface ElectedCall extends Call {
  readonly token: Token
}

/** The response ends when this resolves. Only a GateRefusal's reason is passed to the caller. */
type Answer<C extends Call> = (call: C) => Promise<void>

export type Handler =
  | { readonly for: 'members'; readonly answer: Answer<Call> }
  | { readonly for: 'coordinators'; readonly answer: Answer<CoordinatorCall> }
  /** Also for coordinators, but runs alongside the role's action and never blocks or aborts it. */
  | { readonly for: 'elected'; readonly answer: Answer<ElectedCall> }
  /** The caller must prove, for this connection, that it has a certified operator key. */
  | { readonly for: 'operators'; readonly answer: Answer<Call> }

export interface CallsPort {
  readonly judge: Judge
  /** Whether the request carries an operator's signature for this connection. */
  readonly isByOperator: (call: Call) => boolean
  readonly log: (line: string) => void
}

interface RunningAction {
  readonly term: number
  readonly coordinator: NodeId
  readonly lane: GateStream
  readonly fence: AbortController
}

/** Why an older coordinator is refused. */
export function fencedBy(term: number): Refusal {
  return { refused: 'fenced', message: `term ${term} has begun` }
}

const WORKING: Refusal = { refused: 'working', message: 'an earlier action is still running' }

export class Calls {
  readonly #port: CallsPort
  readonly #handlers = new Map<string, Handler>()
  /** The running action of each role. A node runs one per role at a time. */
  readonly #acting = new Map<string, RunningAction>()

  constructor(port: CallsPort) {
    this.#port = port
  }

  add(kind: string, handler: Handler): void {
    if (this.#handlers.has(kind)) throw new Error(`two handlers for ${kind}`)
    this.#handlers.set(kind, handler)
  }

  answer(call: Call): void {
    const { ask, lane } = call
    const kind = typeof ask['kind'] === 'string' ? ask['kind'] : ''
    void this.#answer(kind, call)
      .then(() => endAnswer(lane))
      .catch((error: unknown) => {
        if (error instanceof GateRefusal) return lane.destroy(error)
        // Do not log an error if the caller disconnected or cancelled.
        if (!lane.destroyed) this.#port.log(`gate: cannot answer ${kind} error=${String(error)}`)
        lane.refuse({ refused: 'failed' })
      })
  }

  async #answer(kind: string, call: Call): Promise<void> {
    const handler = this.#handlers.get(kind)
    if (handler === undefined) throw new GateRefusal({ refused: 'unknown' })
    switch (handler.for) {
      case 'members':
        return await handler.answer(call)
      case 'coordinators':
        return await this.#act(handler.answer, call)
      case 'elected':
        return await handler.answer({ ...call, token: await this.#tokenOf(call) })
      case 'operators':
        if (this.#port.isByOperator(call)) return await handler.answer(call)
        throw new GateRefusal({ refused: 'rights', message: 'only an operator may ask this' })
    }
  }

  /** Returns the caller's token if it passes the fencing check, and throws otherwise. */
  async #tokenOf(call: Call): Promise<Token> {
    const token = parseToken(call.ask['token'])
    // Tokens are public, so the caller must be the coordinator that the token names.
    if (token === undefined || token.coordinator !== call.from) {
      throw new GateRefusal({ refused: 'rights', message: 'only a coordinator may ask this' })
    }
    const refusal = await this.#port.judge(token)
    if (refusal !== undefined) throw new GateRefusal(refusal)
    return token
  }

  async #act(answer: Answer<CoordinatorCall>, call: Call): Promise<void> {
    const token = await this.#tokenOf(call)
    const { role, term, coordinator } = token
    const before = this.#acting.get(role)
    if (before !== undefined) {
      // A coordinator's own new term, as after a voter change, does not abort its detached work.
      const isOwn = before.coordinator === coordinator || before.term >= term
      if (isOwn && isLeft(before.lane)) throw new GateRefusal(WORKING)
      if (before.term >= term) throw new GateRefusal({ refused: 'busy' })
    }
    before?.lane.refuse(fencedBy(term))
    before?.fence.abort()
    const acting = { term, coordinator, lane: call.lane, fence: new AbortController() }
    this.#acting.set(role, acting)
    try {
      await answer({ ...call, token, fenced: acting.fence.signal })
    } finally {
      if (this.#acting.get(role) === acting) this.#acting.delete(role)
    }
  }
}

/** Ends the response and discards any unread part of the request. */
function endAnswer(lane: GateStream): void {
  lane.end(() => lane.destroy())
}

const MAX_CERTIFICATE_CHARACTERS = 12_000

function parseToken(value: unknown): Token | undefined {
  const { role, term, coordinator, certificate } = (value ?? {}) as Record<string, unknown>
  if (typeof role !== 'string' || !/^[a-z][a-z0-9-]{0,31}$/.test(role)) return undefined
  if (!Number.isSafeInteger(term) || (term as number) < 1) return undefined
  const id = typeof coordinator === 'string' ? parseNodeId(coordinator) : undefined
  if (id === undefined || typeof certificate !== 'string') return undefined
  if (certificate.length > MAX_CERTIFICATE_CHARACTERS) return undefined
  const bytes = new Uint8Array(Buffer.from(certificate, 'base64'))
  return { role, term: term as number, coordinator: id, certificate: bytes }
}
