/** The steps from one state. Their targets are looked up together, because a lookup mostly waits for memory. */
import { doubled, hashOf } from "../values/Rows.ts"
import type { Paths } from "./Paths.ts"
import type { States } from "./States.ts"

export class Batch {
  private readonly states: States<object>
  private from = -1
  /** Two words per step: the label, and 1 if the step changes the state. */
  private steps = new Int32Array(32)
  private count = 0
  /** Per step that changes the state: the target's row, and its hash. */
  private targets: Int32Array
  private hashes = new Int32Array(16)
  private changing = 0

  constructor(states: States<object>) {
    this.states = states
    this.targets = new Int32Array(16 * states.width)
  }

  start(from: number): void {
    this.from = from
    this.count = 0
    this.changing = 0
  }

  /** Adds the steps `list[start]` … `list[end - 1]`, which are a row of `Steps.lists`. */
  add(list: Int32Array, start: number, end: number): void {
    const { rows: { items }, width } = this.states
    const source = this.from * width
    for (let k = start; k < end;) {
      if (this.count === this.hashes.length) this.grow()
      const { steps, targets } = this
      const target = this.changing * width
      steps[2 * this.count] = list[k++]!
      let changed = 0
      for (let left = list[k++]!; left > 0; left--, k += 2) {
        if (items[source + list[k]!] === list[k + 1]) continue
        if (changed === 0) {
          for (let place = 0; place < width; place++) targets[target + place] = items[source + place]!
        }
        changed = 1
        targets[target + list[k]!] = list[k + 1]!
      }
      steps[2 * this.count++ + 1] = changed
      if (changed === 1) this.hashes[this.changing++] = hashOf(targets, target, target + width)
    }
  }

  /** Numbers the targets one by one, and calls `take` for each step. The result is the number of steps. */
  finish(take: (label: number, to: number) => void, paths: Paths | undefined): number {
    const { count, from, hashes, states: { rows, width }, steps, targets } = this
    rows.prefetch(hashes, this.changing)
    for (let step = 0, k = 0; step < count; step++) {
      const to = steps[2 * step + 1] === 0 ? from : rows.add(targets, k * width, (k + 1) * width, hashes[k++]!)
      paths?.reach(to, from)
      take(steps[2 * step]!, to)
    }
    return count
  }

  private grow(): void {
    this.steps = doubled(this.steps)
    this.targets = doubled(this.targets)
    this.hashes = doubled(this.hashes)
  }
}
