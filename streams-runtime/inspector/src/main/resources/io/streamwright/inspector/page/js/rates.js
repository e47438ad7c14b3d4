const MIN_INTERVAL_MS = 1000;
const MAX_INTERVAL_MS = 10_000;

/** Derives rates from successive readings of counters. */
export class Rates {
  #counts = new Map();
  #rates = new Map();
  #timeMs = -Infinity;

  /** Takes a reading, given as pairs of key and count. */
  update(counts) {
    const nowMs = performance.now();
    const elapsedMs = nowMs - this.#timeMs;
    if (elapsedMs < MIN_INTERVAL_MS) {
      return;
    }
    // A counter falls when a task moves away, which says nothing about the rate.
    const comparable = counts.filter(([key, count]) => elapsedMs < MAX_INTERVAL_MS && count >= this.#counts.get(key));
    this.#rates = new Map(comparable.map(([key, count]) => [key, (count - this.#counts.get(key)) * 1000 / elapsedMs]));
    this.#counts = new Map(counts);
    this.#timeMs = nowMs;
  }

  /** Returns the increase per second; undefined until there are two recent readings. */
  of(key) {
    return this.#rates.get(key);
  }
}
