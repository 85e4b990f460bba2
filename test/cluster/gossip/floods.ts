// The senders in flood tests: the attacker's own machines, and a compromised member.
import assert from 'node:assert/strict'
import { nodeIdOf } from '../../../agent/src/cluster/protocol/encoding/node-id.ts'
import type { Statement } from '../../../agent/src/cluster/protocol/statement.ts'
import type { SimNode } from '../sim/node.ts'
import { derivePublicKey } from '../sim/suite.ts'
import { Mouth, secretOf } from './forge.ts'
import type { Stage } from './stage.ts'

/** An attacker's machine with no credentials. All use the spare node's address. */
export function identity(stage: Stage, index: number): SimNode {
  const seed = secretOf(`identity ${index}`)
  const id = nodeIdOf(derivePublicKey(seed))
  const beside = stage.node(3)
  return { ...beside, id, machine: { ...beside.machine, seed, id } }
}

/** A compromised member: its keys, its record and a way to send as it. */
export function takenOver(stage: Stage, index: number) {
  const node = stage.node(index)
  const record = node.gossip?.record
  assert.ok(record)
  stage.world.kill(node)
  const mouth = new Mouth(stage.world, record.body.salt)
  const tell = (statements: readonly Statement[]) => {
    const bytes = mouth.tell(node, record, stage.node(0), [{ type: 'statements', statements }])
    stage.world.inject(node.address, stage.node(0), bytes)
  }
  return { node, record, mouth, tell }
}
