// The shard controller: ten shards, numbered configurations, deterministic rebalancing.
import type { Model, ShapeOf } from "../history/Model.ts"
import { numbered } from "../procedures/numbered.ts"
import { change, first, textOf } from "../procedures/shards.ts"
import type { Configuration } from "../procedures/shards.ts"
import { canonical } from "../history/Texts.ts"
import type { Json } from "../history/Texts.ts"
import { sameCall } from "./calls.ts"
import { integer, nothing } from "./shapes.ts"

/** What was to be seen so far, as a chain: one that is longer by one shares all the rest with it. */
interface Texts {
  /** `textOf` a configuration. */
  readonly text: string
  readonly earlier: Texts | null
}

export interface Configurations {
  readonly latest: Configuration
  readonly texts: Texts
}

const isRecord = (v: Json): v is { readonly [key: string]: Json } =>
  v !== null && typeof v === "object" && !Array.isArray(v)
const groups: ShapeOf = {
  words: "{gid: [servers]}, with gids of at most nine digits",
  accepts: (v) =>
    isRecord(v) && Object.entries(v).every(([gid, servers]) => /^[1-9]\d{0,8}$/.test(gid) && Array.isArray(servers))
}
const gids: ShapeOf = {
  words: "a list of group numbers",
  accepts: (v) => Array.isArray(v) && v.every((gid) => typeof gid === "number")
}
const placement: ShapeOf = {
  words: "{shard, gid}",
  accepts: (v) =>
    isRecord(v) && [0, 1, 2, 3, 4, 5, 6, 7, 8, 9].includes(v["shard"] as number) && typeof v["gid"] === "number"
}
const configuration: ShapeOf = {
  words: "a configuration {num, shards, groups}",
  accepts: (v) => isRecord(v) && Number.isInteger(v["num"])
}

/** What a query of this number shows. */
export const shownBy = ({ latest, texts }: Configurations, wanted: number): string => {
  let shown = texts
  for (let num = latest.num; num > wanted && wanted >= 0; num--) shown = shown.earlier!
  return shown.text
}

/**
 * `join` and `leave` rebalance, `move` places one shard; each makes the next configuration, even where nothing moves.
 * `query n` answers configuration n, or the latest where n is negative or too big.
 */
export const shard: Model<Configurations> = {
  name: "shard",
  operations: {
    join: { value: groups, output: nothing },
    leave: { value: gids, output: nothing },
    move: { value: placement, output: nothing },
    query: { value: integer, output: configuration }
  },
  init: { latest: first, texts: { text: textOf(first), earlier: null } },
  step: (state, x) => {
    if (x.op !== "query") {
      const latest = change(state.latest, x)
      return { latest, texts: { text: textOf(latest), earlier: state.texts } }
    }
    return x.return === null || canonical(x.output) === shownBy(state, x.value as number) ? state : undefined
  },
  equal: (a, b) => {
    let [x, y]: [Texts | null, Texts | null] = [a.texts, b.texts]
    if (a.latest.num !== b.latest.num) return false
    for (; x !== y; x = x!.earlier, y = y!.earlier) if (x!.text !== y!.text) return false
    return true
  },
  hash: ({ texts }) => texts.text,
  reads: (x) => x.op === "query",
  alike: sameCall,
  describeState: ({ texts }) => texts.text,
  procedure: (history) => numbered(history)
}
