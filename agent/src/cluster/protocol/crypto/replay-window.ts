// Replay protection for datagram counters: the sliding window of RFC 6479, as a ring of words.

const WINDOW = 1024
const WORD_BITS = 32
/** One extra word, because the window is rarely aligned to word boundaries. */
const WORDS = WINDOW / WORD_BITS + 1

export class ReplayWindow {
  readonly #words = new Uint32Array(WORDS)
  /** The highest counter seen; -1 before the first. */
  #highest = -1

  /**
   * Marks a counter (u32) as seen. Returns false if it was seen before, or is 1,024 or more behind
   * the highest. Call only after authentication, or a forger could advance the window.
   */
  take(counter: number): boolean {
    if (counter <= this.#highest - WINDOW) return false
    if (counter > this.#highest) this.#moveTo(counter)
    const word = Math.floor(counter / WORD_BITS) % WORDS
    const bit = 1 << (counter % WORD_BITS)
    const before = this.#words[word] ?? 0
    this.#words[word] = before | bit
    return (before & bit) === 0
  }

  /** Clears the words that come into the window. */
  #moveTo(counter: number): void {
    const from = Math.floor(this.#highest / WORD_BITS)
    const to = Math.floor(counter / WORD_BITS)
    for (let word = Math.max(from + 1, to - WORDS + 1); word <= to; word++) {
      this.#words[word % WORDS] = 0
    }
    this.#highest = counter
  }
}
