// The statements that an operator submits: each is on this disk, and a change is on those of most
// voters, before it is reported as accepted.
import type { Clock } from '../../../shared/sys/clock.ts'
import type { DesiredState } from '../../config/active-config.ts'
import { changeIn, Majority } from '../../config/majority.ts'
import type { Gate } from '../../gate/gate.ts'
import type { TrustStore } from '../../identity/trust/trust-store.ts'
import { nameOf, type RolesView } from '../../node/role-view.ts'
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import type { Statement } from '../../protocol/statement.ts'
import { ACCEPTED_RESULTS, addStatement, NOT_STORED, TOO_FEW_HOLD } from './add-statement.ts'

export interface SubmissionsPort {
  readonly clock: Clock
  readonly self: NodeId
  readonly gate: Pick<Gate, 'calls' | 'peers'>
  readonly trustStore: TrustStore
  readonly desired: Pick<DesiredState, 'view'>
  /** Without it, members can ask each other nothing. */
  readonly hasMesh: () => boolean
  readonly roles: () => RolesView
  readonly alive: () => readonly NodeId[]
  /** Adds a statement and gossips it. False if the agent is stopping. */
  readonly take: (statement: Statement) => boolean
  /** Stores the statements. Resolves to the reason if that fails. */
  readonly write: () => Promise<string | undefined>
}

export class Submissions {
  readonly #port: SubmissionsPort
  readonly #majority: Majority
  /** So that no member can cause one write after another. */
  readonly #kept = new Set<string>()

  constructor(port: SubmissionsPort) {
    const { clock, self, gate, trustStore, roles } = port
    const voter = (id: NodeId) => roles().voters.find((each) => each.id === id)
    this.#port = port
    this.#majority = new Majority({
      clock,
      self,
      calls: gate.calls,
      peers: gate.peers,
      voters: () => (port.hasMesh() ? roles().voters.map(({ id }) => id) : []),
      isUp: (id) => voter(id)?.isHere === true,
      alive: port.alive,
      nameOf: (id) => nameOf(voter(id) ?? { id, hostname: '' }),
      signed: () => trustStore.orders.config,
      isValid: (config) => trustStore.orders.isValid(config),
      keep: (statement) => this.#keep(statement),
    })
  }

  /** Takes statements in base64, and returns a result for each. */
  async add(statements: readonly string[]): Promise<readonly string[]> {
    const { trustStore, take, write } = this.#port
    const changes = statements.map(changeIn)
    const words: string[] = []
    for (const [at, text] of statements.entries()) {
      const change = changes[at]
      const refusal = change?.kind === 'config' ? await this.#majority.claim(change) : undefined
      const bytes = new Uint8Array(Buffer.from(text, 'base64'))
      words.push(refusal ? `refused: ${refusal}` : addStatement(bytes, trustStore, take))
    }
    const failure = await write()
    const finish = async (word: string, at: number): Promise<string> => {
      const change = changes[at]
      if (!ACCEPTED_RESULTS.includes(word)) return word
      if (failure !== undefined) return `${NOT_STORED}: ${failure}`
      const missing = change === undefined ? '' : await this.#majority.spread(change)
      return missing === '' ? word : `${TOO_FEW_HOLD} ${missing}`
    }
    return Promise.all(words.map(finish))
  }

  async #keep(statement: Statement): Promise<boolean> {
    const { trustStore, desired, take, write } = this.#port
    addStatement(statement.bytes, trustStore, take)
    const isThere =
      statement.kind === 'config'
        ? desired
            .view()
            .documents.some(
              ({ version, digest }) =>
                version === statement.body.version && digest === statement.body.document,
            )
        : statement.kind === 'revocation' && trustStore.holds(statement)
    if (isThere && !this.#kept.has(statement.digest) && (await write()) === undefined)
      this.#kept.add(statement.digest)
    return this.#kept.has(statement.digest)
  }
}
