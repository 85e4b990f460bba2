// Lets the controllers of a role act one node at a time: docs/extend/services.md#turns. The role's
// coordinator grants and ends each turn. Every node stores and publishes the newest record.
import { isPresent } from '../node/member-view.ts'
import type { Turn } from '../node/published.ts'
import { reportOf } from '../placement/placement.ts'
import { Stored } from '../placement/stored.ts'
import type { RoleWork } from '../reconciler/assignment.ts'
import type { Values } from '../rollout/values.ts'
import type { Observed, ServersPort } from './servers.ts'

type TurnsPort = Pick<ServersPort, 'file' | 'token' | 'isRevoked'>

const MAX_REQUEST_CHARS = 64

const newestFirst = (a: Turn, b: Turn): number => b.serial - a.serial || b.term - a.term

function requestOf(values: Values | undefined): string {
  const request = values?.['turn_request']
  return typeof request === 'string' && request.length <= MAX_REQUEST_CHARS ? request : ''
}

export class Turns {
  readonly #port: TurnsPort
  readonly #stored: Stored<{ readonly version: 1; readonly turn?: Turn }>

  constructor(port: TurnsPort) {
    this.#port = port
    this.#stored = new Stored(port.file, { version: 1 })
  }

  get current(): Turn | undefined {
    return this.#stored.value.turn
  }

  /**
   * Returns the turn once every member that is up has published it, so that any later coordinator
   * knows it.
   */
  update({ role, pausedUntilMs }: RoleWork, seen: Observed): Turn | undefined {
    const present = seen.members.filter(isPresent)
    const records = new Map(present.map((each) => [each.id, reportOf(each, role)?.turn]))
    const all = [this.current, ...records.values()].filter((each) => each !== undefined)
    const [known] = all.toSorted(newestFirst)
    const hasSeen = (id: string): boolean => {
      const record = records.get(id)
      return record !== undefined && known !== undefined && newestFirst(record, known) === 0
    }
    const first = seen.nodes.find(({ id, state }) => state === 'up' && requestOf(seen.values[id]))
    const next = first && { node: first.id, request: requestOf(seen.values[first.id]) }
    const isDue =
      known?.node === undefined ? next !== undefined : this.#isOver(known, seen, hasSeen)
    // A member whose details have not arrived yet may know a newer record.
    const mayDecide = pausedUntilMs === undefined && present.every(({ details }) => details)
    const term = isDue && mayDecide ? this.#port.token(role)?.term : undefined
    const turn = term === undefined ? known : { serial: (known?.serial ?? 0) + 1, term, ...next }
    if (turn !== undefined) this.#stored.set({ version: 1, turn })
    return turn === known && present.every(({ id }) => hasSeen(id)) ? known : undefined
  }

  /** A holder that is down keeps its turn: it may be rebooting. */
  #isOver({ node = '', request }: Turn, seen: Observed, hasSeen: (id: string) => boolean): boolean {
    const state = seen.nodes.find(({ id }) => id === node)?.state
    if (state === 'left' || state === 'revoked' || this.#port.isRevoked(node)) return true
    // Values from before the holder saw its turn may also be from before its request.
    return hasSeen(node) && requestOf(seen.values[node]) !== request
  }
}
