// Connects the gossip state machine to real sockets and timers, and feeds it one input at a time.
// An expired timer waits one turn of the event loop, because Node runs timers before it reads
// sockets: after a pause, replies that have already arrived would otherwise count as missing.

import type { UdpAddress, UdpPort } from '../../shared/net/udp.ts'
import type { Clock } from '../../shared/sys/clock.ts'
import { Alarm } from '../../shared/sys/timer.ts'
import type { Gossip } from '../gossip/core.ts'
import type { Effect, GossipEvent, Input, Moment } from '../gossip/state/types.ts'
import { GROUP, isLinkLocal } from '../node/interfaces.ts'
import { type Address, makeAddress } from '../protocol/encoding/address.ts'
import type { AdmissionStatement } from '../protocol/statement.ts'
import { Scopes } from './link-local-scopes.ts'

export interface DriverPort {
  /** Calls back after the sockets were read. */
  afterReading(callback: () => void): void
  keepBoot(boot: number): void
  keep(statements: readonly AdmissionStatement[]): void
  event(event: GossipEvent): void
  /** Forwards an input to the election driver. */
  elections(input: ForElections): void
}

export type ForElections = Extract<Effect, { readonly kind: 'message' | 'offered' }>

/** Added to deadlines, because a Node timer may fire up to a millisecond early. */
const ROUNDING_MS = 1

export class Driver {
  readonly #gossip: Gossip
  readonly #udp: UdpPort
  readonly #clock: Clock
  readonly #port: DriverPort
  readonly #scopes: Scopes
  readonly #alarm: Alarm
  #isClosed = false
  sentDatagrams = 0
  sentBytes = 0

  constructor(gossip: Gossip, udp: UdpPort, clock: Clock, port: DriverPort) {
    this.#gossip = gossip
    this.#udp = udp
    this.#clock = clock
    this.#port = port
    this.#alarm = new Alarm(clock, () => port.afterReading(() => this.input({ kind: 'wake' })))
    this.#scopes = new Scopes((host) =>
      [...gossip.memberTable.all()].some(({ via }) => via?.host === host),
    )
  }

  /** Returns false, and drops the input, once the driver is closed. */
  input(input: Input): boolean {
    if (this.#isClosed) return false
    for (const effect of this.#gossip.handle(input, this.#moment())) this.#carryOut(effect)
    const { wakeAtMs } = this.#gossip
    if (wakeAtMs !== undefined) this.#alarm.set(wakeAtMs + ROUNDING_MS)
    return true
  }

  received(from: UdpAddress, bytes: Uint8Array): void {
    if (this.#gossip.isForeign(bytes)) return
    const [host = '', scope] = from.host.split('%')
    const address = makeAddress(host, from.port)
    if (address === undefined) return
    if (scope !== undefined) this.#scopes.heard(address.host, scope)
    this.input({ kind: 'datagram', from: address, bytes })
    if (scope !== undefined && this.#gossip.isMemberAt(address)) {
      this.#scopes.prove(address.host, scope)
    }
  }

  close(): void {
    this.#isClosed = true
    this.#alarm.cancel()
  }

  #moment(): Moment {
    return { nowMs: this.#clock.now(), dateS: Math.floor(this.#clock.wall() / 1000) }
  }

  #carryOut(effect: Effect): void {
    switch (effect.kind) {
      case 'send':
        return this.#send(effect.to, effect.bytes, this.#scopes.of(effect.to.host))
      case 'beacon':
        if (effect.to.host === GROUP) this.#udp.join(GROUP, effect.link)
        return this.#send(effect.to, effect.bytes, effect.link)
      case 'keep-boot':
        return this.#port.keepBoot(effect.boot)
      case 'keep':
        return this.#port.keep(effect.statements)
      case 'event':
        return this.#port.event(effect.event)
      case 'message':
      case 'offered':
        return this.#port.elections(effect)
    }
  }

  #send(to: Address, bytes: Uint8Array, scope: string | undefined): void {
    const isScoped = scope !== undefined && (to.host === GROUP || isLinkLocal(to.host))
    const host = isScoped ? `${to.host}%${scope}` : to.host
    this.#udp.send({ ...to, host }, bytes)
    this.sentDatagrams++
    this.sentBytes += bytes.length
  }
}
