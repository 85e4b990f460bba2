// Maps link-local addresses to local interfaces, which a member's record cannot name. A mapping is
// trusted once it comes from a member's authenticated datagram. Other mappings serve only for
// replies, and are soon evicted.

/** Limit on unauthenticated sources. They are needed briefly: a beacon is answered within 60 ms. */
export const MAX_UNVERIFIED = 256
/** Limit on authenticated sources. Those that no member uses are evicted first. */
export const MAX_VERIFIED = 1024

export class Scopes {
  readonly #isInUse: (host: string) => boolean
  readonly #heard = new Map<string, string>()
  readonly #verified = new Map<string, string>()

  constructor(isInUse: (host: string) => boolean) {
    this.#isInUse = isInUse
  }

  get size(): number {
    return this.#heard.size + this.#verified.size
  }

  of(host: string): string | undefined {
    return this.#verified.get(host) ?? this.#heard.get(host)
  }

  heard(host: string, scope: string): void {
    putLast(this.#heard, host, scope)
    if (this.#heard.size > MAX_UNVERIFIED) dropFirst(this.#heard)
  }

  /** Records that a member's authenticated datagram came from this address and interface. */
  prove(host: string, scope: string): void {
    this.#heard.delete(host)
    putLast(this.#verified, host, scope)
    if (this.#verified.size <= MAX_VERIFIED) return
    for (const other of this.#verified.keys()) {
      if (!this.#isInUse(other)) this.#verified.delete(other)
    }
    if (this.#verified.size > MAX_VERIFIED) dropFirst(this.#verified)
  }
}

function putLast(map: Map<string, string>, host: string, scope: string): void {
  map.delete(host)
  map.set(host, scope)
}

function dropFirst(map: Map<string, string>): void {
  for (const first of map.keys()) {
    map.delete(first)
    return
  }
}
