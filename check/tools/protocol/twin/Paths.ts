/** The tree of the first paths to all states. */
import { Ints } from "../../explorer/Tables.ts"

/** The parent of an initial state, and of a state that no path has reached, such as a renamed one. */
export const [initial, unreached] = [-1, -2]

export class Paths {
  /** Per state: twice its parent, plus 1 if its steps have been taken. */
  private readonly entries = new Ints()
  private hasGaps = false

  get size(): number {
    return this.entries.length
  }

  reach(state: number, parent: number): void {
    const { entries } = this
    if (state >= entries.length) {
      for (; entries.length < state; this.hasGaps = true) entries.push(unreached << 1)
      entries.push(parent << 1)
    } else if (this.hasGaps && this.parentOf(state) === unreached) entries.items[state] = parent << 1
  }

  expand(state: number): void {
    this.entries.items[state]! |= 1
  }

  parentOf(state: number): number {
    return state < this.entries.length ? this.entries.items[state]! >> 1 : unreached
  }

  isExpanded(state: number): boolean {
    return state < this.entries.length && (this.entries.items[state]! & 1) === 1
  }
}
