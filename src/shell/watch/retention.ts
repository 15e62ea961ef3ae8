/**
 * Bounds the memory that slow watchers keep: old states, and the parts that wait in their connections.
 *
 * A watcher that does not read has no queue. It keeps the state of its last view, or two states in the middle of a
 * view. States share their unchanged keys, so an old state costs the keys and values that were replaced since, and 300
 * bytes for each. A full connection also holds one part for each watch, at 80 bytes for each change. The server
 * computes that estimate once a second. An installed snapshot shares nothing, so a large one can end all watches of its
 * replica. A subscriber has a queue of events, and no limit in time. A value that waits for many watchers is held and counted
 * once.
 */
import type { KeyChange } from "../../client/WatchEvents.ts"
import * as Table from "../../kv/Table.ts"
import { advance } from "./Comparison.ts"
import type { Comparison } from "./Comparison.ts"
import { eventBytes } from "./EventQueue.ts"
import type { Batch } from "./EventQueue.ts"
import { isRemoval, removedKeys } from "./Events.ts"
import type { Feed } from "./Feed.ts"
import type { View } from "./View.ts"
import { sendCost } from "./Watcher.ts"
import type { Watcher } from "./Watcher.ts"
import { inSteps } from "./Worker.ts"
import type { Task } from "./Worker.ts"

/** The estimated memory of an entry, with its expiry and its branches, apart from its key and its value. */
const entryBytes = 300
/** The memory of a change in a part. Its key and its value belong to a state. */
const changeBytes = 80
/** The branches that only one `Removal` keeps. */
const removalBytes = 1000
/** The place of an event that a later one has replaced. */
const holeBytes = 8

/** The part of the budget for what this file counts. Redis commands share its first half, and must still find room. */
export const retainedShare = 3 / 8

const endForLag = (watcher: Watcher): number => {
  watcher.end({ type: "busy" }, "kept more old data than the memory budget allows")
  return sendCost
}

/** The memory of `older` that `newer` does not share. The count ends soon after `limit`. */
function* unsharedBytes(older: View, newer: View, limit: number): Task<number> {
  let bytes = 0
  let rest: Comparison | undefined = { from: older.data, to: newer.data }
  while (rest !== undefined && bytes <= limit) {
    const step = advance(rest, (key, before) => {
      // A new entry has had branches copied too.
      bytes += before === undefined ? entryBytes / 8 : entryBytes + key.length + before.length
      return 1
    })
    rest = step.rest
    yield step.cost
  }
  return bytes
}

/** The memory of each event, and of each key that it has removed. A value that `current` still has is free. */
function* sizesIn({ events }: Batch, current: View): Generator<number> {
  for (const event of events) {
    if (event === undefined) yield holeBytes
    else if (isRemoval(event)) {
      yield removalBytes
      for (const [key] of removedKeys(event)) yield key.length + (Table.get(event.flushed, key)?.length ?? 0)
      yield entryBytes * event.flushed.size
    } else {
      const [key, value] = event
      yield eventBytes + key.length + (value === null || value === Table.get(current.data, key) ? 0 : value.length)
    }
  }
}

/** The memory beside the states, by the index of the oldest view that needs it: selected keys and events. */
function* extraBytes(feed: Feed): Task<ReadonlyMap<number, number>> {
  const extra = new Map<number, number>()
  const counted = new Set<Batch>()
  for (const { batches, selected, to } of [...feed.legs()].toSorted((a, b) => b.to.index - a.to.index)) {
    let bytes = changeBytes * selected
    for (const batch of [...batches, ...feed.queue.after(to.index)]) {
      if (counted.has(batch)) continue
      counted.add(batch)
      yield* inSteps(sizesIn(batch, feed.view), (size) => {
        bytes += size
        return 1
      })
    }
    extra.set(to.index, (extra.get(to.index) ?? 0) + bytes)
  }
  return extra
}

/** The index of the oldest view that can be kept within the limit, together with all later ones, and their bytes. */
function* oldestAffordable(feed: Feed, views: ReadonlySet<View>, limit: number): Task<readonly [number, number]> {
  let [newer, bytes] = [feed.view, 0]
  const extra = yield* extraBytes(feed)
  for (const view of [...views].toSorted((a, b) => b.index - a.index)) {
    const more = (extra.get(view.index) ?? 0) + (yield* unsharedBytes(view, newer, limit - bytes))
    if (bytes + more > limit) return [view.index + 1, bytes]
    bytes += more
    newer = view
  }
  return [-Infinity, bytes]
}

/** Ends the watchers of the feed that are furthest behind, until the rest keep at most `limit` bytes of old states. */
function* limitStates(feed: Feed, limit: number): Task<number> {
  const views = new Set<View>()
  yield* inSteps(feed.kept(), ([kept]) => {
    for (const view of kept) views.add(view)
    return 2
  })
  const [bound, bytes] = yield* oldestAffordable(feed, views, limit)
  // A watcher may have caught up meanwhile.
  const behind: Array<Watcher> = []
  yield* inSteps(feed.kept(), ([[oldest], watchers]) => {
    if (oldest!.index < bound) { for (const watcher of watchers) behind.push(watcher) }
    return 2
  })
  yield* inSteps(behind, endForLag)
  return bytes
}

/** Ends the latest watchers whose full connections may hold a part, until the parts take at most `limit` bytes. */
function* limitParts(watchers: Iterable<Watcher>, limit: number): Task<number> {
  const counted = new Set<ReadonlyArray<KeyChange>>()
  let bytes = 0
  yield* inSteps(watchers, (watcher) => {
    const { held } = watcher
    if (held === undefined || counted.has(held)) return 1
    if (bytes + changeBytes * held.length > limit) return endForLag(watcher)
    counted.add(held)
    bytes += changeBytes * held.length
    return 1
  })
  return bytes
}

/**
 * Ends watchers until the rest keep at most `limit` bytes, and returns what they keep. Parts get up to half, and feeds
 * share the rest equally.
 */
export function* endLaggards(watchers: Iterable<Watcher>, feeds: ReadonlyArray<Feed>, limit: number): Task<number> {
  let bytes = yield* limitParts(watchers, limit / 2)
  const room = limit - bytes
  const keeping = feeds.filter((feed) => feed.kept().next().done !== true)
  for (const feed of keeping) bytes += yield* limitStates(feed, room / keeping.length)
  return bytes
}
