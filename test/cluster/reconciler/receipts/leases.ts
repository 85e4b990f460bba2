// The elections of the simulated room (room.ts): one node wins every lease, and may lose it.
import type { Election } from '../../../../agent/src/cluster/election/core.ts'
import type { ElectionEvent, Input } from '../../../../agent/src/cluster/election/types.ts'
import type { Clock } from '../../../../agent/src/shared/sys/clock.ts'

export class Leases {
  /** The roles whose handover the elections would postpone. */
  readonly busy = new Set<string>()
  readonly #coordinator: string
  readonly #clock: Clock
  readonly #emit: (event: ElectionEvent) => void
  readonly #terms = new Map<string, number>()
  readonly #vacant = new Set<string>()

  constructor(coordinator: string, clock: Clock, emit: (event: ElectionEvent) => void) {
    this.#coordinator = coordinator
    this.#clock = clock
    this.#emit = emit
  }

  readonly elections = {
    core: {
      mandates: {
        of: (role: string) => ({
          body: { term: this.termOf(role), coordinator: this.#coordinator },
          bytes: [],
        }),
      },
      leaseUntilMs: (role: string) => (this.#vacant.has(role) ? undefined : 1),
    } as unknown as Election,
    input: (input: Input): void => {
      if (input.kind === 'busy') this.busy[input.isBusy ? 'add' : 'delete'](input.role)
    },
    newcomers: () => [],
  }

  termOf(role: string): number {
    return this.#terms.get(role) ?? 0
  }

  /** Ends the role's lease, if it has had one, and wins the next after `vacantMs`. */
  lose(role: string, vacantMs: number): void {
    if (this.#vacant.has(role)) return
    this.#vacant.add(role)
    if (this.#terms.has(role)) this.#emit({ kind: 'ended', role, reason: 'lost' })
    this.#terms.set(role, this.termOf(role) + 1)
    const win = (): void => {
      this.#vacant.delete(role)
      this.#emit({ kind: 'elected', role } as ElectionEvent)
    }
    if (vacantMs === 0) win()
    else this.#clock.after(vacantMs, win)
  }
}
