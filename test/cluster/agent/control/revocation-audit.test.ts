// Goal: the audit reports all that remains of a revoked node, and never reports a failed check as
// clean. Method: a member's request, with programs that exit in each possible way.
import assert from 'node:assert/strict'
import {
  answerTraces,
  type Traces,
} from '../../../../agent/src/cluster/agent/control/revocation-audit.ts'
import type { Calls, Handler } from '../../../../agent/src/cluster/gate/handlers.ts'
import { suite } from '../../../harness.ts'
import { member } from '../../identity/cluster.ts'
import { handClock } from '../../manual-clock.ts'

const test = suite('cluster/agent/control/revocation-audit')

const MEMBER = { id: member('a').id, state: 'alive', wireguardKey: 'KEY' }

/** The audit's result for tunnels when this script lists them. */
async function tunnelBy(script: string): Promise<string> {
  const handlers: Handler[] = []
  answerTraces({ add: (_, one) => handlers.push(one) } as Pick<Calls, 'add'> as Calls, {
    clock: handClock(),
    folder: '/nowhere',
    overview: {
      members: () => [MEMBER as never],
      roles: () => ({ roles: [], voters: [], version: 0, areEnough: true }),
    },
    tunnels: ['sh', '-c', script],
  })
  let said = ''
  const lane = { begin: () => undefined, write: (text: string) => (said += text) }
  await handlers[0]?.answer({ ask: { node: member('b').id }, lane } as never)
  return (JSON.parse(said) as Traces).tunnel
}

const CASES: readonly [string, string, string][] = [
  ['to members alone are nothing of it', 'echo KEY', ''],
  ['to nobody are nothing of it', 'true', ''],
  ['to somebody else are told', 'echo KEY; echo X', 'a peer that is not a member: X'],
  ['that cannot be listed are told', 'echo no >&2; exit 1', 'cannot be checked: no'],
  ['whose list has no end are told', 'kill $$', 'cannot be checked: it ended with null'],
]

for (const [what, script, told] of CASES) {
  test(`tunnels ${what}`, async () => {
    assert.equal(await tunnelBy(script), told)
  })
}

test.run()
