// Encrypts beacons and hellos under the discovery secret. Each process derives its own key from its
// salt and counts its datagrams, so a nonce never repeats.

import { ReplayWindow } from '../../protocol/crypto/replay-window.ts'
import type { Suite } from '../../protocol/crypto/suite.ts'
import { type Opened, openSealed, sealDatagram } from '../../protocol/datagram.ts'
import { isRefused } from '../../protocol/encoding/decode-error.ts'
import { discoveryKey } from '../../protocol/session-keys.ts'
import type { Ignored } from '../state/types.ts'

export interface DiscoverySecrets {
  readonly clusterId: Uint8Array
  readonly discoverySecret: Uint8Array
  readonly tagKey: Uint8Array
  readonly salt: Uint8Array
}

/** Size of the cache of keys and replay windows by salt. Filling it takes the discovery secret. */
const MAX_SALTS = 4096

export class DiscoveryCipher {
  readonly #secrets: DiscoverySecrets
  readonly #suite: Suite
  readonly #ownKey: Uint8Array
  readonly #known = new Map<string, { key: Uint8Array; window: ReplayWindow }>()
  #counter = 0

  constructor(secrets: DiscoverySecrets, suite: Suite) {
    this.#secrets = secrets
    this.#suite = suite
    this.#ownKey = this.#keyOf(secrets.salt)
  }

  seal(plain: Uint8Array): Uint8Array {
    const { salt, tagKey } = this.#secrets
    // Even at one beacon per millisecond this takes seven weeks. The process then exits, and
    // systemd restarts it.
    if (this.#counter >= 2 ** 32 - 1) throw new Error('the discovery counter is exhausted')
    const header = { form: 'discovery', salt, counter: this.#counter++ } as const
    return sealDatagram(header, this.#ownKey, tagKey, plain, this.#suite)
  }

  open(opened: Opened): Uint8Array | Ignored {
    const { header } = opened
    if (header.form !== 'discovery') return 'form'
    const name = Buffer.from(header.salt).toString('latin1')
    const known = this.#known.get(name)
    const key = known?.key ?? this.#keyOf(header.salt)
    const plain = openSealed(opened, key, this.#suite)
    if (isRefused(plain)) return plain.refused
    const window = known?.window ?? this.#remember(name, key)
    return window.take(header.counter) ? plain : 'replay'
  }

  #remember(name: string, key: Uint8Array): ReplayWindow {
    if (this.#known.size >= MAX_SALTS) {
      const oldest = this.#known.keys().next().value
      if (oldest !== undefined) this.#known.delete(oldest)
    }
    const window = new ReplayWindow()
    this.#known.set(name, { key, window })
    return window
  }

  #keyOf(salt: Uint8Array): Uint8Array {
    const { discoverySecret, clusterId } = this.#secrets
    return discoveryKey(discoverySecret, salt, clusterId, this.#suite)
  }
}
