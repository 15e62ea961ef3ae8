/** Judges the views that watchers got against the states that the shards had. It uses none of the code of watches. */
import * as Table from "../../../../src/kv/Table.ts"
import type { GroupId, Shard } from "../../../../src/shards/Configs.ts"
import type { Content } from "../../../../src/shards/Group.ts"
import { shardOf } from "../../../../src/shards/shardOf.ts"
import type { Violation } from "../../fuzz/Run.ts"
import type { ShardState } from "./AppliedStates.ts"
import { heldKeys } from "./Monitor.ts"

type Entries = ReadonlyArray<readonly [key: string, value: string]>

export interface View {
  /** The real time at which the watcher got it. */
  readonly at: number
  readonly entries: ReadonlyMap<string, string>
  /** A list has none. */
  readonly changes?: ReadonlyArray<{ readonly key: string; readonly value: string | null }>
  readonly restored: boolean
}

/** One call of `watch` or `list`. */
export interface Watched {
  readonly name: string
  readonly prefix: string
  /** The number of restores before the call. */
  readonly era: number
  readonly views: ReadonlyArray<View>
}

/** A stretch of a shard's states in which the keys under a prefix stay the same. */
interface Stretch {
  readonly era: number
  readonly at: number
  readonly group: GroupId
  readonly text: string
  /** What began it, for the coverage. */
  readonly causes: ReadonlyArray<string>
}

/** The library keeps the queue of a lock's waiters under this prefix and the lock's name. */
export const queuePrefix = "\0next:ih2dso:"

/** Of the names that begin with NUL, the clients of the simulation store only those of their locks' queues. */
export const isInternal = (key: string): boolean => key.startsWith("\0") && !key.startsWith(queuePrefix)

/** The keys under the prefix that a client may see. */
export const visibleIn = ({ kv }: Content, prefix: string): Entries =>
  [...Table.walk(kv.data)].filter(([key]) => key.startsWith(prefix) && !isInternal(key))

/** The long values of the simulation differ in their beginnings or in their lengths. */
const shortened = (value: string): string => value.length > 1000 ? `${value.slice(0, 20)} (${value.length})` : value

/** Equal for equal sets of entries. */
export const textOf = (entries: Entries): string =>
  entries.map(([key, value]) => `${key}=${shortened(value)}`).sort().join(", ")

const causesOf = (before: Content, after: Content, prefix: string): ReadonlyArray<string> => {
  const changed = (key: string): boolean =>
    key.startsWith(prefix) && Table.get(before.kv.data, key) !== Table.get(after.kv.data, key)
  const ends = [...Table.walk<string, number>(before.kv.ends ?? Table.empty)]
  return [
    ...ends.some(([key, end]) => end < after.kv.time && changed(key)) ? ["expiry"] : [],
    ...heldKeys(before).some(changed) ? ["intents"] : []
  ]
}

const stretchesOf = (states: ReadonlyArray<ShardState>, prefix: string): ReadonlyArray<Stretch> => {
  const stretches: Array<Stretch> = []
  for (const [n, { at, content, era, group }] of states.entries()) {
    const last = stretches.at(-1)
    const before = last?.era === era ? states[n - 1]!.content : undefined
    if (before?.kv.data === content.kv.data) continue
    const text = textOf(visibleIn(content, prefix))
    if (before === undefined) stretches.push({ era, at, group, text, causes: [] })
    else if (text !== last!.text) stretches.push({ era, at, group, text, causes: causesOf(before, content, prefix) })
  }
  return stretches
}

const excerpt = (text: string): string => JSON.stringify(text.length > 300 ? `${text.slice(0, 300)}...` : text)

/**
 * ViewIsReal and ViewNeverBack in one shard. Equal views can stand for several states, so each view takes the earliest
 * state that fits, in each era in which the watcher may be.
 */
const judgeShard = (
  { era, name, views }: Watched,
  textIn: (view: View) => string,
  stretches: ReadonlyArray<Stretch>,
  happens: (what: string) => void
): Violation | undefined => {
  /** By era: the earliest stretch for which the previous view can stand. */
  let places = new Map<number, number>()
  for (const [n, view] of views.entries()) {
    const text = textIn(view)
    const earliestEra = n === 0 ? era : view.restored ? Math.min(...places.keys()) + 1 : Infinity
    const fitting = [...stretches.entries()].filter(([, one]) => one.text === text && one.at <= view.at)
    const next = new Map<number, number>()
    for (const [place, one] of fitting.toReversed()) {
      if (one.era >= earliestEra || place >= (places.get(one.era) ?? Infinity)) next.set(one.era, place)
    }
    if (next.size === 0) {
      const what = `view ${n + 1} of ${name}, at ${view.at.toFixed(0)}, has ${excerpt(text)}`
      if (fitting.length === 0) return { property: "ViewIsReal", detail: `${what}, which the shard never had` }
      const since = fitting.at(-1)![1].at.toFixed(0)
      return { property: "ViewNeverBack", detail: `${what}, which is the state of ${since}, after a later one` }
    }
    const [[onlyEra, to]] = [...next] as [[number, number]]
    const from = places.get(onlyEra)
    if (next.size === 1 && from !== undefined) {
      if (to > from + 1) happens("views.merged")
      if (stretches[to]!.group !== stretches[from]!.group) happens("views.migration")
      for (const cause of stretches[to]!.causes) if (to > from) happens(`views.${cause}`)
    }
    places = next
  }
  return undefined
}

/** UpdatesFit: `changes` are exactly the difference from the previous view, and only a restore sets `restored`. */
const judgeUpdates = ({ era, name, views }: Watched, restores: ReadonlyArray<number>): Violation | undefined => {
  const known = new Map<string, string>()
  for (const [n, { at, changes, entries, restored }] of views.entries()) {
    if (changes === undefined) continue
    const violation = (what: string): Violation => ({
      property: "UpdatesFit",
      detail: `view ${n + 1} of ${name}, at ${at.toFixed(0)}, ${what}`
    })
    if (restored && !(restores[era]! <= at)) return violation("says restored without a restore")
    for (const { key, value } of changes) {
      if ((known.get(key) ?? null) === value) return violation(`reports ${key}, which has not changed`)
      if (value === null) known.delete(key)
      else known.set(key, value)
    }
    if (known.size !== entries.size || [...known].some(([key, value]) => entries.get(key) !== value)) {
      return violation("has entries that its changes do not lead to")
    }
  }
  return undefined
}

export interface Past {
  /** The states of shard 1, 2 and so on. */
  readonly shards: ReadonlyArray<ReadonlyArray<ShardState>>
  /** The real times of the restores. */
  readonly restores: ReadonlyArray<number>
}

export const judgeViews = (
  all: ReadonlyArray<Watched>,
  { restores, shards }: Past,
  happens: (what: string) => void
): Violation | undefined => {
  for (const [prefix, some] of Map.groupBy(all, (watched) => watched.prefix)) {
    for (const [n, states] of shards.entries()) {
      const shard: Shard = n + 1
      const stretches = stretchesOf(states, prefix)
      const textIn = ({ entries }: View): string =>
        textOf([...entries].filter(([key]) => shardOf(key, shards.length) === shard))
      for (const watched of some) {
        const found = judgeShard(watched, textIn, stretches, happens)
        if (found !== undefined) return { ...found, detail: `in shard ${shard}, ${found.detail}` }
      }
    }
  }
  return all.map((watched) => judgeUpdates(watched, restores)).find((found) => found !== undefined)
}
