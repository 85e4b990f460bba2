// Sleep in the agent: answers `cluster-os sleep` and `wake`, and wakes neighbours for other members.
import { join } from 'node:path'
import { type InterfaceAddress, interfaceAddresses } from '../../shared/net/interfaces.ts'
import { isInNetwork, sendMagicPacket } from '../../shared/net/wake-on-lan.ts'
import type { Clock } from '../../shared/sys/clock.ts'
import { withEach } from '../../shared/sys/semaphore.ts'
import type { SleepRequest, WakeRequest } from '../client/requests.ts'
import type { Gate } from '../gate/gate.ts'
import { GateRefusal } from '../gate/stream.ts'
import { isOurs } from '../node/interfaces.ts'
import { isPresent } from '../node/member-view.ts'
import type { PlacedMember } from '../placement/placement.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import { OwnSleep } from './own-sleep.ts'
import { isCaughtUp, reasonsToStay, type Situation } from './rules.ts'
import { Sleepers, sleepOf } from './sleepers.ts'

export interface SleepPort {
  readonly clock: Clock
  readonly folder: string
  readonly gate: Pick<Gate, 'calls' | 'peers'>
  readonly log: (line: string) => void
  readonly isRevoked: (id: NodeId) => boolean
  readonly members: () => readonly PlacedMember[]
  readonly situation: () => Omit<Situation, 'self' | 'members' | 'neighbours'>
  readonly onChange: () => void
  readonly onCaughtUp: () => void
}

/** The wake packet is repeated, because a machine that is still shutting down misses it. */
const REPEAT_MS = 5000
const SENDERS = 3
/** A node that has not powered off by then cancels its announcement. */
const POWER_OFF_MS = 300_000
/** A role that keeps failing holds jobs back no longer than this. */
const FAILURES_MS = 600_000
export const MAX_WAKE_S = 3600
const MAX_NODES = 4096
const PARALLEL = 16

export function parseWake({ nodes, limitS }: Record<string, unknown>): WakeRequest | undefined {
  const isList = Array.isArray(nodes) && nodes.length <= MAX_NODES
  const isTime = typeof limitS === 'number' && limitS > 0 && limitS <= MAX_WAKE_S
  return isList && isTime ? { ask: 'wake', nodes: nodes.map(String), limitS } : undefined
}

const networkOf = (ipv4: string): InterfaceAddress | undefined =>
  interfaceAddresses().find(
    (each) => each.family === 4 && isOurs(each.interfaceName) && isInNetwork(ipv4, each),
  )

export class Sleep {
  readonly own: OwnSleep
  readonly sleepers: Sleepers
  readonly #port: SleepPort
  #cancelRepeat: () => void = () => undefined
  #cancelOwn: () => void = () => undefined

  constructor(port: SleepPort) {
    this.#port = port
    this.own = new OwnSleep(port.clock, port.folder)
    this.sleepers = new Sleepers({ ...port, file: join(port.folder, 'sleepers.json') })
    if (this.own.wokeMs !== undefined)
      this.#cancelOwn = port.clock.after(FAILURES_MS, port.onChange)
    if (this.sleepers.expected.length > 0) this.#repeatLater()
    port.gate.calls.add('wake', {
      for: 'members',
      answer: async ({ ask, lane }) => {
        const request = parseWake(ask)
        if (request === undefined) throw new GateRefusal({ refused: 'unknown' })
        this.#expect(request)
        lane.begin({})
      },
    })
  }

  /** Call it whenever members or roles have changed. */
  look(): void {
    const { clock, log, onCaughtUp } = this.#port
    const { wokeMs } = this.own
    if (wokeMs === undefined) return
    if (!isCaughtUp(this.#situation(), clock.now() - wokeMs >= FAILURES_MS)) return
    this.own.caughtUp()
    log('sleep: caught up')
    onCaughtUp()
  }

  /** Returns the reasons to stay awake. Without any, `begin` notifies the members. */
  answer({ step, cards }: SleepRequest): readonly string[] {
    const { clock, log, onChange } = this.#port
    const reasons = step === 'cancel' ? [] : reasonsToStay(this.#situation(), cards)
    if (step === 'check' || reasons.length > 0) return reasons
    this.#cancelOwn()
    if (step === 'cancel') this.own.wake()
    else {
      this.own.sleep(cards)
      this.#cancelOwn = clock.after(POWER_OFF_MS, () =>
        this.answer({ ask: 'sleep', step: 'cancel', cards }),
      )
    }
    log(step === 'cancel' ? 'sleep: cancelled' : 'sleep: announced')
    onChange()
    return []
  }

  /** Notifies every member: any may be the neighbour, and all report a node that stays off. */
  async wake(request: WakeRequest): Promise<void> {
    const { gate, members } = this.#port
    const { nodes, limitS } = request
    this.#expect(request)
    const tell = ({ id }: PlacedMember): Promise<void> =>
      gate.peers.ask(id, { kind: 'wake', nodes, limitS }).then(
        ({ lane }) => void lane.destroy(),
        () => undefined,
      )
    const others = members().filter((each) => isPresent(each) && !each.isSelf)
    await withEach(others, PARALLEL, tell, () => false)
  }

  close(): void {
    this.#cancelRepeat()
    this.#cancelOwn()
  }

  #expect({ nodes, limitS }: WakeRequest): void {
    const before = this.sleepers.expected.length
    this.sleepers.expect(nodes, limitS)
    if (this.sleepers.expected.length > before) this.#send()
  }

  #send(): void {
    const { expected } = this.sleepers
    const self = this.#port.members().find(({ isSelf }) => isSelf)?.id ?? ''
    for (const { mac, ipv4 } of expected.flatMap((each) => sleepOf(each).cards ?? [])) {
      const from = networkOf(ipv4)
      const earlier = this.#neighbours(ipv4).filter(({ id }) => id < self)
      if (from !== undefined && earlier.length < SENDERS) sendMagicPacket(mac, from)
    }
    if (expected.length > 0) this.#repeatLater()
    this.#port.onChange()
  }

  #repeatLater(): void {
    this.#cancelRepeat()
    this.#cancelRepeat = this.#port.clock.after(REPEAT_MS, () => this.#send())
  }

  #neighbours(ipv4: string): PlacedMember[] {
    const network = networkOf(ipv4)
    const isNear = (address: string): boolean =>
      network !== undefined && isInNetwork(address.replace(/:\d+$/, ''), network)
    return this.#port
      .members()
      .filter((each) => isPresent(each) && !each.isSelf && each.addresses.some(isNear))
  }

  #situation(): Situation {
    const [rest, members] = [this.#port.situation(), this.#port.members()]
    const self = members.find(({ isSelf }) => isSelf)
    if (self === undefined) throw new Error('a node is among its own members')
    return { ...rest, self, members, neighbours: (ipv4) => this.#neighbours(ipv4) }
  }
}
