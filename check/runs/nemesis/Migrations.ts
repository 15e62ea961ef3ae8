/**
 * Shard migrations during fault injection: every fault occurs while an admin client repeatedly reassigns shards. The
 * run records each migration and the client requests for that shard during the migration.
 */
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Schedule from "effect/Schedule"
import type * as Scope from "effect/Scope"
import type { GroupId, Shard, Wish } from "../../../src/shards/Configs.ts"
import { holderOf } from "../../../src/shards/Configs.ts"
import { shardOf } from "../../../src/shards/shardOf.ts"
import type { Random } from "../../tools/support/Random.ts"
import type { Load } from "./Clients.ts"
import { all, faults } from "./Faults.ts"
import type { Bite, Fault, Strike } from "./Faults.ts"
import { memberFaults } from "./MembershipFaults.ts"
import type { Sharded } from "./ShardedRun.ts"

/** Changes that an administrator makes for a fault, and milliseconds between two of them, at most. */
const mostChanges = 6
const pause = 300
/** Milliseconds in which the controller must have made the first one. */
const longest = 180_000

/** The migration alone. */
const migrate: Fault = {
  name: "migrate",
  kind: "migration",
  lasts: 1_000,
  strike: () => Effect.succeed({ label: "", bite: () => all(), end: Effect.void })
}

/** Everything that can befall a cluster whose shards move. */
export const shardedFaults: ReadonlyArray<Fault> = [faults[0]!, migrate, ...faults.slice(1), ...memberFaults]

/** A configuration by which shards move. */
export interface Migration {
  readonly shards: ReadonlyArray<Shard>
  /** Operations on these shards that were under way before they had arrived, or the next configuration came. */
  readonly met: number
}

interface Change {
  /** Microseconds of the run. */
  readonly from: number
  readonly shards: ReadonlyArray<Shard>
}

export interface MigrationsOptions {
  readonly shared: Sharded
  readonly clients: Load
  readonly random: Random
  /** Microseconds of the run. */
  readonly now: () => number
  /** Of the run. */
  readonly scope: Scope.Scope
}

export class Migrations {
  readonly ended: Array<Migration> = []
  readonly #options: MigrationsOptions

  constructor(options: MigrationsOptions) {
    this.#options = options
  }

  /** The same fault, but shards move when it strikes, and while it lasts. */
  readonly during = (fault: Fault): Fault => ({
    ...fault,
    strike: Effect.fnUntraced({ self: this }, function*(scene) {
      const { random, scope } = this.#options
      const changes: Array<Change> = []
      yield* scene.deadlines.meets(this.#change(changes), longest, "no shard was given to another group")
      const more = Effect.andThen(Effect.suspend(() => Effect.sleep(pause * random.fraction())), this.#change(changes))
      const changing = yield* Effect.forkIn(Effect.repeat(more, Schedule.recurs(mostChanges - 2)), scope)
      const { aftermath = all, end, ...strike } = yield* fault.strike(scene)
      return {
        ...strike,
        end: Effect.andThen(Fiber.interrupt(changing), end),
        aftermath: () => {
          const bite = this.#end(changes)
          return all(aftermath(), fault === migrate ? bite : { ...bite, bit: true })
        }
      } satisfies Strike
    })
  })

  /** Makes the next configuration. */
  #change(changes: Array<Change>): Effect.Effect<void> {
    return Effect.suspend(() => {
      const { now, shared: { administrator } } = this.#options
      const [before, from] = [administrator.config, now()]
      return Effect.map(administrator.change(this.#wish()), ({ holder }) => {
        const shards = holder.flatMap((group, n) => group === holderOf(before, n + 1) ? [] : [n + 1])
        if (shards.length > 0) changes.push({ from, shards })
      })
    })
  }

  /** When all is well again. */
  #end(changes: ReadonlyArray<Change>): Bite {
    const { clients: { history }, shared: { course } } = this.#options
    const migrations = changes.map(({ from, shards }, n): Migration => {
      const to = changes[n + 1]?.from ?? 1000 * Math.max(...shards.map((shard) => course.since(shard)))
      const met = history.filter((x) =>
        x.call <= to && (x.return === null || x.return >= from) && shards.includes(shardOf(x.key, course.shards.length))
      )
      return { shards, met: met.length }
    })
    this.ended.push(...migrations)
    const met = migrations.reduce((sum, one) => sum + one.met, 0)
    return {
      bit: met > 0,
      evidence: `shards ${
        migrations.map(({ shards }) => shards.join(" ")).join(", ")
      } moved, ${met} operations met them`
    }
  }

  /** Groups come and go, and between that a shard that is in use moves. */
  #wish(): Wish {
    const { clients: { history }, random, shared: { administrator: { config }, groups } } = this.#options
    const [first, ...others] = groups as [GroupId, ...Array<GroupId>]
    const away = others.filter((g) => !config.groups.includes(g))
    if (away.length > 0) return { type: "join", groups: [random.of(away)] }
    if (random.percent(50) && config.holder.some((g) => g !== first))
      return { type: "leave", groups: [random.of(others)] }
    const shard = shardOf(history.at(-1)?.key ?? "", config.holder.length)
    const holder = holderOf(config, shard)
    return { type: "move", shard, group: holder === first ? random.of(others) : first }
  }
}
