// The secret that the machines of a role share, as its coordinator comes to it: what most of them
// hold, or a new one where none has any, or a node was revoked since. Not here: where they keep it
// (cluster/reconciler/role-secrets.ts), and telling it to them (request-apply.ts).

import { ClusterError } from '../../../shared/errors.ts'
import { type Clock, pause, withLimit } from '../../../shared/sys/clock.ts'
import { randomToken } from '../../../shared/sys/random.ts'
import { withEach } from '../../../shared/sys/semaphore.ts'
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import { type RoleSecret, readRoleSecret } from '../role-secrets.ts'

export interface SharedSecretInputs {
  readonly clock: Clock
  readonly role: string
  /** That have the role, and are there. */
  readonly machines: readonly NodeId[]
  /** Names the nodes that are revoked. */
  readonly without: string
  /** What a machine says to hold; fails where it cannot be asked. */
  readonly ask: (node: NodeId) => Promise<unknown>
  /** It is not wanted any more. */
  readonly signal: AbortSignal
}

const VALUE_BYTES = 32
/** Each is a connection; those of the round that follows are the same. */
const ASKED_AT_ONCE = 20
const ANSWER_MS = 3000
/** Of members that came a moment ago the gates follow the tunnels. */
const LIMIT_MS = 45_000
const AGAIN_MS = 500

/** UNREACHABLE where no machine answers. */
export async function chooseSharedSecret(agreeing: SharedSecretInputs): Promise<RoleSecret> {
  const { clock, role, without, machines, signal } = agreeing
  const untilMs = clock.now() + LIMIT_MS
  for (;;) {
    const answers = await answersOf(agreeing)
    const held = mostHeld(answers)?.secret
    // Who has not answered may have one, and services would have to go over to another.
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
    await pause(clock, AGAIN_MS)
  }
}

type Answer = RoleSecret | undefined
const isSlow = (): Error => new Error('slow')

/** Nobody is waited for once most have said the same. */
function answersOf({ clock, without, machines, ask }: SharedSecretInputs): Promise<Answer[]> {
  const answers: Answer[] = []
  const areAlike = (): boolean => 2 * (mostHeld(answers)?.count ?? 0) > machines.length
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

function mostHeld(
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
