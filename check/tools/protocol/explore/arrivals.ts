/**
 * The audit of order. A known state may arrive again with another order in its Sets or keys. The first such arrival
 * joins the queue as a repeat: its properties are checked, and its steps must be those of the first order. Its steps
 * are arrivals too, so the order is carried on to later states.
 */
import { areEqual, mix, paired } from "../twin/Hash.ts"
import type { Hash } from "../twin/Hash.ts"

/**
 * A search keeps one word for each state, its mark. The high bits hash the state's first order, and are 0 once it has
 * had a repeat. The low bits are the digest of its steps.
 */
export const [orderBits, digestBits] = [0x7fff0000, 0xffff]

/** The digest of a state outside `within`. */
export const noSteps = 0

/** The high bits of a mark. They are never 0. */
export const orderOf = ({ order }: { readonly order: number }): number => order & orderBits || orderBits

/** A hash of the other states that each action reaches, in any order and any number of times. It is never `noSteps`. */
export class Digest {
  private readonly isOfClasses: boolean
  private sum = 0
  private action = -1
  /** The latest action's targets. A short list needs no table. */
  private readonly targets: Array<number> = []
  private count = 0
  private more: Set<number> | undefined

  /** Another member of a class may take a step by another action, so the actions do not count there. */
  constructor(isOfClasses: boolean) {
    this.isOfClasses = isOfClasses
  }

  /** Returns the digest, and starts the next one. */
  take(): number {
    const digest = mix(this.sum) & digestBits || digestBits
    this.sum = 0
    this.action = -1
    return digest
  }

  /** The last hash stands for `to` in the search. The steps of one action must come together. */
  add(index: number, from: Hash, to: Hash, { a }: Hash): void {
    if (areEqual(from, to)) return
    const action = this.isOfClasses ? 0 : index
    if (action !== this.action) {
      this.action = action
      this.count = 0
      this.more = undefined
    }
    for (let k = 0; k < this.count; k++) if (this.targets[k] === a) return
    if (this.count < 16) this.targets[this.count++] = a
    else if ((this.more ??= new Set()).size === this.more.add(a).size) return
    this.sum = this.sum + paired(action, a) | 0
  }
}
