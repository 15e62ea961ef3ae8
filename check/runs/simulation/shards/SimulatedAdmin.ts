/** An admin client that changes the configuration as `lockstep admin` does, trying the controller's servers in turn. */
import * as Effect from "effect/Effect"
import type { Wish } from "../../../../src/shards/Configs.ts"
import type { Change } from "./Plan.ts"
import type { ShardedSimulation } from "./ShardedSimulation.ts"

/** Milliseconds for one attempt, and between two. */
const patience = 4000
const pause = 50

/** Until it is done, refused, or may be done; or until so many milliseconds are over. */
export const wish = Effect.fnUntraced(function*(world: ShardedSimulation, wished: Wish, limit: number) {
  const { controller } = world.sharing
  const end = world.simulator.now + limit
  for (let turn = 0; world.simulator.now < end; turn++) {
    const id = controller[turn % controller.length]!
    const wishes = world.program(id)?.shards.wishes()
    const outcome = wishes === undefined
      ? undefined
      : yield* world.within(id, wishes.grant(wished)).pipe(
        Effect.timeoutOrElse({ duration: patience, orElse: () => Effect.succeed(undefined) })
      )
    if (outcome !== undefined && outcome.type !== "notLeader" && outcome.type !== "notDone") {
      world.happens(`wish.${outcome.type}`)
      world.tell(
        "adm",
        `${JSON.stringify(wished)}: ${
          outcome.type === "done"
            ? `configuration ${outcome.config.num}, ${outcome.config.holder.join(" ")}`
            : outcome.reason
        }`
      )
      return outcome
    }
    yield* Effect.sleep(pause)
  }
  return undefined
})

const wishOf = (world: ShardedSimulation, change: Change): Wish => {
  if (change.type === "move") return { type: "move", shard: change.shard, group: change.group }
  const takesPart = (g: number) => world.config.groups.includes(g)
  const leaves = takesPart(change.groups[0]!)
  return { type: leaves ? "leave" : "join", groups: change.groups.filter((g) => takesPart(g) === leaves) }
}

export const carryOutChange = (world: ShardedSimulation, change: Change): Effect.Effect<void> =>
  Effect.sleep(change.at).pipe(
    Effect.andThen(Effect.suspend(() => wish(world, wishOf(world, change), 2000))),
    Effect.asVoid
  )
