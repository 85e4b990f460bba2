// Removes a revoked node's tunnel at once. mesh-members removes it permanently, but may have to
// wait for a play.

import { runProgram } from '../../../shared/sys/process.ts'
import type { Gossip } from '../../gossip/core.ts'
import { rootUnit } from '../../node/transient-unit.ts'
import type { NodeId } from '../../protocol/encoding/node-id.ts'

export interface CutOffPort {
  readonly gossip: Pick<Gossip, 'memberTable'>
  readonly isRevoked: (id: NodeId) => boolean
  /** Removes the WireGuard peer with this base64 key. */
  readonly cut: (key: string) => Promise<void>
  readonly log: (line: string) => void
}

export class RevokedTunnels {
  readonly #port: CutOffPort
  /** Members' WireGuard keys, cached because a revoked node is no longer in the member table. */
  readonly #keys = new Map<NodeId, Uint8Array>()

  constructor(port: CutOffPort) {
    this.#port = port
  }

  /** Checks the members that changed. After a revocation, call it without `ids` to check all. */
  look(ids: Iterable<NodeId> = this.#all()): void {
    const { gossip, isRevoked, cut, log } = this.#port
    for (const id of ids) {
      const key = this.#keys.get(id)
      if (key !== undefined && isRevoked(id)) {
        this.#keys.delete(id)
        cut(Buffer.from(key).toString('base64')).catch((error: unknown) =>
          log(`mesh: cannot remove the peer id=${id} error=${String(error)}`),
        )
        continue
      }
      const { wireguardKey } = gossip.memberTable.get(id)?.record.body ?? {}
      if (wireguardKey !== undefined) this.#keys.set(id, wireguardKey)
    }
  }

  #all(): ReadonlySet<NodeId> {
    const members = [...this.#port.gossip.memberTable.all()].map(({ id }) => id)
    return new Set([...this.#keys.keys(), ...members])
  }
}

const LIMIT_MS = 10_000

/** Ignores the exit code: wg fails if the mesh is not up yet, and there is no tunnel then. */
export async function cutByUnit(key: string): Promise<void> {
  const unit = `cluster-os-cut-${Buffer.from(key, 'base64').toString('hex').slice(0, 16)}.service`
  const argv = ['wg', 'set', 'cos0', 'peer', key, 'remove']
  await runProgram(rootUnit(unit, [], argv), { timeoutMs: LIMIT_MS })
}
