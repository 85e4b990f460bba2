// A counting semaphore, used for forks, throttle and the mutex of each machine.

/** First come, first served. */
export class Slots {
  #free: number
  readonly #queue: (() => void)[] = []

  constructor(count: number) {
    this.#free = count
  }

  async take(): Promise<void> {
    if (this.#free > 0) {
      this.#free -= 1
      return
    }
    await new Promise<void>((resolve) => this.#queue.push(resolve))
  }

  give(): void {
    const next = this.#queue.shift()
    if (next === undefined) this.#free += 1
    else next()
  }
}

/** Runs `act` on each item, `atOnce` at a time. Starts no more once `isOver` returns true. */
export async function withEach<T>(
  items: readonly T[],
  atOnce: number,
  act: (item: T) => Promise<void>,
  isOver: () => boolean,
): Promise<void> {
  const waiting = [...items]
  const work = async (): Promise<void> => {
    for (;;) {
      const item = waiting.shift()
      if (item === undefined || isOver()) return
      await act(item)
    }
  }
  await Promise.all(Array.from({ length: Math.min(atOnce, items.length) }, work))
}
