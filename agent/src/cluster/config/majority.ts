// An operator's change counts as done only when most voters have stored it. A new configuration
// first claims its version from most voters, so no other that is reported as done can replace it.
import { type Clock, pause, withLimit } from '../../shared/sys/clock.ts'
import { hasMajority } from '../election/quorum.ts'
import type { Peers } from '../gate/client.ts'
import type { Calls } from '../gate/handlers.ts'
import { GateRefusal } from '../gate/stream.ts'
import { suite } from '../protocol/crypto/suite.ts'
import { isRefused } from '../protocol/encoding/decode-error.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import { type ConfigStatement, decodeStatement, type Statement } from '../protocol/statement.ts'

export interface MajorityPort {
  readonly clock: Clock
  readonly self: NodeId
  readonly peers: Pick<Peers, 'ask'>
  readonly calls: Pick<Calls, 'add'>
  /** None before the first election, and without a mesh. */
  readonly voters: () => readonly NodeId[]
  readonly isUp: (id: NodeId) => boolean
  /** The other members that are up and not suspect. */
  readonly alive: () => readonly NodeId[]
  readonly nameOf: (id: NodeId) => string
  /** The newest configuration that is known here. */
  readonly signed: () => ConfigStatement | undefined
  readonly isValid: (config: ConfigStatement) => boolean
  /** Adds the statement here. True if it is on the disk, and so is a configuration's document. */
  readonly keep: (statement: Statement) => Promise<boolean>
}

type Question = 'claim' | 'keep'

export const OVERTAKEN = 'another change has come first; repeat this one in a moment'

const ANSWER_MS = 5000
const AGAIN_MS = 50
/** Both together stay below the time for which the command line waits. */
const LIMITS_MS: Readonly<Record<Question, number>> = { claim: 8000, keep: 10_000 }
const CLAIM_MS = 20_000

/** Undefined unless it is a configuration or a revocation. */
export function changeIn(base64: unknown): Statement | undefined {
  const found = decodeStatement(new Uint8Array(Buffer.from(String(base64), 'base64')), suite)
  return !isRefused(found) && ['config', 'revocation'].includes(found.kind) ? found : undefined
}

export class Majority {
  readonly #port: MajorityPort
  #claimed: { readonly config: ConfigStatement; readonly untilMs: number } | undefined

  constructor(port: MajorityPort) {
    this.#port = port
    for (const kind of ['claim', 'keep'] as const) {
      port.calls.add(kind, {
        for: 'members',
        answer: async ({ ask, lane }) => {
          const change = changeIn(ask['statement'])
          if (change === undefined) throw new GateRefusal({ refused: 'rights' })
          lane.begin({ yes: await this.#answer(kind, change) })
        },
      })
    }
  }

  /** Resolves to the reason why this configuration must not be added, if there is one. */
  async claim(config: ConfigStatement): Promise<string | undefined> {
    const { isValid, signed, self, alive } = this.#port
    // Adding it would replace the other one if its digest is lower.
    const other = signed()
    const isRival = other?.body.version === config.body.version && other.digest !== config.digest
    if (isRival && isValid(config)) return OVERTAKEN
    // Adding it gives the reason, or finds it known.
    if (!isValid(config) || config.body.version <= (other?.body.version ?? 0)) return undefined
    const { missing, hasNo } = await this.#askVoters('claim', config)
    if (missing === '') return undefined
    if (hasNo) return OVERTAKEN
    // Voters that answer only gossip may have a broken mesh, which this change has to repair.
    const [voters] = this.#voters()
    if (hasMajority(voters, new Set([self, ...alive()]))) return undefined
    return `too few machines are on to keep it: switch on ${missing}`
  }

  /** Resolves to the voters that lack it, or to '' once most have stored it. */
  async spread(change: Statement): Promise<string> {
    return (await this.#askVoters('keep', change)).missing
  }

  async #answer(kind: Question, change: Statement): Promise<boolean> {
    const { clock, keep, signed, isValid } = this.#port
    if (kind === 'keep') return keep(change)
    if (change.kind !== 'config' || !isValid(change)) return false
    const claimed = clock.now() < (this.#claimed?.untilMs ?? 0) ? this.#claimed?.config : undefined
    const isRival = (other: ConfigStatement | undefined): boolean =>
      other !== undefined &&
      other.body.version >= change.body.version &&
      other.digest !== change.digest
    // A claim of a revoked operator must not hold up the next change.
    if (isRival(signed()) || (isRival(claimed) && claimed && isValid(claimed))) return false
    this.#claimed = { config: change, untilMs: clock.now() + CLAIM_MS }
    return true
  }

  #voters(): [all: readonly NodeId[], up: NodeId[]] {
    const { self, isUp, voters } = this.#port
    const all = voters().length > 0 ? voters() : [self]
    return [all, all.filter((id) => id === self || isUp(id))]
  }

  async #askVoters(
    kind: Question,
    change: Statement,
  ): Promise<{ missing: string; hasNo: boolean }> {
    const { clock, nameOf } = this.#port
    const [voters, up] = this.#voters()
    // A revocation changes the voters meanwhile.
    const names = new Map(voters.map((id) => [id, nameOf(id)]))
    const endMs = clock.now() + LIMITS_MS[kind]
    const [agreed, enough] = [new Set<NodeId>(), Promise.withResolvers<void>()]
    let hasNo = false
    const insist = async (id: NodeId): Promise<void> => {
      while (!hasMajority(voters, agreed) && clock.now() < endMs) {
        const yes = await this.#ask(id, kind, change)
        hasNo ||= yes === false
        if (yes === true) agreed.add(id)
        if (yes === true || (yes === false && kind === 'claim')) break
        await pause(clock, AGAIN_MS)
      }
      if (hasMajority(voters, agreed)) enough.resolve()
    }
    if (!hasMajority(voters, new Set(up))) for (const id of up) agreed.add(id)
    else await Promise.race([enough.promise, Promise.all(up.map(insist))])
    const others = hasMajority(voters, agreed) ? [] : voters.filter((id) => !agreed.has(id))
    return {
      missing: others
        .map((id) => names.get(id) ?? id)
        .toSorted()
        .join(' or '),
      hasNo,
    }
  }

  /** Undefined without an answer. */
  async #ask(id: NodeId, kind: Question, change: Statement): Promise<boolean | undefined> {
    const { clock, self, peers } = this.#port
    if (id === self) return this.#answer(kind, change)
    const statement = Buffer.from(change.bytes).toString('base64')
    const asking = peers.ask(id, { kind, statement }).then(({ head, lane }) => {
      lane.destroy()
      return head['yes'] === true
    })
    // A node of the previous release knows neither question.
    return withLimit(clock, asking, ANSWER_MS, () => new Error('no answer')).catch(
      (error: unknown) =>
        error instanceof GateRefusal && error.reason === 'unknown' ? true : undefined,
    )
  }
}
