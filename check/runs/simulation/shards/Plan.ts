/** The plan that fast-check generates for a run of a sharded cluster: a single group's plan, plus admin requests. */
import type { GroupId, Shard } from "../../../../src/shards/Configs.ts"
import type { Chance } from "../rules/Chance.ts"
import { withLeases } from "../replicas/SimulatedClocks.ts"
import type { Fault } from "../replicas/Faults.ts"
import { planOf, Plans } from "../replicas/Plan.ts"
import type { Plan } from "../replicas/Plan.ts"
import { weathers } from "../replicas/Weather.ts"

/** How many there are. */
export const groups = 3

/** `at` in milliseconds. */
export type Change =
  & { readonly at: number }
  & (
    /** These groups join, or leave, whichever the first of them can. */
    | { readonly type: "turn"; readonly groups: ReadonlyArray<GroupId> }
    | { readonly type: "move"; readonly shard: Shard; readonly group: GroupId }
  )

export interface ShardedPlan extends Plan {
  /** How many. */
  readonly shards: number
  /** Whether the controller's servers are those of the first group, or one of each. */
  readonly controller: "first" | "each"
  /** What a piece of a shard measures on its way, about (`piecesOf`). */
  readonly pieceSize: number
  readonly changes: ReadonlyArray<Change>
}

/** Milliseconds between two changes, on average. */
const every = 350

const changeAt = (at: number, shards: number, chance: Chance): Change => {
  const all = chance.shuffled(Array.from({ length: groups }, (_, n) => n + 1))
  if (chance.percent(35)) return { at, type: "move", shard: 1 + chance.below(shards), group: all[0]! }
  return { at, type: "turn", groups: chance.percent(80) ? all.slice(0, 1) : all.slice(0, 2) }
}

/** Weathers in which groups lose and repeat messages, too: with fewer of them chance gives some batches of runs hardly any. */
const alsoLossy: ReadonlyArray<string> = ["standstills", "changes"]

/** In any weather a whole group may be down for a while. */
export const shardedFaultProfiles = weathers.filter(({ faults }) => faults.clock === undefined).map((weather) => ({
  ...weather,
  network: alsoLossy.includes(weather.name)
    ? { ...weather.network, lossPercent: 5, repeatPercent: 5 }
    : weather.network,
  faults: {
    ...weather.faults,
    blackout: 2,
    snapshot: 3 + (weather.faults.snapshot ?? 0),
    divide: 3 + (weather.faults.divide ?? 0)
  }
}))

/** Half of the disks that are lost are only what a server has of one group. */
const inParts = (fault: Fault, chance: Chance): Fault =>
  (fault.type === "wipe" || fault.type === "restore" || fault.type === "swap") && chance.percent(50)
    ? { ...fault, part: chance.below(2) }
    : fault

/**
 * Plans for groups of the given size. `weather` names the only fault profile to use; the default is any profile that
 * needs no disk identities.
 */
export const shardedPlans = (servers: number, duration: number, weather?: string): Plans<ShardedPlan> =>
  new Plans((chance): ShardedPlan => {
    const all = shardedFaultProfiles.filter(({ identified, name }) =>
      weather === undefined ? identified === undefined : name === weather
    )
    const planned = planOf(groups * servers, duration, chance, all)
    const plan = planned.identified
      ? { ...planned, faults: planned.faults.map((fault) => inParts(fault, chance)) }
      : planned
    const shards = 1 + chance.below(5)
    const changes: Array<Change> = []
    for (let at = chance.between(0, every); at < duration; at += chance.between(0, 2 * every))
      changes.push(changeAt(at, shards, chance))
    // Each group's log grows slowly: without a small limit there would hardly be a snapshot.
    const maxRaftStateBytes = chance.pick([-1, 50, 50, 50, 100, 800])
    const shared = {
      maxRaftStateBytes,
      shards,
      controller: chance.percent(50) ? "first" : "each",
      pieceSize: chance.pick([10, 100, 100_000]),
      changes
    } as const
    return withLeases({ ...plan, ...shared }, chance)
  }, ["tape", "changes", "faults", "tape"])
