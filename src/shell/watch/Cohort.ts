/**
 * Watchers that have been sent the same of a shard. They share one comparison of two states, whatever their prefixes,
 * and those with the same prefix share each part. A listing is a comparison with the empty state.
 */
import type { KeyChange, ViewPart } from "../../client/WatchEvents.ts"
import { isReserved } from "../../shards/LegacyLocks.ts"
import { advance } from "./Comparison.ts"
import type { Comparison, Progress, Visitor } from "./Comparison.ts"
import { PrefixIndex } from "./PrefixIndex.ts"
import { changeOf } from "./View.ts"
import type { View } from "./View.ts"
import { sendCost } from "./Watcher.ts"
import type { Watcher } from "./Watcher.ts"
import { inSteps, sliceCost } from "./Worker.ts"
import type { Task } from "./Worker.ts"

/** The bytes that count as one unit of cost, so that a slice adds at most 64 KiB and one more change to a part. */
const bytesPerUnit = 16

/** A draft is ready when one of its parts has this many bytes, or all of them together have this many changes. */
const partBytes = 16_384
const maxChanges = 131_072

/** The bytes of a change on the wire, roughly. */
const sizeOf = ([key, value]: KeyChange): number => 16 + key.length + (value?.length ?? 0)

/** The changes that a cohort collects for each prefix before it sends them. A part costs far more than a change. */
class Draft {
  readonly parts = new Map<string, { readonly changes: Array<KeyChange>; bytes: number }>()
  isReady = false
  #changes = 0

  /** Gives the prefix a part, which may stay empty. */
  include(prefix: string): void {
    if (!this.parts.has(prefix)) this.parts.set(prefix, { changes: [], bytes: 0 })
  }

  add(prefix: string, change: KeyChange): void {
    this.include(prefix)
    const part = this.parts.get(prefix)!
    part.changes.push(change)
    part.bytes += sizeOf(change)
    if (++this.#changes >= maxChanges || part.bytes >= partBytes) this.isReady = true
  }
}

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

  /** Compares until the draft is ready. The last draft has a part for each prefix that needs one. */
  *compare(
    { from, to }: { readonly from: View; readonly to: View },
    start: Comparison,
    maxPairs: number
  ): Task<Omit<Progress, "cost"> & { readonly draft: Draft }> {
    const draft = new Draft()
    const visit: Visitor = (key, before, after) => {
      const prefixes = this.watchers.prefixesOf(key)
      if (prefixes.length === 0) return this.watchers.lookups
      const change = changeOf(from, to, key, before, after)
      if (change !== undefined) { for (const prefix of prefixes) draft.add(prefix, change) }
      return this.watchers.lookups + prefixes.length + (key.length + (after?.length ?? 0)) / bytesPerUnit
    }
    let rest: Comparison | undefined = start
    let pairs = 0
    while (rest !== undefined && pairs < maxPairs && !draft.isReady && this.watchers.size > 0) {
      const step: Progress = advance(rest, visit, maxPairs - pairs)
      rest = step.rest
      pairs += step.pairs
      yield step.cost
    }
    if (rest === undefined) {
      for (const prefix of this.#unfinished) draft.include(prefix)
      this.#unfinished.clear()
    } else for (const prefix of draft.parts.keys()) this.#unfinished.add(prefix)
    return { draft, pairs, rest }
  }

  /** Tells subscribers of these changes, in their order. */
  *notify(changes: Iterable<KeyChange>, epoch: number): Task {
    let [draft, cost] = [new Draft(), 0]
    const common = { isLast: false, epoch }
    for (const change of changes) {
      if (this.watchers.size === 0) break
      const prefixes = isReserved(change[0]) ? [] : this.watchers.prefixesOf(change[0])
      for (const prefix of prefixes) {
        draft.add(prefix, change)
        this.#unfinished.add(prefix)
      }
      cost += this.watchers.lookups + prefixes.length * (1 + sizeOf(change) / bytesPerUnit)
      if (cost < sliceCost && !draft.isReady) continue
      yield cost
      cost = 0
      yield* this.send(draft, common)
      draft = new Draft()
    }
    yield* this.send(draft, common)
  }

  /** Sends each prefix its part. A watcher whose connection is full misses the part, and goes to `onFull`. */
  send(draft: Draft, common: Omit<ViewPart, "changes">, onFull?: (watcher: Watcher) => void): Task {
    return inSteps(this.#deliveries(draft, common), ([watcher, part]) => {
      if (watcher.isFull) onFull?.(watcher)
      else watcher.send(part)
      return sendCost + part.changes.length
    })
  }

  *#deliveries(draft: Draft, { epoch, isLast }: Omit<ViewPart, "changes">): Generator<readonly [Watcher, ViewPart]> {
    for (const [prefix, { changes }] of draft.parts) {
      const part = { changes, isLast, epoch }
      for (const watcher of this.watchers.get(prefix) ?? []) yield [watcher, part]
    }
  }
}
