// What may be asked of this node, by whom, and who answers: one handler for each kind, added by the
// part of the program that can do it. Not here: how questions travel (mux.ts) and whose key came in
// (server.ts).
import { type NodeId, parseNodeId } from '../protocol/encoding/node-id.ts'
import { GateRefusal, type GateStream, type Head, isLeft, type Refusal } from './stream.ts'

/** What a coordinator acts by: its role, the term that it was elected for, and the votes. */
export interface Token {
  readonly role: string
  readonly term: number
  readonly coordinator: NodeId
  readonly certificate: Uint8Array
}

/** Whether this node takes an action; a higher term is on its disk before it says so. */
export type Judge = (token: Token) => Promise<Refusal | undefined> | Refusal | undefined

export interface Call {
  readonly from: NodeId
  /** New with each connection: what an operator signs. */
  readonly nonce: string
  /** What was asked, as it came. */
  readonly ask: Head
  /** Input and output; `lane.begin` comes before the first output. */
  readonly lane: GateStream
}

export interface CoordinatorCall extends Call {
  readonly token: Token
  /** A later term has begun: what the lane has left behind ends too. */
  readonly fenced: AbortSignal
}

export interface ElectedCall extends Call {
  readonly token: Token
}

/** Its end is the end of the answer; a GateRefusal that it throws is told, anything else is not. */
type Answer<C extends Call> = (call: C) => Promise<void>

export type Handler =
  | { readonly for: 'members'; readonly answer: Answer<Call> }
  | { readonly for: 'coordinators'; readonly answer: Answer<CoordinatorCall> }
  /** Coordinators too, beside what their role does here: that goes on, and holds up nothing. */
  | { readonly for: 'elected'; readonly answer: Answer<ElectedCall> }
  /** Of one whose key an operator's paper names; it proves so for this one connection. */
  | { readonly for: 'operators'; readonly answer: Answer<Call> }

export interface CallsPort {
  readonly judge: Judge
  /** Whether the question carries an operator's signature for this connection. */
  readonly isByOperator: (call: Call) => boolean
  readonly log: (line: string) => void
}

interface Acting {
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
  /** A role acts once at a time on a node. */
  readonly #acting = new Map<string, Acting>()

  constructor(port: CallsPort) {
    this.#port = port
  }

  /** For questions whose `kind` is this. */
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
        // Who is gone, or has broken off, is no failure of ours.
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

  /** Of who was elected and still counts here. */
  async #tokenOf(call: Call): Promise<Token> {
    const token = parseToken(call.ask['token'])
    // A token says who was elected, and its votes are no secret: another may not act by it.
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
      // Its own next term, as after a change of the voters, ends nothing that it has left at work.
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

/** What was asked and not read is not wanted any more. */
function endAnswer(lane: GateStream): void {
  lane.end(() => lane.destroy())
}

const CERTIFICATE_MOST_CHARACTERS = 12_000

function parseToken(value: unknown): Token | undefined {
  const { role, term, coordinator, certificate } = (value ?? {}) as Record<string, unknown>
  if (typeof role !== 'string' || !/^[a-z][a-z0-9-]{0,31}$/.test(role)) return undefined
  if (!Number.isSafeInteger(term) || (term as number) < 1) return undefined
  const id = typeof coordinator === 'string' ? parseNodeId(coordinator) : undefined
  if (id === undefined || typeof certificate !== 'string') return undefined
  if (certificate.length > CERTIFICATE_MOST_CHARACTERS) return undefined
  const bytes = new Uint8Array(Buffer.from(certificate, 'base64'))
  return { role, term: term as number, coordinator: id, certificate: bytes }
}
