/** What the audits have learnt about the functions of a protocol. After a suspicion, every call is audited for it. */

/** The function looks up new records by identity, so a lookup may miss. */
export const mayMiss = 1
/** The function reads the size of a collection with new records, which may count one twice. */
export const mayMiscount = 2
/** The function is outside strict mode, where a write to a frozen value fails silently. */
export const mayWrite = 4

export class Suspicions {
  /** Per function: the bits of its suspicions. The list is replaced when a bit is added. */
  bits: ReadonlyArray<number> = []
  private readonly forgetters: Array<() => void> = []

  /** Returns a function's index. `forget` drops its remembered results. */
  register(forget: () => void): number {
    this.bits = [...this.bits, 0]
    return this.forgetters.push(forget) - 1
  }

  has(index: number, bits: number): boolean {
    return (this.bits[index]! & bits) === bits
  }

  add(index: number, bits: number): void {
    if (!this.has(index, bits)) this.bits = this.bits.with(index, this.bits[index]! | bits)
  }

  /** Adds the suspicions of another thread. Results that were not audited for them are dropped. */
  merge(others: ReadonlyArray<number>): void {
    this.forgetters.forEach((forget, index) => {
      const bits = others[index] ?? 0
      if (!this.has(index, bits)) forget()
      this.add(index, bits)
    })
  }
}
