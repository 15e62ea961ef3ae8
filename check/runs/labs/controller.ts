/** Lab tests of the shard controller: group membership and shard assignment (MIT 6.824, lab 4A; 6.5840, lab 5A). */
import * as Effect from "effect/Effect"
import { isDeepStrictEqual } from "node:util"
import { shardsOf } from "../../../src/shards/Configs.ts"
import type { Config, Wish, GroupId } from "../../../src/shards/Configs.ts"
import { wish } from "../simulation/shards/SimulatedAdmin.ts"
import type { Lab } from "./Lab.ts"
import { shardedService } from "./ShardedService.ts"
import type { ShardedService } from "./ShardedService.ts"

/** These take part, and have the shards evenly. */
const isEven = (s: ShardedService, config: Config, ...groups: ReadonlyArray<GroupId>): void => {
  s.expect(
    isDeepStrictEqual(config.groups, [...groups].sort((a, b) => a - b)),
    `${groups.join(" ")} take part, not ${config.groups.join(" ")}`
  )
  if (groups.length === 0) return
  const loads = groups.map((g) => shardsOf(config.holder, g).length)
  const all = loads.reduce((sum, n) => sum + n, 0)
  s.expect(
    all === config.holder.length && Math.max(...loads) - Math.min(...loads) <= 1,
    `shards are shared out evenly: ${config.holder.join(" ")}`
  )
}

/** No shard has moved between groups that take part in both. */
const isMinimal = (s: ShardedService, before: Config, after: Config): void => {
  const both = before.groups.filter((g) => after.groups.includes(g))
  const moved = before.holder.filter((g, n) =>
    both.includes(g!) && both.includes(after.holder[n]!) && g !== after.holder[n]
  )
  s.expect(
    moved.length === 0,
    `no shard moves without need: ${before.holder.join(" ")} becomes ${after.holder.join(" ")}`
  )
}

/** As each of the controller's servers has it that is up. */
const known = Effect.fnUntraced(function*(s: ShardedService, num: number) {
  yield* s.world.until(() =>
    s.world.sharing.controller.every((id) =>
      !s.world.isUp(id) || s.world.program(id)?.shards.catalogue.at(num) !== undefined
    )
  )
  return s.world.sharing.controller.flatMap((id) => s.world.program(id)?.shards.catalogue.at(num) ?? [])
})

const ten: ReadonlyArray<GroupId> = Array.from({ length: 10 }, (_, n) => n + 1)
const alone = (count: number) => ({ groups: Array.from({ length: count }, () => 1) })

