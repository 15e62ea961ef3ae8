/** Limits the time that a group spends on hashing its state. */

/** The share of a server's time, in the long run. */
export const hashShare = 0.01
/** The milliseconds of hashing that a group can save up, so that a small state is compared without a pause. */
const burstMs = 100

export class HashBudget {
  /** The time at which all hashing so far is within the share. */
  #paidAt = -Infinity

  spend(time: number, milliseconds: number): void {
    this.#paidAt = Math.max(this.#paidAt, time - burstMs / hashShare) + milliseconds / hashShare
  }

  allows(time: number): boolean {
    return time >= this.#paidAt
  }
}
