/** How long a source group waits for a target's reply: three smoothed round trips, with exponential backoff. */

const bounds = { minMs: 40, maxMs: 1000 }

/** A retry is only a small probe, so the backoff can be gentle. */
const backoff = 1.5

export class RetransmissionTimeout {
  #roundTripMs = 20

  /** Records the round trip of a chunk that was acknowledged without a timeout (Karn's rule). */
  sample(roundTripMs: number): void {
    this.#roundTripMs += (roundTripMs - this.#roundTripMs) / 4
  }

  /** Records a timeout that may have been premature. */
  lengthen(): void {
    this.#roundTripMs = Math.min(2 * this.#roundTripMs, bounds.maxMs / 3)
  }

  /** The timeout in milliseconds after `retries` timeouts in a row. */
  after(retries: number): number {
    return Math.min(Math.max(bounds.minMs, 3 * this.#roundTripMs) * backoff ** retries, bounds.maxMs)
  }
}