export const controllerLabs: ReadonlyArray<Lab> = [
  shardedService(
    "C-1",
    "C-2 C-12 LeaveJoin: shards are balanced, and old configurations stay unchanged, whichever server is down",
    function*(s) {
      const all = [yield* s.join(1), yield* s.join(2), yield* s.leave(1), yield* s.leave(2)]
      for (const [n, groups] of [[1], [1, 2], [2], []].entries()) isEven(s, all[n]!, ...groups)
      for (const id of s.world.sharing.controller) {
        s.world.crash(id)
        for (const config of all) {
          const found = yield* known(s, config.num)
          s.expect(
            found.length === 2 && found.every((one) => isDeepStrictEqual(one, config)),
            `configuration ${config.num} is as it was while ${id} is down`
          )
        }
        s.world.start(id)
      }
    },
    alone(2)
  ),

  shardedService(
    "C-3",
    "Move: a move assigns a shard to the given group, and the next join rebalances",
    function*(s) {
      yield* s.join(1, 2)
      let last = 0
      for (let shard = 1; shard <= 10; shard++) {
        const g = shard <= 5 ? 1 : 2
        if (s.config.holder[shard - 1] !== g) {
          const { num } = yield* s.move(shard, g)
          s.expect(num > last, "each move makes a new configuration")
          last = num
        }
      }
      s.expect(s.config.holder.join("") === "1111122222", `as told, not ${s.config.holder.join(" ")}`)
      yield* s.move(6, 1)
      s.expect(s.config.holder.join("") === "1111112222", "a move evens out nothing")
      isEven(s, yield* s.join(3), 1, 2, 3)
    },
    alone(3)
  ),

  shardedService(
    "C-4",
    "C-9 ConcurrentLeaveJoin: the requests of ten concurrent administrators all take effect, also for several groups",
    function*(s) {
      yield* Effect.forEach(ten, (g) =>
        Effect.gen(function*() {
          yield* s.join(g + 10, ...g % 2 === 0 ? [g] : [])
          if (g % 2 === 1) yield* s.join(g)
          yield* s.leave(g + 10)
        }), { concurrency: "unbounded" })
      isEven(s, s.config, ...ten)
      s.expect(s.config.num === 25, `each change is made once: 25, not ${s.config.num}`)
    },
    alone(20)
  ),

  shardedService(
    "C-5",
    "C-6 C-8 C-10 MinimalTransfer: joins and leaves move no shard between the groups that stay",
    function*(s) {
      let before = yield* s.join(1, 2, 3, 4, 5)
      for (const next of [s.join(6), s.join(7, 8), s.leave(1), s.leave(2, 8), s.join(1, 9), s.leave(3, 4, 5)]) {
        const after = yield* next
        isEven(s, after, ...after.groups)
        isMinimal(s, before, after)
        before = after
      }
    },
    alone(9)
  ),

  shardedService(
    "C-7",
    "MinimalAgain: a join moves only shards to the new group, and a leave only those of the group that leaves",
    function*(s) {
      yield* s.join(1)
      let before = yield* s.join(2)
      for (const [next, groups] of [[s.join(3), [1, 2, 3]], [s.leave(1), [2, 3]]] as const) {
        const after = yield* next
        isEven(s, after, ...groups)
        isMinimal(s, before, after)
        const moved = before.holder.filter((g, n) => g !== after.holder[n]).length
        s.expect(moved <= 4, `at most 4 of 10 shards move, not ${moved}`)
        before = after
      }
    },
    alone(3)
  ),

  shardedService(
    "C-11",
    "AgreeConfig: the controller's next leader returns the same configuration",
    function*(s) {
      yield* s.join(1, 2, 3, 4)
      const config = yield* s.leave(1)
      s.expect(isDeepStrictEqual(yield* s.query, config), "the leader returns the latest configuration")
      s.world.crash(yield* s.controllerLeader())
      s.expectEvents("powerCuts")
      s.expect(isDeepStrictEqual(yield* s.query, config), "the next leader returns the same configuration")
    },
    alone(4)
  ),

  shardedService(
    "C-13",
    "a query sees each change, a repeated request has no effect, a group can rejoin, and groups can outnumber shards",
    function*(s) {
      const changes: ReadonlyArray<readonly [Wish, balanced?: ReadonlyArray<GroupId>]> = [
        [{ type: "join", groups: [1, 2] }, [1, 2]],
        [{ type: "leave", groups: [1] }, [2]],
        [{ type: "join", groups: [1] }, [1, 2]],
        [{ type: "move", shard: 1, group: 1 }],
        [{ type: "join", groups: ten.map((g) => g + 2) }, [...ten, 11, 12]],
        [{ type: "leave", groups: [1, 2] }, ten.map((g) => g + 2)]
      ]
      for (const [n, [change, balanced]] of changes.entries()) {
        const config = yield* s.change(change)
        s.expect(config.num === n + 1, `change ${n + 1} makes configuration ${n + 1}, not ${config.num}`)
        if (balanced !== undefined) isEven(s, config, ...balanced)
        s.expect(isDeepStrictEqual(yield* s.query, config), `a query returns configuration ${config.num}`)
        const repeated = yield* wish(s.world, change, 30_000)
        s.expect(repeated?.type === "refused", `a repeated ${change.type} is refused, not ${repeated?.type}`)
      }
      s.expectEvents("lost")
    },
    { ...alone(12), unreliable: true }
  )
]
