// How a coordinator chooses a role's shared secret: the one that most nodes hold, or a new one if
// none holds a secret made since the last revocation.

import { ClusterError } from '../../../shared/errors.ts'
import { type Clock, pause, withLimit } from '../../../shared/sys/clock.ts'
import { randomToken } from '../../../shared/sys/random.ts'
import { withEach } from '../../../shared/sys/semaphore.ts'
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import { type RoleSecret, readRoleSecret } from '../role-secrets.ts'

export interface SharedSecretInputs {
  readonly clock: Clock
  readonly role: string
  /** The role's nodes that are up. */
  readonly machines: readonly NodeId[]
  /** The digest of the current revocations. */
  readonly without: string
  /** Asks a node for its secret; rejects if the node is unreachable. */
  readonly ask: (node: NodeId) => Promise<unknown>
  readonly signal: AbortSignal
}

const VALUE_BYTES = 32
/** Each request opens a connection, which the round then reuses. */
const ASKED_AT_ONCE = 20
const ANSWER_MS = 3000
/** Long enough for new members, whose gates open only after their tunnels are up. */
const LIMIT_MS = 45_000
const RETRY_MS = 500

/** Throws UNREACHABLE if no node answers. */
export async function chooseSharedSecret(agreeing: SharedSecretInputs): Promise<RoleSecret> {
  const { clock, role, without, machines, signal } = agreeing
  const untilMs = clock.now() + LIMIT_MS
  for (;;) {
    const answers = await answersOf(agreeing)
    const held = maxHeld(answers)?.secret
    // Wait before generating a secret: a silent node may hold one, and services would have to
    // switch.
    const isLate = clock.now() > untilMs && answers.length > 0
    const areEnough = held !== undefined && 2 * answers.length >= machines.length
    if (areEnough || 2 * answers.length > machines.length || isLate || machines.length === 0) {
      return held ?? { value: randomToken(VALUE_BYTES), without }
    }
    if (clock.now() > untilMs || signal.aborted) {
      throw new ClusterError(
        'UNREACHABLE',
        `no machine of ${role} answered whether it has a secret`,
        {
          hint: 'check which are reachable: cluster-os members, cluster-os doctor',
        },
      )
    }
    await pause(clock, RETRY_MS)
  }
}

type Answer = RoleSecret | undefined
const isSlow = (): Error => new Error('slow')

/** Resolves early once a majority has reported the same secret. */
function answersOf({ clock, without, machines, ask }: SharedSecretInputs): Promise<Answer[]> {
  const answers: Answer[] = []
  const areAlike = (): boolean => 2 * (maxHeld(answers)?.count ?? 0) > machines.length
  return new Promise((resolve) => {
    const askOne = async (id: NodeId): Promise<void> => {
      const said = await withLimit(clock, ask(id), ANSWER_MS, isSlow).catch(isSlow)
      if (said instanceof Error) return
      const held = readRoleSecret(said)
      answers.push(held?.without === without ? held : undefined)
      if (areAlike()) resolve([...answers])
    }
    const asking = withEach(machines, ASKED_AT_ONCE, askOne, areAlike)
    void asking.then(() => resolve([...answers]))
  })
}

function maxHeld(
  answers: readonly Answer[],
): { readonly secret: RoleSecret; readonly count: number } | undefined {
  const counts = new Map<string, { readonly secret: RoleSecret; count: number }>()
  for (const secret of answers) {
    if (secret === undefined) continue
    const counted = counts.get(secret.value) ?? { secret, count: 0 }
    counted.count += 1
    counts.set(secret.value, counted)
  }
  return [...counts.values()].toSorted((a, b) => b.count - a.count)[0]
}
