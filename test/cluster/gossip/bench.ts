// A fixture for testing one gossip component alone. It supplies simulated members and a manual
// clock, and records the messages sent.
import assert from 'node:assert/strict'
import { type Member, MemberTable } from '../../../agent/src/cluster/gossip/state/member-table.ts'
import { Prng } from '../../../agent/src/cluster/gossip/state/prng.ts'
import { Timers } from '../../../agent/src/cluster/gossip/state/timers.ts'
import type { Message } from '../../../agent/src/cluster/protocol/message.ts'
import type { RecordBody } from '../../../agent/src/cluster/protocol/record.ts'
import { simSuite } from '../sim/suite.ts'
import { World } from '../sim/world.ts'
import { recordOf } from './forge.ts'

export class Bench {
  readonly told: { readonly member: Member; readonly message: Message }[] = []
  readonly members: Member[]
  readonly memberTable: MemberTable
  readonly runtime
  readonly world: World
  readonly #timers = new Timers()
  readonly #moment = { nowMs: 0, dateS: 0 }

  constructor(nodes: number, changeOf: (index: number) => Partial<RecordBody> = () => ({})) {
    const world = new World({ seed: 3, nodes })
    this.world = world
    this.memberTable = new MemberTable(world.node(0).id, simSuite)
    this.members = world.nodes.map((node) => {
      const { member } = this.memberTable.merge(recordOf(world, node, changeOf(node.index)))
      assert.ok(member)
      return member
    })
    this.runtime = {
      suite: simSuite,
      prng: new Prng(3),
      timers: this.#timers,
      moment: this.#moment,
      emit: () => undefined,
      ignore: () => undefined,
      tell: (member: Member, messages: readonly Message[]) => {
        this.told.push(...messages.map((message) => ({ member, message })))
      },
    }
  }

  /** Stalls the process for `ms`, and then runs all overdue timers. */
  stall(ms: number): void {
    this.#moment.nowMs += ms
    this.#timers.runDue(this.#moment.nowMs)
  }

  /** Lets time pass in small steps. */
  pass(ms: number): void {
    for (let passed = 0; passed < ms; passed += 10) {
      this.#moment.nowMs += 10
      this.#timers.runDue(this.#moment.nowMs)
    }
  }

  member(index: number): Member {
    return this.members[index] as Member
  }

  /** The messages of this type that were sent since the last call. */
  tell(type: Message['type']) {
    return this.told.splice(0).filter(({ message }) => message.type === type)
  }
}
