/** Bounds the memory that the old states of slow watchers take. */
import { advance } from "./Comparison.ts"
import type { Comparison } from "./Comparison.ts"
import type { Feed } from "./Feed.ts"
import { emptyView } from "./View.ts"
import type { View } from "./View.ts"
import { sendCost } from "./Watcher.ts"
import type { Watcher } from "./Watcher.ts"
import { inSteps } from "./Worker.ts"
import type { Task } from "./Worker.ts"

/** The estimated memory of an entry, with its expiry and its branches, apart from its key and its value. */
export const entryBytes = 300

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

/** The index of the oldest view that can be kept within the limit, together with all later ones. */
function* oldestAffordable(latest: View, views: ReadonlySet<View>, limit: number): Task<number> {
  let [newer, room] = [latest, limit]
  for (const view of [...views].toSorted((a, b) => b.index - a.index)) {
    room -= yield* unsharedBytes(view, newer, room)
    if (room < 0) break
    newer = view
  }
  return newer.index
}

/** The oldest state that each slow watcher of the feed keeps, and all states that they keep. */
const keptBy = (feed: Feed): { readonly oldest: Map<Watcher, View>; readonly views: Set<View> } => {
  const [oldest, views] = [new Map<Watcher, View>(), new Set<View>()]
  for (const [watcher, { from, to }] of feed.slow()) {
    const first = from === emptyView ? to : from
    oldest.set(watcher, first)
    views.add(first).add(to)
  }
  return { oldest, views }
}

/** Ends the watchers that are furthest behind, until the rest keep at most `limit` bytes. Feeds get equal shares. */
export function* endLaggards(feeds: ReadonlyArray<Feed>, limit: number): Task {
  const withSlow = feeds.filter((feed) => feed.slow().next().done !== true)
  for (const feed of withSlow) {
    const bound = yield* oldestAffordable(feed.view, keptBy(feed).views, limit / withSlow.length)
    // A watcher may have caught up meanwhile.
    yield* inSteps(keptBy(feed).oldest, ([watcher, { index }]) => {
      if (index < bound) watcher.endForLag()
      return sendCost
    })
  }
}
