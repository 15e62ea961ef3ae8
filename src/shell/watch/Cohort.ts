/**
 * Watchers that have been sent the same of a shard. They share one comparison of two states, whatever their prefixes,
 * and those with the same prefix share each part. A listing is a comparison with the empty state.
 */
import type { KeyChange, ViewPart } from "../../client/WatchEvents.ts"
import { advance } from "./Comparison.ts"
import type { Comparison, Progress } from "./Comparison.ts"
import { PrefixIndex } from "./PrefixIndex.ts"
import { changeOf } from "./View.ts"
import type { View } from "./View.ts"
import { sendCost } from "./Watcher.ts"
import type { Watcher } from "./Watcher.ts"
import { inSteps } from "./Worker.ts"
import type { Task } from "./Worker.ts"

/** The bytes that count as one unit of cost, so that a part has at most 64 KiB and one more change. */
const bytesPerUnit = 16

export class Cohort {
  readonly watchers = new PrefixIndex<Watcher>()
  /** The prefixes that need a last part. */
  readonly #unfinished = new Set<string>()

  add(watcher: Watcher): void {
    watcher.moveTo(this)
    this.watchers.add(watcher.prefix, watcher)
    if (watcher.isMidView) this.#unfinished.add(watcher.prefix)
  }

  delete(watcher: Watcher): void {
    this.watchers.delete(watcher.prefix, watcher)
  }

  /** Moves the watchers of the smaller cohort into the larger one, which it returns. */
  merge(other: Cohort): Cohort {
    if (other.watchers.size > this.watchers.size) return other.merge(this)
    for (const watcher of other.watchers) this.add(watcher)
    return this
  }

  /** The changes of the next step for each prefix. The last step has an entry for each prefix that needs one. */
  compare(
    { from, to }: { readonly from: View; readonly to: View },
    rest: Comparison,
    maxPairs: number
  ): Progress & { readonly changes: ReadonlyMap<string, ReadonlyArray<KeyChange>> } {
    const changes = new Map<string, Array<KeyChange>>()
    const step = advance(rest, (key, before, after) => {
      const prefixes = this.watchers.prefixesOf(key)
      if (prefixes.length === 0) return this.watchers.lookups
      const change = changeOf(from, to, key, before, after)
      if (change !== undefined) {
        for (const prefix of prefixes)
          if (changes.get(prefix)?.push(change) === undefined) changes.set(prefix, [change])
      }
      return this.watchers.lookups + prefixes.length + (key.length + (after?.length ?? 0)) / bytesPerUnit
    }, maxPairs)
    if (step.rest === undefined) {
      for (const prefix of this.#unfinished) if (!changes.has(prefix)) changes.set(prefix, [])
      this.#unfinished.clear()
    } else for (const prefix of changes.keys()) this.#unfinished.add(prefix)
    return { ...step, changes }
  }

  /** Sends each prefix its changes. A watcher whose connection is full misses the step, and goes to `onFull`. */
  send(
    changes: ReadonlyMap<string, ReadonlyArray<KeyChange>>,
    common: Omit<ViewPart, "changes">,
    onFull: (watcher: Watcher) => void
  ): Task {
    return inSteps(this.#deliveries(changes, common), ([watcher, part]) => {
      if (watcher.isFull) onFull(watcher)
      else watcher.send(part)
      return sendCost + part.changes.length / 16
    })
  }

  *#deliveries(
    changes: ReadonlyMap<string, ReadonlyArray<KeyChange>>,
    { epoch, isLast }: Omit<ViewPart, "changes">
  ): Generator<readonly [Watcher, ViewPart]> {
    for (const [prefix, ofPrefix] of changes) {
      const part = { changes: ofPrefix, isLast, epoch }
      for (const watcher of this.watchers.get(prefix) ?? []) yield [watcher, part]
    }
  }
}
